// A second group member for `npm run bench tests`, which kills it.
import { CONSUMERS } from './test-consumers.ts'

const [client, servers, settings] = process.argv.slice(2) as [
  keyof typeof CONSUMERS,
  string,
  string,
]
process.stdin.resume().on('end', () => process.exit(0))
const consumer = await CONSUMERS[client](servers, JSON.parse(settings) as object)
await consumer.start()

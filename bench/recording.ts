// Measures what recording costs a command that only produces. A kafkajs producer awaits each send,
// under `kafkette start` and `kafkette compose`: once as their command, and once beside them, when they
// record nothing. The time is from its second send to its last acknowledgement, on a new cluster. The
// two runs of a pair alternate in order, and the ratio is the median of the pairs.
import { Command } from 'commander'
import { execFile, spawn } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { temporaryDirectory } from '../src/real/data-directory.ts'
import { buildPackage, BUILT_MAIN } from './support/contenders.ts'
import { median, rounded, type NamedFigures } from './support/figures.ts'
import { positiveInteger } from './support/options.ts'

const PORT = 9092
const LOADS = { '3,000 sends of 1 record': [3000, 1], '500 sends of 200 records': [500, 200] }
const PRODUCER = `
  const [sends, length] = process.argv.slice(1).map(Number)
  const kafka = new (require('kafkajs').Kafka)({ brokers: ['localhost:${PORT}'], logLevel: 0 })
  const producer = kafka.producer()
  const messages = Array.from({ length }, () => ({ value: 'x'.repeat(100) }))

  producer.connect().then(async () => {
    await producer.send({ topic: 'orders', messages })
    const startMs = performance.now()
    for (let sent = 0; sent < sends; sent += 1) await producer.send({ topic: 'orders', messages })
    console.log('elapsed ' + (performance.now() - startMs))
    process.exit()
  })`

const { pairs } = new Command('npm run bench recording --')
  .description(`Measure the cost of recording requests. Port ${PORT} must be free.`)
  .option('--pairs <number>', 'number of pairs for each median', positiveInteger, 11)
  .parse(process.argv.slice(3), { from: 'user' })
  .opts<{ pairs: number }>()

buildPackage()
const file = join(temporaryDirectory(), 'compose.yaml')
writeFileSync(file, `services: { kafka: { image: apache/kafka, ports: ['${PORT}:9092'] } }`)

for (const server of [
  ['start', '--port', String(PORT)],
  ['compose', '-f', file],
]) {
  const rows: Record<string, NamedFigures> = {}
  for (const [name, load] of Object.entries(LOADS)) {
    rows[`${server[0]}, ${name}`] = await compare(server, ['-e', PRODUCER, ...load.map(String)])
  }
  console.table(rows)
}

async function compare(
  server: readonly string[],
  producer: readonly string[],
): Promise<NamedFigures> {
  const command = [fileURLToPath(BUILT_MAIN), ...server, '--', process.execPath, ...producer]
  const plain: number[] = []
  const recorded: number[] = []

  for (let pair = 0; pair < pairs; pair += 1) {
    if (pair % 2 === 0) plain.push(await measureBeside(server, producer))
    recorded.push(await measure(command))
    if (pair % 2 === 1) plain.push(await measureBeside(server, producer))
  }

  return {
    'unrecorded ms': rounded(median(plain)),
    'recorded ms': rounded(median(recorded)),
    'cost %': rounded(100 * median(recorded.map((ms, pair) => ms / (plain[pair] ?? NaN) - 1))),
  }
}

async function measureBeside(
  server: readonly string[],
  producer: readonly string[],
): Promise<number> {
  const child = spawn(process.execPath, [fileURLToPath(BUILT_MAIN), ...server], {
    stdio: ['ignore', 'pipe', 'ignore'],
  })
  const exited = once(child, 'exit')

  try {
    // Both commands print their addresses when they are ready.
    const [output] = await Promise.race([once(child.stdout, 'data'), exited])
    if (!Buffer.isBuffer(output)) throw new Error(`kafkette ${server[0]} did not start`)
    return await measure(producer)
  } finally {
    child.kill()
    await exited
  }
}

async function measure(args: readonly string[]): Promise<number> {
  const { stdout } = await promisify(execFile)(process.execPath, args)
  return Number(/^elapsed (.+)/m.exec(stdout)?.[1])
}

// The child process of compile-hints.ts. It runs a typical first test on the built package in the
// given directory, and prints the functions that ran.
import { Session } from 'node:inspector/promises'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import type * as Kafkette from '../../fixture/index.ts'

const session = new Session()
session.connect()
await session.post('Profiler.enable')
await session.post('Profiler.startPreciseCoverage')

const dist = pathToFileURL(join(process.argv[2]!, '/')).href
const { startCluster } = (await import(`${dist}fixture/index.js`)) as typeof Kafkette
const k = await startCluster({ brokers: 3, topics: { orders: {} } })
await k.produce('orders', ['first'])
await k.read('orders', { count: 1 })

const { result } = await session.post('Profiler.takePreciseCoverage')
const called = result
  .filter(({ url }) => url.startsWith(`${dist}chunks/`) && url.endsWith('.cjs'))
  .map(({ url, functions }) => [
    fileURLToPath(url),
    functions.flatMap(({ ranges: [whole] }) => (whole?.count ? whole.endOffset : [])),
  ])
process.stdout.write(JSON.stringify(Object.fromEntries(called)), () => process.exit())

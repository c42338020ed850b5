// The child process of compile-hints.ts. It runs a typical first test on the bundler's output in the
// given directory, and prints the functions that ran.
import { Session } from 'node:inspector/promises'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type * as Kafkette from '../../fixture/index.ts'

const [directory = '', marker = ''] = process.argv.slice(2)
// The chunks still have the calls that mark their source files.
Object.assign(globalThis, { [marker]: () => {} })

const session = new Session()
session.connect()
await session.post('Profiler.enable')
await session.post('Profiler.startPreciseCoverage')

const dist = pathToFileURL(join(directory, '/')).href
const { startCluster } = (await import(`${dist}fixture/index.js`)) as typeof Kafkette
const k = await startCluster({ brokers: 3, topics: { orders: {} } })
await k.produce('orders', ['first'])
await k.read('orders', { count: 1 })

const { result } = await session.post('Profiler.takePreciseCoverage')
const called = result
  .filter(({ url }) => url.startsWith(`${dist}chunks/`))
  .map(({ url, functions }) => [
    url.slice(dist.length),
    functions.flatMap(({ ranges: [whole] }) => (whole?.count ? whole.endOffset : [])),
  ])
process.stdout.write(JSON.stringify(Object.fromEntries(called)), () => process.exit())

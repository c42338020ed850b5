// Prints, as JSON, the code that a default three-broker cluster loads to produce and read a record.
// It also runs in a built checkout.
import { readFileSync } from 'node:fs'
import { Session } from 'node:inspector/promises'
import { fileURLToPath } from 'node:url'

const dist = new URL('../', import.meta.resolve('kafkette')).href
const session = new Session()
const files = []
session.connect()
session.on('Debugger.scriptParsed', ({ params: { url, length } }) => {
  if (!url.startsWith('file:') || url === import.meta.url) return
  // The event is synchronous, so the stack has the code that needed the script.
  const neededBy = new Error().stack.split('\n').filter((line) => line.includes('/dist/chunks/'))
  files.push({ url, name: url.replace(dist, ''), bytes: length, neededBy })
})
Error.stackTraceLimit = 30
await session.post('Debugger.enable')
await session.post('Profiler.enable')
await session.post('Profiler.startPreciseCoverage')

const { startCluster } = await import('kafkette')
const k = await startCluster({ brokers: 3, topics: { orders: {} } })
await k.produce('orders', ['two books'])
await k.read('orders')
await k.stop()

const { result } = await session.post('Profiler.takePreciseCoverage')
const modules = files.flatMap(({ url }) => {
  const { functions } = result.find((script) => script.url === url)
  const ranges = functions.map((each) => each.ranges[0])
  const text = readFileSync(fileURLToPath(url), 'utf8')
  // The build writes a comment with the path before each source file.
  const heads = [...text.matchAll(/\/\/ (\S+\.[cm]?[jt]s)\n/g)]
  return heads.map(({ 1: path, index: start }, position) => {
    const end = heads[position + 1]?.index ?? text.length
    const own = ranges.filter(({ startOffset }) => startOffset >= start && startOffset < end)
    return { path, bytes: end - start, isIdle: own.length > 0 && own.every(({ count }) => !count) }
  })
})
console.log(JSON.stringify({ files, modules }, null, 2))

import { compileFunction } from 'node:vm'
import { describe, expect, it } from 'vitest'
import { CallSites } from '../../../../../scenarios/sandbox/diagnostics/call-sites.ts'
import { SimWorld } from '../../../../../src/sim/sim-world.ts'

/** `query` connects first, and sends one request at a time from callbacks, as a pool does. */
const LIBRARY = `
  const queue = []
  let connection
  const sendNext = () => {
    if (queue.length === 0) return
    record(queue[0].name)
    connection.write([Buffer.from('x')])
  }
  const onData = () => { queue.shift().resolve(); sendNext() }
  return {
    query: (name) => new Promise((resolve) => {
      if (queue.push({ name, resolve }) === 1 && connection) process.nextTick(sendNext)
      connection ??= ports.network.connect({ host: 'db', port: 1 }, { onOpen: sendNext, onData })
    }),
    connect() { connection = ports.network.connect({ host: 'db', port: 1 }, { onOpen: sendNext, onData }) },
    enqueue: (name) => new Promise((resolve) => queue.push({ name, resolve })),
    async send(name) {
      await new Promise((resolve) => ports.clock.after(1, 'retry', resolve))
      record(name)
    },
    async run(handler) { await null; await handler(); record('commit') },
  }`

async function linesOf(...service: string[]) {
  const world = new SimWorld({ seed: 1 })
  world.node('db').ports.network.listen(
    { host: 'db', port: 1 },
    (connection) => ({ onData: (bytes) => connection.write([bytes]), onClose: () => {} }),
    () => {},
  )

  const sites = new CallSites({
    locate: (file, line) => (file === 'service.js' ? { file, line } : null),
  })
  const ports = sites.follow(world.node('service').ports)
  const lines: Record<string, number | null> = {}
  const record = (name: string) => (lines[name] = sites.current()?.line ?? null)
  const library = compileFunction(LIBRARY, ['ports', 'record'], {
    filename: 'node_modules/library/index.js',
  })(ports, record)
  library.set = compileFunction('return (name) => library.enqueue(name)', ['library'], {
    filename: 'node_modules/library/commands.js',
  })(library)
  const main = compileFunction(`(async () => {${service.join('\n')}})()`, ['library'], {
    filename: 'service.js',
  })

  const { stackTraceLimit } = Error
  try {
    Error.stackTraceLimit = 0
    ports.clock.after(1, 'start', () => main(library))
    await world.runUntilAsync(() => false, 1000)
    return lines
  } finally {
    Error.stackTraceLimit = stackTraceLimit
    sites.dispose()
  }
}

describe('CallSites', () => {
  it('attributes the work after a handler to the line that registered it', async () => {
    const lines = await linesOf(
      'await library.run(async () => {',
      'await library.send("a")',
      'await library.query("b")',
      'await library.query("c")',
      '})',
    )
    expect(lines).toEqual({ a: 2, b: 3, c: 4, commit: 1 })
  })

  it('does not attribute a request to the line that opened its connection', async () => {
    expect(await linesOf('library.connect()', 'await library.set("a")')).toEqual({ a: null })
  })

  it('keeps concurrent promise chains apart', async () => {
    expect(await linesOf('library.send("a")', 'library.send("b")')).toEqual({ a: 1, b: 2 })
  })

  it('does not attribute a queued request to the request before it', async () => {
    const lines = await linesOf(
      'await library.query("a")',
      'library.query("b")',
      'library.query("c")',
    )
    expect(lines).toEqual({ a: 1, b: 2, c: null })
  })
})

import { AsyncLocalStorage } from 'node:async_hooks'
import { once } from 'node:events'
import type { Socket } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { describe, expect, it } from 'vitest'
import {
  describeError,
  eventsOf,
  HOST,
  listen,
  REAL,
  simulatedHost,
  type Scenario,
} from '../../../support/sandbox-network.ts'

function exchange(
  serve: (socket: Socket) => unknown,
  act: (socket: Socket, port: number) => unknown,
): Scenario {
  return async ({ net }) => {
    const server = net.createServer((socket) => void serve(socket.on('error', () => {})))
    const port = await listen(server)

    const socket = net.connect(port, HOST)
    const result = await Promise.all([eventsOf(socket), act(socket, port)])
    await once(server.close(), 'close')
    return result
  }
}

const discard = (socket: Socket) => socket.resume()
const echoOnce = (socket: Socket) => socket.once('data', (bytes) => socket.end(bytes))
const failedWrite = (socket: Socket) =>
  new Promise((resolve) => socket.write('a', resolve)).then(describeError)

const SCENARIOS: Record<string, Scenario> = {
  'a write before the connection is open': exchange(echoOnce, (socket) =>
    socket.write('61', 'hex'),
  ),
  'an end by the client': exchange(discard, (socket) => void socket.end('a')),
  'corked writes': exchange(echoOnce, async (socket) => {
    await once(socket, 'connect')
    socket.cork()
    socket.write('a')
    socket.write(new Uint8Array([98]))
    socket.uncork()
    return socket.bytesWritten
  }),
  'a destroy after a write': exchange(
    (socket) => socket.write('a') && socket.destroy(),
    () => null,
  ),
  'a reset': exchange(
    (socket) => socket.once('data', () => socket.resetAndDestroy()),
    (socket) => socket.write('a'),
  ),
  'a destroy while connecting': exchange(discard, (socket) => {
    const result = failedWrite(socket)
    socket.destroy()
    return result
  }),
  'a write after the peer has closed': exchange(
    (socket) => socket.end(),
    (socket) => once(socket, 'close').then(() => failedWrite(socket)),
  ),
  'a second connection of the same socket': exchange(
    (socket) => socket.end('a'),
    async (socket, port) => {
      await once(socket, 'close')
      return eventsOf(socket.connect(port, HOST))
    },
  ),
  async 'a refused connection'({ net }) {
    const server = net.createServer()
    const port = await listen(server)
    await once(server.close(), 'close')
    return eventsOf(net.connect({ host: HOST, port }))
  },
  async 'a port that is in use'({ net }) {
    const first = net.createServer()
    const second = net.createServer().listen(await listen(first), HOST)
    const [error] = await once(second, 'error')
    first.close()
    return [error, await new Promise((resolve) => second.close(resolve))].map(describeError)
  },
  async 'backpressure and the asynchronous context'({ net }) {
    const storage = new AsyncLocalStorage()
    const server = net.createServer((socket) => socket.end(Buffer.alloc(3_000_000)))
    const port = await listen(server)

    let context: unknown
    const socket = storage.run('outer', () => net.connect(port, HOST))
    const { length } = await buffer(socket.on('end', () => (context = storage.getStore())))
    server.close()
    return [length, context]
  },
  async 'reading into a buffer, with a pause'({ net }) {
    const server = net.createServer((socket) => socket.end('abcdefgh'))
    const reads: string[] = []
    const target = Buffer.alloc(3)
    const callback = (count: number) => {
      if (reads.push(target.toString('utf8', 0, count)) > 1) return true
      queueMicrotask(() => {
        reads.push('resume')
        socket.resume()
      })
      return false
    }

    const port = await listen(server)
    const socket = net.connect({ host: HOST, port, onread: { buffer: target, callback } })
    const events = await eventsOf(socket)
    server.close()
    return [reads, events]
  },
  async 'the lookup event'({ net }) {
    const server = net.createServer((socket) => socket.end())
    const socket = net.connect({ host: 'localhost', family: 4, port: await listen(server) })

    const events = await Promise.all([once(socket, 'lookup'), eventsOf(socket)])
    server.close()
    return events
  },
  'a lookup': ({ dns }) =>
    Promise.all([promisify(dns.lookup)('localhost', 4), dns.promises.lookup(HOST, { all: true })]),
}

describe('simulated net', () => {
  it.each(Object.entries(SCENARIOS))('matches Node for %s', async (_, scenario) => {
    expect(await simulatedHost().run(scenario)).toEqual(await scenario(REAL))
  })
})

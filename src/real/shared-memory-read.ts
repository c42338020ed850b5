import { createServer, type AddressInfo } from 'node:net'
import { createReadingSocket } from './direct-socket.ts'

const HOST = '127.0.0.1'
const SAMPLE = Buffer.from('abc')
const TIMEOUT_MS = 2000

/**
 * Whether the `onread` option of a socket can read into shared memory. Node 26.15 throws for that
 * in a callback of its own, which only `uncaughtException` catches. Call this on an idle thread.
 */
export async function tryReadIntoSharedMemory(): Promise<boolean> {
  const { promise: result, resolve } = Promise.withResolvers<boolean>()
  const fail = (): void => resolve(false)
  const server = createServer((accepted) => accepted.on('error', fail).end(SAMPLE))

  process.on('uncaughtException', fail)
  server.on('error', fail).listen(0, HOST, () => {
    const memory = Buffer.from(new SharedArrayBuffer(SAMPLE.length + 1))
    let filled = 0

    // As for a large request, each read has a new destination.
    const socket = createReadingSocket(HOST, {
      buffer: (): Buffer => memory.subarray(filled, filled + 1),
      callback: (count: number): boolean => (filled += count) <= SAMPLE.length,
    })
    if (socket === null) return fail()

    const { port } = server.address() as AddressInfo
    socket.on('error', fail).setTimeout(TIMEOUT_MS, fail).connect({ host: HOST, port })
    socket.on('end', () => resolve(SAMPLE.equals(memory.subarray(0, filled))))
    void result.then(() => socket.destroy())
  })

  try {
    return await result
  } finally {
    server.close()
    process.off('uncaughtException', fail)
  }
}

import { createServer, isIPv6, type AddressInfo, type Server } from 'node:net'
import type { Address } from '../ports/network.ts'
import { withDirectListen } from './direct-socket.ts'

/**
 * `listen` tests the host with Node's large IPv6 pattern, which V8 would compile twice: to bytecode
 * and then to machine code. A subject of 1,000 characters skips the first step, which takes 3 ms.
 */
const LONG_TEXT = ' '.repeat(1000)

/**
 * Makes a server that is listening on 127.0.0.1 or 0.0.0.0 also accept connections on ::1, to which
 * `localhost` often resolves first. Does nothing on a machine without IPv6. Returns the function
 * that closes the second socket. `wanted` is the address that the server was asked to bind.
 */
export function acceptOnIpv6Loopback(server: Server, wanted: Address): () => void {
  if (wanted.host !== '127.0.0.1' && wanted.host !== '0.0.0.0') return () => undefined
  const { port } = server.address() as AddressInfo
  const { allowHalfOpen, pauseOnConnect } = server as Server & Record<string, boolean | undefined>
  const options = { allowHalfOpen, pauseOnConnect, noDelay: true, keepAlive: true }
  const second = createServer(options, (socket) => server.emit('connection', socket))
  second.on('error', ({ code }: NodeJS.ErrnoException) => {
    if (code !== 'EADDRINUSE' || wanted.port === 0) return
    process.emitWarning(
      `Another program is listening on port ${port} of ::1, so a client of localhost:${port} may reach it instead`,
      { type: 'KafketteWarning', code: 'KAFKETTE_PORT_SHARED' },
    )
  })
  isIPv6(LONG_TEXT)
  withDirectListen(second).unref().listen({ host: '::1', port, exclusive: true })
  return () => void second.close()
}

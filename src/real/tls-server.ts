import type { Server, ServerOpts, Socket } from 'node:net'
import type { TLSSocket } from 'node:tls'
import type { ListenAddress } from '../ports/network.ts'
import { clientCertificateProblem, describeInvalidCertificate, serverTls } from './tls-settings.ts'

export interface TlsServer {
  readonly server: Server
  /** Destroys the sockets that are still in the handshake, which no connection owns yet. */
  readonly abortHandshakes: () => void
}

/**
 * Creates a server that calls `onSocket` after each successful handshake. Throws `ConfigError` for
 * invalid properties, and OpenSSL's error for an unusable key or certificate.
 */
export function createTlsServer(
  tls: NonNullable<ListenAddress['tls']>,
  options: ServerOpts,
  onSocket: (socket: Socket) => void,
  onHandshakeFailure: ListenAddress['onHandshakeFailure'],
): TlsServer {
  const handshaking = new Map<string, Socket>()
  const reportFailure = ({ remoteAddress = '', remotePort = 0 }: Socket, reason: string): void =>
    onHandshakeFailure?.(
      { host: remoteAddress, port: remotePort },
      `TLS handshake failed: ${reason}`,
    )
  // Loading node:tls takes milliseconds, and few clusters use it.
  const { createServer } = process.getBuiltinModule('node:tls')
  const server = createServer({ ...options, ...serverTls(tls, '') }, (socket) => {
    handshaking.delete(nameOf(socket))
    const problem = clientCertificateProblem(socket)
    if (problem === null) return onSocket(socket)
    reportFailure(socket, problem)
    socket.destroy()
  })
  server.on('connection', (socket) => {
    const name = nameOf(socket)
    handshaking.set(name, socket)
    socket.once('close', () => {
      if (handshaking.get(name) === socket) handshaking.delete(name)
    })
  })
  server.on('tlsClientError', (error: Error & { reason?: string }, socket: TLSSocket) => {
    // Node destroys the socket for an invalid certificate, and only its TCP socket keeps the address.
    if (socket.authorizationError) {
      const { _parent: tcp } = socket as { readonly _parent?: Socket }
      return reportFailure(tcp ?? socket, describeInvalidCertificate(socket))
    }

    // Only OpenSSL errors have a reason. The others are clients that hung up, such as port probes.
    if (error.reason === undefined) return
    const hint = error.reason === 'wrong version number' ? ' (the client is not using TLS)' : ''
    reportFailure(socket, error.reason + hint)
  })
  const abortHandshakes = (): void => {
    for (const socket of handshaking.values()) socket.destroy()
  }
  return { server, abortHandshakes }
}

function nameOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress}:${remotePort}`
}

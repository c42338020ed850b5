import type { Server, ServerOpts, Socket } from 'node:net'
import type { ListenAddress } from '../ports/network.ts'
import { serverTls } from './tls-settings.ts'

export interface TlsServer {
  readonly server: Server
  /** Ends the connections that are not handed over yet; nobody else knows of them. */
  readonly dropStrangers: () => void
}

/**
 * Hands a connection over when both sides have shaken hands. Throws `ConfigError` and what OpenSSL says of keys and certificates
 * that cannot be used.
 */
export function createTlsServer(
  tls: NonNullable<ListenAddress['tls']>,
  options: ServerOpts,
  onSocket: (socket: Socket) => void,
  onHandshakeFailure: ListenAddress['onHandshakeFailure'],
): TlsServer {
  const strangers = new Map<string, Socket>()
  // Loaded only now: it costs every start milliseconds, and few clusters encrypt.
  const { createServer } = process.getBuiltinModule('node:tls')
  const server = createServer({ ...options, ...serverTls(tls, '') }, (socket) => {
    strangers.delete(nameOf(socket))
    onSocket(socket)
  })
  server.on('connection', (socket) => {
    const name = nameOf(socket)
    strangers.set(name, socket)
    socket.once('close', () => {
      if (strangers.get(name) === socket) strangers.delete(name)
    })
  })
  server.on('tlsClientError', (error: Error & { reason?: string }, socket: Socket) => {
    // Only OpenSSL errors have a reason. The others are clients that hung up, such as port probes.
    if (error.reason === undefined) return
    const client = { host: socket.remoteAddress ?? '', port: socket.remotePort ?? 0 }
    const hint = error.reason === 'wrong version number' ? ' (the client is not using TLS)' : ''
    onHandshakeFailure?.(client, `TLS handshake failed: ${error.reason}${hint}`)
  })
  const dropStrangers = (): void => {
    for (const socket of strangers.values()) socket.destroy()
  }
  return { server, dropStrangers }
}

function nameOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress}:${remotePort}`
}

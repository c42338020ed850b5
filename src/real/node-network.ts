import { createServer, type Server, type Socket } from 'node:net'
import { ConnectionError, messageOf } from '../base/errors.ts'
import type {
  Address,
  ConnectAddress,
  Connection,
  ConnectionHandler,
  ListenAddress,
  Listener,
  Network,
} from '../ports/network.ts'
import type { TokenEndpoint } from '../ports/token-endpoint.ts'
import { withDirectListen } from './direct-socket.ts'
import { acceptOnIpv6Loopback } from './ipv6-loopback.ts'
import { NodeConnection, type ConnectionOptions } from './node-connection.ts'
import { clientLogin, loginFileOf } from '../base/jaas-file.ts'
import { readLimitedText } from './input-file.ts'
import { nodeGssapi } from './kerberos/node-gssapi.ts'
import { nodeTokenEndpoint } from './node-token-endpoint.ts'
import { setImmediate } from './system-timers.ts'
import { createTlsServer, type TlsServer } from './tls-server.ts'
import { rejectSharedPort } from './shared-port.ts'

const HIGH_WATER_BYTES = 1024 * 1024
const LARGEST_PORT = 65_535
const BACKLOG = 511

export interface NodeNetworkOptions {
  /** Whether the process may exit while sockets and listeners are open. Default: false. */
  readonly unref?: boolean
  /** `write` returns false when more bytes than this are unsent. Default: 1 MiB. */
  readonly highWaterBytes?: number
  /** See `ConnectionOptions`. Default: false. */
  readonly batchesSmallResponses?: boolean
  /** Whether a listener on 127.0.0.1 or 0.0.0.0 also accepts on ::1. Default: false. */
  readonly bothLoopbacks?: boolean
  /** Sees each accepted socket, before any TLS handshake. */
  readonly onAccepted?: (socket: Socket) => void
}

/** A network of real TCP sockets. */
export class NodeNetwork implements Network {
  readonly #options: NodeNetworkOptions
  readonly #connectionOptions: ConnectionOptions
  /** The listening servers, by port. */
  readonly #servers = new Map<number, Server>()

  constructor(options: NodeNetworkOptions = {}) {
    this.#options = options
    const { highWaterBytes = HIGH_WATER_BYTES, batchesSmallResponses = false } = options
    this.#connectionOptions = { highWaterBytes, batchesSmallResponses }
  }

  get tokenEndpoint(): TokenEndpoint {
    return nodeTokenEndpoint
  }

  get gssapi(): Network['gssapi'] {
    return nodeGssapi
  }

  /** Kafka's scripts pass `KAFKA_OPTS` to the JVM of every tool and worker. */
  clientLogin(this: void, mechanism: string): string | null {
    const path = loginFileOf(process.env['KAFKA_OPTS'] ?? '')
    return path === null ? null : clientLogin(path, readLimitedText(path), mechanism)
  }

  listen(
    address: ListenAddress,
    accept: (connection: Connection) => ConnectionHandler,
    done: (error: Error | null, listener: Listener | null) => void,
  ): void {
    const { host, port, tls } = address
    const { unref, bothLoopbacks, onAccepted } = this.#options
    const fail = (error: Error): void => done(listenError(error, address), null)
    const onSocket = (socket: Socket): void => {
      const connection = this.#connection(socket)
      // A plaintext connection replaces the accepted socket.
      if (tls === undefined) onAccepted?.(connection.socket)
      connection.handler = accept(connection)
    }
    let created: TlsServer
    try {
      const options = { noDelay: true, keepAlive: true }
      created =
        tls === undefined
          ? {
              server: createServer({ ...options, pauseOnConnect: true }, onSocket),
              abortHandshakes: () => undefined,
            }
          : createTlsServer(tls, options, onSocket, address.onHandshakeFailure)
    } catch (error) {
      setImmediate(fail, error instanceof Error ? error : new Error(messageOf(error)))
      return
    }
    const { server, abortHandshakes } = created
    if (unref) server.unref()
    if (onAccepted && tls !== undefined) server.on('connection', onAccepted)
    server.once('error', fail)
    server.once('listening', () => {
      server.off('error', fail)
      // A failed accept, for lack of file descriptors for example, must not stop the listener.
      server.on('error', () => {})
      const closeSecond = bothLoopbacks ? acceptOnIpv6Loopback(server, address) : null
      const listener = listenerOf(server, address, () => {
        this.#servers.delete(listener.address.port)
        closeSecond?.()
        abortHandshakes()
      })
      this.#servers.set(listener.address.port, server)
      done(null, listener)
    })

    const bind = (): unknown => withDirectListen(server).listen({ host, port, backlog: BACKLOG })
    if (isPort(port, 0)) rejectSharedPort(address).then(bind).catch(fail)
    else setImmediate(fail, new Error(`ERR_SOCKET_BAD_PORT: ${port} is not a valid port`))
  }

  /** Gives the listener on `port` a socket that another server accepted and has not read from. */
  accept(port: number, socket: Socket): void {
    const server = this.#servers.get(port)
    if (server === undefined) socket.destroy()
    else server.emit('connection', socket)
  }

  connect(address: ConnectAddress, handler: ConnectionHandler): Connection {
    const connection = this.#connection(address)
    const { socket } = connection
    connection.handler = handler
    if (isPort(address.port, 1)) {
      socket.setNoDelay(true).setKeepAlive(true)
      if (address.tls === undefined) socket.connect({ ...address })
    } else {
      socket.destroy(new Error(`ERR_SOCKET_BAD_PORT: ${address.port} is not a valid port`))
    }
    return connection
  }

  #connection(peer: Socket | ConnectAddress): NodeConnection {
    const connection = new NodeConnection(peer, this.#connectionOptions)
    if (this.#options.unref) connection.socket.unref()
    return connection
  }
}

function listenerOf(server: Server, wanted: Address, onClose: () => void): Listener {
  const bound = server.address()
  const port = bound === null || typeof bound === 'string' ? wanted.port : bound.port
  return {
    address: { host: wanted.host, port },
    close: (done) => {
      server.close()
      onClose()
      setImmediate(done)
    },
  }
}

function listenError(error: Error, { host, port }: Address): ConnectionError {
  const { code } = error as NodeJS.ErrnoException
  const message =
    code === 'EADDRINUSE'
      ? `port ${port} of ${host} is in use by another program (EADDRINUSE)`
      : `cannot listen on ${host}:${port}: ${error.message}`
  return new ConnectionError(message, { cause: error })
}

function isPort(port: number, smallest: number): boolean {
  return Number.isInteger(port) && port >= smallest && port <= LARGEST_PORT
}

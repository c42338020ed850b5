import { AsyncResource } from 'node:async_hooks'
import type { EventEmitter } from 'node:events'
import net, { type AddressInfo, type ListenOptions, type ServerOpts } from 'node:net'
import process from 'node:process'
import type { Connection, ConnectionHandler, Listener } from '../../../src/ports/network.ts'
import type { Handle } from '../runtime.ts'
import { codedError } from '../coded-errors.ts'
import { addressInfo, LOOPBACK, type NetworkStack } from './network-stack.ts'
import { parsePort, systemCodeOf, systemError } from './node-errors.ts'
import { ACCEPT, parseAddressArguments, type Socket, type SocketOptions } from './socket.ts'

const FIRST_DYNAMIC_PORT = 49_152
const DYNAMIC_PORTS = 16_384
/** The local address of a connection to a wildcard address. */
const LOOPBACKS: Readonly<Record<string, string>> = {
  '0.0.0.0': LOOPBACK,
  '::': `::ffff:${LOOPBACK}`,
}

export interface ServerContext {
  readonly stack: NetworkStack
  readonly Socket: new (options?: SocketOptions) => Socket
}

export interface SimulatedServer extends EventEmitter {
  close(callback?: (error?: Error) => void): this
}

/** Node's constructor validates the options and stores them as properties. */
type NodeServer = EventEmitter & ServerOpts & { maxConnections?: number }
type ServerClass = new (context: ServerContext, ...args: unknown[]) => SimulatedServer

/** A listening socket, and the connections that it has accepted. */
class Acceptor {
  address: AddressInfo | null = null
  connections = 0
  readonly #server: NodeServer
  readonly #context: ServerContext
  /** Identifies the current call of `listen`. */
  #handle: Handle | null = null
  #listener: Listener | null = null
  #hasRef = true

  constructor(server: NodeServer, context: ServerContext) {
    this.#server = server
    this.#context = context
  }

  listen(options: ListenOptions): void {
    const { stack } = this.#context
    const { runtime } = stack
    this.#checkListen(options)

    // Without a host to look up, Node binds synchronously and `address()` is valid at once.
    const wanted = addressInfo(stack.ipOf(options.host || '::'), parsePort(options.port ?? 0))
    if (!options.host) {
      wanted.port ||= FIRST_DYNAMIC_PORT + runtime.random.below(DYNAMIC_PORTS)
      this.address = wanted
    }

    const handle = runtime.openHandle()
    const scope = new AsyncResource('TCPSERVERWRAP')
    this.#handle = handle
    runtime.network.listen(
      { host: '', port: wanted.port },
      (connection) => scope.runInAsyncScope(() => this.#accept(connection)),
      (error, listener) => {
        if (this.#handle !== handle) listener?.close(() => {})
        else scope.runInAsyncScope(() => this.#onBound(wanted, error, listener))
      },
    )
  }

  close(): void {
    this.#unbind()
    this.#emitCloseIfIdle()
  }

  setRef(hasRef: boolean): void {
    this.#hasRef = hasRef
    if (this.#listener === null) return
    if (hasRef) this.#handle?.ref()
    else this.#handle?.unref()
  }

  #checkListen(options: ListenOptions): void {
    const { runtime } = this.#context.stack
    if (this.#handle !== null) {
      throw codedError('ERR_SERVER_ALREADY_LISTEN', 'The server is already listening')
    }

    if (options.path && options.port === undefined)
      runtime.escape(`a Unix socket (${options.path})`)
    if (!('port' in options)) runtime.escape('a server that listens on a file descriptor or handle')
    if (this.#server.blockList) runtime.escape('the server option "blockList"')
  }

  #onBound(wanted: AddressInfo, error: Error | null, listener: Listener | null): void {
    if (listener === null) {
      this.#unbind()
      this.#server.emit('error', systemError('listen', systemCodeOf(error, 'EADDRINUSE'), wanted))
      return
    }

    this.#listener = listener
    this.address = { ...wanted, port: wanted.port || listener.address.port }
    this.setRef(this.#hasRef)
    this.#server.emit('listening')
  }

  #accept(connection: Connection): ConnectionHandler {
    const server = this.#server
    const ignored: ConnectionHandler = { onData() {}, onClose() {} }
    if (this.address === null) {
      // The connection was still in the backlog when the server closed.
      connection.destroy()
      return ignored
    }

    const { address, port } = this.address
    const local = addressInfo(LOOPBACKS[address] ?? address, port)
    if (this.connections >= (server.maxConnections ?? Infinity)) {
      connection.close()
      server.emit('drop', {
        localAddress: local.address,
        localPort: port,
        remoteAddress: local.address,
        remotePort: connection.remote.port,
      })
      return ignored
    }

    const { allowHalfOpen, highWaterMark } = server
    const socket = new this.#context.Socket({ allowHalfOpen, highWaterMark })
    socket.server = server
    if (server.pauseOnConnect) socket.pause()

    // The network needs its handler even if a listener throws.
    this.connections++
    process.nextTick(() => server.emit('connection', socket))
    return socket[ACCEPT](connection, local, () => {
      this.connections--
      this.#emitCloseIfIdle()
    })
  }

  #unbind(): void {
    this.#listener?.close(() => {})
    this.#handle?.unref()
    this.#listener = null
    this.#handle = null
    this.address = null
  }

  #emitCloseIfIdle(): void {
    if (this.#handle === null && this.connections === 0)
      process.nextTick(() => this.#server.emit('close'))
  }
}

/** Replaces every method of one of Node's server classes that uses a real socket. */
export function simulateServer(base: new (...args: never[]) => EventEmitter): ServerClass {
  return class Server extends (base as new (...args: unknown[]) => NodeServer) {
    readonly #acceptor: Acceptor

    constructor(context: ServerContext, ...args: unknown[]) {
      super(...args)
      this.#acceptor = new Acceptor(this, context)
    }

    get listening(): boolean {
      return this.#acceptor.address !== null
    }

    address(): AddressInfo | null {
      return this.#acceptor.address && { ...this.#acceptor.address }
    }

    listen(...args: unknown[]): this {
      const { options, callback } = parseAddressArguments<ListenOptions>(args)
      this.#acceptor.listen(options)
      if (callback !== undefined) this.once('listening', callback)

      if (options.signal?.aborted) process.nextTick(() => this.close())
      else options.signal?.addEventListener('abort', () => this.listening && this.close())
      return this
    }

    close(callback?: (error?: Error) => void): this {
      if (typeof callback === 'function') {
        const fail = (): void =>
          callback(codedError('ERR_SERVER_NOT_RUNNING', 'Server is not running.'))
        this.once('close', this.listening ? callback : fail)
      }
      this.#acceptor.close()
      return this
    }

    getConnections(callback: (error: null, count: number) => void): this {
      process.nextTick(callback, null, this.#acceptor.connections)
      return this
    }

    ref(): this {
      this.#acceptor.setRef(true)
      return this
    }

    unref(): this {
      this.#acceptor.setRef(false)
      return this
    }

    async [Symbol.asyncDispose](): Promise<void> {
      if (this.listening) await new Promise((resolve) => this.close(resolve))
    }
  }
}

export const Server: ServerClass = simulateServer(net.Server)

import http, { type ServerOptions } from 'node:http'
import type { Clock, Timer } from '../../../src/ports/clock.ts'
import { codedError } from '../coded-errors.ts'
import { simulateServer, type ServerContext } from './server.ts'
import type { Socket } from './socket.ts'

interface HttpServerContext extends ServerContext {
  readonly ServerResponse: typeof http.ServerResponse
}

type HttpSocket = Socket & { readonly _httpMessage?: http.ServerResponse | null }

/** The latest request on a connection. */
interface Progress {
  startedMs: number
  /** Null until its headers have arrived. */
  request: { readonly complete: boolean } | null
}

/**
 * Node's HTTP server on simulated sockets. It replaces Node's list of connections, which uses real
 * time for its timeouts and memory addresses for its order.
 */
export class Server extends simulateServer(http.Server) {
  declare headersTimeout: number
  declare requestTimeout: number
  declare connectionsCheckingInterval: number
  readonly #clock: Clock
  readonly #connections = new Map<HttpSocket, Progress>()
  #checkTimer: Timer | null = null

  constructor(context: HttpServerContext, options?: unknown, listener?: unknown) {
    const hasOptions = typeof options !== 'function'
    const given = (hasOptions ? options : null) as ServerOptions | null | undefined
    const ServerResponse = given?.ServerResponse ?? context.ServerResponse
    super(context, { ...given, ServerResponse }, hasOptions ? listener : options)
    this.#clock = context.stack.runtime.clock

    this.removeAllListeners('listening')
    this.on('listening', () => this.#scheduleCheck())
    this.on('connection', (socket: HttpSocket) => this.#track(socket))
  }

  override close(callback?: (error?: Error) => void): this {
    this.closeIdleConnections()
    if (this.#checkTimer !== null) this.#clock.cancel(this.#checkTimer)
    return super.close(callback)
  }

  closeAllConnections(): void {
    // An upgraded connection has no parser, and no longer belongs to the server.
    for (const socket of this.#connections.keys()) if (socket.parser) socket.destroy()
  }

  closeIdleConnections(): void {
    for (const [socket, { request }] of this.#connections) {
      const isResponding = socket._httpMessage?.writableEnded === false
      if (socket.parser && request?.complete && !isResponding) socket.destroy()
    }
  }

  #track(socket: HttpSocket): void {
    const { parser } = socket
    if (!parser) return

    const progress: Progress = { startedMs: this.#clock.monoMs(), request: null }
    this.#connections.set(socket, progress)
    socket.once('close', () => this.#connections.delete(socket))

    const { onIncoming } = parser
    parser[Reflect.get(parser.constructor, 'kOnMessageBegin') as number] = () => {
      progress.startedMs = this.#clock.monoMs()
      progress.request = null
    }
    parser.onIncoming = (request, keepAlive) => {
      progress.request = request
      return onIncoming(request, keepAlive)
    }
  }

  #scheduleCheck(): void {
    this.#checkTimer = this.#clock.after(
      this.connectionsCheckingInterval || 1,
      'http.check',
      () => {
        this.#scheduleCheck()
        for (const [socket, progress] of this.#connections) {
          if (!socket.parser || !this.#hasExpired(progress)) continue
          // Node's error listener emits `clientError`, or responds with status 408.
          socket.emit('error', codedError('ERR_HTTP_REQUEST_TIMEOUT', 'Request timeout'))
        }
      },
    )
  }

  #hasExpired({ startedMs, request }: Progress): boolean {
    if (request?.complete) return false

    const elapsedMs = this.#clock.monoMs() - startedMs
    const exceeds = (timeoutMs: number): boolean => timeoutMs > 0 && elapsedMs > timeoutMs
    return exceeds(this.requestTimeout) || (request === null && exceeds(this.headersTimeout))
  }
}

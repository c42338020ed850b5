import type { Clock } from '../../src/ports/clock.ts'
import type { EventSink } from '../../src/ports/events.ts'
import type {
  Address,
  Connection,
  ConnectionHandler,
  ListenAddress,
  Listener,
  Network,
} from '../../src/ports/network.ts'
import { ServerConnection } from './connection.ts'
import type { FrameRoute } from './frame-route.ts'
import type { RequestBudget } from './request-budget.ts'

export interface AcceptorOptions {
  readonly network: Network
  readonly clock: Clock
  readonly events: EventSink
  readonly name: string
  readonly address: ListenAddress
  /** Creates the request route for a new connection. */
  readonly openRoute: (connection: Connection) => FrameRoute
  readonly maxFrameBytes: number
  /** Shared by all listeners of the node. */
  readonly budget: RequestBudget
  readonly maxIdleMs: number
  /** max.connections, read for each new connection because it is dynamic. */
  readonly maxConnections: () => number
  /** max.connections.per.ip, or its override for this address. */
  readonly maxConnectionsOf: (host: string) => number
  /** Whether connections are accepted but their requests wait until `serve` is called. */
  readonly isHeld: boolean
}

const IGNORING: ConnectionHandler = { onData: () => undefined, onClose: () => undefined }

/** One listener and its connections. */
export class Acceptor {
  readonly #options: AcceptorOptions
  readonly #connections = new Set<ServerConnection>()
  /** The number of connections from each address. */
  readonly #countOf = new Map<string, number>()
  #listener: Listener | null = null
  #isClosed = false
  #isHeld: boolean

  constructor(options: AcceptorOptions) {
    this.#options = options
    this.#isHeld = options.isHeld
  }

  listen(done: (error: Error | null, address: Address | null) => void): void {
    const { network, address, events, name } = this.#options
    const onHandshakeFailure = ({ host, port }: Address, reason: string): void => {
      events.emit('connection.refused', { client: `${host}:${port}`, listener: name, reason })
    }
    network.listen(
      address.tls === undefined ? address : { ...address, onHandshakeFailure },
      (connection) => this.#accept(connection),
      (error, listener) => {
        if (this.#isClosed) listener?.close(() => undefined)
        else this.#listener = listener
        done(error, listener?.address ?? null)
      },
    )
  }

  /** Starts processing requests. Safe to call twice. */
  serve(): void {
    if (!this.#isHeld) return
    this.#isHeld = false
    for (const connection of this.#connections) connection.serve()
  }

  /** Stops accepting and closes every connection after flushing its pending writes. */
  close(): void {
    this.#isClosed = true
    this.#listener?.close(() => undefined)
    this.#listener = null
    for (const connection of this.#connections) connection.close()
    this.#connections.clear()
  }

  #accept(connection: Connection): ConnectionHandler {
    // The connection raced with `close`, and the request handlers may already be closed.
    if (this.#isClosed) {
      this.#options.clock.after(0, 'acceptor.closed', () => connection.destroy())
      return IGNORING
    }
    const { name, openRoute, clock, events, maxFrameBytes, budget, maxIdleMs } = this.#options
    const maxConnections = this.#options.maxConnections()
    const { host } = connection.remote
    const server = new ServerConnection({
      connection,
      listenerName: name,
      route: openRoute(connection),
      clock,
      events,
      maxFrameBytes,
      budget,
      maxIdleMs,
      isHeld: this.#isHeld,
      onClosed: () => {
        if (this.#connections.delete(server)) this.#forget(host)
      },
    })
    this.#connections.add(server)
    this.#countOf.set(host, (this.#countOf.get(host) ?? 0) + 1)
    const maxOfHost = this.#options.maxConnectionsOf(host)
    const problem =
      this.#connections.size > maxConnections
        ? `The listener has reached max.connections=${maxConnections}`
        : (this.#countOf.get(host) ?? 0) > maxOfHost
          ? `${host} has reached max.connections.per.ip=${maxOfHost}`
          : null
    if (problem !== null) clock.after(0, 'acceptor.full', () => server.fail(new Error(problem)))
    return server
  }

  #forget(host: string): void {
    const left = (this.#countOf.get(host) ?? 0) - 1
    if (left > 0) this.#countOf.set(host, left)
    else this.#countOf.delete(host)
  }
}

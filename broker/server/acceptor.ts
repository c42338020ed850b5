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
import type { ListenerKind } from '../api/request-context.ts'
import type { NodeQuotas } from '../quota/node-quotas.ts'
import { AcceptedConnection } from './accepted-connection.ts'
import type { FrameRoute } from './frame-route.ts'
import type { RequestBudget } from './request-budget.ts'
import { isNodeClient } from './request-exchange.ts'

export interface AcceptorOptions {
  readonly network: Network
  readonly clock: Clock
  readonly events: EventSink
  readonly kind: ListenerKind
  readonly name: string
  readonly address: ListenAddress
  /** Creates the request route for a new connection. */
  readonly openRoute: (connection: Connection) => FrameRoute
  readonly maxFrameBytes: number
  /** Shared by all listeners of the node. */
  readonly budget: RequestBudget
  readonly maxIdleMs: number
  readonly quotas: Pick<NodeQuotas, 'connections' | 'exemptions'>
  /** Whether connections are accepted but their requests wait until `serve` is called. */
  readonly isHeld: boolean
}

const IGNORING: ConnectionHandler = { onData: () => undefined, onClose: () => undefined }

/** One listener and its connections. */
export class Acceptor {
  readonly #options: AcceptorOptions
  readonly #connections = new Set<AcceptedConnection>()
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
      const client = `${host}:${port}`
      events.emit('connection.refused', { client, listener: name, reason, isSecurity: true })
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
    const { quotas, kind, name } = this.#options
    this.#isClosed = true
    quotas.connections[kind].close(name)
    this.#listener?.close(() => undefined)
    this.#listener = null
    for (const connection of this.#connections) connection.server.close()
    this.#connections.clear()
  }

  #accept(connection: Connection): ConnectionHandler {
    // The connection raced with `close`, and the request handlers may already be closed.
    if (this.#isClosed) {
      this.#options.clock.steady.after(0, 'acceptor.closed', () => connection.destroy())
      return IGNORING
    }
    const { kind, name, quotas, openRoute } = this.#options
    const { clock, events, maxFrameBytes, budget, maxIdleMs } = this.#options
    const accepted: AcceptedConnection = new AcceptedConnection({
      connection,
      listenerName: name,
      route: openRoute(connection),
      clock,
      events,
      maxFrameBytes,
      budget,
      maxIdleMs,
      isHeld: this.#isHeld,
      isExempt: (clientId) =>
        quotas.exemptions.coversConnection({
          listener: kind,
          listenerName: name,
          clientId,
          hasNodeClientId: isNodeClient(clientId),
        }),
      onClosed: () => {
        this.#connections.delete(accepted)
        quotas.connections[kind].remove(name, accepted)
      },
    })
    this.#connections.add(accepted)
    quotas.connections[kind].add(name, accepted)
    return accepted.server
  }
}

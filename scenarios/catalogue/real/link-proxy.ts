import type { Socket } from 'node:net'
import { RelayedConnection, TcpRelay } from '../../../src/real/tcp-relay.ts'
import { HalfLink } from './half-link.ts'
import type { LinkTable, ListenerRole } from './link-table.ts'

export interface LinkProxyOptions {
  readonly table: LinkTable
  readonly role: ListenerRole
  /** The node behind the proxy. `host` and `port` are the address of its listener. */
  readonly node: string
  readonly port: number
  readonly host: string
  /** The proxy's port, which the node advertises. */
  readonly proxyPort: number
  readonly hostOf: (clientId: string) => string
}

/** A TCP proxy in front of one listener. Clients and other nodes connect through it. */
export class LinkProxy extends TcpRelay<LinkConnection> {
  readonly #options: LinkProxyOptions

  constructor(options: LinkProxyOptions) {
    super((client) => new LinkConnection(client, options))
    this.#options = options
    options.table.onChange(() => {
      for (const connection of this.connections) connection.pump()
    })
  }

  override listen(): Promise<number> {
    return super.listen({ host: this.#options.host, port: this.#options.proxyPort })
  }
}

/**
 * One connection through a proxy. The client ID of the first request identifies the caller, also
 * between nodes. One proxy per listener therefore gives every ordered pair of hosts its own link,
 * without root or extra addresses.
 */
export class LinkConnection extends RelayedConnection {
  readonly node: string
  readonly role: ListenerRole
  #halves: readonly HalfLink[] = []

  constructor(client: Socket, options: LinkProxyOptions) {
    super(client, options.host, 'reset')
    const { table, role, node } = options
    this.node = node
    this.role = role
    // Otherwise a write to a stopped node would reset the client, even across a partition.
    this.upstream.allowHalfOpen = false

    this.peekClientId((clientId) => {
      const caller = options.hostOf(clientId)
      const common = { table, role, connection: this }
      const requests = new HalfLink(client, this.upstream, { ...common, from: caller, to: node })
      const responses = new HalfLink(this.upstream, client, { ...common, from: node, to: caller })
      this.#halves = [requests, responses]
      this.connect(options.port, requests, responses)
    })
  }

  /** The calling host, or null before its first request. */
  get caller(): string | null {
    return this.#halves[0]?.from ?? null
  }

  pump(): void {
    for (const half of this.#halves) half.pump()
  }

  hold(): void {
    for (const half of this.#halves) half.isHeld = true
  }

  release(): void {
    for (const half of this.#halves) half.isHeld = false
    this.pump()
  }

  /** Drops everything that `host` sends, and resets the connection at the first dropped byte. */
  loseFrom(host: string): void {
    for (const half of this.#halves) if (half.from === host) half.lose()
  }
}

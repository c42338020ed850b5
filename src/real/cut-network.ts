import { clientIdPattern } from '../base/patterns/client-id-pattern.ts'
import { catchPatternError } from '../base/patterns/pattern-error.ts'
import type {
  Address,
  Connection,
  ConnectionHandler,
  ListenAddress,
  Listener,
  Network,
} from '../ports/network.ts'
import { CutConnection } from './cut-connection.ts'

/** One way between this node and others that is cut. Plain data. */
export interface CutWay {
  /** Of the cut that it is part of. */
  readonly id: number
  /** Whose bytes are held back: this node's, or those of the others. */
  readonly way: 'out' | 'in'
  /** The others: nodes, by the ports on which they listen, or clients, by a pattern of their ids. */
  readonly with:
    | { readonly ports: readonly number[] }
    | { readonly clients: string; readonly flags: string }
}

export interface CutNetworkOptions {
  readonly inner: Network
  /** Whether a connection that this node accepted is of a client, by the id in its first request. */
  readonly isClient: (clientId: string | null) => boolean
  /** Something wanted to pass where this cut is. */
  readonly onHit: (id: number) => void
}

/** The network of one node, whose ways to others can be cut and joined again. */
export class CutNetwork implements Network {
  readonly #options: CutNetworkOptions
  readonly #connections = new Set<CutConnection>()
  readonly #patterns = new WeakMap<CutWay['with'], RegExp>()
  #cuts: readonly CutWay[] = []

  constructor(options: CutNetworkOptions) {
    this.#options = options
  }

  listen(
    address: ListenAddress,
    accept: (connection: Connection) => ConnectionHandler,
    done: (error: Error | null, listener: Listener | null) => void,
  ): void {
    const accepted = (inner: Connection): ConnectionHandler => {
      const connection = this.#connection(inner.remote, inner)
      connection.handler = accept(connection)
      return connection.events
    }
    this.#options.inner.listen(address, accepted, done)
  }

  connect(address: Address, handler: ConnectionHandler): Connection {
    const connection = this.#connection(address, null)
    connection.handler = handler
    connection.open()
    return connection
  }

  /** From now on these ways are cut, and no others. */
  cut(cuts: readonly CutWay[]): void {
    this.#cuts = cuts
    for (const connection of this.#connections) connection.pass()
  }

  /** The ids of clients that are connected, one for each connection. */
  clients(): readonly string[] {
    const { isClient } = this.#options
    return [...this.#connections].flatMap(({ isAccepted, clientId }) =>
      isAccepted && clientId !== undefined && isClient(clientId) ? [clientId ?? ''] : [],
    )
  }

  #connection(remote: Address, inner: Connection | null): CutConnection {
    const dial = (events: ConnectionHandler): Connection =>
      this.#options.inner.connect(remote, events)
    const common = { cutOf: this.#cutOf.bind(this), onHit: this.#options.onHit }
    const passage = inner === null ? { ...common, dial } : common
    const connection = new CutConnection(remote, inner, passage, () => {
      this.#connections.delete(connection)
    })
    this.#connections.add(connection)
    return connection
  }

  #cutOf(connection: CutConnection, way: CutWay['way']): number | null {
    if (this.#cuts.length === 0) return null
    const cut = this.#cuts.find((each) => each.way === way && this.#isWith(connection, each.with))
    return cut?.id ?? null
  }

  /** What nodes say to each other is held back where a connection was opened, which knows whom it leads to. */
  #isWith({ isAccepted, clientId, remote }: CutConnection, others: CutWay['with']): boolean {
    if ('ports' in others) return !isAccepted && others.ports.includes(remote.port)
    if (!isAccepted || clientId === undefined || !this.#options.isClient(clientId)) return false
    const pattern = this.#patterns.get(others) ?? compilePattern(others.clients, others.flags)
    this.#patterns.set(others, pattern)
    return pattern.test(clientId ?? '')
  }
}

/** Patterns from the control API have no flags and always compile. Others are the test's own. */
function compilePattern(source: string, flags: string): RegExp {
  const bounded = flags === '' ? catchPatternError(() => clientIdPattern(source)) : null
  return bounded instanceof RegExp ? bounded : new RegExp(source, flags)
}

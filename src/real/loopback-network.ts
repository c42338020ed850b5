import { ConnectionError } from '../base/errors.ts'
import type {
  Address,
  ConnectAddress,
  Connection,
  ConnectionHandler,
  ListenAddress,
  Listener,
  Network,
} from '../ports/network.ts'
import { LoopbackConnection } from './loopback-connection.ts'
import { setImmediate, nextTurn } from './system-timers.ts'

const DEFAULT_VIRTUAL_HOST = 'loopback'
const HIGH_WATER_BYTES = 1024 * 1024
const FIRST_FREE_PORT = 1
const FIRST_OUTGOING_PORT = 100_000
/** Event loop turns without traffic that count as idle. An in-memory fsync takes one turn. */
const QUIET_TURNS = 8
/** Bounds the wait if the traffic never stops. */
const MAX_TURNS = 2000

type Accept = (connection: Connection) => ConnectionHandler
type ListenDone = (error: Error | null, listener: Listener | null) => void

export interface LoopbackNetworkOptions {
  /** The network for non-virtual hosts, which are unreachable without it. */
  readonly inner?: Network
  /** The host name whose ports exist only in this network. Default: `loopback`. */
  readonly virtualHost?: string
  /**
   * Whether connections to this network's own listeners on real hosts bypass TCP. Default: true.
   */
  readonly shortcutsInner?: boolean
  readonly highWaterBytes?: number
}

/**
 * An in-process network shared by the nodes of a cluster. A listener on a real host is also opened
 * on the inner network, so external clients reach it over TCP while connections made through this
 * object bypass the sockets. Data written in one turn of the event loop is copied and delivered
 * together in a later turn.
 */
export class LoopbackNetwork implements Network {
  readonly #inner: Network | null
  readonly #virtualHost: string
  readonly #shortcutsInner: boolean
  readonly #highWaterBytes: number
  readonly #listeners = new Map<string, Accept>()
  #portNext = FIRST_FREE_PORT
  #outgoingPortNext = FIRST_OUTGOING_PORT
  #ready: LoopbackConnection[] = []
  #isScheduled = false
  #turns = 0

  constructor(options: LoopbackNetworkOptions = {}) {
    this.#inner = options.inner ?? null
    this.#virtualHost = options.virtualHost ?? DEFAULT_VIRTUAL_HOST
    this.#shortcutsInner = options.shortcutsInner ?? true
    this.#highWaterBytes = options.highWaterBytes ?? HIGH_WATER_BYTES
  }

  get tokenEndpoint(): Network['tokenEndpoint'] {
    return this.#inner?.tokenEndpoint
  }

  get gssapi(): Network['gssapi'] {
    return this.#inner?.gssapi
  }

  get clientLogin(): Network['clientLogin'] {
    return this.#inner?.clientLogin
  }

  listen(address: ListenAddress, accept: Accept, done: ListenDone): void {
    if (address.host === this.#virtualHost) {
      this.#listenVirtually(address, accept, done)
      return
    }
    if (this.#inner === null) {
      const error = new ConnectionError(
        `EADDRNOTAVAIL: ${nameOf(address)} is not an in-process address`,
      )
      setImmediate(done, error, null)
      return
    }
    this.#inner.listen(address, accept, (error, listener) => {
      done(error, listener === null ? null : this.#register(listener, accept))
    })
  }

  connect(address: ConnectAddress, handler: ConnectionHandler): Connection {
    const isVirtual = address.host === this.#virtualHost
    const accept = this.#listeners.get(nameOf(address))
    if (!isVirtual && this.#inner !== null && (accept === undefined || !this.#shortcutsInner)) {
      return this.#inner.connect(address, handler)
    }
    return this.#connectInside({ host: address.host, port: address.port }, handler)
  }

  /** Resolves when the network has been idle for `QUIET_TURNS`, or after `MAX_TURNS`. */
  async quiet(): Promise<void> {
    let [seen, quietTurns] = [this.#turns, 0]
    for (let turn = 0; turn < MAX_TURNS && quietTurns < QUIET_TURNS; turn += 1) {
      await nextTurn()
      quietTurns = this.#turns === seen ? quietTurns + 1 : 0
      seen = this.#turns
    }
  }

  #listenVirtually(wanted: Address, accept: Accept, done: ListenDone): void {
    const address = wanted.port === 0 ? this.#freeAddress() : wanted
    if (this.#listeners.has(nameOf(address))) {
      const error = new ConnectionError(`EADDRINUSE: ${nameOf(address)} is in use`)
      setImmediate(done, error, null)
      return
    }
    const listener: Listener = { address, close: (closed) => setImmediate(closed) }
    setImmediate(done, null, this.#register(listener, accept))
  }

  #register(listener: Listener, accept: Accept): Listener {
    const name = nameOf(listener.address)
    this.#listeners.set(name, accept)
    return {
      address: listener.address,
      close: (done) => {
        if (this.#listeners.get(name) === accept) this.#listeners.delete(name)
        listener.close(done)
      },
    }
  }

  #freeAddress(): Address {
    for (;;) {
      const address = { host: this.#virtualHost, port: this.#portNext++ }
      if (!this.#listeners.has(nameOf(address))) return address
    }
  }

  #connectInside(remote: Address, handler: ConnectionHandler): Connection {
    const local = { host: remote.host, port: this.#outgoingPortNext++ }
    const client = this.#createConnection(local, remote)
    client.handler = handler
    setImmediate(() => {
      if (client.isClosed) return
      const accept = this.#listeners.get(nameOf(remote))
      if (accept === undefined) {
        const message = `ECONNREFUSED: nothing is listening on ${nameOf(remote)}`
        client.fail(new ConnectionError(message, { socketCode: 'ECONNREFUSED' }))
        return
      }
      const server = this.#createConnection(remote, local)
      server.joinTo(client)
      server.handler = accept(server)
      client.openTo(server)
    })
    return client
  }

  #createConnection(local: Address, remote: Address): LoopbackConnection {
    return new LoopbackConnection({
      local,
      remote,
      highWaterBytes: this.#highWaterBytes,
      onReady: (connection) => this.#schedule(connection),
    })
  }

  #schedule(connection: LoopbackConnection): void {
    this.#ready.push(connection)
    if (this.#isScheduled) return
    this.#isScheduled = true
    setImmediate(() => this.#turn())
  }

  /** Serves the connections that became ready before this turn. */
  #turn(): void {
    const ready = this.#ready
    this.#ready = []
    this.#isScheduled = false
    this.#turns += 1
    let served = 0
    try {
      for (const connection of ready) {
        served += 1
        connection.serve()
      }
    } finally {
      // An exception from one handler must not stall the other connections.
      for (const connection of ready.slice(served)) this.#schedule(connection)
    }
  }
}

/** Normalizes the local host's aliases. */
function nameOf({ host, port }: Address): string {
  const isSelf = host === 'localhost' || host === '0.0.0.0' || host === ''
  return `${isSelf ? '127.0.0.1' : host}:${port}`
}

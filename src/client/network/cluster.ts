import { present } from '../../base/assert.ts'
import type { Config } from '../../base/config-def.ts'
import { ConnectionError, socketCodeOf } from '../../base/errors.ts'
import type { BrokerId } from '../../base/ids.ts'
import type { ClientEvents } from '../../ports/event-types/client.ts'
import type { SinkEvents } from '../../ports/events.ts'
import type { ApiVersions } from './api-versions.ts'
import { BrokerChannel, type Call, type CallDone } from './broker-channel.ts'
import { parseAddresses, type ClientPorts, steadyPorts } from '../client-ports.ts'
import { isAuthenticationError } from '../kafka-error.ts'
import { Metadata, type ClusterNode } from './metadata.ts'
import { backoffMs, type BackoffOptions, type RetryOptions } from '../retry.ts'
import { securedNetwork, type ClientNetwork } from '../security/secured-network.ts'

/** A broker ID, any reachable broker, or the controller named in the metadata. */
export type RequestTarget = BrokerId | 'any' | 'controller'

/**
 * Each lane has its own connection to a broker. A broker handles one request per connection at a
 * time, so long polls such as JoinGroup and Fetch would otherwise block other requests.
 */
export type Lane = 'main' | 'coordinator' | 'fetch'

/** The connection state of one broker at one address. */
interface Peer {
  readonly node: ClusterNode
  readonly channels: Map<Lane, BrokerChannel>
  failures: number
  /** Whether a connection to it has failed since the client was last in contact with any broker. */
  isUnreachable: boolean
  /** The end of the reconnect backoff. */
  retryAtMs: number
  /** Why the last connection failed to authenticate. Requests get it during the backoff. */
  authenticationError: Error | null
}

/**
 * A client's connections, first to the bootstrap servers and then to the brokers in the metadata.
 * The client rebootstraps if no known broker is reachable (KIP-899).
 */
export class Cluster {
  readonly metadata = new Metadata()
  readonly ports: ClientPorts
  readonly config: Config
  readonly clientId: string
  readonly #network: ClientNetwork
  readonly #bootstrap: readonly ClusterNode[]
  readonly #reconnect: BackoffOptions
  readonly #peers = new Map<BrokerId, Peer>()
  /** The latest versions of each broker. They outlast its connections. */
  readonly #versions = new Map<BrokerId, ApiVersions>()
  readonly #closeListeners = new Set<() => void>()
  #isClosed = false
  #lastHint: string | null = null
  #isHintRepeated = false
  /** The ApiVersions response with the highest features epoch. */
  #features: ApiVersions | null = null

  constructor(config: Config, ports: ClientPorts) {
    this.config = config
    this.ports = steadyPorts(ports)
    this.#network = securedNetwork({ ...this.ports, properties: config.originals })
    this.clientId = config.string('client.id')
    this.#bootstrap = parseAddresses(config.list('bootstrap.servers')).map(
      ({ host, port }, index) => ({ id: -1 - index, host, port, rack: null }),
    )
    this.#reconnect = {
      baseMs: config.long('reconnect.backoff.ms'),
      maxMs: config.long('reconnect.backoff.max.ms'),
    }
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /** The likely reason why brokers keep closing new connections, for timeout messages. */
  get securityHint(): string | null {
    const channels = [...this.#peers.values()].flatMap((peer) => [...peer.channels.values()])
    const isWorking = channels.some((channel) => channel.isEstablished)
    return this.#isHintRepeated && !isWorking ? this.#lastHint : null
  }

  /** Returns the latest known finalized level of a feature, or 0. */
  featureLevel(name: string): number {
    return this.#features?.featureLevel(name) ?? 0
  }

  /** False if a broker that the client has connected to is too old for this version of an API. */
  supports(apiKey: number, version: number): boolean {
    const current = [...this.#versions].filter(([id]) => this.metadata.nodes.has(id))
    // At first, the client has connected only to a bootstrap server.
    const known = current.length > 0 ? current : [...this.#versions]
    return known.every(([, versions]) => (versions.range(apiKey)?.[1] ?? -1) >= version)
  }

  get retryBackoff(): BackoffOptions {
    return {
      baseMs: this.config.long('retry.backoff.ms'),
      maxMs: this.config.long('retry.backoff.max.ms'),
    }
  }

  /** The options that every `withRetries` call of this client shares. */
  get retryDefaults(): Pick<RetryOptions<unknown>, 'cluster' | 'clock' | 'random' | 'backoff'> {
    const { clock, random } = this.ports
    return { cluster: this, clock, random, backoff: this.retryBackoff }
  }

  get requestTimeoutMs(): number {
    return this.config.int('request.timeout.ms')
  }

  /**
   * Fails fast if the broker is unknown or in reconnect backoff: with the authentication error that
   * caused the backoff, or else with `ConnectionError`.
   */
  request<Req, Res>(
    to: RequestTarget,
    lane: Lane,
    call: Call<Req, Res>,
    done: CallDone<Res>,
  ): void {
    const channel = this.#channel(to, lane)
    if (channel instanceof Error) return this.#later(() => done(channel, null, -1))
    channel.request(call, done)
  }

  requestOneWay<Req, Res>(
    to: RequestTarget,
    lane: Lane,
    call: Call<Req, Res>,
    done: (error: Error | null) => void,
  ): void {
    const channel = this.#channel(to, lane)
    if (channel instanceof Error) return this.#later(() => done(channel))
    channel.requestOneWay(call, done)
  }

  /** Whether the broker is known and is connected or out of reconnect backoff. */
  canReach(id: BrokerId): boolean {
    const node = this.metadata.nodes.get(id)
    return !this.#isClosed && node !== undefined && this.#isUsable(this.#peer(node))
  }

  /** Adds or moves a broker named by a FindCoordinator, Produce or Fetch response. */
  addNode(node: ClusterNode): void {
    const known = this.metadata.nodes.get(node.id)
    if (known?.host === node.host && known.port === node.port) return

    this.metadata.addNodes([{ ...node, rack: node.rack ?? known?.rack ?? null }])
  }

  rebootstrap(why: string): void {
    this.emit('client.rebootstrapped', { why })
    this.metadata.forgetNodes()
    this.dropUnknownPeers()
  }

  /** Closes idle connections to brokers that are no longer in the metadata. */
  dropUnknownPeers(): void {
    const known = this.metadata.nodes
    for (const [id, peer] of this.#peers) {
      if (known.has(id) || (known.size === 0 && id < 0)) continue
      const channels = [...peer.channels.values()]
      if (channels.some((channel) => channel.pendingCount > 0)) continue
      this.#peers.delete(id)
      for (const channel of channels) channel.close()
    }
  }

  emit<Kind extends keyof ClientEvents>(
    kind: Kind,
    fields: Omit<SinkEvents[Kind], 'client'>,
  ): void {
    this.ports.events?.emit(kind, { client: this.clientId, ...fields } as SinkEvents[Kind])
  }

  /** Calls `listener` on close. Returns a function that removes it. */
  onClose(listener: () => void): () => void {
    this.#closeListeners.add(listener)
    return () => this.#closeListeners.delete(listener)
  }

  /** Disconnects, and fails requests and retry loops with `ConnectionError`. Safe to call twice. */
  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    for (const listener of [...this.#closeListeners]) listener()
    const channels = [...this.#peers.values()].flatMap((peer) => [...peer.channels.values()])
    this.#peers.clear()
    for (const channel of channels) channel.close()
  }

  #channel(to: RequestTarget, lane: Lane): BrokerChannel | Error {
    if (this.#isClosed) return new ConnectionError('the client is closed')
    const peer = this.#choose(to)
    if (peer instanceof Error) return peer
    const open = peer.channels.get(lane)
    if (open !== undefined) return open
    if (peer.retryAtMs > this.ports.clock.monoMs()) {
      return (
        peer.authenticationError ??
        new ConnectionError(
          `${describe(peer.node)} is disconnected; waiting for the reconnect backoff`,
        )
      )
    }
    return this.#open(peer, lane)
  }

  #choose(to: RequestTarget): Peer | Error {
    const { nodes, controllerId } = this.metadata
    if (typeof to === 'number') {
      const node = nodes.get(to) ?? this.#bootstrap.find((each) => each.id === to)
      return node === undefined ? new ConnectionError(`broker ${to} is unknown`) : this.#peer(node)
    }
    const controller = to === 'controller' ? nodes.get(controllerId) : undefined
    if (controller !== undefined && this.#isUsable(this.#peer(controller))) {
      return this.#peer(controller)
    }
    const isAllowed = this.config.string('metadata.recovery.strategy').toLowerCase() !== 'none'
    const isLost = isAllowed && [...nodes.values()].every((node) => isGone(this.#peer(node)))
    const best = isLost ? null : this.#leastLoaded([...nodes.values()])
    if (best !== null) return best
    if (nodes.size > 0) {
      const rejection = this.#authenticationError([...nodes.values()])
      if (rejection !== null) return rejection
      if (!isAllowed) return new ConnectionError('no known broker can be reached')
      this.rebootstrap('no known broker can be reached')
    }
    const names = this.#bootstrap.map(describe).join(', ')
    return (
      this.#leastLoaded(this.#bootstrap) ??
      this.#authenticationError(this.#bootstrap) ??
      new ConnectionError(`none of the bootstrap servers can be reached: ${names}`)
    )
  }

  #authenticationError(nodes: readonly ClusterNode[]): Error | null {
    const errors = nodes.map((node) => this.#peer(node).authenticationError)
    return errors.find((error) => error !== null) ?? null
  }

  /** Prefers the least busy connected broker, then a connecting one, then one that has not failed. */
  #leastLoaded(nodes: readonly ClusterNode[]): Peer | null {
    const usable = nodes.map((node) => this.#peer(node)).filter((peer) => this.#isUsable(peer))
    if (usable.length === 0) return null
    const connected = usable.filter((peer) => peer.channels.get('main')?.isReady === true)
    if (connected.length > 0) {
      return connected.reduce((a, b) => (loadOf(b) < loadOf(a) ? b : a))
    }
    const opening = usable.find((peer) => peer.channels.has('main'))
    const untried = usable.filter((peer) => !peer.isUnreachable)
    const pool = untried.length > 0 ? untried : usable
    return opening ?? present(pool[this.ports.random.below(pool.length)], 'a usable broker')
  }

  #isUsable(peer: Peer): boolean {
    return peer.channels.size > 0 || peer.retryAtMs <= this.ports.clock.monoMs()
  }

  #peer(node: ClusterNode): Peer {
    const old = this.#peers.get(node.id)
    if (old !== undefined && old.node.host === node.host && old.node.port === node.port) return old
    const peer: Peer = {
      node,
      channels: new Map(),
      failures: 0,
      isUnreachable: false,
      retryAtMs: 0,
      authenticationError: null,
    }
    this.#peers.set(node.id, peer)
    for (const channel of old?.channels.values() ?? []) channel.close()
    return peer
  }

  #open(peer: Peer, lane: Lane): BrokerChannel {
    const { clock } = this.ports
    const { id } = peer.node
    const { host, port } = this.ports.locate?.(id) ?? peer.node
    const channel: BrokerChannel = new BrokerChannel({
      network: this.#network,
      clock,
      address: { host, port },
      clientId: this.clientId,
      knownApis: this.ports.knownApis?.get(this.clientId),
      setupTimeoutMs: this.config.long('socket.connection.setup.timeout.ms'),
      requestTimeoutMs: this.requestTimeoutMs,
      onReady: () => {
        peer.failures = 0
        this.#onContact()
        this.#onVersions(id, present(channel.versions, 'the versions of a ready channel'))
        this.emit('client.connected', { broker: id, address: `${host}:${port}`, lane })
      },
      onClosed: (error) => this.#onClosed(peer, lane, error, channel),
    })
    peer.channels.set(lane, channel)
    return channel
  }

  /** A broker that failed before this may have returned. */
  #onContact(): void {
    for (const peer of this.#peers.values()) peer.isUnreachable = false
  }

  #onVersions(id: BrokerId, versions: ApiVersions): void {
    this.#versions.set(id, versions)
    const known = this.#features?.featuresEpoch ?? -Infinity
    if (versions.featuresEpoch >= known) this.#features = versions
  }

  #onClosed(peer: Peer, lane: Lane, error: Error | null, channel: BrokerChannel): void {
    const hint = channel.securityHint
    peer.channels.delete(lane)
    const { id, host, port } = peer.node
    const why = error === null ? null : error.message
    const connection = { broker: id, address: `${host}:${port}`, lane }
    peer.authenticationError = error !== null && isAuthenticationError(error) ? error : null
    if (peer.authenticationError !== null) {
      this.emit('client.authentication-failed', {
        ...connection,
        why: peer.authenticationError.message,
      })
    }
    this.emit('client.disconnected', { ...connection, why, code: socketCodeOf(error) })
    this.#isHintRepeated = hint === this.#lastHint
    this.#lastHint = hint

    if (channel.versions !== null || peer.authenticationError !== null) this.#onContact()
    else peer.isUnreachable = error !== null

    if (error === null) return
    peer.failures += 1
    const delayMs = backoffMs(peer.failures, this.#reconnect, this.ports.random)
    peer.retryAtMs = this.ports.clock.monoMs() + delayMs
  }

  #later(fn: () => void): void {
    this.ports.clock.after(0, 'client.refused', fn)
  }
}

/**
 * A caller's own backoff can outlast the reconnect backoff, so that some broker always seems usable,
 * although all of them have moved to other addresses.
 */
function isGone({ isUnreachable, channels }: Peer): boolean {
  return isUnreachable && channels.size === 0
}

function loadOf(peer: Peer): number {
  let load = 0
  for (const channel of peer.channels.values()) load += channel.pendingCount
  return load
}

function describe(node: ClusterNode): string {
  return `${node.host}:${node.port}`
}

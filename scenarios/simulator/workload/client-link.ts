import { Cluster, type Lane, type RequestTarget } from '../../../src/client/network/cluster.ts'
import type { Call, CallDone } from '../../../src/client/network/broker-channel.ts'
import { parseClientConfig, type Properties } from '../../../src/client/client-config.ts'
import { MetadataUpdater } from '../../../src/client/network/metadata-updater.ts'
import { ZERO_UUID, type Uuid } from '../../../src/base/uuid.ts'
import type { Timer } from '../../../src/ports/clock.ts'
import type { Address } from '../../../src/ports/network.ts'
import type { NodePorts } from '../../../src/ports/ports.ts'
import { type Incarnation, type IncarnationContext } from './workload-actor.ts'

/** The backoff is short because chaos runs are short. */
const RETRY_MS = 50
const RETRY_MAX_MS = 400
const METADATA_MAX_AGE_MS = 5000
const CLOSING_MS = 100

export interface ClientLinkOptions {
  readonly clientId: string
  readonly ports: NodePorts
  readonly bootstrap: readonly Address[]
  readonly requestTimeoutMs: number
  readonly metadataMaxAgeMs?: number
  readonly topics: readonly string[]
}

export interface PartitionLeader {
  readonly brokerId: number
  readonly leaderEpoch: number
}

/** The configs that the workload's clients have in common. */
export function clientProperties({
  clientId,
  bootstrap,
  requestTimeoutMs,
  metadataMaxAgeMs = METADATA_MAX_AGE_MS,
}: Omit<ClientLinkOptions, 'ports' | 'topics'>): Properties {
  return {
    'bootstrap.servers': bootstrapServers(bootstrap),
    'client.id': clientId,
    'request.timeout.ms': String(requestTimeoutMs),
    'socket.connection.setup.timeout.ms': String(requestTimeoutMs),
    'retry.backoff.ms': String(RETRY_MS),
    'retry.backoff.max.ms': String(RETRY_MAX_MS),
    'reconnect.backoff.ms': String(RETRY_MS),
    'reconnect.backoff.max.ms': String(RETRY_MAX_MS),
    'metadata.max.age.ms': String(metadataMaxAgeMs),
  }
}

export function bootstrapServers(bootstrap: readonly Address[]): string {
  return bootstrap
    .map(({ host, port }) => (host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`))
    .join(',')
}

/**
 * The connections, metadata and timers of a workload client. The link never retries a request, so
 * the actor sees every attempt. No callback runs after the link is closed.
 */
export class ClientLink {
  readonly cluster: Cluster
  readonly updater: MetadataUpdater
  readonly requestTimeoutMs: number
  readonly #ports: NodePorts
  readonly #timers = new Set<Timer>()
  #isClosed = false

  /** With `client`, the link shares that client's connections and metadata. */
  constructor(options: ClientLinkOptions, client?: Pick<ClientLink, 'cluster' | 'updater'>) {
    const { ports, requestTimeoutMs } = options
    this.#ports = ports
    this.requestTimeoutMs = requestTimeoutMs
    this.cluster =
      client?.cluster ??
      new Cluster(parseClientConfig('admin', clientProperties(options)).config, ports)
    this.updater =
      client?.updater ?? new MetadataUpdater(this.cluster, { allowAutoTopicCreation: false })
    if (options.topics.length > 0) this.updater.track(options.topics)
  }

  /** Connects an incarnation, with its process name as the client ID. */
  static of(
    { process, ports, bootstrap }: IncarnationContext,
    requestTimeoutMs: number,
    topics: readonly string[],
  ): ClientLink {
    return new ClientLink({ clientId: process, ports, bootstrap, requestTimeoutMs, topics })
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  get wallMs(): number {
    return Math.floor(this.#ports.clock.wallMs())
  }

  get monoMs(): number {
    return this.cluster.ports.clock.monoMs()
  }

  leaderOf(topic: string, partition: number): PartitionLeader | null {
    const known = this.cluster.metadata.partition(topic, partition)
    if (known !== null && known.leader >= 0 && this.cluster.canReach(known.leader)) {
      return { brokerId: known.leader, leaderEpoch: known.leaderEpoch }
    }
    this.updater.requestUpdate()
    return null
  }

  topicId(topic: string): Uuid {
    return this.cluster.metadata.topic(topic)?.id ?? ZERO_UUID
  }

  partitionCount(topic: string): number {
    return this.cluster.metadata.topic(topic)?.partitions.length ?? 0
  }

  request<Req, Res>(
    to: RequestTarget,
    lane: Lane,
    call: Call<Req, Res>,
    done: CallDone<Res>,
  ): void {
    this.cluster.request(to, lane, call, (error, response, version) => {
      if (!this.#isClosed) done(error, response, version)
    })
  }

  /** Records the leader epoch of a committed offset, so that no older leader is queried for it. */
  sawEpoch(topic: string, partition: number, leaderEpoch: number): void {
    const { metadata } = this.cluster
    if (metadata.updateLastSeenEpoch(topic, partition, leaderEpoch)) this.updater.requestUpdate()
  }

  after(delayMs: number, tag: string, fn: () => void): void {
    if (this.#isClosed) return
    const timer = this.#ports.clock.after(delayMs, `chaos.${tag}`, () => {
      this.#timers.delete(timer)
      if (!this.#isClosed) fn()
    })
    this.#timers.add(timer)
  }

  /** Polls until the client has nothing in flight, and then calls `close`. */
  closeWhenIdle(client: Incarnation, tag: string, close = (): void => this.close()): void {
    if (client.pending() === null) return close()
    this.after(CLOSING_MS, tag, () => this.closeWhenIdle(client, tag, close))
  }

  close(): void {
    if (this.#isClosed) return
    this.abandon()
    for (const timer of this.#timers) this.#ports.clock.cancel(timer)
    this.#timers.clear()
    this.updater.close()
    this.cluster.close()
  }

  /** Suppresses all remaining callbacks after the client's machine has crashed. */
  abandon(): void {
    this.#isClosed = true
  }
}

import type { Cluster, ObservedRequest } from '../../../fixture/index.ts'
import { monotonicMs } from '../../../src/real/system-timers.ts'

/** The topics that brokers and Kafka Streams create, with settings of their own. */
const INTERNAL = /^$|^__|-(changelog|repartition)$/

/** Records how the clients of a cluster use its topics, from their requests. */
export class TopicUsage {
  /** The topics in any request, in order of appearance. */
  readonly named = new Set<string>()
  readonly reads = new Set<string>()
  readonly writes = new Set<string>()
  hasJoinedGroup = false
  isTransactional = false
  hasCommitted = false
  firstRequestMs: number | undefined
  lastProduceMs = 0
  readonly #cluster: Cluster
  readonly #creations = new Map<string, Promise<unknown>>()

  constructor(cluster: Cluster) {
    this.#cluster = cluster
    cluster.observe({ onRequest: (request) => this.#onRequest(request) })
  }

  #onRequest(request: ObservedRequest): Promise<void> | undefined {
    this.firstRequestMs ??= monotonicMs()
    const names = request.topics.map(({ name }) => name).filter((name) => !INTERNAL.test(name))
    for (const name of names) this.named.add(name)
    if (request.api === 'Fetch' || request.api === 'ShareFetch') {
      for (const name of names) this.reads.add(name)
    }
    if (request.api === 'Produce') {
      for (const name of names) this.writes.add(name)
      this.isTransactional ||= request.body.transactionalId !== null
      this.lastProduceMs = monotonicMs()
    }
    this.hasJoinedGroup ||= /^JoinGroup$|GroupHeartbeat$/.test(request.api)
    this.hasCommitted ||= isCommit(request)
    if (request.api === 'Metadata') return this.#create(names)
    if (request.api !== 'ConsumerGroupHeartbeat' && request.api !== 'ShareGroupHeartbeat')
      return undefined
    return this.#create(request.body.subscribedTopicNames ?? [])
  }

  /** Many consumers do not allow automatic creation, and would wait for their topics forever. */
  async #create(names: readonly string[]): Promise<void> {
    for (const name of names) {
      // The topic may exist. For an invalid name, the broker gives the client its own error.
      const creation =
        this.#creations.get(name) ??
        this.#cluster.admin.createTopics([{ name }]).catch(() => undefined)
      this.#creations.set(name, creation)
      await creation
    }
  }
}

function isCommit(request: ObservedRequest): boolean {
  if (request.api === 'ShareFetch' || request.api === 'ShareAcknowledge') {
    return request.body.topics.some(({ partitions }) =>
      partitions.some((each) => each.acknowledgementBatches.length > 0),
    )
  }
  return request.api === 'OffsetCommit' || request.api === 'TxnOffsetCommit'
}

import { hasErrorCode } from '../../../src/base/errors.ts'
import { ConnectError } from '../../api/errors.ts'
import { setBounded } from '../../../src/base/bounded-map.ts'
import type { TopicMetadata } from '../../../src/client/network/metadata.ts'
import type { ClusterClients } from '../cluster-clients.ts'
import { policyOf, replicatedTopics, type NameFilter } from '../flow.ts'
import { forEach } from '../for-each.ts'
import type { ReplicationPolicy } from '../replication-policy.ts'
import type { MirrorSession } from '../session.ts'
import type { MirrorSourceValues } from '../settings.ts'
import { syncTopicAcls } from './topic-acls.ts'
import { TopicConfigs } from './topic-configs.ts'

/** Deleted topics count, because they may be created again. */
const MAX_REMEMBERED_TOPICS = 100_000

/** Keeps a remote topic on the target for each replicated topic of the source. */
export class RemoteTopics {
  /**
   * The partitions that exist on both clusters, by source topic and in a stable order. A task
   * that was given any other partition would block on it, and so would the rest of its partitions.
   */
  partitionCounts: ReadonlyMap<string, number> = new Map()
  /** The source topics whose ID has changed since the connector first saw them. */
  readonly recreated = new Set<string>()
  readonly #topicIds = new Map<string, string>()
  readonly #session: MirrorSession
  readonly #replicationFactor: number
  readonly #policy: ReplicationPolicy
  readonly #isReplicated: NameFilter
  readonly #remoteTopicOf: (topic: string) => string
  readonly #configs: TopicConfigs

  constructor(session: MirrorSession, values: MirrorSourceValues) {
    const policy = policyOf(values)
    this.#session = session
    this.#policy = policy
    this.#replicationFactor = values['replication.factor']
    this.#isReplicated = replicatedTopics(values)
    this.#remoteTopicOf = (topic) => policy.remoteTopic(session.source.alias, topic)
    this.#configs = new TopicConfigs(session, values)
  }

  /** Keeps a flow within one cluster from copying its own copies, which would never end. */
  async checkClusters(): Promise<void> {
    const { source, target } = this.#session
    const [from, to] = await Promise.all(
      [source, target].map((cluster) =>
        cluster.call('describe the brokers', (admin) => admin.describeCluster()),
      ),
    )
    // Cluster IDs alone prove nothing: container images come with a fixed one.
    const addresses = new Set(from?.brokers.map(({ host, port }) => `${host}:${port}`))
    if (!to?.brokers.some(({ host, port }) => addresses.has(`${host}:${port}`))) return
    if (this.#policy.cameFrom(source.alias, this.#remoteTopicOf('topic'))) {
      return this.#session.warn(`"${source.alias}" and "${target.alias}" are the same cluster`)
    }
    throw new ConnectError(
      `"${source.alias}" and "${target.alias}" are the same cluster, so IdentityReplicationPolicy would copy each topic onto itself, and an empty separator would copy the copies. Check their bootstrap.servers`,
    )
  }

  /** Creates missing topics and partitions. Resolves to the first error of a single topic. */
  async refresh(): Promise<Error | null> {
    const { source, target } = this.#session
    const [wanted, existing] = await Promise.all([topicsOf(source), topicsOf(target)])
    const topics = [...wanted.keys()].filter(this.#isReplicated)
    for (const topic of topics) {
      const id = wanted.get(topic)?.id ?? ''
      if ((this.#topicIds.get(topic) ?? id) !== id) this.recreated.add(topic)
      setBounded(this.#topicIds, topic, id, MAX_REMEMBERED_TOPICS)
    }
    const ready = new Map<string, number>()
    const problem = await forEach(topics, async (topic) => {
      const count = wanted.get(topic)?.partitions.length ?? 0
      const remoteCount = existing.get(this.#remoteTopicOf(topic))?.partitions.length ?? 0
      ready.set(topic, Math.min(count, remoteCount))
      if (remoteCount < count) await this.#grow(topic, remoteCount, count)
      ready.set(topic, count)
    }).then(
      () => null,
      (error: unknown) => error as Error,
    )
    const counts = topics.map(
      (topic) => [topic, ready.get(topic) ?? this.partitionCounts.get(topic) ?? 0] as const,
    )
    this.partitionCounts = new Map(counts.filter(([, count]) => count > 0))
    return problem
  }

  syncConfigs(): Promise<void> {
    return forEach([...this.partitionCounts.keys()], (topic) =>
      this.#configs.sync(topic, this.#remoteTopicOf(topic)),
    )
  }

  syncAcls(): Promise<void> {
    return syncTopicAcls(this.#session, this.#isReplicated, this.#remoteTopicOf)
  }

  async #grow(topic: string, from: number, partitions: number): Promise<void> {
    const { target } = this.#session
    const name = this.#remoteTopicOf(topic)
    if (from > 0) {
      return target.call(`add partitions to topic "${name}"`, (admin) =>
        admin.createPartitions(name, partitions),
      )
    }
    const configs = await this.#configs.initial(topic)
    try {
      await target.createTopic(
        { name, partitions, replicationFactor: this.#replicationFactor, configs },
        'replication.factor',
      )
    } catch (error) {
      const { message, cause } = error as Error
      if (!hasErrorCode(cause, 'INVALID_CONFIG')) throw error
      // Config names and ranges differ between releases.
      const hint = 'To mirror the topic without this config, add it to config.properties.exclude'
      throw new ConnectError(`${message.replace(/\.$/, '')}. ${hint}`, { cause })
    }
  }
}

async function topicsOf(cluster: ClusterClients): Promise<ReadonlyMap<string, TopicMetadata>> {
  const topics = await cluster.call('list the topics', (admin) => admin.describeAllTopics())
  return new Map(topics.map((topic) => [topic.name, topic]))
}

import { present } from '../../src/base/assert.ts'
import { resetTimestamp } from '../../src/base/offset-reset.ts'
import type { Config } from '../../src/base/config-def.ts'
import { trimValue } from '../../src/base/config-value.ts'
import type { Offset } from '../../src/base/ids.ts'
import type { Address } from '../../src/ports/network.ts'
import type { NodePorts } from '../../src/ports/ports.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { groupConfigDef } from '../config/config.ts'
import { groupSettings } from '../group/group-config.ts'
import type { ListenerPlan } from '../config/listener-config.ts'
import { endpointNamed } from '../metadata/cluster-image.ts'
import { ResourceType } from '../metadata/configs-image.ts'
import type { MetadataDelta } from '../metadata/delta.ts'
import { DEAD_LETTER_LEVEL, SHARE_VERSION } from '../metadata/features.ts'
import { SHARE_GROUP_STATE_TOPIC } from '../metadata/topic-name.ts'
import type { RaftManager } from './raft-manager.ts'
import {
  NO_RECORDS,
  type FetchInput,
  type FetchPartitionResult,
} from '../replica/fetch/fetch-result.ts'
import { FOLLOWER_READ_VERSION } from '../replica/fetch/fetch-service.ts'
import { partitionLogAccess } from '../replica/partition-log-access.ts'
import type { ReplicaManager } from '../replica/replica-manager.ts'
import { featureLevel } from '../release/release-features.ts'
import type { AutoTopicCreation } from '../server/topic-creation.ts'
import { shareCoordinatorConfigFrom } from '../share-coordinator/share-coordinator-config.ts'
import { ShareCoordinator } from '../share-coordinator/share-coordinator.ts'
import type { DeadLetterSource } from '../share/dead-letter-records.ts'
import { DEAD_LETTER_TOPIC_CONFIGS } from '../share/dead-letter-topic.ts'
import { DeadLetterWriter } from '../share/dead-letter-writer.ts'
import { EndOffsets } from '../share/end-offsets.ts'
import { leaderFetch, type RequestedPartition } from '../share/share-fetch.ts'
import type { ShareGroupSettings } from '../share/share-group-settings.ts'
import { ShareLeader } from '../share/share-leader.ts'
import { StateClient } from '../share/state-client.ts'

/** A ListOffsets version that supports every timestamp that share groups use. */
const LIST_OFFSETS_VERSION = 10
/** The size of one read of the records that a dead letter queue copies. */
const COPY_READ_BYTES = 64 * 1024

export interface ShareServicesOptions {
  readonly nodeId: number
  readonly config: Config
  readonly plan: ListenerPlan
  readonly ports: NodePorts
  readonly quorum: RaftManager
  readonly replicas: ReplicaManager
  readonly topicCreation: AutoTopicCreation
  /** The size limit of the coordinator's batches. */
  readonly maxMessageBytes: number
}

/**
 * A broker's components for share groups (KIP-932), apart from the group coordinator: the share
 * partition leader, the share coordinator and the client that connects the two.
 */
export class ShareServices {
  readonly coordinator: ShareCoordinator
  readonly stateClient: StateClient
  /** Used to compute share group lag. */
  readonly endOffsets: EndOffsets
  readonly leader: ShareLeader
  readonly #deadLetters: DeadLetterWriter
  readonly #options: ShareServicesOptions

  constructor(options: ShareServicesOptions) {
    this.#options = options
    this.coordinator = this.#createCoordinator()
    this.stateClient = this.#createStateClient()
    this.endOffsets = new EndOffsets({
      clock: options.ports.clock,
      network: options.ports.network,
      clientId: `broker-${options.nodeId}-end-offsets`,
      requestTimeoutMs: options.config.int('request.timeout.ms'),
      leaderOf: (topic, partition) => this.#leaderOf(topic, partition),
    })
    this.#deadLetters = this.#createDeadLetterWriter()
    this.leader = this.#createLeader()
  }

  onMetadataChanged({ removedTopics }: MetadataDelta): void {
    if (removedTopics.length === 0) return
    this.coordinator.onTopicsDeleted(new Set(removedTopics.map(({ id }) => id)))
  }

  close(): void {
    this.#deadLetters.close()
    this.leader.close()
    this.stateClient.close()
    this.endOffsets.close()
    this.coordinator.close()
  }

  #createCoordinator(): ShareCoordinator {
    const { config, ports, quorum, replicas, maxMessageBytes } = this.#options
    const { clock, random, events } = ports
    const { image } = quorum.publisher
    const topic = SHARE_GROUP_STATE_TOPIC
    return new ShareCoordinator({
      log: partitionLogAccess(replicas, topic, maxMessageBytes),
      clock,
      random: random.fork('share-coordinator'),
      events,
      config: shareCoordinatorConfigFrom(config),
      partitionCount: () => image.topicsByName.get(topic)?.partitions.size ?? 0,
      hasPartition: (topicId, partition) =>
        image.topicsById.get(topicId)?.partitions.has(partition) ?? false,
      prune: (partition, offset) => {
        replicas.deleteRecords({
          timeoutMs: config.int('request.timeout.ms'),
          entries: [{ topic, partition, offset }],
          respond: () => undefined,
        })
      },
    })
  }

  #createStateClient(): StateClient {
    const { nodeId, config, ports } = this.#options
    return new StateClient({
      clock: ports.clock.steady,
      network: ports.network,
      clientId: `broker-${nodeId}-share-state`,
      requestTimeoutMs: config.int('request.timeout.ms'),
      coordinatorOf: (key) => this.#coordinatorOf(key),
    })
  }

  /** Creates `__share_group_state` on first use. */
  #coordinatorOf(key: string): Address | null {
    const partition = this.coordinator.partitionFor(key)
    if (partition === -1) this.#options.topicCreation.requestTopic(SHARE_GROUP_STATE_TOPIC)
    return this.#leaderOf(SHARE_GROUP_STATE_TOPIC, partition)
  }

  #leaderOf(topic: string, partition: number): Address | null {
    const { plan, quorum } = this.#options
    const { image } = quorum.publisher
    const leader = image.partition(topic, partition)?.leader ?? -1
    const broker = image.brokers.get(leader)
    if (broker === undefined || broker.isFenced) return null
    const name = present(plan.interBrokerName, 'the inter-broker listener')
    const listener = endpointNamed(broker.listeners, name)
    return listener === undefined ? null : { host: listener.host, port: listener.port }
  }

  #createDeadLetterWriter(): DeadLetterWriter {
    const { nodeId, config, ports, quorum, topicCreation } = this.#options
    return new DeadLetterWriter({
      ports,
      clientId: `broker-${nodeId}-dead-letters`,
      config,
      image: quorum.publisher.image,
      settingsOf: (groupId) => this.#settingsOf(groupId),
      leaderOf: (topic, partition) => this.#leaderOf(topic, partition),
      read: (source, offset) => this.#readBatches(source, offset),
      createTopic: (name, done) => {
        const defaults = { numPartitions: -1, replicationFactor: -1 }
        const topic = { name, ...defaults, configs: DEAD_LETTER_TOPIC_CONFIGS }
        topicCreation.create(topic, (failure) => done(failure?.message ?? null))
      },
    })
  }

  #readBatches({ topic, topicId, partition }: DeadLetterSource, fetchOffset: Offset): Buffer {
    const client = { clientId: null, listenerName: '', maxBytes: COPY_READ_BYTES }
    const input = leaderFetch(client, [{ topic, topicId, partition, fetchOffset }], false)
    // The leader may have changed while the records' state was being persisted.
    const [read] = readNow(this.#options.replicas, { ...input, version: FOLLOWER_READ_VERSION })
    return read?.records ?? NO_RECORDS
  }

  #createLeader(): ShareLeader {
    const { config, ports, replicas } = this.#options
    return new ShareLeader({
      clock: ports.clock,
      persister: this.stateClient,
      deadLetters: this.#deadLetters,
      settingsOf: (groupId) => this.#settingsOf(groupId),
      leadership: (topic, index) => {
        const partition = replicas.partition(topic, index)
        if (partition === null) {
          return { error: replicas.notHostedError(topic, index), leaderEpoch: -1 }
        }
        const error = partition.isLeader ? ErrorCode.NONE : ErrorCode.NOT_LEADER_OR_FOLLOWER
        return { error, leaderEpoch: partition.leaderEpoch }
      },
      initialOffset: (requested, reset) => this.#initialOffset(requested, reset),
      read: (input) => readNow(replicas, input),
      maxSessions: () => config.int('group.share.max.share.sessions'),
    })
  }

  #settingsOf(groupId: string): ShareGroupSettings {
    const { config, quorum } = this.#options
    const { image } = quorum.publisher
    const own = (id: string): ReadonlyMap<string, string> =>
      image.configs.of(ResourceType.GROUP, id)
    const settingOf = groupSettings(config, own)
    const text = (name: string): string =>
      trimValue(own(groupId).get(name) ?? String(groupConfigDef.keys.get(name)?.defaultValue))
    return {
      recordLockMs: () => settingOf(groupId, 'share.record.lock.duration.ms'),
      deliveryCountLimit: () => settingOf(groupId, 'share.delivery.count.limit'),
      maxRecordLocks: () => settingOf(groupId, 'share.partition.max.record.locks'),
      mayRenew: () => text('share.renew.acknowledge.enable').toLowerCase() === 'true',
      isCommittedOnly: () => text('share.isolation.level') === 'read_committed',
      autoOffsetReset: () => text('share.auto.offset.reset'),
      deadLetterTopic: () => {
        const name = text('errors.deadletterqueue.topic.name')
        const isOn = name !== '' && featureLevel(config, image, SHARE_VERSION) >= DEAD_LETTER_LEVEL
        return isOn ? name : null
      },
      copiesDeadLetters: () =>
        text('errors.deadletterqueue.copy.record.enable').toLowerCase() === 'true',
    }
  }

  #initialOffset({ topic, partition }: RequestedPartition, autoOffsetReset: string): Offset | null {
    const { ports, replicas } = this.#options
    const timestamp = resetTimestamp(autoOffsetReset, ports.clock.wallMs())
    const [found] = replicas.listOffsets({
      replicaId: -1,
      isolationLevel: 0,
      version: LIST_OFFSETS_VERSION,
      entries: [{ topic, partition, currentLeaderEpoch: -1, timestamp }],
    })
    const isFound = found?.error === ErrorCode.NONE && found.offset >= 0
    return isFound ? found.offset : null
  }
}

/** A fetch without a wait completes synchronously. */
function readNow(replicas: ReplicaManager, input: FetchInput): readonly FetchPartitionResult[] {
  let results: readonly FetchPartitionResult[] = []
  replicas.fetch(input, (read) => (results = read))
  return results
}

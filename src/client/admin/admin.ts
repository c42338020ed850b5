import type { UnknownName } from '../../base/config-def.ts'
import type { BrokerId, Offset } from '../../base/ids.ts'
import type { TopicPartition } from '../../base/topic-partition.ts'
import type { Uuid } from '../../base/uuid.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import { createTopicsApi, type CreateTopicsRequest } from '../../wire/messages/19-create-topics.ts'
import { deleteTopicsApi } from '../../wire/messages/20-delete-topics.ts'
import { deleteRecordsApi } from '../../wire/messages/21-delete-records.ts'
import { createPartitionsApi } from '../../wire/messages/37-create-partitions.ts'
import type { Api, Input } from '../../wire/schema.ts'
import { AdminAcls } from './admin-acls.ts'
import { AdminChannel, type AdminResponse, type AdminTarget } from './admin-channel.ts'
import { AdminCluster } from './admin-cluster.ts'
import { AdminConfigResources, AdminConfigs } from './admin-configs.ts'
import { AdminConsumerGroups } from './admin-consumer-groups.ts'
import { AdminFeatures } from './admin-features.ts'
import { AdminGroups } from './admin-groups.ts'
import { AdminLogDirs } from './admin-log-dirs.ts'
import { AdminQuorum } from './admin-quorum.ts'
import { AdminQuotas } from './admin-quotas.ts'
import { AdminReassignments } from './admin-reassignments.ts'
import { AdminRecords } from './admin-records.ts'
import { AdminShareGroups } from './admin-share-groups.ts'
import { AdminStreamsGroups } from './admin-streams-groups.ts'
import { AdminTopics } from './admin-topics.ts'
import { AdminTransactions } from './admin-transactions.ts'
import type { VersionLimits } from '../network/api-versions.ts'
import type { Properties } from '../client-config.ts'
import type { ClientPorts } from '../client-ports.ts'
import { firstError, KafkaError } from '../kafka-error.ts'
import { metadataCall } from '../network/metadata-call.ts'
import { Metadata, type ClusterNode, type TopicMetadata } from '../network/metadata.ts'
import {
  lookUpOffsets,
  type IsolationLevel,
  type ListOffsetsResult,
  type OffsetQuery,
} from '../consumer/offset-lookup.ts'
import { asPromise } from '../retry.ts'

const FIRST_VERSION_WITH_TOPIC_STATES = 6

export interface NewTopic {
  readonly name: string
  /** Default (or -1): the broker's `num.partitions`. */
  readonly partitions?: number
  /** Default (or -1): the broker's `default.replication.factor`. */
  readonly replicationFactor?: number
  /** Replicas by partition. Cannot be combined with `partitions` or `replicationFactor`. */
  readonly assignments?: readonly (readonly BrokerId[])[]
  readonly configs?: Readonly<Record<string, string>>
}

export interface CreatedTopic {
  readonly name: string
  readonly id: Uuid
  /** -1 if the broker is too old to report it, as is `replicationFactor`. */
  readonly partitions: number
  readonly replicationFactor: number
}

export interface TopicListing {
  readonly name: string
  readonly id: Uuid
  readonly isInternal: boolean
}

export interface ClusterDescription {
  readonly clusterId: string | null
  readonly controllerId: BrokerId
  readonly brokers: readonly ClusterNode[]
}

export interface RequestOptions {
  readonly limits?: VersionLimits
  readonly timeoutMs?: number
}

/**
 * The calls of an admin client. They retry retriable errors until `default.api.timeout.ms` (60 s by
 * default) expires, and then reject with `TimeoutError`. Any other error code rejects with `KafkaError`.
 */
export class AdminCalls {
  /** Describes topics in detail, and adds partitions to several topics at once. */
  readonly topics: AdminTopics
  readonly #channel: AdminChannel
  readonly #parts = new Map<unknown, unknown>()

  constructor(channel: AdminChannel) {
    this.#channel = channel
    this.topics = new AdminTopics(channel)
  }

  /** Lists, describes and deletes groups of any type, and reads or changes their committed offsets. */
  get groups(): AdminGroups {
    return this.#part(AdminGroups)
  }

  /** Describes consumer groups of both protocols, with their assignments and lag. */
  get consumerGroups(): AdminConsumerGroups {
    return this.#part(AdminConsumerGroups)
  }

  /** Describes share groups (KIP-932), and reads or changes their start offsets. */
  get shareGroups(): AdminShareGroups {
    return this.#part(AdminShareGroups)
  }

  /** Describes streams groups (KIP-1071). */
  get streamsGroups(): AdminStreamsGroups {
    return this.#part(AdminStreamsGroups)
  }

  /** Describes and alters the configs of one topic, broker or other resource. */
  get configs(): AdminConfigs {
    return this.#part(AdminConfigs)
  }

  /** Lists config resources, describes configs with their synonyms, and alters several resources. */
  get configResources(): AdminConfigResources {
    return this.#part(AdminConfigResources)
  }

  /** Looks up offsets, and counts or deletes records, in several partitions at once. */
  get records(): AdminRecords {
    return this.#part(AdminRecords)
  }

  /** Describes brokers and controllers, and unregisters them. */
  get cluster(): AdminCluster {
    return this.#part(AdminCluster)
  }

  /** Describes the controller quorum, and adds or removes voters (KIP-853). */
  get quorum(): AdminQuorum {
    return this.#part(AdminQuorum)
  }

  /** Describes and updates feature levels (KIP-584), and lists the supported API versions. */
  get features(): AdminFeatures {
    return this.#part(AdminFeatures)
  }

  /** Describes log directories, and moves replicas between those of one broker. */
  get logDirs(): AdminLogDirs {
    return this.#part(AdminLogDirs)
  }

  /** Reassigns partitions and elects leaders. */
  get reassignments(): AdminReassignments {
    return this.#part(AdminReassignments)
  }

  /** Manages client quotas and SCRAM credentials. */
  get quotas(): AdminQuotas {
    return this.#part(AdminQuotas)
  }

  /** Manages ACLs. Without an authorizer in the cluster, calls reject with SECURITY_DISABLED. */
  get acls(): AdminAcls {
    return this.#part(AdminAcls)
  }

  /** Describes transactions and producers, and aborts hanging transactions (KIP-664). */
  get transactions(): AdminTransactions {
    return this.#part(AdminTransactions)
  }

  /**
   * Sends a raw request, by default to any broker. Connection errors and timeouts are retried, but
   * error codes in the response are not checked.
   */
  request<Req, Res>(
    api: Api<Req, Res>,
    body: NoInfer<Input<Req>>,
    to: AdminTarget = 'any',
    options: RequestOptions = {},
  ): Promise<AdminResponse<Res>> {
    return this.#channel.request({ what: api.name, to, api, body: () => body, ...options })
  }

  /** Creates topics. With `ifNotExists`, those that already exist are left out of the result. */
  async createTopics(
    topics: readonly NewTopic[],
    options: { readonly validateOnly?: boolean; readonly ifNotExists?: boolean } = {},
  ): Promise<readonly CreatedTopic[]> {
    const ignored = options.ifNotExists === true ? ErrorCode.TOPIC_ALREADY_EXISTS : null
    const { body } = await this.#channel.request({
      what: `create topics ${topics.map(({ name }) => name).join(', ')}`,
      to: 'controller',
      api: createTopicsApi,
      body: () => ({
        topics: topics.map(toCreatableTopic),
        timeoutMs: this.#channel.cluster.requestTimeoutMs,
        validateOnly: options.validateOnly ?? false,
      }),
      check: (response) => firstError(withoutError(response.topics, ignored)),
    })
    return withoutError(body.topics, ignored).map((topic) => ({
      name: topic.name,
      id: topic.topicId,
      partitions: topic.numPartitions,
      replicationFactor: topic.replicationFactor,
    }))
  }

  /** Deletes topics. With `ifExists`, a topic that does not exist is not an error. */
  async deleteTopics(
    names: readonly string[],
    options: { readonly ifExists?: boolean } = {},
  ): Promise<void> {
    const ignored = options.ifExists === true ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : null
    await this.#channel.request({
      what: `delete topics ${names.join(', ')}`,
      to: 'controller',
      api: deleteTopicsApi,
      body: (version) => ({
        ...(version >= FIRST_VERSION_WITH_TOPIC_STATES
          ? { topics: names.map((name) => ({ name })) }
          : { topicNames: names }),
        timeoutMs: this.#channel.cluster.requestTimeoutMs,
      }),
      check: (response) => firstError(withoutError(response.responses, ignored)),
    })
  }

  /** Increases the number of partitions to `count`. */
  async createPartitions(topic: string, count: number): Promise<void> {
    await this.#channel.request({
      what: `create partitions of ${topic}`,
      to: 'controller',
      api: createPartitionsApi,
      body: () => ({
        topics: [{ name: topic, count, assignments: null }],
        timeoutMs: this.#channel.cluster.requestTimeoutMs,
      }),
      check: (response) => firstError(response.results),
    })
  }

  /** Deletes records before `offset` (-1: the high watermark). Returns the log start offset. */
  async deleteRecords(partition: TopicPartition, offset: Offset): Promise<Offset> {
    const [topic] = await this.describeTopics([partition.topic])
    const leader = topic?.partitions[partition.partition]?.leader ?? -1
    if (leader < 0) throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE)
    const { body } = await this.#channel.request({
      what: `delete records of ${partition.topic}-${partition.partition}`,
      to: leader,
      api: deleteRecordsApi,
      body: () => ({
        topics: [
          {
            name: partition.topic,
            partitions: [{ partitionIndex: partition.partition, offset }],
          },
        ],
        timeoutMs: this.#channel.cluster.requestTimeoutMs,
      }),
      check: (response) => firstError(response.topics.flatMap((each) => each.partitions)),
    })
    return body.topics[0]?.partitions[0]?.lowWatermark ?? -1
  }

  /** Lists the topics, sorted by name. Internal topics need `includeInternal`. */
  async listTopics(
    options: { readonly includeInternal?: boolean } = {},
  ): Promise<readonly TopicListing[]> {
    return (await this.describeAllTopics())
      .filter(({ isInternal }) => options.includeInternal === true || !isInternal)
      .map(({ name, id, isInternal }) => ({ name, id, isInternal }))
  }

  /** Returns the partitions of every topic, including internal ones, sorted by name. */
  async describeAllTopics(): Promise<readonly TopicMetadata[]> {
    const metadata = await this.#metadata(null)
    return [...metadata.topics.values()].sort((a, b) => (a.name < b.name ? -1 : 1))
  }

  /**
   * Returns the partitions of these topics, in the order of `names`. Rejects with
   * UNKNOWN_TOPIC_OR_PARTITION if a topic is missing.
   */
  async describeTopics(names: readonly string[]): Promise<readonly TopicMetadata[]> {
    const metadata = await this.#metadata(names)
    return names.map((name) => {
      const topic = metadata.topic(name)
      if (topic !== null) return topic
      const code = metadata.errorOf(name)
      const errorCode = code === ErrorCode.NONE ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : code
      throw new KafkaError(errorCode, `topic "${name}"`)
    })
  }

  /**
   * Returns offsets keyed by `topic-partition`. `isolation` defaults to `read_uncommitted`, and
   * `timeoutMs` to `default.api.timeout.ms`.
   */
  listOffsets(
    queries: readonly OffsetQuery[],
    options: { readonly isolation?: IsolationLevel; readonly timeoutMs?: number } = {},
  ): Promise<ReadonlyMap<string, ListOffsetsResult>> {
    const { cluster, updater } = this.#channel
    return asPromise((done) => {
      lookUpOffsets({
        cluster,
        updater,
        queries,
        isolation: options.isolation ?? 'read_uncommitted',
        timeoutMs: options.timeoutMs ?? this.#channel.timeoutMs,
        done,
      })
    })
  }

  /** Returns the cluster ID, the controller ID that brokers report, and the unfenced brokers. */
  async describeCluster(): Promise<ClusterDescription> {
    const { clusterId, controllerId, endpoints } = await this.cluster.brokers()
    const brokers = endpoints.map(({ id, host, port, rack }) => ({ id, host, port, rack }))
    return { clusterId: clusterId === '' ? null : clusterId, controllerId, brokers }
  }

  async #metadata(names: readonly string[] | null): Promise<Metadata> {
    const { body } = await this.#channel.request({
      what: 'describe topics',
      to: 'any',
      ...metadataCall(names),
      check: (response) => firstError([response]),
    })
    const metadata = new Metadata()
    metadata.apply(body, true)
    return metadata
  }

  /** Creates each part on first use, so that the built package loads its code only then. */
  #part<Part>(type: new (channel: AdminChannel) => Part): Part {
    if (!this.#parts.has(type)) this.#parts.set(type, new type(this.#channel))
    return this.#parts.get(type) as Part
  }
}

/** The admin client, which owns its connections. */
export class Admin extends AdminCalls {
  /** The supplied properties that are not admin client configs. */
  readonly unknownProperties: readonly UnknownName[]
  readonly #channel: AdminChannel

  /**
   * `includeBroker` filters the recipients of requests that go to every broker. Throws
   * `ConfigError` if a config is invalid.
   */
  constructor(
    properties: Properties,
    ports: ClientPorts,
    includeBroker?: (broker: BrokerId) => boolean,
  ) {
    const channel = new AdminChannel(properties, ports, includeBroker)
    super(channel)
    this.#channel = channel
    this.unknownProperties = channel.unknownProperties
  }

  /** Closes the connections and rejects pending calls. Safe to call twice. */
  close(): Promise<void> {
    this.#channel.close()
    return Promise.resolve()
  }
}

function withoutError<T extends { readonly errorCode: number }>(
  results: readonly T[],
  ignored: number | null,
): readonly T[] {
  return results.filter(({ errorCode }) => errorCode !== ignored)
}

function toCreatableTopic(topic: NewTopic): Input<CreateTopicsRequest['topics'][number]> {
  return {
    name: topic.name,
    numPartitions: topic.partitions ?? -1,
    replicationFactor: topic.replicationFactor ?? -1,
    assignments: (topic.assignments ?? []).map((brokerIds, partitionIndex) => ({
      partitionIndex,
      brokerIds,
    })),
    configs: Object.entries(topic.configs ?? {}).map(([name, value]) => ({ name, value })),
  }
}

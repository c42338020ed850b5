import { Admin } from './admin/admin.ts'
import { clientConfigDefs, type ClientKind, type Properties } from './client-config.ts'
import type { ClientPorts } from './client-ports.ts'
import { Consumer } from './consumer/consumer.ts'
import { Producer } from './producer/producer.ts'
import { ShareConsumer } from './share/share-consumer.ts'

export { Admin, type AdminCalls, type NewTopic } from './admin/admin.ts'

export { ANY_ACL } from './admin/admin-acls.ts'
export type { EndpointDescription } from './admin/admin-cluster.ts'
export { AlterOperation, CONFIG_SOURCES, ConfigResourceType } from './admin/admin-configs.ts'
export type { ConfigResource, DescribedConfig } from './admin/admin-configs.ts'
export type {
  ConsumerGroupDescription,
  ConsumerMemberDescription,
  PartitionLag,
} from './admin/admin-consumer-groups.ts'
export type { FeaturesDescription } from './admin/admin-features.ts'
export type { GroupListing } from './admin/admin-groups.ts'
export type { LogDirDescription } from './admin/admin-log-dirs.ts'
export type { QuorumDescription, QuorumEndpoint, QuorumReplica } from './admin/admin-quorum.ts'
export type {
  QuotaDescription,
  QuotaEntityType,
  QuotaFilter,
  ScramUpsertion,
} from './admin/admin-quotas.ts'
export type {
  ElectionType,
  Reassignment,
  NewPartitionReassignment,
} from './admin/admin-reassignments.ts'
export type { RecordsToDelete } from './admin/admin-records.ts'
export type { ShareGroupDescription, SharePartitionOffset } from './admin/admin-share-groups.ts'
export type {
  StoredTopology,
  StreamsAssignment,
  StreamsGroupDescription,
} from './admin/admin-streams-groups.ts'
export type { PartitionDescription, TopicDescription } from './admin/admin-topics.ts'
export type { ProducerDescription, TransactionToAbort } from './admin/admin-transactions.ts'
export { clientConfigDefs, parseClientConfig, type Properties } from './client-config.ts'
export type { SeriesSummary } from './client-metrics.ts'
export type { PartitionerName } from './producer/partitioner.ts'
export type { ClientPorts } from './client-ports.ts'
export { Cluster } from './network/cluster.ts'
export { Consumer, type RebalanceListener } from './consumer/consumer.ts'

export type { ConsumerRecord } from './consumer/consumer-record.ts'
export { Coordinator, CoordinatorType } from './network/coordinator.ts'
export {
  GroupMember,
  type AssignmentInput,
  type GroupProtocol,
  type JoinResult,
} from './consumer/group-member.ts'
export type { OffsetAndMetadata } from './consumer/group-offsets.ts'
export {
  isRetriableError,
  isUnsupportedVersion,
  KafkaError,
  UnsupportedVersionError,
} from './kafka-error.ts'

export { OffsetSpec } from '../base/offset-reset.ts'
export type { IsolationLevel } from './consumer/offset-lookup.ts'
export { Producer } from './producer/producer.ts'
export type {
  TopologyDescription,
  TopologyDescriptionNode,
} from '../wire/messages/89-streams-group-describe.ts'
export { NodeType as TopologyNodeType } from '../wire/topology-description.ts'
export type { AcknowledgeType } from './share/share-acknowledgements.ts'
export { ShareConsumer } from './share/share-consumer.ts'
export type { ShareRecord } from './share/share-records.ts'
export type { AcknowledgementOutcome } from './share/share-session.ts'
export type {
  ProducerHeader,
  ProducerRecord,
  RecordBytes,
  RecordMetadata,
  SendDone,
} from './producer/producer-record.ts'

export interface ClientOptions {
  /** `host:port,host:port`. */
  readonly bootstrapServers: string
  /** Default: `kafkette`. */
  readonly clientId?: string
  readonly ports: ClientPorts
  /** Kafka configs shared by every producer, consumer and admin that this client creates. */
  readonly properties?: Properties
}

/** Creates producers, consumers and admins with shared configs and separate connections. */
export interface Client {
  /** `properties` override the shared configs. Throws `ConfigError` if a config is invalid. */
  producer(properties?: Properties): Producer
  consumer(properties?: Properties): Consumer
  shareConsumer(properties?: Properties): ShareConsumer
  admin(properties?: Properties): Admin
  /** Closes everything that this client created. Safe to call twice. */
  close(): Promise<void>
}

/** Creates a client for any Kafka cluster. Connections are opened on first use. */
export function createClient(options: ClientOptions): Client {
  const { ports } = options
  const clients = new Set<{ close(): Promise<void> }>()
  const shared: Properties = {
    'client.id': options.clientId ?? 'kafkette',
    ...options.properties,
    'bootstrap.servers': options.bootstrapServers,
  }
  const track = <T extends { close(): Promise<void> }>(client: T): T => {
    clients.add(client)
    return client
  }
  return {
    producer: (overrides = {}) => track(new Producer(merge('producer', shared, overrides), ports)),
    consumer: (overrides = {}) => track(new Consumer(merge('consumer', shared, overrides), ports)),
    shareConsumer: (overrides = {}) =>
      track(new ShareConsumer(merge('shareConsumer', shared, overrides), ports)),
    admin: (overrides = {}) => track(new Admin(merge('admin', shared, overrides), ports)),
    close: async () => {
      await Promise.all([...clients].map((client) => client.close()))
      clients.clear()
    },
  }
}

/** Drops shared configs meant for other client types, so that they are not reported as unknown. */
function merge(kind: ClientKind, shared: Properties, overrides: Properties): Properties {
  const others = Object.keys(clientConfigDefs).filter((each) => each !== kind) as ClientKind[]
  const isForeign = (name: string): boolean =>
    !clientConfigDefs[kind].keys.has(name) &&
    others.some((other) => clientConfigDefs[other].keys.has(name))
  const kept = Object.entries(shared).filter(([name]) => !isForeign(name))
  return { ...Object.fromEntries(kept), ...overrides }
}

import type { AwaitedMember } from '../group/awaited-members.ts'
import type { Partition } from '../replica/partition.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { RoleKind } from '../controller/quorum/quorum-state.ts'
import type { SnapshotId } from '../controller/quorum/snapshot-files.ts'
import type { PartitionLog } from '../log/partition-log.ts'

export interface QuorumView {
  readonly isVoter: boolean
  readonly role: RoleKind
  readonly epoch: number
  /** -1 if the leader is unknown. */
  readonly leaderId: number
  /** The stored vote for `epoch`, or -1. */
  readonly votedFor: number
  readonly highWatermark: number
  readonly logEndOffset: number
  /** The offset below which the metadata log is durable and may be acknowledged. */
  readonly durableEndOffset: number
  /** The metadata log. Read only. */
  readonly log: PartitionLog
  /** The snapshots, sorted by end offset. Each change produces a new array. */
  readonly snapshots: readonly SnapshotId[]
}

/** A view of a running node, for checks and dashboards. Its objects are live and read-only. */
export interface NodeView {
  readonly nodeId: number
  readonly isBroker: boolean
  readonly isController: boolean
  /** -1 before registration, and on a controller-only node. */
  readonly brokerEpoch: number
  readonly isUnfenced: boolean
  readonly quorum: QuorumView
  /** The metadata that this node has applied. */
  readonly image: MetadataImage
  /** Null on a broker-only node. */
  readonly controller: { readonly isActive: boolean; readonly epoch: number } | null
  /** The replicas that this node hosts. */
  partitions(): readonly Partition[]
  partition(key: string): Partition | null
  /** The entry of `log.dirs` that holds this replica; null if it is not hosted here. */
  logDirOf(key: string): string | null
  /** The `__consumer_offsets` partitions that this node coordinates. */
  groupShards(): Iterable<GroupShardView>
  /** The `__transaction_state` partitions that this node coordinates. */
  transactionShards(): Iterable<TransactionShardView>
  /** The `__share_group_state` partitions that this node coordinates. */
  shareShards(): Iterable<ShareShardView>
  /** The share partitions that this node leads, and those that its share coordinator stores. */
  sharePartitions(): readonly SharePartitionView[]
}

export interface SharePartitionView {
  readonly groupId: string
  /** `topic-partition`. */
  readonly key: string
  readonly startOffset: number
  /** The number of acknowledged or archived records from `startOffset` onwards. */
  readonly completeCount: number
  /** The partition's leader is ahead of the share coordinator. */
  readonly isFromLeader: boolean
}

/** A coordinator's in-memory state for one partition of its internal topic. */
export interface ShardView {
  readonly partition: number
  readonly leaderEpoch: number
  /** Whether the shard is loaded and serving requests. */
  readonly isActive: boolean
  /** A canonical dump of the state that the log determines. Equal states give equal dumps. */
  dump(): string
}

export type ShareShardView = ShardView

export interface TransactionShardView extends ShardView {
  transactions(): Iterable<TransactionView>
}

export interface TransactionView {
  readonly transactionalId: string
  readonly state: string
  readonly producerId: number
  readonly producerEpoch: number
  /** Formatted as `topic-partition`. */
  readonly partitions: readonly string[]
}

export interface GroupShardView extends ShardView {
  groups(): Iterable<GroupView>
}

export interface GroupView {
  readonly groupId: string
  readonly type: 'classic' | 'consumer' | 'share' | 'streams'
  readonly state: string
  readonly generation: number
  readonly leader: string | null
  readonly protocol: string | null
  /** Whether its members are Connect workers. */
  readonly isConnect?: boolean
  readonly members: readonly string[]
  readonly offsets: ReadonlyMap<string, number>
  isSubscribedTo(topic: string): boolean
  awaitedMembers(): readonly AwaitedMember[]
  assignments(): Iterable<MemberView>
}

export interface MemberView {
  readonly memberId: string
  readonly clientId: string
  readonly clientHost: string
  readonly isStatic?: true
  /** Formatted as `topic-partition`. */
  readonly partitions: readonly string[]
}

import type { RoleKind } from '../controller/quorum/quorum-state.ts'
import type { AwaitedMember } from '../group/awaited-members.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { isInternalTopic } from '../metadata/topic-name.ts'
import type { Partition } from '../replica/partition.ts'
import type { NodeView, TransactionView } from './node-view.ts'

/** How many of a replica's latest leader epochs a status lists. */
const LISTED_EPOCHS = 8

/** A copy of a node's state as plain data, which can be kept or sent to another process. */
export interface NodeStatus {
  readonly isBroker: boolean
  readonly quorum: {
    readonly isVoter: boolean
    readonly role: RoleKind
    readonly epoch: number
    readonly logEndOffset: number
  }
  readonly metadata: MetadataStatus
  readonly replicas: readonly ReplicaStatus[]
  /** The groups that this node coordinates. */
  readonly groups: readonly GroupStatus[]
  /** The transactional IDs that this node coordinates. */
  readonly transactions: readonly TransactionView[]
}

/** The cluster metadata that a node has applied, up to `offset`. */
export interface MetadataStatus {
  readonly offset: number
  readonly brokers: readonly { readonly id: number; readonly isFenced: boolean }[]
  readonly topics: readonly TopicStatus[]
}

export interface TopicStatus {
  readonly name: string
  readonly id: string
  readonly isInternal: boolean
  readonly partitions: readonly PartitionStatus[]
}

export interface PartitionStatus {
  readonly partition: number
  /** -1 if there is none. */
  readonly leader: number
  readonly leaderEpoch: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
}

export interface ReplicaStatus {
  /** `topic-partition`. */
  readonly key: string
  readonly topicId: string
  /** A deposed leader that is cut off from the controller still reports true. */
  readonly isLeader: boolean
  readonly minInsyncReplicas: number
  readonly logStartOffset: number
  readonly logEndOffset: number
  readonly highWatermark: number
  readonly lastStableOffset: number
  readonly sizeBytes: number
  readonly epochs: readonly (readonly [epoch: number, startOffset: number])[]
}

export interface GroupStatus {
  readonly groupId: string
  readonly type: 'classic' | 'consumer' | 'share' | 'streams'
  readonly state: string
  readonly generation: number
  readonly members: number
  readonly awaited: readonly AwaitedMember[]
  readonly offsets: readonly (readonly [topicPartition: string, committed: number])[]
}

export function readNodeStatus(view: NodeView): NodeStatus {
  const { isVoter, role, epoch, logEndOffset } = view.quorum
  return {
    isBroker: view.isBroker,
    quorum: { isVoter, role, epoch, logEndOffset },
    metadata: readMetadata(view.image),
    replicas: view.partitions().map(readReplica),
    groups: readGroups(view),
    transactions: [...view.transactionShards()].flatMap((shard) =>
      shard.isActive ? [...shard.transactions()] : [],
    ),
  }
}

export function readGroups(view: NodeView): readonly GroupStatus[] {
  return [...view.groupShards()]
    .flatMap((shard) => (shard.isActive ? [...shard.groups()] : []))
    .map((group) => ({
      groupId: group.groupId,
      type: group.type,
      state: group.state,
      generation: group.generation,
      members: group.members.length,
      awaited: group.awaitedMembers(),
      offsets: [...group.offsets],
    }))
}

export function readMetadata(image: MetadataImage): MetadataStatus {
  return {
    offset: image.lastOffset,
    brokers: [...image.brokers.values()].map(({ id, isFenced }) => ({ id, isFenced })),
    topics: [...image.topicsByName.values()].map(({ name, id, partitions }) => ({
      name,
      id,
      isInternal: isInternalTopic(name),
      partitions: [...partitions.values()].map(
        ({ partition, leader, leaderEpoch, replicas, isr }) => ({
          partition,
          leader,
          leaderEpoch,
          replicas,
          isr,
        }),
      ),
    })),
  }
}

function readReplica({ key, topicId, isLeader, config, log }: Partition): ReplicaStatus {
  return {
    key,
    topicId,
    isLeader,
    minInsyncReplicas: config.minInsyncReplicas,
    logStartOffset: log.logStartOffset,
    logEndOffset: log.logEndOffset,
    highWatermark: log.highWatermark,
    lastStableOffset: log.lastStableOffset,
    sizeBytes: log.sizeBytes,
    epochs: log.epochEntries
      .slice(-LISTED_EPOCHS)
      .map(({ epoch, startOffset }) => [epoch, startOffset]),
  }
}

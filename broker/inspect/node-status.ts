import type { RoleKind } from '../controller/quorum/quorum-state.ts'
import type { AwaitedMember } from '../group/awaited-members.ts'
import { ResourceType } from '../metadata/configs-image.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { isInternalTopic } from '../metadata/topic-name.ts'
import type { Partition } from '../replica/partition.ts'
import { createTailBudget, readLogTail, type TailStatus } from './log-tail.ts'
import type {
  GroupView,
  MemberView,
  NodeView,
  SharePartitionView,
  TransactionView,
} from './node-view.ts'

/** How many of a replica's latest leader epochs a status lists. */
const LISTED_EPOCHS = 8
/** The limits of a status. */
const LISTED_TAILS = 64
const LISTED_MEMBERS = 50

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
  readonly sharePartitions?: readonly SharePartitionView[]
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
  /** The topic's own value of `unclean.leader.election.enable`, if it has one. */
  readonly uncleanElection?: string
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
  /** Only in a detailed status, and only for some replicas. */
  readonly tail?: TailStatus
}

export interface GroupStatus {
  readonly groupId: string
  readonly type: 'classic' | 'consumer' | 'share' | 'streams'
  readonly state: string
  readonly generation: number
  readonly members: number
  readonly awaited: readonly AwaitedMember[]
  readonly offsets: readonly (readonly [topicPartition: string, committed: number])[]
  /** The first members. */
  readonly assignments?: readonly MemberView[]
  readonly isConnect?: true
}

/** With `viewed`, the status is detailed: it has tails, and those partitions get theirs first. */
export function readNodeStatus(view: NodeView, viewed?: readonly string[]): NodeStatus {
  const { isVoter, role, epoch, logEndOffset } = view.quorum
  const tails = viewed && readTails(view.partitions(), viewed)
  return {
    isBroker: view.isBroker,
    quorum: { isVoter, role, epoch, logEndOffset },
    metadata: readMetadata(view.image),
    replicas: view.partitions().map((each) => readReplica(each, tails?.get(each))),
    groups: readGroups(view, true),
    sharePartitions: view.sharePartitions(),
    transactions: [...view.transactionShards()].flatMap((shard) =>
      shard.isActive ? [...shard.transactions()] : [],
    ),
  }
}

export function readGroups(view: NodeView, listsMembers = false): readonly GroupStatus[] {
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
      assignments: listsMembers ? firstMembers(group) : undefined,
      ...(group.isConnect === true && { isConnect: true }),
    }))
}

function firstMembers(group: GroupView): readonly MemberView[] {
  const members: MemberView[] = []
  for (const member of group.assignments()) if (members.push(member) === LISTED_MEMBERS) break
  return members
}

/** Prefers logs with records, and the first partitions of every topic to the rest of a large one. */
function readTails(
  hosted: readonly Partition[],
  viewed: readonly string[],
): ReadonlyMap<Partition, TailStatus | undefined> {
  const budget = createTailBudget()
  const rank = ({ key, log }: Partition): number =>
    viewed.includes(key) ? -1 : Number(log.logEndOffset === 0)
  const listed = hosted
    .filter(({ topic }) => !isInternalTopic(topic))
    .sort((a, b) => rank(a) - rank(b) || a.partition - b.partition || (a.topic < b.topic ? -1 : 1))
    .slice(0, LISTED_TAILS)
  return new Map(listed.map((each) => [each, readLogTail(each.log, budget)]))
}

export function readMetadata(image: MetadataImage): MetadataStatus {
  return {
    offset: image.lastOffset,
    brokers: [...image.brokers.values()].map(({ id, isFenced }) => ({ id, isFenced })),
    topics: [...image.topicsByName.values()].map(({ name, id, partitions }) => ({
      name,
      id,
      isInternal: isInternalTopic(name),
      uncleanElection: image.configs
        .of(ResourceType.TOPIC, name)
        .get('unclean.leader.election.enable'),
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

function readReplica(partition: Partition, tail: TailStatus | undefined): ReplicaStatus {
  const { key, topicId, isLeader, config, log } = partition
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
    tail,
  }
}

import { assert } from '../../src/base/assert.ts'
import type { Offset } from '../../src/base/ids.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { ShardSlot } from '../coordinator/runtime.ts'
import type { CoordinatorShard } from '../coordinator/shard.ts'
import type { BrokerServer } from '../node/broker-server.ts'
import type { ControllerServer } from '../node/controller-server.ts'
import type { RoleKind } from '../controller/quorum/quorum-state.ts'
import { ClassicGroup } from '../group/classic-group.ts'
import { dumpOfGroups, dumpOfReplay } from '../group/group-dump.ts'
import type { GroupShard } from '../group/group-shard.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { memberViews } from './group-members.ts'
import type {
  GroupShardView,
  GroupView,
  NodeView,
  QuorumView,
  ShardView,
  SharePartitionView,
  ShareShardView,
  TransactionShardView,
  TransactionView,
} from './node-view.ts'
import type { RaftManager } from '../node/raft-manager.ts'
import type { Partition } from '../replica/partition.ts'
import { dumpOfShareReplay, dumpOfShares } from '../share-coordinator/share-dump.ts'
import { dumpOfTransactionReplay, dumpOfTransactions } from '../transaction/transaction-dump.ts'
import type { TransactionShard } from '../transaction/transaction-shard.ts'

export interface NodeComponents {
  readonly nodeId: number
  readonly quorum: RaftManager
  readonly broker: BrokerServer | null
  readonly controller: ControllerServer | null
}

const NO_PARTITIONS: readonly Partition[] = []
const READ_BYTES = 1024 * 1024

/** Reads directly from the node's components, so every access returns the current state. */
export class LiveNodeView implements NodeView {
  readonly nodeId: number
  readonly isBroker: boolean
  readonly isController: boolean
  readonly quorum: QuorumView
  readonly controller: ControllerServer | null
  readonly #quorum: RaftManager
  readonly #broker: BrokerServer | null

  constructor({ nodeId, quorum, broker, controller }: NodeComponents) {
    this.nodeId = nodeId
    this.isBroker = broker !== null
    this.isController = controller !== null
    this.quorum = new LiveQuorumView(quorum)
    this.controller = controller
    this.#quorum = quorum
    this.#broker = broker
  }

  get brokerEpoch(): number {
    return this.#broker?.lifecycle.brokerEpoch ?? -1
  }

  get isUnfenced(): boolean {
    return this.#broker?.lifecycle.isUnfenced ?? false
  }

  get image(): MetadataImage {
    return this.#quorum.publisher.image
  }

  partitions(): readonly Partition[] {
    return this.#broker?.replicas.hosted() ?? NO_PARTITIONS
  }

  partition(key: string): Partition | null {
    return this.#broker?.replicas.hostedByKey(key) ?? null
  }

  logDirOf(key: string): string | null {
    const partition = this.partition(key)
    return partition === null ? null : (this.#broker?.replicas.logDirOf(partition) ?? null)
  }

  groupShards(): Iterable<GroupShardView> {
    return (this.#broker?.groups.current?.slots() ?? []).map((slot) => ({
      ...shardView(slot, dumpOfGroups),
      groups: () => groupViews(slot.shard, this.image),
    }))
  }

  transactionShards(): Iterable<TransactionShardView> {
    return (this.#broker?.transactions.current?.slots() ?? []).map((slot) => ({
      ...shardView(slot, dumpOfTransactions),
      transactions: () => transactionViews(slot.shard),
    }))
  }

  shareShards(): Iterable<ShareShardView> {
    const slots = this.#broker?.shares.current?.coordinator.slots() ?? []
    return slots.map((slot) => shardView(slot, dumpOfShares))
  }

  sharePartitions(): readonly SharePartitionView[] {
    const shares = this.#broker?.shares.current ?? null
    if (shares === null) return []
    const { coordinator, leader } = shares
    const stored = coordinator
      .slots()
      .flatMap(({ status, shard }) => (status === 'active' ? [...shard.entries.values()] : []))
      .map(
        ({ key, state }) => [key, state.startOffset, state.deliveryCompleteCount, false] as const,
      )
    const led = leader.partitions
      .all()
      .map(
        ({ id, window }) => [id, window?.startOffset ?? -1, window?.completeCount, true] as const,
      )
    return [...stored, ...led].flatMap(([id, startOffset, count = 0, isFromLeader]) => {
      const topic = this.image.topicsById.get(id.topicId)?.name
      if (topic === undefined || startOffset < 0) return []
      const key = topicPartitionKey(topic, id.partition)
      const completeCount = Math.max(0, count)
      return [{ groupId: id.groupId, key, startOffset, completeCount, isFromLeader }]
    })
  }
}

class LiveQuorumView implements QuorumView {
  readonly #quorum: RaftManager

  constructor(quorum: RaftManager) {
    this.#quorum = quorum
  }

  get isVoter(): boolean {
    return this.#quorum.raft.isVoter
  }

  get role(): RoleKind {
    return this.#quorum.raft.roleKind
  }

  get epoch(): number {
    return this.#quorum.raft.epoch
  }

  get leaderId(): number {
    return this.#quorum.raft.leaderId
  }

  get votedFor(): number {
    return this.#quorum.raft.votedFor
  }

  get highWatermark(): Offset {
    return this.#quorum.raft.highWatermark
  }

  get logEndOffset(): Offset {
    return this.#quorum.raft.logEndOffset
  }

  get durableEndOffset(): Offset {
    return this.#quorum.raft.durableEndOffset
  }

  get log(): PartitionLog {
    return this.#quorum.log
  }

  get snapshots(): QuorumView['snapshots'] {
    return this.#quorum.snapshots
  }
}

/**
 * Replays a `__consumer_offsets` log below `upTo` into a new shard and dumps it. The coordinator's
 * in-memory state must produce the same dump.
 */
export function dumpOfGroupLog(log: PartitionLog, upTo: Offset): string {
  return dumpOfReplay(readerOf(log, upTo), log.logStartOffset, upTo)
}

/** Like `dumpOfGroupLog`, for a partition of `__transaction_state`. */
export function dumpOfTransactionLog(log: PartitionLog, upTo: Offset): string {
  return dumpOfTransactionReplay(readerOf(log, upTo), log.logStartOffset, upTo)
}

/** Like `dumpOfGroupLog`, for a partition of `__share_group_state`. */
export function dumpOfShareLog(log: PartitionLog, upTo: Offset): string {
  return dumpOfShareReplay(readerOf(log, upTo), log.logStartOffset, upTo)
}

function readerOf(log: PartitionLog, upTo: Offset): (offset: Offset) => Buffer {
  return (offset) => {
    const request = { offset, maxBytes: READ_BYTES, minOneBatch: true, endOffset: upTo }
    const { error, records } = log.read(request)
    assert(error === ErrorCode.NONE, `${log.directory} cannot be read at ${offset}: ${error}`)
    return records
  }
}

function shardView<Shard extends CoordinatorShard>(
  { partition, leaderEpoch, status, shard }: ShardSlot<Shard>,
  dumpOf: (shard: Shard) => string,
): ShardView {
  return { partition, leaderEpoch, isActive: status === 'active', dump: () => dumpOf(shard) }
}

function transactionViews(shard: TransactionShard): readonly TransactionView[] {
  return [...shard.entries.values()].map(({ transaction }) => ({
    transactionalId: transaction.transactionalId,
    state: transaction.state,
    producerId: transaction.producerId,
    producerEpoch: transaction.producerEpoch,
    partitions: [...shard.partitionsOf(transaction)].map(({ topic, partition }) =>
      topicPartitionKey(topic, partition),
    ),
  }))
}

function groupViews(shard: GroupShard, image: MetadataImage): readonly GroupView[] {
  return [...shard.groups.values()].map((group) => ({
    groupId: group.groupId,
    type: group.type,
    state: group.state,
    generation: group.generation,
    leader: group instanceof ClassicGroup ? group.leaderId : null,
    protocol: group instanceof ClassicGroup ? group.protocolName : null,
    isConnect: group instanceof ClassicGroup && group.protocolType === 'connect',
    members: [...group.memberIds],
    offsets: committedOffsets(shard, group.groupId),
    isSubscribedTo: (topic) => group.isSubscribedTo(topic),
    awaitedMembers: () => shard.awaitedMembers(group),
    assignments: () => memberViews(group, image),
  }))
}

/** Keyed by `topic-partition`. */
function committedOffsets(shard: GroupShard, groupId: string): ReadonlyMap<string, number> {
  const offsets = new Map<string, number>()
  for (const [topic, partitions] of shard.offsetStore.topicsOf(groupId)) {
    for (const [partition, { offset }] of partitions)
      offsets.set(`${topic}-${partition}`, Number(offset))
  }
  return offsets
}

import { assert } from '../../src/base/assert.ts'
import type { Offset } from '../../src/base/ids.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { BrokerServer } from '../node/broker-server.ts'
import type { ControllerServer } from '../node/controller-server.ts'
import type { RoleKind } from '../controller/quorum/quorum-state.ts'
import { ClassicGroup } from '../group/classic-group.ts'
import { dumpOfGroups, dumpOfReplay } from '../group/group-dump.ts'
import type { GroupCoordinator } from '../group/group-coordinator.ts'
import type { GroupShard } from '../group/group-shard.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type {
  GroupShardView,
  GroupView,
  NodeView,
  QuorumView,
  ShareShardView,
  TransactionShardView,
  TransactionView,
} from './node-view.ts'
import type { RaftManager } from '../node/raft-manager.ts'
import type { Partition } from '../replica/partition.ts'
import type { ShareCoordinator } from '../share-coordinator/share-coordinator.ts'
import { dumpOfShareReplay, dumpOfShares } from '../share-coordinator/share-dump.ts'
import type { TransactionCoordinator } from '../transaction/transaction-coordinator.ts'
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
    return this.#broker === null ? [] : shardViews(this.#broker.groups)
  }

  transactionShards(): Iterable<TransactionShardView> {
    return this.#broker === null ? [] : transactionShardViews(this.#broker.transactions)
  }

  shareShards(): Iterable<ShareShardView> {
    return this.#broker === null ? [] : shareShardViews(this.#broker.shares.coordinator)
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

function transactionShardViews(
  transactions: TransactionCoordinator,
): readonly TransactionShardView[] {
  return transactions.slots().map(({ partition, leaderEpoch, status, shard }) => ({
    partition,
    leaderEpoch,
    isActive: status === 'active',
    dump: () => dumpOfTransactions(shard),
    transactions: () => transactionViews(shard),
  }))
}

function shareShardViews(shares: ShareCoordinator): readonly ShareShardView[] {
  return shares.slots().map(({ partition, leaderEpoch, status, shard }) => ({
    partition,
    leaderEpoch,
    isActive: status === 'active',
    dump: () => dumpOfShares(shard),
  }))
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

function shardViews(groups: GroupCoordinator): readonly GroupShardView[] {
  return groups.slots().map(({ partition, leaderEpoch, status, shard }) => ({
    partition,
    leaderEpoch,
    isActive: status === 'active',
    dump: () => dumpOfGroups(shard),
    groups: () => groupViews(shard),
  }))
}

function groupViews(shard: GroupShard): readonly GroupView[] {
  return [...shard.groups.values()].map((group) => ({
    groupId: group.groupId,
    type: group.type,
    state: group.state,
    generation: group.generation,
    leader: group instanceof ClassicGroup ? group.leaderId : null,
    protocol: group instanceof ClassicGroup ? group.protocolName : null,
    members: [...group.memberIds],
    offsets: committedOffsets(shard, group.groupId),
    isSubscribedTo: (topic) => group.isSubscribedTo(topic),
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

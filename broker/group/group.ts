import type { ErrorCode } from '../../src/wire/error-codes.ts'
import type { CoordinatorRecord, Outcome } from '../coordinator/outcome.ts'
import type { CommittedOffset } from './offset-store.ts'

/** Named as ListGroups names them. */
export type GroupType = 'classic' | 'consumer' | 'share'

/** Who commits offsets, as far as it tells. */
export interface Committer {
  /** Of OffsetCommit; for a TxnOffsetCommit the one that has the same errors. */
  readonly version: number
  /** Generation of a classic group, member epoch of a consumer group; negative without a group. */
  readonly generation: number
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly isTransactional: boolean
}

/** Who asks for offsets; older versions do not tell. */
export interface OffsetReader {
  readonly memberId: string | null
  readonly memberEpoch: number
}

/** A partition that offsets are committed of. */
export interface CommittedPartition {
  readonly topicId: string | null
  readonly partition: number
}

/**
 * What groups of all kinds have in common: they are listed, described by state, deleted, and most own offsets. A shard
 * keeps them in one map by id; the errors are values.
 */
export interface Group {
  readonly type: GroupType
  readonly groupId: string
  readonly state: string
  /** Null until the first member has told it. */
  readonly protocolType: string | null
  /** No members; what may be deleted, and replaced by a group of another kind. */
  readonly isEmpty: boolean
  /** Counts up with each change of the group: generation or group epoch. */
  readonly generation: number
  readonly memberIds: Iterable<string>
  /** Whether expired offsets of `topic` must stay. */
  isSubscribedTo(topic: string): boolean
  /** NONE when all these offsets may be committed. */
  refusalOfCommit(committer: Committer, partitions: Iterable<CommittedPartition>): ErrorCode
  refusalOfFetch(reader: OffsetReader): ErrorCode
  refusalOfOffsetDelete(): ErrorCode
  /** From when on the retention of an offset counts (KIP-211); null when nothing of the group expires. */
  expiryBase(): ((offset: CommittedOffset) => number) | null
  /** Deletes all of the group but its offsets. */
  tombstones(): readonly CoordinatorRecord[]
}

/**
 * One kind of groups in a shard beside the classic ones: applies its own records, and starts its timers. What belongs
 * to a request of that kind is the class's own matter.
 */
export interface GroupKind {
  /** By record type, how a record changes the groups; nothing else may change what outlives the coordinator. */
  readonly replays: ReadonlyMap<number, (record: CoordinatorRecord) => void>
  /** All is replayed. */
  onLoaded(): Outcome<never>
}

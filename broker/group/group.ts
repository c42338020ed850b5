import type { ErrorCode } from '../../src/wire/error-codes.ts'
import type { CoordinatorRecord, CoordinatorResult } from '../coordinator/outcome.ts'
import type { ShardPorts } from '../coordinator/shard.ts'
import type { GroupConfig, GroupListSetting, GroupSetting } from './group-config.ts'
import type { TopicHashes } from './modern/topic-hash.ts'
import type { CommittedOffset } from './offset-store.ts'
import type { TopicDirectory } from './topic-directory.ts'

/** The type names that ListGroups returns. */
export type GroupType = 'classic' | 'consumer' | 'share' | 'streams'

/** The sender of an offset commit. */
export interface Committer {
  /** The OffsetCommit version. TxnOffsetCommit is mapped to the version with the same errors. */
  readonly version: number
  /** The generation or member epoch; negative for a standalone consumer. */
  readonly generation: number
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly isTransactional: boolean
}

/** The sender of an OffsetFetch request. Versions before 9 do not identify it. */
export interface OffsetReader {
  readonly memberId: string | null
  readonly memberEpoch: number
}

export interface CommittedPartition {
  readonly topic: string
  readonly topicId: string | null
  readonly partition: number
}

/** The operations common to every group type. Validation methods return an error code or NONE. */
export interface Group {
  readonly type: GroupType
  readonly groupId: string
  readonly state: string
  /** Null until the first member joins. */
  readonly protocolType: string | null
  /** An empty group can be deleted or replaced by a group of another type. */
  readonly isEmpty: boolean
  /** The generation of a classic group, or the group epoch. */
  readonly generation: number
  readonly memberIds: Iterable<string>
  /** Offsets of subscribed topics do not expire and cannot be deleted. */
  isSubscribedTo(topic: string): boolean
  validateOffsetCommit(committer: Committer, partitions: Iterable<CommittedPartition>): ErrorCode
  validateOffsetFetch(reader: OffsetReader): ErrorCode
  validateOffsetDelete(): ErrorCode
  /** Returns the start of an offset's retention period (KIP-211), or null if none can expire. */
  expiryBase(): ((offset: CommittedOffset) => number) | null
  /** Tombstones for all of the group's records except its offsets. */
  tombstones(): readonly CoordinatorRecord[]
}

/** Manages the groups of one non-classic type in a shard. */
export interface GroupKind {
  /** Replay functions by record type. Nothing else may change persistent state. */
  readonly replays: ReadonlyMap<number, (record: CoordinatorRecord) => void>
  /** Called after loading. Timers start here. */
  onLoaded(): CoordinatorResult<never>
}

/** Dependencies that all shards of a group coordinator share. */
export interface CoordinatorContext {
  readonly config: GroupConfig
  readonly settingOf: GroupSetting
  readonly listSettingOf: GroupListSetting
  readonly topics: TopicDirectory
  readonly hashes: TopicHashes
}

/**
 * Everything that a `GroupKind` may use of its shard. Group types depend on this interface and
 * never import `GroupShard`, which imports them.
 */
export interface ShardContext extends CoordinatorContext, ShardPorts {
  /** Every group in the shard, of any type. Only replay adds or removes entries. */
  readonly groups: Map<string, Group>
}

import type { ExactInt64 } from '../../src/base/int64.ts'
import type { TopicPartition } from '../../src/base/topic-partition.ts'
import { ZERO_UUID, type Uuid } from '../../src/base/uuid.ts'
import type { Clock } from '../../src/ports/clock.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { OffsetCommitRequestPartition } from '../../src/wire/messages/08-offset-commit.ts'
import type { OffsetDeleteRequest } from '../../src/wire/messages/47-offset-delete.ts'
import type { OffsetCommitKey } from '../../src/wire/records/group-coordinator.ts'
import type {
  CoordinatorRecord,
  CoordinatorResult,
  TransactionalProducer,
} from '../coordinator/outcome.ts'
import { ClassicGroup } from './classic-group.ts'
import type { CommittedPartition, Group, OffsetReader } from './group.ts'
import type { GroupConfig } from './group-config.ts'
import type { CommittedOffset, ShardOffsetStore } from './offset-store.ts'
import type { Rebalance } from './rebalance.ts'
import { offsetCommitRecord, offsetTombstone } from './records.ts'

/** First OffsetCommit version that returns GROUP_ID_NOT_FOUND. */
const GROUP_ID_NOT_FOUND_VERSION = 9
const NO_RETENTION = -1
const NO_OFFSET = -1
const NO_EPOCH = -1
const NO_METADATA = ''

/** An OffsetCommit request with its topics resolved. */
export interface ResolvedCommit {
  readonly version: number
  readonly groupId: string
  readonly generation: number
  readonly memberId: string
  readonly groupInstanceId: string | null
  /** The retention that the client requested (v2-4), or -1 for the broker's setting. */
  readonly retentionMs: number
  readonly topics: readonly CommitTopic[]
}

export interface TransactionalCommit {
  readonly commit: ResolvedCommit
  readonly producer: TransactionalProducer
}

export interface CommitTopic {
  readonly name: string
  readonly topicId: Uuid | null
  readonly partitions: readonly OffsetCommitRequestPartition[]
}

export interface CommitTopicResult {
  readonly name: string
  readonly partitions: readonly { partitionIndex: number; errorCode: ErrorCode }[]
}

/** Per-partition results, or a group-level error if nothing was committed. */
export interface CommitResult {
  readonly error: ErrorCode
  readonly topics: readonly CommitTopicResult[]
}

/** A null `topics` selects every committed offset. */
export interface OffsetQuery extends OffsetReader {
  readonly groupId: string
  readonly topics:
    | readonly { readonly name: string; readonly partitionIndexes: readonly number[] }[]
    | null
  /** Returns UNSTABLE_OFFSET_COMMIT for partitions with a pending transactional offset. */
  readonly requireStable: boolean
}

export interface DeletedTopic {
  readonly id: Uuid
  readonly name: string
}

export interface FetchedOffset {
  readonly partitionIndex: number
  readonly committedOffset: ExactInt64
  readonly committedLeaderEpoch: number
  readonly metadata: string
  readonly errorCode: ErrorCode
}

export interface FetchedTopic {
  readonly name: string
  readonly partitions: FetchedOffset[]
}

export interface OffsetHandlerOptions {
  readonly config: GroupConfig
  readonly clock: Clock
  readonly rebalance: Rebalance
  readonly store: ShardOffsetStore
  readonly findGroup: (groupId: string) => Group | null
}

/** Commits, looks up, deletes and expires the offsets of the groups of one partition. */
export class OffsetHandler {
  readonly #options: OffsetHandlerOptions

  constructor(options: OffsetHandlerOptions) {
    this.#options = options
  }

  commit(commit: ResolvedCommit): CoordinatorResult<CommitResult> {
    const group = this.#options.findGroup(commit.groupId)
    const error = validateCommit(this.#options.config, group, commit, false)
    this.#options.rebalance.emitRejection(commit.groupId, 'commit', error)
    if (error !== ErrorCode.NONE) return { records: [], response: { error, topics: [] } }
    this.#keepSession(group, commit.memberId)
    const records: CoordinatorRecord[] = []
    const topics = this.#commitTopics(commit, records)
    return { records, response: { error, topics } }
  }

  /**
   * Writes offsets that take effect when the producer's transaction commits. Unlike a plain commit,
   * this does not extend the member's session and is allowed during a rebalance.
   */
  commitTransactional({ commit, producer }: TransactionalCommit): CoordinatorResult<CommitResult> {
    const group = this.#options.findGroup(commit.groupId)
    const error = validateCommit(this.#options.config, group, commit, true)
    this.#options.rebalance.emitRejection(commit.groupId, 'txn-commit', error)
    if (error !== ErrorCode.NONE) return { records: [], response: { error, topics: [] } }
    const records: CoordinatorRecord[] = []
    const topics = this.#commitTopics(commit, records)
    return { records, producer, response: { error, topics } }
  }

  /** A group type that stores no offsets is treated like a missing group, which is not an error. */
  validateFetch(query: OffsetQuery): ErrorCode {
    const error =
      this.#options.findGroup(query.groupId)?.validateOffsetFetch(query) ?? ErrorCode.NONE
    return error === ErrorCode.GROUP_ID_NOT_FOUND ? ErrorCode.NONE : error
  }

  fetch({ groupId, topics, requireStable }: OffsetQuery): FetchedTopic[] {
    const { store } = this.#options
    const wanted =
      topics ??
      [...store.topicsOf(groupId)].map(([name, partitions]) => ({
        name,
        partitionIndexes: [...partitions.keys()],
      }))
    return wanted.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => {
        if (requireStable && store.isPending(groupId, name, partitionIndex)) {
          return fetchedOffset(partitionIndex, null, ErrorCode.UNSTABLE_OFFSET_COMMIT)
        }
        return fetchedOffset(partitionIndex, store.get(groupId, name, partitionIndex))
      }),
    }))
  }

  /** Offsets of topics that the group subscribes to cannot be deleted. */
  delete({ groupId, topics }: OffsetDeleteRequest): CoordinatorResult<CommitResult> {
    const group = this.#options.findGroup(groupId)
    const error = group?.validateOffsetDelete() ?? ErrorCode.GROUP_ID_NOT_FOUND
    if (group === null || error !== ErrorCode.NONE) {
      return { records: [], response: { error, topics: [] } }
    }
    const records: CoordinatorRecord[] = []
    const results = topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => {
        if (group.isSubscribedTo(name)) {
          return { partitionIndex, errorCode: ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC }
        }
        if (this.#isKnown(groupId, name, partitionIndex)) {
          records.push(offsetTombstone({ group: groupId, topic: name, partition: partitionIndex }))
        }
        return { partitionIndex, errorCode: ErrorCode.NONE }
      }),
    }))
    return { records, response: { error, topics: results } }
  }

  /** Tombstones for the group's committed and pending offsets. */
  tombstonesOf(groupId: string): CoordinatorRecord[] {
    const { store } = this.#options
    const keys = new Map<string, TopicPartition>()
    for (const topics of [store.topicsOf(groupId), ...store.pendingTopicsOf(groupId)]) {
      for (const [topic, partitions] of topics) {
        for (const partition of partitions.keys()) {
          keys.set(`${topic} ${partition}`, { topic, partition })
        }
      }
    }
    return [...keys.values()].map((key) => offsetTombstone({ group: groupId, ...key }))
  }

  /**
   * Adds tombstones for expired offsets to `records`. Returns true if the group has no other
   * committed or pending offsets.
   */
  expire(group: Group, records: CoordinatorRecord[]): boolean {
    const { store, clock } = this.#options
    const { groupId } = group
    const topics = store.topicsOf(groupId)
    const baseOf = group.expiryBase()
    if (topics.size > 0 && baseOf === null) return false
    let hasNoOffsets = store.pendingTopicsOf(groupId).length === 0
    for (const [topic, partitions] of topics) {
      const isSubscribed = group.isSubscribedTo(topic)
      for (const [partition, offset] of partitions) {
        const isKept =
          isSubscribed ||
          baseOf === null ||
          store.isPending(groupId, topic, partition) ||
          !this.#isExpired(offset, baseOf(offset), clock.wallMs())
        if (isKept) hasNoOffsets = false
        else records.push(offsetTombstone({ group: groupId, topic, partition }))
      }
    }
    return hasNoOffsets
  }

  /** Tombstones for the offsets of deleted topics. A re-created topic keeps its offsets. */
  dropTopics(deleted: readonly DeletedTopic[]): CoordinatorRecord[] {
    const { store } = this.#options
    const tables = [store.committed(), ...store.pending().map(([, groups]) => groups)]
    const keys = new Map<string, OffsetCommitKey>()
    for (const groups of tables) {
      for (const [group, topics] of groups) {
        for (const { id, name } of deleted) {
          for (const [partition, { topicId }] of topics.get(name) ?? []) {
            if (topicId !== ZERO_UUID && topicId !== id) continue
            keys.set(`${group} ${name} ${partition}`, { group, topic: name, partition })
          }
        }
      }
    }
    return [...keys.values()].map(offsetTombstone)
  }

  #commitTopics(
    commit: ResolvedCommit,
    records: CoordinatorRecord[],
  ): readonly CommitTopicResult[] {
    return commit.topics.map((topic) => ({
      name: topic.name,
      partitions: topic.partitions.map((partition) => ({
        partitionIndex: partition.partitionIndex,
        errorCode: this.#commitPartition(commit, topic, partition, records),
      })),
    }))
  }

  #commitPartition(
    { groupId, retentionMs }: ResolvedCommit,
    { name, topicId }: CommitTopic,
    partition: OffsetCommitRequestPartition,
    records: CoordinatorRecord[],
  ): ErrorCode {
    const { config, clock } = this.#options
    const metadata = partition.committedMetadata ?? NO_METADATA
    if (metadata.length > config.offsetMetadataMaxBytes) return ErrorCode.OFFSET_METADATA_TOO_LARGE
    const nowMs = clock.wallMs()
    // Only OffsetCommit v1 has a timestamp.
    const { commitTimestamp = -1 } = partition
    const key = { group: groupId, topic: name, partition: partition.partitionIndex }
    const value = {
      offset: partition.committedOffset,
      leaderEpoch: partition.committedLeaderEpoch,
      metadata,
      commitTimestamp: commitTimestamp === -1 ? nowMs : commitTimestamp,
      topicId: topicId ?? ZERO_UUID,
      ...(retentionMs !== NO_RETENTION && {
        // The requested retention can overflow a safe integer.
        expireTimestamp: Math.min(nowMs + retentionMs, Number.MAX_SAFE_INTEGER),
      }),
    }
    records.push(offsetCommitRecord(key, value))
    return ErrorCode.NONE
  }

  /** A commit counts as a heartbeat, except during the sync phase. */
  #keepSession(group: Group | null, memberId: string): void {
    if (!(group instanceof ClassicGroup)) return
    const member = group.members.get(memberId)
    if (member === undefined) return
    if (group.state === 'Stable' || group.state === 'PreparingRebalance') {
      this.#options.rebalance.keepAlive(group, member)
    }
  }

  #isKnown(groupId: string, topic: string, partition: number): boolean {
    const { store } = this.#options
    return (
      store.get(groupId, topic, partition) !== null || store.isPending(groupId, topic, partition)
    )
  }

  #isExpired(offset: CommittedOffset, baseMs: number, nowMs: number): boolean {
    if (offset.expireTimestampMs !== NO_RETENTION) return nowMs >= offset.expireTimestampMs
    return nowMs - baseMs >= this.#options.config.offsetsRetentionMs
  }
}

/** If the group does not exist, only a standalone consumer may commit. */
function validateCommit(
  config: GroupConfig,
  group: Group | null,
  commit: ResolvedCommit,
  isTransactional: boolean,
): ErrorCode {
  if (group !== null) {
    return group.validateOffsetCommit({ ...commit, isTransactional }, committedPartitions(commit))
  }
  if (commit.generation < 0) return ErrorCode.NONE

  // The old coordinator creates the group for a transactional commit, and then misses the member.
  if (!config.isNewCoordinator) {
    return isTransactional ? ErrorCode.UNKNOWN_MEMBER_ID : ErrorCode.ILLEGAL_GENERATION
  }
  return commit.version >= GROUP_ID_NOT_FOUND_VERSION
    ? ErrorCode.GROUP_ID_NOT_FOUND
    : ErrorCode.ILLEGAL_GENERATION
}

function* committedPartitions({ topics }: ResolvedCommit): Iterable<CommittedPartition> {
  for (const { name: topic, topicId, partitions } of topics) {
    for (const { partitionIndex: partition } of partitions) yield { topic, topicId, partition }
  }
}

function fetchedOffset(
  partitionIndex: number,
  offset: CommittedOffset | null,
  errorCode: ErrorCode = ErrorCode.NONE,
): FetchedOffset {
  return {
    partitionIndex,
    committedOffset: offset?.offset ?? NO_OFFSET,
    committedLeaderEpoch: offset?.leaderEpoch ?? NO_EPOCH,
    metadata: offset?.metadata ?? NO_METADATA,
    errorCode,
  }
}

import type { BrokerId, LeaderEpoch, Offset, ProducerId } from '../../../src/base/ids.ts'
import type { Uuid } from '../../../src/base/uuid.ts'
import type { FileRegion } from '../../../src/ports/disk.ts'
import type { ErrorCode } from '../../../src/wire/error-codes.ts'

/** A Fetch request, independent of its version. */
export interface FetchInput {
  /** The follower's broker id; -1 for a consumer. */
  readonly replicaId: BrokerId
  /** The follower's broker epoch; -1 if the request has none. */
  readonly replicaEpoch: number
  readonly maxWaitMs: number
  /** If there are no records after this time, the fetch responds before `maxWaitMs`. */
  readonly maxEmptyWaitMs?: number
  readonly minBytes: number
  readonly maxBytes: number
  /** 0 read_uncommitted, 1 read_committed. */
  readonly isolationLevel: number
  /** The request version. Consumers may fetch from followers from version 11. */
  readonly version: number
  readonly clientId: string | null
  /** The consumer's client.rack; '' if unset. */
  readonly rackId: string
  /** A consumer is redirected only to brokers that have this listener. */
  readonly listenerName: string
  /** Whether even a fetch that does not wait may respond in a later turn of the event loop. */
  readonly allowsSlices?: boolean
  readonly entries: readonly FetchEntry[]
  /** Set if `entries` leaves out idle partitions. */
  readonly skipped?: SkippedEntries
  /** If set, the records of a result may be a placeholder. */
  readonly zeroCopy?: ZeroCopy
}

/** Adds a partition that is no longer idle to a fetch that is waiting. See `IdlePartitions`. */
export interface SkippedEntries {
  /** The purgatory key that announces such a partition. */
  readonly wakeKey: string
  readonly hasChanged: () => boolean
  /** Replaces `entries`. The results are in the order of the new list. */
  readonly reselect: () => readonly FetchEntry[]
}

/** Lets a response refer to records in a log file, which the connection then sends from there. */
export interface ZeroCopy {
  readonly isAvailable: boolean
  /**
   * Returns a buffer of the region's length, to put in the response instead of the records. Its
   * content is meaningless. The response must be sent in the current step.
   */
  placeholderFor(region: FileRegion): Buffer
}

export interface FetchEntry {
  readonly topic: string
  /** `ZERO_UUID` if the request identifies topics by name. */
  readonly topicId: Uuid
  readonly partition: number
  /** -1 skips the epoch check. */
  readonly currentLeaderEpoch: LeaderEpoch
  readonly fetchOffset: Offset
  /** -1 skips the divergence check. */
  readonly lastFetchedEpoch: LeaderEpoch
  /** Log start of a follower; -1 for a consumer. */
  readonly logStartOffset: Offset
  readonly maxBytes: number
}

/** One partition of a Fetch response. Unknown offsets are -1, as in Kafka. */
export interface FetchPartitionResult {
  readonly topic: string
  readonly topicId: Uuid
  readonly partition: number
  readonly error: ErrorCode
  readonly highWatermark: Offset
  readonly lastStableOffset: Offset
  readonly logStartOffset: Offset
  /** Null for read_uncommitted and for followers. */
  readonly abortedTransactions:
    | readonly { readonly producerId: ProducerId; readonly firstOffset: Offset }[]
    | null
  /** May end with a partial batch at the byte limit. */
  readonly records: Buffer
  readonly divergingEpoch: { readonly epoch: LeaderEpoch; readonly endOffset: Offset } | null
  /** `UNKNOWN_LEADER` if this broker does not host the partition. */
  readonly currentLeader: { readonly leaderId: BrokerId; readonly leaderEpoch: LeaderEpoch }
  readonly preferredReadReplica: BrokerId
}

export const NO_RECORDS = Buffer.alloc(0)
export const UNKNOWN_LEADER = { leaderId: -1, leaderEpoch: -1 } as const

/** The approximate size of a response without partitions, and of the fields of one partition. */
const RESPONSE_OVERHEAD_BYTES = 16
const PARTITION_OVERHEAD_BYTES = 56

/** The size that a quota charges for a response. A session omits most partitions without records. */
export function responseBytesOf(results: readonly { readonly records: Buffer }[]): number {
  let bytes = RESPONSE_OVERHEAD_BYTES
  for (const { records } of results) {
    if (records.length > 0) bytes += PARTITION_OVERHEAD_BYTES + records.length
  }
  return bytes
}

export function fetchFailure(
  entry: Pick<FetchEntry, 'topic' | 'topicId' | 'partition'>,
  error: ErrorCode,
  currentLeader: FetchPartitionResult['currentLeader'] = UNKNOWN_LEADER,
): FetchPartitionResult {
  return {
    topic: entry.topic,
    topicId: entry.topicId,
    partition: entry.partition,
    error,
    highWatermark: -1,
    lastStableOffset: -1,
    logStartOffset: -1,
    abortedTransactions: null,
    records: NO_RECORDS,
    divergingEpoch: null,
    currentLeader,
    preferredReadReplica: -1,
  }
}

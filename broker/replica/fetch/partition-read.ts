import type { BrokerId, Offset } from '../../../src/base/ids.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { offsetAfter, completeBatches } from '../batches.ts'
import { onFollowerFetch } from '../isr-changes.ts'
import type { Partition } from '../partition.ts'
import {
  fetchFailure,
  NO_RECORDS,
  type FetchEntry,
  type FetchPartitionResult,
  type ZeroCopy,
} from './fetch-result.ts'

/** The kind of reader determines how much of the log is visible. */
export type PartitionReader =
  | { readonly kind: 'follower'; readonly brokerId: BrokerId; readonly brokerEpoch: number }
  | {
      readonly kind: 'consumer'
      readonly isCommittedOnly: boolean
      readonly needsLeader: boolean
      /** Selects the consumer's preferred read replica, if any (KIP-392). */
      readonly preferred: ((partition: Partition, fetchOffset: Offset) => BrokerId | null) | null
    }

export interface PartitionRead {
  readonly reader: PartitionReader
  readonly entry: FetchEntry
  readonly maxBytes: number
  /** Return the first batch even if it is larger than `maxBytes`. */
  readonly minOneBatch: boolean
  /** True for the first read of a request, false for the read after the purgatory. */
  readonly updatesFollower: boolean
  /** A throttled follower gets the offsets but no records, and its position is still recorded. */
  readonly isThrottled?: boolean
  readonly zeroCopy?: ZeroCopy
}

export function visibleEnd(partition: Partition, reader: PartitionReader): Offset {
  const { log } = partition
  if (reader.kind === 'follower') return log.logEndOffset
  return reader.isCommittedOnly ? log.lastStableOffset : log.highWatermark
}

/**
 * Reads one partition for a Fetch request, like Kafka's Partition.fetchRecords. It checks the epoch
 * and role, log divergence (KIP-595) and the offset range, and records a follower's position.
 * Throws `StorageFailure`.
 */
export function readPartition(partition: Partition, read: PartitionRead): FetchPartitionResult {
  const { entry, reader } = read
  const error = accessError(partition, read)
  if (error !== ErrorCode.NONE) {
    partition.emit('partition.fetch-refused', { errorCode: error, reader: reader.kind })
    return fetchFailure(entry, error, partition.currentLeader)
  }
  const { log } = partition
  const { fetchOffset } = entry
  const skipTo = Math.min(partition.discardedBefore, log.logStartOffset)
  if (reader.kind === 'consumer' && fetchOffset >= 0 && fetchOffset < skipTo) {
    // To a consumer, discarded records look like a gap left by compaction.
    return readPartition(partition, {
      ...read,
      entry: { ...entry, fetchOffset: skipTo, lastFetchedEpoch: -1 },
    })
  }
  const preferred = reader.kind === 'consumer' ? reader.preferred?.(partition, fetchOffset) : null
  if (typeof preferred === 'number')
    return readResult(partition, { preferredReadReplica: preferred })
  const diverging = entry.lastFetchedEpoch === -1 ? null : divergence(partition, entry)
  const isOutside =
    fetchOffset < log.logStartOffset || (diverging === null && fetchOffset > log.logEndOffset)
  if (isOutside || diverging === 'unknown') {
    partition.emit('partition.fetch-out-of-range', { reader: reader.kind, fetchOffset })
    return readResult(partition, { error: ErrorCode.OFFSET_OUT_OF_RANGE })
  }
  if (diverging !== null) {
    partition.emit('partition.fetch-diverging', { reader: reader.kind, fetchOffset, ...diverging })
    return readResult(partition, { divergingEpoch: diverging })
  }
  const records = readRecords(partition, read)
  if (reader.kind === 'follower' && read.updatesFollower && entry.currentLeaderEpoch !== -1) {
    onFollowerFetch(partition, {
      brokerId: reader.brokerId,
      brokerEpoch: reader.brokerEpoch,
      leaderEpoch: entry.currentLeaderEpoch,
      offset: fetchOffset,
      logStartOffset: entry.logStartOffset,
    })
  }
  const needsAborted = reader.kind === 'consumer' && reader.isCommittedOnly
  const abortedTransactions = needsAborted ? abortedIn(partition, fetchOffset, records) : null
  return readResult(partition, { records, abortedTransactions })
}

function accessError(partition: Partition, read: PartitionRead): ErrorCode {
  const { reader, entry } = read
  const needsLeader = reader.kind === 'follower' || reader.needsLeader
  const error = partition.accessError(entry.currentLeaderEpoch, needsLeader)
  if (error !== ErrorCode.NONE || reader.kind === 'consumer') return error
  const isAssigned = partition.leaderRole?.followers.has(reader.brokerId) === true
  if (!isAssigned) {
    // The follower may have a newer assignment than this leader. It retries on both errors.
    return entry.currentLeaderEpoch === -1
      ? ErrorCode.NOT_LEADER_OR_FOLLOWER
      : ErrorCode.UNKNOWN_LEADER_EPOCH
  }
  return partition.isStaleBrokerEpoch(reader.brokerId, reader.brokerEpoch)
    ? ErrorCode.NOT_LEADER_OR_FOLLOWER
    : ErrorCode.NONE
}

/** The epoch where the reader's log diverges from this one, or null if it does not. */
function divergence(
  partition: Partition,
  entry: FetchEntry,
): FetchPartitionResult['divergingEpoch'] | 'unknown' {
  const end = partition.log.endOffsetForEpoch(entry.lastFetchedEpoch)
  if (end.epoch === -1 || end.endOffset === -1) return 'unknown'
  const isDiverging = end.epoch < entry.lastFetchedEpoch || end.endOffset < entry.fetchOffset
  return isDiverging ? end : null
}

function readRecords(partition: Partition, request: PartitionRead): Buffer {
  const endOffset = visibleEnd(partition, request.reader)
  const offset = request.entry.fetchOffset
  if (offset >= endOffset || request.isThrottled === true) return NO_RECORDS
  const { maxBytes, minOneBatch, reader, zeroCopy } = request
  // Listing the aborted transactions of a read_committed fetch needs the records.
  if (zeroCopy?.isAvailable === true && !(reader.kind === 'consumer' && reader.isCommittedOnly)) {
    const region = partition.log.findRegion({ offset, maxBytes, minOneBatch, endOffset })
    if (region !== null) return zeroCopy.placeholderFor(region)
  }
  const { failure, records } = partition.log.read({
    offset,
    maxBytes,
    minOneBatch,
    allowsPartialBatch: true,
    isPooled: true,
    endOffset,
  })
  if (failure !== undefined) throw failure
  return records
}

function abortedIn(
  partition: Partition,
  from: Offset,
  records: Buffer,
): NonNullable<FetchPartitionResult['abortedTransactions']> {
  if (records.length === 0) return []
  return partition.log.abortedTransactions(from, offsetAfter(completeBatches(records)))
}

function readResult(
  partition: Partition,
  overrides: Partial<FetchPartitionResult>,
): FetchPartitionResult {
  const { log } = partition
  return {
    topic: partition.topic,
    topicId: partition.topicId,
    partition: partition.partition,
    error: overrides.error ?? ErrorCode.NONE,
    highWatermark: overrides.highWatermark ?? log.highWatermark,
    lastStableOffset: overrides.lastStableOffset ?? log.lastStableOffset,
    logStartOffset: overrides.logStartOffset ?? log.logStartOffset,
    abortedTransactions: overrides.abortedTransactions ?? null,
    records: overrides.records ?? NO_RECORDS,
    divergingEpoch: overrides.divergingEpoch ?? null,
    currentLeader: overrides.currentLeader ?? partition.currentLeader,
    preferredReadReplica: overrides.preferredReadReplica ?? -1,
  }
}

import { WireError } from '../../src/base/errors.ts'
import type { LeaderEpoch, Offset } from '../../src/base/ids.ts'
import { isRounded, roundInt64, type ExactInt64 } from '../../src/base/int64.ts'
import {
  batchLastOffset,
  exactMaxTimestamp,
  exactTimestampOf,
  readBatchHeader,
  readRecords,
  type DecodedRecord,
} from '../../src/wire/record-batch.ts'
import { scanBatches } from './batch-scan.ts'
import type { Segment } from './segment.ts'

export interface FoundRecord {
  readonly offset: Offset
  readonly timestampMs: ExactInt64
  readonly leaderEpoch: LeaderEpoch
}

/** The first record at or after `from` with a timestamp of at least `timestampMs`, or null. */
export function findByTimestamp(
  segments: readonly Segment[],
  timestampMs: ExactInt64,
  from: Offset,
): FoundRecord | null {
  for (const segment of segments) {
    if (segment.largest.timestampMs < roundInt64(timestampMs) || segment.endOffset <= from) continue
    const found = findIn(
      segment,
      timestampMs,
      from,
      (record) => exactTimestampOf(record) >= timestampMs && record.offset >= from,
    )
    if (found !== null) return found
  }
  return null
}

/**
 * The first record with the largest timestamp among the batches that reach `from`. Returns null if
 * none has a timestamp, or if that record is below `from` within its batch.
 */
export function findLargestTimestamp(
  segments: readonly Segment[],
  from: Offset,
): FoundRecord | null {
  let best: Segment | null = null
  let bestMs: ExactInt64 = -1
  for (const segment of segments) {
    if (segment.endOffset <= from) continue
    const largestMs = largestFrom(segment, from)
    if (largestMs > bestMs) [best, bestMs] = [segment, largestMs]
  }
  if (best === null) return null
  const test = (record: DecodedRecord): boolean =>
    exactTimestampOf(record) === bestMs && record.offset >= from
  return findIn(best, bestMs, from, test)
}

function largestFrom(segment: Segment, from: Offset): ExactInt64 {
  const indexedMs = segment.largest.timestampMs
  if (segment.baseOffset >= from && !isRounded(indexedMs)) return indexedMs
  let largestMs: ExactInt64 = -1
  segment.forEachBatch(from, (buffer, at) => {
    const timestampMs = exactMaxTimestamp(buffer, at)
    if (timestampMs > largestMs) largestMs = timestampMs
    return true
  })
  return largestMs
}

function findIn(
  segment: Segment,
  timestampMs: ExactInt64,
  from: Offset,
  test: (record: DecodedRecord) => boolean,
): FoundRecord | null {
  let found: FoundRecord | null = null
  const start = Math.max(segment.positionBefore(roundInt64(timestampMs)), segment.positionOf(from))
  scanBatches(segment.log, {
    from: start,
    end: segment.sizeBytes,
    load: 'none',
    onBatch: (buffer, at, position) => {
      const isCandidate =
        exactMaxTimestamp(buffer, at) >= timestampMs && batchLastOffset(buffer, at) >= from
      if (isCandidate) found = findInBatch(segment, position, from, test)
      return found === null
    },
  })
  return found
}

/**
 * If the records cannot be decoded, returns the batch's first offset and largest timestamp. Returns
 * null if no record matches, which happens when the header's timestamp is wrong.
 */
function findInBatch(
  segment: Segment,
  position: number,
  from: Offset,
  test: (record: DecodedRecord) => boolean,
): FoundRecord | null {
  const batch = segment.batchAt(position)
  const header = readBatchHeader(batch, 0)
  const leaderEpoch = header.partitionLeaderEpoch
  try {
    const record = readRecords(batch, 0).find(test)
    if (record === undefined) return null
    return { offset: record.offset, timestampMs: exactTimestampOf(record), leaderEpoch }
  } catch (error) {
    if (!(error instanceof WireError)) throw error
    const offset = Math.max(from, header.baseOffset)
    return { offset, timestampMs: header.maxTimestamp, leaderEpoch }
  }
}

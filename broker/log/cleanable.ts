import type { Offset, TimestampMs } from '../../src/base/ids.ts'
import type { LogConfig } from './log-config.ts'
import { OFFSET_ENTRY_BYTES } from './offset-index.ts'
import type { Segment } from './segment.ts'
import { TIME_ENTRY_BYTES } from './time-index.ts'

const INT32_MAX = 0x7fff_ffff

export interface CleanableParams {
  readonly segments: readonly Segment[]
  readonly config: LogConfig
  /** Where the last compaction ended. */
  readonly cleanedTo: Offset
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  /** Records from this offset on are uncommitted, in an open transaction or not yet durable. */
  readonly limit: Offset
  readonly nowMs: TimestampMs
}

export interface Cleanable {
  readonly firstDirtyOffset: Offset
  /** Always the base offset of a segment. */
  readonly firstUncleanableOffset: Offset
  /** Size of the dirty segments below `firstUncleanableOffset`. */
  readonly cleanableBytes: number
  /** `cleanableBytes` as a fraction of all bytes below `firstUncleanableOffset`, or 0. */
  readonly ratio: number
  /** A record has waited longer than max.compaction.lag.ms. */
  readonly isOverdue: boolean
}

/**
 * The range that may be compacted (Kafka's LogCleanerManager.cleanableOffsets). It excludes the
 * active segment, offsets from `limit` on and records newer than min.compaction.lag.ms.
 */
export function cleanableOf(params: CleanableParams): Cleanable {
  const { segments, cleanedTo, logStartOffset, logEndOffset } = params
  const isCheckpointValid = cleanedTo >= logStartOffset && cleanedTo <= logEndOffset
  const firstDirtyOffset = isCheckpointValid ? cleanedTo : logStartOffset
  const endIndex = uncleanableIndex(params, firstDirtyOffset)
  const firstUncleanableOffset = segments[endIndex]?.baseOffset ?? firstDirtyOffset
  let cleanBytes = 0
  let cleanableBytes = 0
  for (const [index, segment] of segments.slice(0, endIndex).entries()) {
    if (isDirty(segments, index, firstDirtyOffset)) cleanableBytes += segment.sizeBytes
    else cleanBytes += segment.sizeBytes
  }
  const totalBytes = cleanBytes + cleanableBytes
  return {
    firstDirtyOffset,
    firstUncleanableOffset,
    cleanableBytes,
    ratio: totalBytes === 0 ? 0 : cleanableBytes / totalBytes,
    isOverdue: isOverdue(params, firstDirtyOffset),
  }
}

/**
 * Groups adjacent segments that fit into one (Kafka's Cleaner.groupSegmentsBySize). `endOffset` is
 * the base offset of the segment after `segments`.
 */
export function groupSegments(
  segments: readonly Segment[],
  endOffset: Offset,
  config: LogConfig,
): readonly (readonly Segment[])[] {
  const groups: Segment[][] = []
  let group: Segment[] = []
  segments.forEach((segment, index) => {
    const next = segments[index + 1]?.baseOffset ?? endOffset
    if (group.length > 0 && !fits(group, segment, next, config)) group = []
    if (group.length === 0) groups.push(group)
    group.push(segment)
  })
  return groups
}

function fits(
  group: readonly Segment[],
  segment: Segment,
  endOffset: Offset,
  config: LogConfig,
): boolean {
  const all = [...group, segment]
  const sum = (size: (each: Segment) => number): number =>
    all.reduce((total, each) => total + size(each), 0)
  const base = group[0]?.baseOffset ?? 0
  return (
    sum((each) => each.sizeBytes) <= config.segmentBytes &&
    sum((each) => each.offsetIndex.count * OFFSET_ENTRY_BYTES) <= config.segmentIndexBytes &&
    sum((each) => each.timeIndex.count * TIME_ENTRY_BYTES) <= config.segmentIndexBytes &&
    (segment.sizeBytes === 0 || endOffset - 1 - base <= INT32_MAX)
  )
}

/** Index of the first uncleanable segment. */
function uncleanableIndex(params: CleanableParams, firstDirtyOffset: Offset): number {
  const { segments, config, limit, nowMs } = params
  const youngMs = nowMs - config.minCompactionLagMs
  const index = segments.findIndex((segment, at) => {
    const next = segments[at + 1]
    if (next === undefined || next.baseOffset > limit) return true
    if (config.minCompactionLagMs <= 0 || !isDirty(segments, at, firstDirtyOffset)) return false
    return segment.largest.timestampMs > youngMs
  })
  return Math.max(0, index)
}

/** Whether an inactive segment extends past the first dirty offset. */
function isDirty(segments: readonly Segment[], index: number, firstDirtyOffset: Offset): boolean {
  const next = segments[index + 1]
  return next !== undefined && next.baseOffset > firstDirtyOffset
}

/** A segment's age is measured from its first batch. */
function isOverdue(
  { segments, config, nowMs }: CleanableParams,
  firstDirtyOffset: Offset,
): boolean {
  return segments.some(
    ({ firstTimestampMs }, index) =>
      isDirty(segments, index, firstDirtyOffset) &&
      firstTimestampMs > 0 &&
      firstTimestampMs < nowMs - config.maxCompactionLagMs,
  )
}

import type { Offset, TimestampMs } from '../../src/base/ids.ts'
import type { LogConfig } from './log-config.ts'
import type { Segment } from './segment.ts'

export interface RetentionParams {
  readonly segments: readonly Segment[]
  readonly config: LogConfig
  readonly logStartOffset: Offset
  readonly highWatermark: Offset
  readonly nowMs: TimestampMs
}

/**
 * Counts the oldest segments that exceed the time or size limit or are below the log start offset
 * (Kafka's UnifiedLog.deleteOldSegments). A segment that extends past the high watermark and an
 * empty active segment never count. If all segments count, the caller must roll first.
 */
export function expiredSegments(params: RetentionParams): number {
  const { segments, config, logStartOffset, highWatermark, nowMs } = params
  const mayDelete = config.cleanupPolicy.includes('delete')
  let excessBytes =
    mayDelete && config.retentionBytes >= 0
      ? segments.reduce((sum, segment) => sum + segment.sizeBytes, 0) - config.retentionBytes
      : -1
  let count = 0
  for (const segment of segments) {
    const next = segments[count + 1]
    const endOffset = next?.baseOffset ?? segment.endOffset
    if (endOffset > highWatermark || (next === undefined && segment.sizeBytes === 0)) break
    const isBelowStart = next !== undefined && endOffset <= logStartOffset
    const isTooOld = mayDelete && isOlderThan(segment, config.retentionMs, nowMs)
    const isOverSize = excessBytes >= segment.sizeBytes
    if (!isBelowStart && !isTooOld && !isOverSize) break
    excessBytes -= segment.sizeBytes
    count += 1
  }
  return count
}

function isOlderThan(segment: Segment, retentionMs: number, nowMs: TimestampMs): boolean {
  if (retentionMs < 0) return false
  return nowMs - segment.lastModifiedMs > retentionMs
}

// The values of auto.offset.reset and share.auto.offset.reset (KIP-1106).
import type { TimestampMs } from './ids.ts'

/** Special timestamps for ListOffsets. */
export const OffsetSpec = { LATEST: -1, EARLIEST: -2, MAX_TIMESTAMP: -3 } as const

const MS_BY_UNIT = [86_400_000, 3_600_000, 60_000, 1000] as const

/** An ISO 8601 duration in days and smaller units, as Java's `Duration.parse` accepts it. */
export const BY_DURATION =
  /^by_duration:P(?=.)(?:(\d+)D)?(?:T(?=.)(?:(\d+)H)?(?:(\d+)M)?(?:(\d+(?:\.\d{1,9})?)S)?)?$/i

/** The ListOffsets timestamp at which a consumer without a position starts. */
export function resetTimestamp(autoOffsetReset: string, nowMs: TimestampMs): TimestampMs {
  const duration = BY_DURATION.exec(autoOffsetReset)
  if (duration === null)
    return autoOffsetReset.toLowerCase() === 'earliest' ? OffsetSpec.EARLIEST : OffsetSpec.LATEST

  const agoMs = MS_BY_UNIT.reduce(
    (sum, ms, index) => sum + ms * Number(duration[index + 1] ?? 0),
    0,
  )
  return Math.max(0, Math.floor(nowMs - agoMs))
}

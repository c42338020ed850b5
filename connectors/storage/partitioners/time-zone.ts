import { setBounded } from '../../converters/bounded-map.ts'

const HOUR_MS = 3_600_000
const CACHED_HOURS = 10_000
const FIXED_OFFSET = /^([+-])([01]\d|2[0-3])(?::?([0-5]\d))?$/
const INTL_OFFSET = /GMT(?:([+-])(\d\d):(\d\d)(?::(\d\d))?)?$/

export interface TimeZone {
  readonly id: string
  /** Local time minus UTC, in milliseconds, at an instant. */
  offsetAt(epochMs: number): number
}

/** Accepts a tz database ID or a fixed offset such as `+05:30`. Returns null for any other text. */
export function findTimeZone(id: string): TimeZone | null {
  const fixed = FIXED_OFFSET.exec(id)
  if (fixed !== null || id === 'UTC') {
    const offsetMs = toOffsetMs(fixed)
    const fixedId = offsetMs === 0 ? 'UTC' : `${fixed?.[1]}${fixed?.[2]}:${fixed?.[3] ?? '00'}`
    return { id: fixedId, offsetAt: () => offsetMs }
  }
  try {
    const format = new Intl.DateTimeFormat('en-US', { timeZone: id, timeZoneName: 'longOffset' })
    return { id, offsetAt: cacheByHour((ms) => toOffsetMs(INTL_OFFSET.exec(format.format(ms)))) }
  } catch (error) {
    if (error instanceof RangeError) return null
    throw error
  }
}

/**
 * Converts local time to UTC like Joda-Time's lenient `convertLocalToUTC`. A skipped time moves
 * forward by the length of the gap. A repeated time is its first occurrence west of Greenwich, and
 * otherwise its second.
 */
export function localToUtc(zone: TimeZone, localMs: number): number {
  const estimate = zone.offsetAt(localMs)
  const offset = zone.offsetAt(localMs - estimate)
  const isSkipped = zone.offsetAt(localMs - offset) !== offset
  return localMs - (isSkipped && estimate < 0 ? estimate : offset)
}

function toOffsetMs(match: RegExpExecArray | null): number {
  const [, sign, hours = 0, minutes = 0, seconds = 0] = match ?? []
  const ms = 1000 * (3600 * Number(hours) + 60 * Number(minutes) + Number(seconds))
  return sign === '-' ? 0 - ms : ms
}

/** Intl takes microseconds per call, and the offset is constant in nearly every hour. */
function cacheByHour(offsetAt: (epochMs: number) => number): (epochMs: number) => number {
  const offsets = new Map<number, number | null>()
  return (epochMs) => {
    const hour = Math.floor(epochMs / HOUR_MS)
    let offset = offsets.get(hour)
    if (offset === undefined) {
      const first = offsetAt(hour * HOUR_MS)
      offset = first === offsetAt((hour + 1) * HOUR_MS - 1) ? first : null
      setBounded(offsets, hour, offset, CACHED_HOURS)
    }
    return offset ?? offsetAt(epochMs)
  }
}

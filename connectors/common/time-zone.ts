import { setBounded } from '../../src/base/bounded-map.ts'

const DAY_MS = 86_400_000
const MAX_CACHED_DAYS = 50_000
const MAX_CACHED_ZONES = 16
/** The range of `Date`, less the margin that the lookups add. */
const MAX_DATE_MS = 8.63e15

export interface TimeZone {
  /** A tz database ID, or an offset such as `+02:00`. */
  readonly id: string
  /** Local time minus UTC, in milliseconds, at an instant. */
  offsetAt(epochMs: number): number
}

export const UTC: TimeZone = { id: 'UTC', offsetAt: () => 0 }

const namedZones = new Map<string, TimeZone>()

/** Accepts the forms of Java's `ZoneId.of`. Returns null for an unknown zone. */
export function findTimeZone(id: string): TimeZone | null {
  if (/^(?:Z|UTC?)$/.test(id)) return UTC
  const offset = /^(?:UTC?|GMT)?([+-])(\d\d?)(?::?([0-5]\d))?$/.exec(id)
  if (offset !== null) {
    const [, sign = '', hours = '', minutes = '00'] = offset
    if (Number(hours) > 18) return null
    const text = `${sign}${hours.padStart(2, '0')}:${minutes}`
    const offsetMs = parseOffsetMs(text)
    return offsetMs === 0 ? UTC : { id: text, offsetAt: () => offsetMs }
  }

  const known = namedZones.get(id)
  if (known !== undefined) return known
  try {
    const format = new Intl.DateTimeFormat('en-US', { timeZone: id, timeZoneName: 'longOffset' })
    return setBounded(namedZones, id, { id, offsetAt: cacheByDay(format) }, MAX_CACHED_ZONES)
  } catch (error) {
    if (error instanceof RangeError) return null
    throw error
  }
}

/** Parses a final `+HH`, `+HH:MM` or `+HH:MM:SS`. Any other text is UTC. */
export function parseOffsetMs(text: string): number {
  const [, sign, hours = 0, minutes = 0, seconds = 0] =
    /([+-])(\d\d)(?::?(\d\d))?(?::(\d\d))?$/.exec(text) ?? []
  return (sign === '-' ? -1000 : 1000) * (+hours * 3600 + +minutes * 60 + +seconds)
}

/** Converts local time to UTC like Java's GregorianCalendar. A repeated time is its second occurrence. */
export function calendarLocalToUtc(zone: TimeZone, localMs: number): number {
  const later = zone.offsetAt(localMs + DAY_MS)
  if (zone.offsetAt(localMs - later) === later) return localMs - later
  return localMs - zone.offsetAt(localMs - DAY_MS)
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

/** `Intl` is slow, so it is consulted once per day, except on days with a transition. */
function cacheByDay(format: Intl.DateTimeFormat): TimeZone['offsetAt'] {
  const lookUp = (epochMs: number): number =>
    parseOffsetMs(format.format(Math.max(-MAX_DATE_MS, Math.min(epochMs, MAX_DATE_MS))))
  const offsetsByDay = new Map<number, number | null>()
  return (epochMs) => {
    const day = Math.floor(epochMs / DAY_MS)
    let offsetMs = offsetsByDay.get(day)
    if (offsetMs === undefined) {
      const first = lookUp(day * DAY_MS)
      offsetMs = first === lookUp((day + 1) * DAY_MS) ? first : null
      setBounded(offsetsByDay, day, offsetMs, MAX_CACHED_DAYS)
    }
    return offsetMs ?? lookUp(epochMs)
  }
}

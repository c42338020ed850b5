const DAY_MS = 86_400_000
const MAX_CACHED_DAYS = 50_000
/** The range of `Date`, less the margin that the lookups add. */
const MAX_DATE_MS = 8.63e15

export interface TimeZone {
  /** An IANA name, or an offset such as `+02:00`. */
  readonly id: string
  offsetMsAt(epochMs: number): number
}

export const UTC: TimeZone = { id: '+00:00', offsetMsAt: () => 0 }

/** Accepts the forms of Java's `ZoneId.of`. Returns null for an unknown zone. */
export function findTimeZone(id: string): TimeZone | null {
  if (/^(?:Z|UTC?|GMT)$/.test(id)) return UTC
  const offset = /^(?:UTC?|GMT)?([+-])(\d\d?)(?::?([0-5]\d))?$/.exec(id)
  if (offset !== null) {
    const [, sign = '', hours = '', minutes = '00'] = offset
    const text = `${sign}${hours.padStart(2, '0')}:${minutes}`
    const offsetMs = parseOffsetMs(text)
    return Number(hours) > 18 ? null : { id: text, offsetMsAt: () => offsetMs }
  }
  try {
    return regionOf(new Intl.DateTimeFormat('en-US', { timeZone: id, timeZoneName: 'longOffset' }))
  } catch (error) {
    if (error instanceof RangeError) return null
    throw error
  }
}

/** Parses `+HH`, `+HH:MM` or `+HH:MM:SS`. Any other text is UTC. */
export function parseOffsetMs(text: string): number {
  const [, sign, hours = 0, minutes = 0, seconds = 0] =
    /([+-])(\d\d)(?::?(\d\d))?(?::(\d\d))?$/.exec(text) ?? []
  return (sign === '-' ? -1000 : 1000) * (+hours * 3600 + +minutes * 60 + +seconds)
}

/** Resolves a local time as GregorianCalendar does: a repeated time is its later occurrence. */
export function epochMsOfLocal(zone: TimeZone, localMs: number): number {
  const later = zone.offsetMsAt(localMs + DAY_MS)
  if (zone.offsetMsAt(localMs - later) === later) return localMs - later
  return localMs - zone.offsetMsAt(localMs - DAY_MS)
}

/** `Intl` is slow, so it is consulted once per day, except on days with a transition. */
function regionOf(format: Intl.DateTimeFormat): TimeZone {
  const lookUp = (epochMs: number): number =>
    parseOffsetMs(format.format(Math.max(-MAX_DATE_MS, Math.min(epochMs, MAX_DATE_MS))))
  const offsetsByDay = new Map<number, number | null>()
  return {
    id: format.resolvedOptions().timeZone,
    offsetMsAt(epochMs) {
      const day = Math.floor(epochMs / DAY_MS)
      let offsetMs = offsetsByDay.get(day)
      if (offsetMs === undefined) {
        if (offsetsByDay.size === MAX_CACHED_DAYS) offsetsByDay.clear()
        const first = lookUp(day * DAY_MS)
        offsetMs = first === lookUp((day + 1) * DAY_MS) ? first : null
        offsetsByDay.set(day, offsetMs)
      }
      return offsetMs ?? lookUp(epochMs)
    },
  }
}

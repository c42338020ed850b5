import { daysFromCivil, isoWeekday } from '../../../src/base/dates/calendar.ts'

const DAY_MS = 86_400_000
const DATE = /^([+-]?\d{1,9})(?:-(\d{3})|-W(\d\d?)(?:-([1-7]))?|-(\d\d?)(?:-(\d\d?))?)?$/i
const TIME =
  /^(?:([01]?\d|2[0-3])(?::([0-5]?\d)(?::([0-5]?\d))?)?(?:[.,](\d{1,9}))?)?(?:Z|([+-])([01]\d|2[0-3])(?::?([0-5]\d)(?::?([0-5]\d))?)?)?$/i

/**
 * Parses the forms of Joda-Time's `ISODateTimeFormat.dateTimeParser`. A time without an offset is
 * UTC. Returns milliseconds since the epoch, or null if the text is invalid.
 */
export function parseIsoTime(text: string): number | null {
  const [date = '', time = '', extra] = text.split(/T/i, 3)
  const days = date === '' && time !== '' ? 0 : parseDays(date)
  const clock = TIME.exec(time)
  if (days === null || clock === null || extra !== undefined) return null
  const [, hour, minute, second, fraction = '0', sign, ...offset] = clock
  const unitMs = second === undefined ? (minute === undefined ? 3_600_000 : 60_000) : 1000
  const fractionMs = Math.floor((Number(fraction) * unitMs) / 10 ** fraction.length)
  const offsetMs = (sign === '-' ? -1 : 1) * toMs(offset)
  return days * DAY_MS + toMs([hour, minute, second]) + fractionMs - offsetMs
}

/** The Monday of week 1, which is the week that contains 4 January. */
export function isoWeekYearStart(year: number): number {
  const fourth = daysFromCivil(year, 1, 4) ?? 0
  return fourth - isoWeekday(fourth) + 1
}

function parseDays(date: string): number | null {
  const match = DATE.exec(date)
  if (match === null) return null
  const [, yearText, ordinal, week, weekday = 1, month = 1, day = 1] = match
  const year = Number(yearText)
  if (ordinal === undefined && week === undefined) {
    return daysFromCivil(year, Number(month), Number(day))
  }
  const startOf = (each: number): number =>
    week === undefined ? (daysFromCivil(each, 1, 1) ?? 0) : isoWeekYearStart(each)
  const dayOfYear = week === undefined ? Number(ordinal) : 7 * (Number(week) - 1) + Number(weekday)
  const days = startOf(year) + dayOfYear - 1
  return dayOfYear >= 1 && days < startOf(year + 1) ? days : null
}

function toMs([hours, minutes, seconds]: readonly (string | undefined)[]): number {
  return 1000 * (3600 * Number(hours ?? 0) + 60 * Number(minutes ?? 0) + Number(seconds ?? 0))
}

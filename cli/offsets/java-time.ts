import { ToolError } from '../tool-errors.ts'

const PARSE_EXCEPTION = 'java.text.ParseException'
const DATE_TIME =
  /^(\d{1,4})-(\d{1,2})-(\d{1,2})T(\d{1,2}):(\d{1,2}):(\d{1,2})\.(\d{1,3})(?:Z|([+-])(\d{2}):?(\d{2})?)/
const DURATION =
  /^([+-]?)P(?:([+-]?\d+)D)?(T(?:([+-]?\d+)H)?(?:([+-]?\d+)M)?(?:([+-]?\d+)(?:[.,](\d{0,9}))?S)?)?$/i

const SECOND_MS = 1000
const MINUTE_MS = 60 * SECOND_MS
const HOUR_MS = 60 * MINUTE_MS
const DAY_MS = 24 * HOUR_MS

/** Parses `2026-01-31T12:00:00.000` (UTC by default) to epoch milliseconds. Throws `ToolError`. */
export function parseDateTime(text: string): number {
  const [, time] = text.split('T')
  if (time === undefined) {
    const why = "Error parsing timestamp. It does not contain a 'T' according to ISO8601 format"
    throw new ToolError(why, PARSE_EXCEPTION)
  }
  const withZone = /[+Z-]/.test(time) ? text : `${text}Z`
  const parts = DATE_TIME.exec(withZone)
  const timestampMs = parts === null ? null : timestampOf(parts)
  if (timestampMs !== null) return timestampMs
  throw new ToolError(`Unparseable date: "${withZone}"`, PARSE_EXCEPTION)
}

/** Returns null for an invalid date. */
function timestampOf(parts: RegExpExecArray): number | null {
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0, millis = 0] = parts
    .slice(1, 8)
    .map(Number)
  const date = new Date(0)
  date.setUTCFullYear(year, month - 1, day)
  date.setUTCHours(hour, minute, second, millis)
  const isSame =
    date.getUTCMonth() === month - 1 &&
    date.getUTCDate() === day &&
    date.getUTCHours() === hour &&
    date.getUTCMinutes() === minute &&
    date.getUTCSeconds() === second
  if (!isSame) return null
  const [sign, hours = '0', minutes = '0'] = parts.slice(8)
  const offsetMs = Number(hours) * HOUR_MS + Number(minutes) * MINUTE_MS
  return date.getTime() - (sign === '-' ? -offsetMs : offsetMs)
}

/** Parses a java.time.Duration such as `P1DT2H30M` to milliseconds. Throws `ToolError`. */
export function parseDuration(text: string): number {
  const [match, sign, days, time, hours, minutes, seconds, fraction = ''] =
    DURATION.exec(text) ?? []
  const isEmpty = days === undefined && time === undefined
  if (match === undefined || isEmpty || time?.toUpperCase() === 'T') {
    throw new ToolError('Text cannot be parsed to a Duration')
  }
  const fractionMs = Math.trunc(Number(`0.${fraction || '0'}`) * SECOND_MS)
  const milliseconds =
    Number(days ?? 0) * DAY_MS +
    Number(hours ?? 0) * HOUR_MS +
    Number(minutes ?? 0) * MINUTE_MS +
    Number(seconds ?? 0) * SECOND_MS +
    (seconds?.startsWith('-') === true ? -fractionMs : fractionMs)
  return sign === '-' ? -milliseconds : milliseconds
}

// Joda-Time's patterns differ from those of SimpleDateFormat (src/base/dates): `Y` is the year of
// the era, weeks follow ISO 8601, `S` is a fraction, and a quote need not be closed.
import { civilFromDays, isoWeekday, pad } from '../../../src/base/dates/calendar.ts'
import {
  formatOffset,
  numericField,
  toDateFields,
  type DateFields,
  type PatternField,
} from '../../../src/base/dates/pattern-fields.ts'
import type { ConfigProblem } from '../../../src/base/errors.ts'
import { dateNamesOf, type DateNames } from './date-names.ts'
import { isoWeekYearStart } from './iso-time.ts'
import type { TimeZone } from '../../common/time-zone.ts'

const LETTERS = 'GCYxweEyDMdaKhHkmsSZ'
const TOKEN = /([A-Za-z])\1*|(?:''|'(?:''|[^'])*'?|[^A-Za-z'])+/g

type Token = string | PatternField

/** The message is the rest of a sentence that starts with the setting's name. */
export function findPatternProblem(pattern: string): ConfigProblem | null {
  const tokens = tokenize(pattern)
  for (const token of tokens) {
    if (typeof token === 'string' || LETTERS.includes(token.letter)) continue
    return token.letter === 'z'
      ? {
          kind: 'unsupported',
          message: 'does not support time zone names (z). Use Z for the offset or ZZZ for the ID',
        }
      : {
          message: `has the illegal pattern letter "${token.letter}". Put literal text in single quotes`,
        }
  }
  const shape = tokens.map((token) => (typeof token === 'string' ? token : '0')).join('')
  const isSafe = shape.split('/').every((name) => !/^\.{0,2}$|[\\\p{Cc}]/u.test(name))
  return isSafe
    ? null
    : {
        kind: 'unsupported',
        message:
          'must not produce an empty directory name, ".", "..", a backslash or a control character',
      }
}

/** The pattern must have passed `findPatternProblem`. */
export function compileJodaPattern(
  pattern: string,
  locale: string,
  zone: TimeZone,
): (epochMs: number) => string {
  const tokens = tokenize(pattern)
  const names = dateNamesOf(locale)
  return (epochMs) => {
    const offsetMs = zone.offsetAt(epochMs)
    const time = toDateFields(epochMs + offsetMs)
    const parts = tokens.map((token) => {
      if (typeof token === 'string') return token
      const { letter, count } = token
      if (letter === 'Z') return count > 2 ? zone.id : formatOffset(offsetMs, count === 2)
      return formatText(letter, count, time, names) ?? formatNumber(letter, count, time)
    })
    return parts.join('')
  }
}

function tokenize(pattern: string): Token[] {
  return [...pattern.matchAll(TOKEN)].map(([text, letter]) =>
    letter === undefined
      ? text.replaceAll(/''?/g, (quotes) => quotes.slice(1))
      : { letter, count: text.length },
  )
}

function formatText(
  letter: string,
  count: number,
  time: DateFields,
  names: DateNames,
): string | undefined {
  const width = count > 3 ? 'long' : 'short'
  if (letter === 'G') return names.era(time.year > 0)
  if (letter === 'a') return names.halfDay(time.hour >= 12)
  if (letter === 'E') return names.weekday(isoWeekday(time.days), width)
  return letter === 'M' && count > 2 ? names.month(time.month, width) : undefined
}

function formatNumber(letter: string, count: number, time: DateFields): string {
  const value = fieldValue(letter, time)
  if (letter === 'S') return pad(value, 3).padEnd(count, '0').slice(0, count)
  if (count === 2 && 'xyY'.includes(letter))
    return pad(Math.abs(letter === 'x' ? value : time.year) % 100, 2)
  return (value < 0 ? '-' : '') + pad(Math.abs(value), count)
}

function fieldValue(letter: string, time: DateFields): number {
  const { days, year } = time
  const weekYear = civilFromDays(days + 4 - isoWeekday(days)).year
  const values: Readonly<Record<string, number>> = {
    C: Math.floor(Math.abs(year) / 100),
    Y: year > 0 ? year : 1 - year,
    y: year,
    x: weekYear,
    w: Math.floor((days - isoWeekYearStart(weekYear)) / 7) + 1,
    e: isoWeekday(days),
  }
  return values[letter] ?? numericField(letter, time)
}

import { civilFromDays, daysFromCivil, MONTHS, splitDays, WEEKDAYS } from './calendar.ts'
import { DatePatternReader, type PatternPart } from './date-pattern-reader.ts'

const LETTERS = 'GyYMLwWDdFEuaHkKhmsSzZX'

/** A pattern that SimpleDateFormat would reject. */
class DatePatternError extends Error {}

/** Java's SimpleDateFormat, for English and UTC only: `yyyy-MM-dd'T'HH:mm:ss.SSSX`. */
export class DatePattern {
  readonly #parts: readonly PatternPart[]

  /** Throws `DatePatternError`. */
  constructor(pattern: string) {
    this.#parts = parsePattern(pattern)
  }

  format(epochMs: number | bigint): string {
    return this.#parts
      .map((part) => ('literal' in part ? part.literal : formatField(part, epochMs)))
      .join('')
  }

  /**
   * Returns milliseconds since the epoch, or null if the start of the string does not match.
   * Parsing is lenient, as in Java: month 13 is January of the next year. Two-digit years fall in
   * 1950 to 2049, whereas Java's window starts 80 years before today.
   */
  parse(text: string): number | null {
    return new DatePatternReader(this.#parts, text).read()
  }
}

function parsePattern(pattern: string): readonly PatternPart[] {
  const parts: PatternPart[] = []
  const tokens = /'((?:[^']|'')*)'|([A-Za-z])\2*|'|[^A-Za-z']+/g
  for (const token of pattern.matchAll(tokens)) {
    const [text, quoted, letter] = token
    if (text === "'") throw new DatePatternError('Unterminated quote')
    if (quoted !== undefined) parts.push({ literal: text === "''" ? "'" : unescapeQuotes(quoted) })
    else if (letter === undefined) parts.push({ literal: text })
    else if (LETTERS.includes(letter)) parts.push({ letter, count: text.length })
    else throw new DatePatternError(`Illegal pattern character '${letter}'`)
  }
  return parts
}

function unescapeQuotes(quoted: string): string {
  return quoted.replaceAll("''", "'")
}

function formatField(
  { letter, count }: { letter: string; count: number },
  epochMs: number | bigint,
): string {
  const [days, msOfDay] = splitDays(epochMs)
  const hour = Math.floor(msOfDay / 3_600_000)
  const { year, month, day } = civilFromDays(days)
  const padded = (value: number): string => String(value).padStart(count, '0')
  switch (letter) {
    case 'G':
      return year > 0 ? 'AD' : 'BC'
    case 'y':
      return formatYear(year, count)
    case 'Y':
      return formatYear(weekOf(days).year, count)
    case 'M':
    case 'L':
      if (count < 3) return padded(month)
      return count === 3 ? (MONTHS[month - 1] ?? '').slice(0, 3) : (MONTHS[month - 1] ?? '')
    case 'w':
      return padded(weekOf(days).week)
    case 'W':
      return padded(weekOfMonth(days, day))
    case 'D':
      return padded(days - (daysFromCivil(year, 1, 1) ?? 0) + 1)
    case 'd':
      return padded(day)
    case 'F':
      return padded(Math.floor((day - 1) / 7) + 1)
    case 'E':
      return count < 4 ? weekday(days).slice(0, 3) : weekday(days)
    case 'u':
      return padded(((weekdayIndex(days) + 6) % 7) + 1)
    case 'a':
      return hour < 12 ? 'AM' : 'PM'
    case 'z':
      return count < 4 ? 'UTC' : 'Coordinated Universal Time'
    case 'Z':
      return '+0000'
    case 'X':
      return 'Z'
    default:
      return padded(clockField(letter, hour, msOfDay))
  }
}

function clockField(letter: string, hour: number, msOfDay: number): number {
  switch (letter) {
    case 'H':
      return hour
    case 'k':
      return hour === 0 ? 24 : hour
    case 'K':
      return hour % 12
    case 'h':
      return hour % 12 === 0 ? 12 : hour % 12
    case 'm':
      return Math.floor(msOfDay / 60_000) % 60
    case 's':
      return Math.floor(msOfDay / 1000) % 60
    default:
      return msOfDay % 1000
  }
}

function formatYear(year: number, count: number): string {
  const yearOfEra = year > 0 ? year : 1 - year
  if (count === 2) return String(yearOfEra % 100).padStart(2, '0')
  return String(yearOfEra).padStart(count, '0')
}

/** 0 is Sunday. */
function weekdayIndex(days: number): number {
  return (((days + 4) % 7) + 7) % 7
}

function weekday(days: number): string {
  return WEEKDAYS[weekdayIndex(days)] ?? ''
}

/** US week numbering: weeks begin on Sunday, and week 1 contains 1 January. */
function weekOf(days: number): { readonly year: number; readonly week: number } {
  const { year } = civilFromDays(days)
  const firstWeekStart = (weekYear: number): number => {
    const newYear = daysFromCivil(weekYear, 1, 1) ?? 0
    return newYear - weekdayIndex(newYear)
  }
  const isNext = days >= firstWeekStart(year + 1)
  const first = firstWeekStart(isNext ? year + 1 : year)
  return { year: isNext ? year + 1 : year, week: Math.floor((days - first) / 7) + 1 }
}

function weekOfMonth(days: number, day: number): number {
  const first = days - day + 1
  return Math.floor((day - 1 + weekdayIndex(first)) / 7) + 1
}

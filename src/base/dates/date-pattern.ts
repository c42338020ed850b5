import { daysFromCivil, isoWeekday, MONTHS, pad, weekdayIndex, WEEKDAYS } from './calendar.ts'
import { DatePatternReader } from './date-pattern-reader.ts'
import {
  formatOffset,
  numericField,
  splitJavaPattern,
  toDateFields,
  type DateFields,
  type PatternField,
  type PatternPart,
} from './pattern-fields.ts'

const LETTERS = 'GyYMLwWDdFEuaHkKhmsSzZX'

/** A time zone at one instant. */
export interface ZoneOffset {
  /** Local time minus UTC. */
  readonly offsetMs: number
  name(width: 'short' | 'long'): string
}

const UTC: ZoneOffset = {
  offsetMs: 0,
  name: (width) => (width === 'short' ? 'UTC' : 'Coordinated Universal Time'),
}

/** A pattern that SimpleDateFormat would reject. */
class DatePatternError extends Error {}

/** Java's SimpleDateFormat, for English only: `yyyy-MM-dd'T'HH:mm:ss.SSSX`. */
export class DatePattern {
  readonly #parts: readonly PatternPart[]
  readonly #reader: DatePatternReader

  /** Throws `DatePatternError`. */
  constructor(pattern: string) {
    this.#parts = splitJavaPattern(pattern)
    this.#reader = new DatePatternReader(this.#parts)

    for (const part of this.#parts) {
      if ('source' in part && part.source === "'") throw new DatePatternError('Unterminated quote')
      if ('letter' in part && !LETTERS.includes(part.letter)) {
        throw new DatePatternError(`Illegal pattern character '${part.letter}'`)
      }
    }
  }

  format(epochMs: number | bigint, zone: ZoneOffset = UTC): string {
    const time = toDateFields(zone.offsetMs === 0 ? epochMs : Number(epochMs) + zone.offsetMs)
    let text = ''
    for (const part of this.#parts)
      text += 'literal' in part ? part.literal : formatField(part, time, zone)
    return text
  }

  /**
   * Returns milliseconds since the epoch, or null if the start of the string does not match.
   * Parsing is lenient, as in Java: month 13 is January of the next year. Two-digit years fall in
   * 1950 to 2049, whereas Java's window starts 80 years before today. `onDifference` is
   * told if Java may have another result.
   */
  parse(text: string, onDifference: (message: string) => void = () => undefined): number | null {
    return this.#reader.read(text, onDifference)
  }
}

function formatField({ letter, count }: PatternField, time: DateFields, zone: ZoneOffset): string {
  const { days, year, month, day, hour } = time
  switch (letter) {
    case 'G':
      return year > 0 ? 'AD' : 'BC'
    case 'y':
      return formatYear(year, count)
    case 'Y':
      return formatYear(weekOf(time).year, count)
    case 'M':
    case 'L':
      return count < 3 ? pad(month, count) : formatName(MONTHS[month - 1] ?? '', count)
    case 'w':
      return pad(weekOf(time).week, count)
    case 'W':
      return pad(weekOfMonth(days, day), count)
    case 'F':
      return pad(Math.floor((day - 1) / 7) + 1, count)
    case 'E':
      return formatName(WEEKDAYS[weekdayIndex(days)] ?? '', count)
    case 'u':
      return pad(isoWeekday(days), count)
    case 'a':
      return hour < 12 ? 'AM' : 'PM'
    case 'z':
      return zone.name(count < 4 ? 'short' : 'long')
    case 'Z':
      return formatOffset(zone.offsetMs, false)
    case 'X':
      if (zone.offsetMs === 0) return 'Z'
      return formatOffset(zone.offsetMs, count > 2).slice(0, count === 1 ? '+HH'.length : undefined)
    default:
      return pad(numericField(letter, time), count)
  }
}

function formatYear(year: number, count: number): string {
  const yearOfEra = year > 0 ? year : 1 - year
  return pad(count === 2 ? yearOfEra % 100 : yearOfEra, count)
}

function formatName(name: string, count: number): string {
  return count < 4 ? name.slice(0, 3) : name
}

/** US week numbering: weeks begin on Sunday, and week 1 contains 1 January. */
function weekOf({ days, year }: DateFields): { readonly year: number; readonly week: number } {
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

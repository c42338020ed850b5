import { DataError } from '../../connect/api/index.ts'
import { civilFromDays, daysFromCivil, splitDays } from '../../src/base/dates/calendar.ts'
import {
  calendarLocalToUtc,
  findTimeZone,
  parseOffsetMs,
  UTC,
  type TimeZone,
} from '../common/time-zone.ts'

const DAY_MS = 86_400_000
/** 15 October 1582, the first day of the Gregorian calendar. */
const CUTOVER_DAYS = -141_427
/** The days from 1 March of the Julian year 0 to 1 January 1970. */
const JULIAN_EPOCH_DAYS = 719_470
const YEAR_1900_MS = Date.UTC(1900, 0)
const MODERN_SEASONS_MS = [Date.UTC(2037, 0), Date.UTC(2037, 6)]
const SQL_TIME =
  /^(?=-?\d+-|\d\d:)(?:(-?\d{4,6})-(\d\d)-(\d\d)[ T]?)?(?:(\d\d):(\d\d)(?::(\d\d)(?:\.(\d{1,9}))?)?)? ?(Z|[+-]\d\d(?::?\d\d){0,2})?( BC)?$/

/** An instant, divided as in java.sql.Timestamp: `nanos` includes the milliseconds. */
export interface Timestamp {
  readonly epochMs: number
  readonly nanos: number
}

export type TemporalType = 'DATE' | 'TIME' | 'TIMESTAMP'

/** The text of a timestamp's parts in one time zone. */
export interface LocalTime {
  /** 0 is 1 BC. */
  readonly year: number
  /** `-MM-DD` */
  readonly monthDay: string
  /** `HH:MM:SS.FFFFFFFFF` */
  readonly time: string
  readonly offsetMs: number
}

export function timestampOfMs(epochMs: number): Timestamp {
  return { epochMs, nanos: (((epochMs % 1000) + 1000) % 1000) * 1_000_000 }
}

export function timestampOfNanos(epochNanos: bigint): Timestamp {
  const nanos = ((epochNanos % 1_000_000_000n) + 1_000_000_000n) % 1_000_000_000n
  return { epochMs: Number((epochNanos - (nanos % 1_000_000n)) / 1_000_000n), nanos: Number(nanos) }
}

export function epochNanosOf({ epochMs, nanos }: Timestamp): bigint {
  return BigInt(epochMs) * 1_000_000n + BigInt(nanos % 1_000_000)
}

/** Rounds down, also before 1970. */
export function epochMicrosOf({ epochMs, nanos }: Timestamp): bigint {
  return BigInt(epochMs) * 1000n + BigInt(Math.floor(nanos / 1000) % 1000)
}

/** `YYYY-MM-DD` */
export function dateTextOf({ year, monthDay }: LocalTime): string {
  return `${year < 0 ? '-' : ''}${String(Math.abs(year)).padStart(4, '0')}${monthDay}`
}

/** Converts between instants and SQL's date and time text, like a Calendar passed to JDBC. */
export class SqlCalendar {
  readonly zone: TimeZone
  readonly #isProleptic: boolean

  constructor(zone: TimeZone, isProleptic: boolean) {
    this.zone = zone
    this.#isProleptic = isProleptic
  }

  inZone(zone: TimeZone): SqlCalendar {
    return new SqlCalendar(zone, this.#isProleptic)
  }

  /** Parses a date, a time or both. An offset in the text overrides the zone. Throws `DataError`. */
  parse(text: string): Timestamp {
    const match = SQL_TIME.exec(text)
    const [, year, month, day, hour = 0, minute = 0, second = 0, fraction = '', offset, era] =
      match ?? []
    const fullYear = era === undefined ? Number(year) : 1 - Number(year)
    const days = year === undefined ? 0 : this.#daysOf(fullYear, Number(month), Number(day))
    const seconds = +hour * 3600 + +minute * 60 + +second
    if (match === null || days === null || seconds > 86_400) {
      throw new DataError(`"${text.slice(0, 40)}" is not a valid date or time`)
    }
    const nanos = Number(fraction.padEnd(9, '0'))
    const localMs = days * DAY_MS + seconds * 1000 + Math.floor(nanos / 1_000_000)
    const epochMs =
      offset === undefined
        ? calendarLocalToUtc(this.zone, localMs)
        : localMs - parseOffsetMs(offset)
    return { epochMs, nanos }
  }

  localTimeOf({ epochMs, nanos }: Timestamp): LocalTime {
    const offsetMs = this.zone.offsetAt(epochMs)
    const [days, ofDayMs] = splitDays(epochMs + offsetMs)
    const isJulian = days < CUTOVER_DAYS && !this.#isProleptic
    const { year, month, day } = isJulian ? julianFromDays(days) : civilFromDays(days)
    const time = `${clockText(ofDayMs)}.${String(nanos).padStart(9, '0')}`
    return {
      year,
      monthDay: `-${String(month).padStart(2, '0')}-${String(day).padStart(2, '0')}`,
      time,
      offsetMs,
    }
  }

  #daysOf(year: number, month: number, day: number): number | null {
    const days = daysFromCivil(year, month, day)
    if (days === null || days >= CUTOVER_DAYS || this.#isProleptic) return days
    const marchYear = month <= 2 ? year - 1 : year
    const dayOfYear = Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day - 1
    return marchYear * 365 + Math.floor(marchYear / 4) + dayOfYear - JULIAN_EPOCH_DAYS
  }
}

/** `HH:MM:SS` */
export function clockText(ms: number): string {
  const seconds = Math.floor(ms / 1000)
  const hours = String(Math.floor(seconds / 3600)).padStart(2, '0')
  const minutes = String(Math.floor(seconds / 60) % 60).padStart(2, '0')
  return `${hours}:${minutes}:${String(seconds % 60).padStart(2, '0')}`
}

function julianFromDays(epochDays: number): ReturnType<typeof civilFromDays> {
  const days = epochDays + JULIAN_EPOCH_DAYS
  const marchYear = Math.floor((4 * days + 3) / 1461)
  const dayOfYear = days - marchYear * 365 - Math.floor(marchYear / 4)
  const fromMarch = Math.floor((5 * dayOfYear + 2) / 153)
  return {
    year: marchYear + (fromMarch < 10 ? 0 : 1),
    month: ((fromMarch + 2) % 12) + 1,
    day: dayOfYear - Math.floor((153 * fromMarch + 2) / 5) + 1,
  }
}

export function calendarOf(
  values: Readonly<Record<'db.timezone' | 'date.calendar.system', string>>,
): SqlCalendar {
  const isProleptic = values['date.calendar.system'].toUpperCase() !== 'LEGACY'
  const zone = findTimeZone(values['db.timezone']) ?? UTC
  return new SqlCalendar(isProleptic || zone === UTC ? zone : toLegacyZone(zone), isProleptic)
}

/** Before 1900, java.util.TimeZone has a zone's modern standard offset instead of local mean time. */
function toLegacyZone(zone: TimeZone): TimeZone {
  const standardMs = Math.min(...MODERN_SEASONS_MS.map((epochMs) => zone.offsetAt(epochMs)))
  return {
    id: zone.id,
    offsetAt: (epochMs) => (epochMs < YEAR_1900_MS ? standardMs : zone.offsetAt(epochMs)),
  }
}

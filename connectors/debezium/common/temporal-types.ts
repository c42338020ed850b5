import {
  DataError,
  dateSchema,
  Instant,
  timeSchema,
  timestampSchema,
  type Schema,
  type Value,
} from '../../../connect/api/index.ts'
import { civilFromDays, pad } from '../../../src/base/dates/calendar.ts'
import { isInt64 } from '../../../src/base/int64.ts'
import { plainInteger } from '../../../src/base/numbers.ts'
import { semanticSchema, type ColumnType } from './semantic-types.ts'

/** A date and time without a zone. A single number could not hold every year exactly. */
export interface DateTime {
  /** Days since 1970-01-01. */
  readonly days: number
  /** Microseconds since midnight. */
  readonly micros: number
}

const DAY_MS = 86_400_000
const DAY_MICROS = DAY_MS * 1000
const EPOCH: DateTime = { days: 0, micros: 0 }

/** Applies `time.precision.mode` to days since 1970-01-01. */
export function dateType(mode: string): ColumnType<number> {
  if (mode === 'connect') return typeOf(dateSchema(), 0, (days) => new Instant(days * DAY_MS))
  if (mode === 'isostring') {
    return typeOf(semanticSchema('STRING', 'time.IsoDate'), 0, (days) => `${isoDate(days)}Z`)
  }
  return typeOf(semanticSchema('INT32', 'time.Date'), 0, (days) => days)
}

/** Applies `time.precision.mode` to microseconds. `precision` is the column's fractional digits. */
export function timeType(mode: string, precision: number): ColumnType<number> {
  if (mode === 'connect') {
    return typeOf(timeSchema(), 0, (micros) => {
      if (micros >= 0 && micros <= DAY_MICROS) return new Instant(Math.floor(micros / 1000))
      throw new DataError('time.precision.mode=connect needs a time from 00:00:00 to 24:00:00')
    })
  }
  if (mode === 'isostring') {
    const schema = semanticSchema('STRING', 'time.IsoTime')
    return typeOf(schema, 0, (micros) => `${isoTime(dateTimeOf(0, micros).micros)}Z`)
  }
  if (mode === 'nanoseconds') {
    return typeOf(semanticSchema('INT64', 'time.NanoTime'), 0, (micros) => micros * 1000)
  }
  if (mode === 'adaptive' && precision <= 3) {
    return typeOf(semanticSchema('INT32', 'time.Time'), 0, (micros) => Math.trunc(micros / 1000))
  }
  return typeOf(semanticSchema('INT64', 'time.MicroTime'), 0, (micros) => micros)
}

/** Applies `time.precision.mode` to a timestamp without a zone, which counts as UTC. */
export function timestampType(mode: string, precision: number): ColumnType<DateTime> {
  if (mode === 'connect') return typeOf(timestampSchema(), EPOCH, (at) => new Instant(epochMs(at)))
  if (mode === 'isostring') {
    return typeOf(semanticSchema('STRING', 'time.IsoTimestamp'), EPOCH, (at) => isoTimestamp(at))
  }
  if (mode === 'nanoseconds') {
    return typeOf(semanticSchema('INT64', 'time.NanoTimestamp'), EPOCH, (at) => scaled(at, 1000n))
  }
  if (mode !== 'microseconds' && precision <= 3) {
    return typeOf(semanticSchema('INT64', 'time.Timestamp'), EPOCH, epochMs)
  }
  return typeOf(semanticSchema('INT64', 'time.MicroTimestamp'), EPOCH, (at) => {
    const micros = at.days * DAY_MICROS + at.micros
    return Number.isSafeInteger(micros) ? micros : scaled(at, 1n)
  })
}

/** Takes UTC. Writes `digits` fractional digits, or as many as needed if `digits` is 0. */
export function zonedTimestampType(digits: number): ColumnType<DateTime> {
  const schema = semanticSchema('STRING', 'time.ZonedTimestamp')
  return typeOf(schema, EPOCH, (at) => isoTimestamp(at, digits))
}

/** Carries whole days from `micros`, which may be negative, into `days`. */
export function dateTimeOf(days: number, micros: number): DateTime {
  const carry = Math.floor(micros / DAY_MICROS)
  return { days: days + carry, micros: micros - carry * DAY_MICROS }
}

/** Formats microseconds since midnight. `digits` is as in `zonedTimestampType`. */
export function isoTime(micros: number, digits = 0): string {
  const seconds = Math.floor(micros / 1_000_000)
  const minutes = Math.floor(seconds / 60)
  const clock = `${pad(Math.floor(minutes / 60), 2)}:${pad(minutes % 60, 2)}:${pad(seconds % 60, 2)}`
  const all = pad(micros % 1_000_000, 6)
  const fraction = digits > 0 ? all.slice(0, digits) : all.replace(/0+$/, '')
  return fraction === '' ? clock : `${clock}.${fraction}`
}

function isoTimestamp({ days, micros }: DateTime, digits = 0): string {
  return `${isoDate(days)}T${isoTime(micros, digits)}Z`
}

export function isoDate(days: number): string {
  const { year, month, day } = civilFromDays(days)
  const sign = year < 0 ? '-' : year > 9999 ? '+' : ''
  return `${sign}${pad(Math.abs(year), 4)}-${pad(month, 2)}-${pad(day, 2)}`
}

function epochMs({ days, micros }: DateTime): number | bigint {
  const msOfDay = Math.floor(micros / 1000)
  const ms = days * DAY_MS + msOfDay
  return Number.isSafeInteger(ms) ? ms : BigInt(days) * BigInt(DAY_MS) + BigInt(msOfDay)
}

function scaled({ days, micros }: DateTime, unitsPerMicro: bigint): number | bigint {
  const value = (BigInt(days) * BigInt(DAY_MICROS) + BigInt(micros)) * unitsPerMicro
  if (isInt64(value)) return plainInteger(value)
  throw new DataError('The timestamp is outside the INT64 range of this time.precision.mode')
}

function typeOf<Raw>(schema: Schema, zero: Raw, convert: (raw: Raw) => Value): ColumnType<Raw> {
  return { schema, convert, zero: convert(zero) }
}

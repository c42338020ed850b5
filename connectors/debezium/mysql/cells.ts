import type { ExactInt64 } from '../../../src/base/int64.ts'
import type { DateTime } from '../common/temporal-types.ts'

/**
 * A column value, in the same form for snapshots, the binlog and defaults. DECIMAL, ENUM, SET and
 * JSON are text, TIME is microseconds, BIT is big-endian bytes, and a zero date is null.
 */
export type Cell = null | ExactInt64 | string | Buffer | Timestamp

export interface Timestamp extends DateTime {
  /** Debezium pads the fraction of a TIMESTAMP from the binlog to the column's precision. */
  readonly isPadded?: boolean
  /** `days` before `enable.time.adjuster` changed it. */
  readonly storedDays?: number
}

/** The Gregorian calendar repeats after 400 years. `Date.UTC` would move the years 0 to 99. */
const CYCLE_YEARS = 400
const CYCLE_DAYS = 146_097

/** `adjustsYears` moves the years 0 to 99 to 1970 to 2069 (`enable.time.adjuster`). */
export function dateCell(
  year: number,
  month: number,
  day: number,
  micros: number,
  adjustsYears: boolean,
): Timestamp | null {
  if (month === 0 || day === 0) return null
  const days = daysOf(year, month, day)
  if (!adjustsYears || year >= 100) return { days, micros }
  return { days: daysOf(year + (year < 70 ? 2000 : 1900), month, day), micros, storedDays: days }
}

function daysOf(year: number, month: number, day: number): number {
  return Date.UTC(year + CYCLE_YEARS, month - 1, day) / 86_400_000 - CYCLE_DAYS
}

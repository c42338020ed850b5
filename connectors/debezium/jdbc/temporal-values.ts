// Converts Connect's and Debezium's temporal types to SQL text, as a worker in UTC would.
import {
  DataError,
  DATE_NAME,
  exactMsOf,
  Instant,
  TIME_NAME,
  TIMESTAMP_NAME,
  type TaskContext,
  type Value,
} from '../../../connect/api/index.ts'
import { calendarLocalToUtc, UTC, type TimeZone } from '../../common/time-zone.ts'
import type { Database } from '../../jdbc/database.ts'
import {
  epochNanosOf,
  timestampOfNanos,
  type SqlCalendar,
  type TemporalType,
} from '../../jdbc/sql-calendar.ts'

const MILLISECOND = 1_000_000n
const DAY = 86_400_000n * MILLISECOND
const ZONED_TIMESTAMP = /^[+-]?\d{4,6}-\d\d-\d\dT[\d:.]+(?:Z|[+-][\d:]+)$/
const ZONED_TIME = /^\d\d:\d\d[\d:.]*(?:Z|[+-][\d:]+)$/

export const ZONED_TIME_NAME = 'io.debezium.time.ZonedTime'
export const ZONED_TIMESTAMP_NAME = 'io.debezium.time.ZonedTimestamp'

/** A type that counts local time from the epoch or from midnight. */
export interface CountedType {
  readonly kind: TemporalType
  readonly unitNanos: bigint
}

export const COUNTED_TYPES = new Map<string | null, CountedType>([
  [DATE_NAME, { kind: 'DATE', unitNanos: MILLISECOND }],
  [TIME_NAME, { kind: 'TIME', unitNanos: MILLISECOND }],
  [TIMESTAMP_NAME, { kind: 'TIMESTAMP', unitNanos: MILLISECOND }],
  ['io.debezium.time.Date', { kind: 'DATE', unitNanos: DAY }],
  ['io.debezium.time.Time', { kind: 'TIME', unitNanos: MILLISECOND }],
  ['io.debezium.time.MicroTime', { kind: 'TIME', unitNanos: 1000n }],
  ['io.debezium.time.NanoTime', { kind: 'TIME', unitNanos: 1n }],
  ['io.debezium.time.Timestamp', { kind: 'TIMESTAMP', unitNanos: MILLISECOND }],
  ['io.debezium.time.MicroTimestamp', { kind: 'TIMESTAMP', unitNanos: 1000n }],
  ['io.debezium.time.NanoTimestamp', { kind: 'TIMESTAMP', unitNanos: 1n }],
])

/** Times are nanoseconds since the epoch. The methods throw `DataError`. */
export class TemporalValues {
  readonly #database: Database
  readonly #zone: TimeZone
  readonly #context: Pick<TaskContext, 'nowMs'>
  readonly #utc: SqlCalendar

  constructor(database: Database, zone: TimeZone, context: Pick<TaskContext, 'nowMs'>) {
    this.#database = database
    this.#zone = zone
    this.#context = context
    this.#utc = database.calendar.inZone(UTC)
  }

  /** The local time of a value. A time of day is put on the current date. */
  localOf(value: Value, { kind, unitNanos }: CountedType): bigint {
    const count = value instanceof Instant ? exactMsOf(value) : value
    if (typeof count !== 'number' && typeof count !== 'bigint') {
      throw new DataError('A date or a time must be a number')
    }
    const nanos = BigInt(count) * unitNanos
    if (kind !== 'TIME') return nanos
    if (nanos < 0n || nanos >= DAY) throw new DataError('A time must be between 0 and 24 hours')
    return this.#today + nanos
  }

  /** Moves a local time that `use.time.zone` skips forward by the length of the gap. */
  existing(local: bigint): bigint {
    if (this.#zone === UTC) return local
    const localMs = timestampOfNanos(local).epochMs
    const epochMs = calendarLocalToUtc(this.#zone, localMs)
    return local + BigInt(epochMs + this.#zone.offsetAt(epochMs) - localMs) * MILLISECOND
  }

  /** The time in `use.time.zone` at an instant. */
  inZone(instant: bigint): bigint {
    return instant + BigInt(this.#zone.offsetAt(timestampOfNanos(instant).epochMs)) * MILLISECOND
  }

  /** Parses a ZonedTimestamp, or a ZonedTime on the current date. */
  instantOf(value: Value, kind: 'TIME' | 'TIMESTAMP'): bigint {
    if (
      typeof value !== 'string' ||
      !(kind === 'TIME' ? ZONED_TIME : ZONED_TIMESTAMP).test(value)
    ) {
      throw new DataError(`Expected an ISO 8601 ${kind.toLowerCase()} with an offset`)
    }
    const nanos = epochNanosOf(this.#utc.parse(value.replace(/^\+/, '')))
    return kind === 'TIME' ? this.#today + nanos : nanos
  }

  /** Writes a time as the JDBC driver does. Only MySQL's converts an instant to the URL's zone. */
  text(nanos: bigint, kind: TemporalType, isInstant = false): string {
    const { dialect, calendar, target } = this.#database
    // MariaDB's driver truncates to microseconds, and the others round.
    const isMariadb = target.kind === 'mysql' && target.isMariadb
    const timestamp = timestampOfNanos(isMariadb ? nanos : nanos + 500n)
    const micros = { ...timestamp, nanos: timestamp.nanos - (timestamp.nanos % 1000) }
    const text = dialect.writeTimestamp(
      micros,
      kind,
      isInstant && !isMariadb ? calendar : this.#utc,
    )
    return String(text).replace(isMariadb ? /\.0+$/ : /\.0+$|(?<=\.\d+?)0+$/, '')
  }

  get #today(): bigint {
    return ((BigInt(Math.floor(this.#context.nowMs())) * MILLISECOND) / DAY) * DAY
  }
}

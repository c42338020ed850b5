import { reportLoss } from '../../../src/base/data-loss.ts'
import {
  DataError,
  DATE_NAME,
  dateSchema,
  Decimal,
  DECIMAL_NAME,
  decimalSchema,
  exactMsOf,
  Instant,
  instantOfDay,
  logicalTypeOf,
  TIME_NAME,
  timeSchema,
  TIMESTAMP_NAME,
  timestampSchema,
  type LogicalType,
  type Schema,
  type Value,
} from '../../../connect/api/index.ts'
import type { WireMessage, WireValue } from '../../../platform/registry/formats/protobuf/index.ts'
import { civilFromDays, daysFromCivil, splitDays } from '../../../src/base/dates/calendar.ts'
import { bytesOfInteger, integerOfBytes, plainInteger } from '../../../src/base/numbers.ts'
import { PRECISION } from '../shared-conventions.ts'

const DAY_MS = 86_400_000
const NANOS_PER_MS = 1_000_000
/** Printing a decimal takes as many digits as its scale. PostgreSQL allows 16,383. */
const MAX_SCALE = 20_000

export interface LogicalMessage {
  readonly connectName: string
  readonly fullName: string
  readonly path: string
  /** `parameters` are those of the field's `(confluent.field_meta)`. */
  createSchema(parameters: ReadonlyMap<string, string>): Schema
  read(values: WireMessage, schema: Schema): Value
  /** The value is an instance of the logical type. */
  write(value: Value, schema: Schema): WireMessage
}

function numbered(...values: WireValue[]): WireMessage {
  return new Map(values.map((value, index) => [index + 1, value]))
}

function toBase(schema: Schema, value: Value): Value {
  return (logicalTypeOf(schema) as LogicalType).toBase(schema, value)
}

/** Reads an integer field, which must be between `min` and `max`. */
function integerAt(
  values: WireMessage,
  number: number,
  name: string,
  min: number,
  max: number,
): number {
  const value = Number(values.get(number) ?? 0)
  if (value >= min && value <= max) return value
  throw new DataError(`Expected ${name} between ${min} and ${max} but found ${value}`)
}

const DECIMAL: LogicalMessage = {
  connectName: DECIMAL_NAME,
  fullName: 'confluent.type.Decimal',
  path: 'confluent/type/decimal.proto',
  createSchema(parameters) {
    const [scale = '', precision = ''] = [parameters.get('scale'), parameters.get('precision')]
    return decimalSchema(/^-?\d{1,9}$/.test(scale) ? Number(scale) : 0, {
      parameters: /^\d{1,9}$/.test(precision) ? { [PRECISION]: precision } : {},
    })
  },
  read(values, schema) {
    const unscaled = integerOfBytes((values.get(1) ?? Buffer.alloc(0)) as Buffer)
    const scale = integerAt(values, 3, 'a decimal scale', -MAX_SCALE, MAX_SCALE)
    // Other converters need the schema's scale. A value with more digits keeps them.
    const padding = Math.max(0, Math.min(Number(schema.parameters?.scale), MAX_SCALE) - scale)
    return new Decimal(unscaled * 10n ** BigInt(padding), scale + padding)
  },
  write(value) {
    const { unscaled, scale } = value as Decimal
    const bytes = bytesOfInteger(unscaled)
    return numbered(bytes, String(unscaled < 0n ? -unscaled : unscaled).length, scale)
  },
}

const DATE: LogicalMessage = {
  connectName: DATE_NAME,
  fullName: 'google.type.Date',
  path: 'google/type/date.proto',
  createSchema: () => dateSchema(),
  read(values) {
    const [year = 0, month = 0, day = 0] = [1, 2, 3].map((number) =>
      Number(values.get(number) ?? 0),
    )
    const days = daysFromCivil(year, month, day)
    if (days !== null && (days | 0) === days) return instantOfDay(days)
    throw new DataError(`Expected a complete and valid date but found ${year}-${month}-${day}`)
  },
  write(value, schema) {
    const { year, month, day } = civilFromDays(toBase(schema, value) as number)
    return numbered(year, month, day)
  },
}

const TIME: LogicalMessage = {
  connectName: TIME_NAME,
  fullName: 'google.type.TimeOfDay',
  path: 'google/type/timeofday.proto',
  createSchema: () => timeSchema(),
  read(values) {
    const minutes =
      integerAt(values, 1, 'hours', 0, 24) * 60 + integerAt(values, 2, 'minutes', 0, 59)
    const seconds = minutes * 60 + integerAt(values, 3, 'seconds', 0, 59)
    const ms = seconds * 1000 + millisecondsAt(values, 4)
    if (ms > DAY_MS) throw new DataError('Expected a time of day up to 24:00:00')
    return new Instant(ms)
  },
  write(value, schema) {
    const ms = toBase(schema, value) as number
    const seconds = Math.floor(ms / 1000)
    return numbered(
      Math.floor(seconds / 3600),
      Math.floor(seconds / 60) % 60,
      seconds % 60,
      (ms % 1000) * NANOS_PER_MS,
    )
  },
}

const TIMESTAMP: LogicalMessage = {
  connectName: TIMESTAMP_NAME,
  fullName: 'google.protobuf.Timestamp',
  path: 'google/protobuf/timestamp.proto',
  createSchema: () => timestampSchema(),
  read(values) {
    const ms = millisecondsAt(values, 2)
    return new Instant(BigInt((values.get(1) ?? 0) as number | bigint) * 1000n + BigInt(ms))
  },
  write(value) {
    const [days, msOfDay] = splitDays(exactMsOf(value as Instant))
    const seconds = BigInt(days) * 86_400n + BigInt(Math.floor(msOfDay / 1000))
    return numbered(plainInteger(seconds), (msOfDay % 1000) * NANOS_PER_MS)
  },
}

const LOGICAL_MESSAGES = [DECIMAL, DATE, TIME, TIMESTAMP]

export function logicalMessageOf({ name }: Schema): LogicalMessage | null {
  return LOGICAL_MESSAGES.find(({ connectName }) => connectName === name) ?? null
}

export function findLogicalMessage(messageName: string): LogicalMessage | null {
  return LOGICAL_MESSAGES.find(({ fullName }) => fullName === messageName) ?? null
}

function millisecondsAt(values: WireMessage, number: number): number {
  const nanos = integerAt(values, number, 'nanos', 0, 999_999_999)
  if (nanos % NANOS_PER_MS !== 0) reportLoss('a time was truncated to milliseconds')
  return Math.floor(nanos / NANOS_PER_MS)
}

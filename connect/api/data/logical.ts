import { hasBrand } from '../../../src/base/brand.ts'
import { cacheByIdentity } from '../../../src/base/cache-by-identity.ts'
import { isInt64 } from '../../../src/base/int64.ts'
import { bytesOfInteger, integerOfBytes } from '../../../src/base/numbers.ts'
import { DataError } from '../errors.ts'
import { splitDays } from '../../../src/base/dates/calendar.ts'
import { Schema, type SchemaOptions } from './schema.ts'
import type { Value } from './value.ts'

const PREFIX = 'org.apache.kafka.connect.data.'
const INSTANT = Symbol.for('kafkette.connect.Instant')
const DECIMAL = Symbol.for('kafkette.connect.Decimal')
const DAY_MS = 86_400_000

export const DATE_NAME = `${PREFIX}Date`
export const TIME_NAME = `${PREFIX}Time`
export const TIMESTAMP_NAME = `${PREFIX}Timestamp`
export const DECIMAL_NAME = `${PREFIX}Decimal`

/** A value of the logical type Timestamp, Date (midnight UTC) or Time (on 1970-01-01 UTC). */
export class Instant {
  readonly [INSTANT] = true
  /** Milliseconds since the epoch, rounded beyond 2^53. */
  readonly epochMs: number
  /** The exact value. Present only beyond 2^53. */
  declare readonly exactEpochMs?: bigint

  static [Symbol.hasInstance](value: unknown): boolean {
    return hasBrand(value, INSTANT)
  }

  /** Takes a safe integer, or a bigint in the int64 range. Throws `DataError` otherwise. */
  constructor(epochMs: number | bigint) {
    this.epochMs = Number(epochMs)
    if (Number.isSafeInteger(this.epochMs)) return
    if (typeof epochMs !== 'bigint' || !isInt64(epochMs)) {
      throw new DataError(
        `Invalid timestamp ${epochMs}: expected a safe integer or an int64 bigint`,
      )
    }
    this.exactEpochMs = epochMs
  }
}

export function exactMsOf({ epochMs, exactEpochMs }: Instant): number | bigint {
  return exactEpochMs ?? epochMs
}

/** Midnight UTC, `days` days after 1970-01-01. */
export function instantOfDay(days: number): Instant {
  return new Instant(BigInt(days) * BigInt(DAY_MS))
}

/** A value of the logical type Decimal: `unscaled` / 10^`scale` (Java's BigDecimal). */
export class Decimal {
  readonly [DECIMAL] = true
  readonly unscaled: bigint
  readonly scale: number

  static [Symbol.hasInstance](value: unknown): boolean {
    return hasBrand(value, DECIMAL)
  }

  constructor(unscaled: bigint, scale: number) {
    this.unscaled = unscaled
    this.scale = scale
  }

  /** Parses a string such as `12`, `-1.50` or `2e-3`. Throws `DataError` if it is invalid. */
  static parse(text: string): Decimal {
    const parts = /^([+-]?)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d{1,6}))?$/.exec(text)
    const digits = `${parts?.[2] ?? ''}${parts?.[3] ?? ''}`
    if (parts === null || digits === '') throw new DataError(`Invalid decimal "${text}"`)
    const unscaled = BigInt(digits) * (parts[1] === '-' ? -1n : 1n)
    return new Decimal(unscaled, (parts[3] ?? '').length - Number(parts[4] ?? 0))
  }

  equals(other: Decimal): boolean {
    return this.unscaled === other.unscaled && this.scale === other.scale
  }

  /** Plain notation, never with an exponent. */
  toString(): string {
    const sign = this.unscaled < 0n ? '-' : ''
    const digits = String(this.unscaled < 0n ? -this.unscaled : this.unscaled)
    if (this.scale <= 0) return `${sign}${digits}${'0'.repeat(digits === '0' ? 0 : -this.scale)}`
    const padded = digits.padStart(this.scale + 1, '0')
    const point = padded.length - this.scale
    return `${sign}${padded.slice(0, point)}.${padded.slice(point)}`
  }
}

/** Converts the values of a logical type to and from its base type. */
export interface LogicalType {
  isInstance(schema: Schema, value: Value): boolean
  /** Throws `DataError`. */
  toBase(schema: Schema, value: Value): Value
  fromBase(schema: Schema, value: Value): Value
}

export function logicalTypeOf({ name }: Schema): LogicalType | null {
  return name === null ? null : (LOGICAL_TYPES_BY_NAME.get(name) ?? null)
}

export function dateSchema(options: SchemaOptions = {}): Schema {
  return new Schema('INT32', { ...options, name: DATE_NAME, version: 1 })
}

export function timeSchema(options: SchemaOptions = {}): Schema {
  return new Schema('INT32', { ...options, name: TIME_NAME, version: 1 })
}

export function timestampSchema(options: SchemaOptions = {}): Schema {
  return new Schema('INT64', { ...options, name: TIMESTAMP_NAME, version: 1 })
}

export function decimalSchema(scale: number, options: SchemaOptions = {}): Schema {
  const parameters = { ...options.parameters, scale: String(scale) }
  return new Schema('BYTES', { ...options, name: DECIMAL_NAME, version: 1, parameters })
}

/** Throws `DataError` if the Decimal schema has no valid `scale` parameter. */
const scaleOf = cacheByIdentity((schema: Schema): number => {
  const text = schema.parameters?.scale ?? ''
  if (!/^-?\d{1,9}$/.test(text)) {
    throw new DataError(
      `Invalid Decimal schema: the parameter scale is "${text}", expected a number`,
    )
  }
  return Number(text)
})

const LOGICAL_TYPES: Readonly<Record<string, LogicalType>> = {
  [DATE_NAME]: {
    isInstance: (_schema, value) => value instanceof Instant,
    toBase: (_schema, value) => {
      const [days, msOfDay] = splitDays(exactMsOf(instant(value, 'Date')))
      if (msOfDay !== 0)
        throw new DataError(
          'Kafka Connect Date type should not have any time fields set to non-zero values.',
        )
      return days | 0
    },
    fromBase: (_schema, value) => instantOfDay(integer(value, 'Date')),
  },
  [TIME_NAME]: {
    isInstance: (_schema, value) => value instanceof Instant,
    toBase: (_schema, value) => {
      const { epochMs } = instant(value, 'Time')
      if (epochMs < 0 || epochMs > DAY_MS)
        throw new DataError(
          'Kafka Connect Time type should not have any date fields set to non-zero values.',
        )
      return epochMs
    },
    fromBase: (_schema, value) => {
      const msOfDay = integer(value, 'Time')
      if (msOfDay < 0 || msOfDay > DAY_MS) {
        throw new DataError(
          'Time values must use number of milliseconds greater than 0 and less than 86400000',
        )
      }
      return new Instant(msOfDay)
    },
  },
  [TIMESTAMP_NAME]: {
    isInstance: (_schema, value) => value instanceof Instant,
    toBase: (_schema, value) => exactMsOf(instant(value, 'Timestamp')),
    fromBase: (_schema, value) =>
      new Instant(typeof value === 'bigint' ? value : integer(value, 'Timestamp')),
  },
  [DECIMAL_NAME]: {
    isInstance: (_schema, value) => value instanceof Decimal,
    toBase: (schema, value) => {
      if (!(value instanceof Decimal)) throw new DataError('A Decimal value must be a Decimal')
      const scale = scaleOf(schema)
      if (value.scale !== scale) {
        throw new DataError(
          `Decimal value has mismatching scale for given Decimal schema. Schema has scale ${scale}, value has scale ${value.scale}.`,
        )
      }
      return bytesOfInteger(value.unscaled)
    },
    fromBase: (schema, value) => {
      if (!Buffer.isBuffer(value)) throw new DataError('A Decimal must be stored as bytes')
      return new Decimal(integerOfBytes(value), scaleOf(schema))
    },
  },
}
const LOGICAL_TYPES_BY_NAME = new Map(Object.entries(LOGICAL_TYPES))

function instant(value: Value, name: string): Instant {
  if (value instanceof Instant) return value
  throw new DataError(`A ${name} value must be an Instant`)
}

function integer(value: Value, name: string): number {
  const number = Number(value)
  if (typeof value === 'boolean' || !Number.isSafeInteger(number) || typeof value === 'string') {
    throw new DataError(`A ${name} must be stored as an integer, found ${typeof value}`)
  }
  return number
}

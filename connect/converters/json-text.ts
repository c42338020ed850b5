import { DECIMAL_NAME } from '../api/data/logical.ts'
import { DataError } from '../api/errors.ts'
import { messageOf } from '../../src/base/errors.ts'
import { findJsonLimitViolation } from '../../src/base/json-limits.ts'

/** Parsed JSON. Integers outside the safe range are `bigint`. */
export type Json =
  | null
  | boolean
  | number
  | bigint
  | string
  | readonly Json[]
  | { readonly [name: string]: Json }

/** A non-integer literal as written, which preserves the scale of a decimal such as `12.50`. */
export class ExactNumber {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }

  toJSON(): unknown {
    return rawJson(this.text)
  }
}

type Reviver = (key: string, value: unknown, context: { readonly source?: string }) => unknown

/** A number that a `number` may not hold exactly. */
const LONG_NUMBER = /\d{16}/
/** Matches `1.0`, `1e3`, or a fraction so long that it may round to an integer. */
const INTEGRAL_FLOAT = /(?:\.0+|\d[eE][+-]?\d+)(?:[\s,\]}]|$)|\.(?:0{7}|9{7})|\d{9}\./
const CONVERSION_FAILED =
  'Converting byte[] to Kafka Connect data failed due to serialization error: '
/** Available since Node 21, but missing from TypeScript's library. */
const rawJson = (JSON as unknown as { rawJSON: (text: string) => unknown }).rawJSON

/** Throws `DataError` unless the bytes are exactly one JSON value. */
export function parseJson(bytes: Buffer): Json {
  const text = decodeUtf8(bytes)
  // Connectors may have stored offsets with any number of digits.
  const violation = findJsonLimitViolation(text, Infinity)
  if (violation !== null) throw new DataError(violation)
  try {
    return parseText(text)
  } catch (error) {
    throw new DataError(`Not valid JSON: ${messageOf(error)}`, { cause: error })
  }
}

/**
 * Parses the first JSON value and ignores the rest, as Kafka does. If the data may contain
 * decimals, non-integers become `ExactNumber`. Throws `DataError`.
 */
export function parseData(data: Buffer | string, hasDecimals = false): Json {
  const text = typeof data === 'string' ? data : decodeUtf8(data)
  const isExact = hasDecimals || text.includes(DECIMAL_NAME)
  try {
    return parseText(text, isExact)
  } catch (error) {
    // This is V8's error for trailing content, as in `{"a":1} more`.
    const end = /after JSON at position (\d+)/.exec(messageOf(error))?.[1]
    if (end !== undefined) return parseText(text.slice(0, Number(end)), isExact)
    throw new DataError(CONVERSION_FAILED, { cause: error })
  }
}

/** Throws `DataError` if a record is nested too deeply or has too long a number, as Kafka does. */
export function checkLimits(text: string): void {
  const violation = findJsonLimitViolation(text)
  if (violation !== null) throw new DataError(`${CONVERSION_FAILED}${violation}`)
}

/** Whether the slower exact parse is needed to tell the text's floats from integers. */
export function mayContainIntegralFloat(text: string): boolean {
  return INTEGRAL_FLOAT.test(text)
}

/** Returns undefined unless the string is exactly one JSON value. */
export function tryParse(text: string, hasDecimals: boolean): Json | undefined {
  try {
    return parseText(text, hasDecimals)
  } catch {
    return undefined
  }
}

/** Decodes UTF-8 and strips a byte order mark. */
export function decodeUtf8(bytes: Buffer): string {
  const text = bytes.toString()
  return text.charCodeAt(0) === 0xfeff ? text.slice(1) : text
}

/** Compact JSON in which a `bigint` keeps all its digits. */
export function jsonText(value: Json): string {
  return JSON.stringify(value, (_key, item: unknown) =>
    typeof item === 'bigint' ? rawJson(String(item)) : item,
  )
}

export function isJsonObject(value: Json | undefined): value is { readonly [name: string]: Json } {
  return (
    typeof value === 'object' &&
    value !== null &&
    !Array.isArray(value) &&
    !(value instanceof ExactNumber)
  )
}

export function isJsonArray(value: Json | undefined): value is readonly Json[] {
  return Array.isArray(value)
}

function parseText(text: string, isExact = false): Json {
  if (!isExact && !LONG_NUMBER.test(text)) return JSON.parse(text) as Json
  const parse = JSON.parse as (text: string, reviver: Reviver) => unknown
  return parse(text, (_key, value, { source }) => {
    if (typeof value !== 'number' || source === undefined) return value
    if (/^-?\d+$/.test(source)) return Number.isSafeInteger(value) ? value : BigInt(source)
    return isExact ? new ExactNumber(source) : value
  }) as Json
}

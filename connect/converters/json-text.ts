import { DECIMAL_NAME } from '../api/data/logical.ts'
import { DataError } from '../api/errors.ts'
import { messageOf } from '../../src/base/errors.ts'
import { findJsonLimitViolation } from '../../src/base/json-limits.ts'

/** Parsed JSON; whole numbers beyond the safe range are `bigint`. */
export type Json =
  | null
  | boolean
  | number
  | bigint
  | string
  | readonly Json[]
  | { readonly [name: string]: Json }

/** A number with a fraction as it was written, for decimals: `12.50` has two places. */
export class ExactNumber {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }

  /** Its own text again. */
  toJSON(): unknown {
    return rawJson(this.text)
  }
}

type Reviver = (key: string, value: unknown, context: { readonly source?: string }) => unknown

/** A number that a `number` may not hold exactly. */
const LONG_NUMBER = /\d{16}/
/** `1.0`, `1e3`, or a fraction so long that it may round to a whole number. */
const WHOLE_FLOAT = /(?:\.0+|\d[eE][+-]?\d+)(?:[\s,\]}]|$)|\.(?:0{7}|9{7})|\d{9}\./
const CONVERSION_FAILED =
  'Converting byte[] to Kafka Connect data failed due to serialization error: '
/** In Node since 21, not yet in TypeScript's library. */
const rawJson = (JSON as unknown as { rawJSON: (text: string) => unknown }).rawJSON

/** Reads one JSON value. Throws `DataError`. */
export function parseJson(bytes: Buffer): Json {
  const text = textOf(bytes)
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
 * Reads the first JSON value of a record; what follows it is passed over, as Kafka does. When there are decimals, numbers with
 * a fraction are `ExactNumber`. Throws `DataError`.
 */
export function parseData(data: Buffer | string, hasDecimals = false): Json {
  const text = typeof data === 'string' ? data : textOf(data)
  const isExact = hasDecimals || text.includes(DECIMAL_NAME)
  try {
    return parseText(text, isExact)
  } catch (error) {
    // What V8 says of `{"a":1} more`.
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
export function mayContainWholeFloat(text: string): boolean {
  return WHOLE_FLOAT.test(text)
}

/** Reads a text that is one JSON value from end to end; undefined when it is not. */
export function parseWhole(text: string, hasDecimals: boolean): Json | undefined {
  try {
    return parseText(text, hasDecimals)
  } catch {
    return undefined
  }
}

/** Text in UTF-8, without a byte order mark. */
export function textOf(bytes: Buffer): string {
  const text = bytes.toString()
  return text.charCodeAt(0) === 0xfeff ? text.slice(1) : text
}

/** JSON without spaces; a `bigint` keeps all its digits. */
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

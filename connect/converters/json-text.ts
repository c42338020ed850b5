import { findRoundedNumber } from '../../src/base/record-json.ts'
import { hasReplacedBytes, reportLoss } from '../../src/base/data-loss.ts'
import { DECIMAL_NAME } from '../api/data/logical.ts'
import { DataError } from '../api/errors.ts'
import { messageOf } from '../../src/base/errors.ts'
import { parseExactJson, type Json } from '../../src/base/exact-json.ts'
import { findJsonLimitViolation } from '../../src/base/json-limits.ts'

/**
 * Matches `1.0`, `1e3`, or a fraction so long that it may round to an integer. The lookbehind
 * avoids counting digits at every position of the text.
 */
const INTEGRAL_FLOAT = /\.(?:0+(?:[\s,\]}]|$)|0{7}|9{7}|(?<=\d{9}\.))|\d[eE][+-]?\d+(?:[\s,\]}]|$)/
const CONVERSION_FAILED =
  'Converting byte[] to Kafka Connect data failed due to serialization error: '

/** Throws `DataError` unless the bytes are exactly one JSON value. */
export function parseJson(bytes: Buffer): Json {
  const text = decodeUtf8(bytes)
  // Connectors may have stored offsets with any number of digits.
  const violation = findJsonLimitViolation(text, Infinity)
  if (violation !== null) throw new DataError(violation)
  try {
    return parseExactJson(text)
  } catch (error) {
    throw new DataError(`Not valid JSON: ${messageOf(error)}`, { cause: error })
  }
}

/**
 * Parses the first JSON value and ignores the rest, as Kafka does. If the data may contain
 * decimals or numbers that a double cannot hold, non-integers become `ExactNumber`.
 * Throws `DataError`.
 */
export function parseData(data: Buffer | string, hasDecimals = false): Json {
  const text = typeof data === 'string' ? data : decodeUtf8(data)
  const isExact = hasDecimals || text.includes(DECIMAL_NAME) || findRoundedNumber(text) !== null
  try {
    return parseExactJson(text, isExact)
  } catch (error) {
    // This is V8's error for trailing content, as in `{"a":1} more`.
    const end = /after JSON at position (\d+)/.exec(messageOf(error))?.[1]
    if (end === undefined) throw new DataError(CONVERSION_FAILED, { cause: error })
    reportLoss('text after the first JSON value was dropped')
    return parseExactJson(text.slice(0, Number(end)), isExact)
  }
}

/** Throws `DataError` if a record is nested too deeply or has too long a number, as Kafka does. */
export function checkLimits(text: string): void {
  const violation = findJsonLimitViolation(text)
  if (violation !== null) throw new DataError(`${CONVERSION_FAILED}${violation}`)
}

/** Whether the slower exact parse is needed to distinguish the text's floats from integers. */
export function mayContainIntegralFloat(text: string): boolean {
  return INTEGRAL_FLOAT.test(text)
}

/** Returns undefined unless the string is exactly one JSON value. */
export function tryParse(text: string, hasDecimals: boolean): Json | undefined {
  try {
    return parseExactJson(text, hasDecimals || findRoundedNumber(text) !== null)
  } catch {
    return undefined
  }
}

/** Decodes UTF-8 and strips a byte order mark. Throws `DataError` for invalid bytes, as Kafka does. */
export function decodeUtf8(bytes: Buffer): string {
  const text = bytes.toString()
  if (hasReplacedBytes(text, bytes)) {
    throw new DataError(CONVERSION_FAILED, { cause: new Error('The JSON is not valid UTF-8') })
  }
  return text.charCodeAt(0) === 0xfeff ? text.slice(1) : text
}

/** Parses a key or value of an internal topic. A tombstone is null, and malformed JSON undefined. */
export function parseStoredJson(bytes: Buffer | null): Json | undefined {
  if (bytes === null) return null
  try {
    return parseJson(bytes)
  } catch {
    return undefined
  }
}

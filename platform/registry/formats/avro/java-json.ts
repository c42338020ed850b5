// Reads and prints JSON like Jackson, so that schema texts equal those of Java clients.
import {
  ExactNumber,
  isJsonArray,
  isJsonObject,
  parseExactJson,
  type Json,
} from '../../../../src/base/exact-json.ts'
import { messageOf } from '../../../../src/base/errors.ts'
import { javaDouble } from '../../../../src/base/java-double.ts'
import { findJsonLimitViolation } from '../../../../src/base/json-limits.ts'
import { InvalidSchemaError } from '../schema-format.ts'

const STRING_OR_COMMENT = /"[^"\\]*(?:\\[^][^"\\]*)*"?|\/\/[^\r\n]*|\/\*[^]*?(?:\*\/|$)/g
const FRACTION = /[:,[]\s*-?\d+[.eE]/
const ESCAPE = /\\\\|\\u00[01][a-f]/g

/** Parses a schema's text, which may have comments, as in Java. Throws `InvalidSchemaError`. */
export function parseSchemaJson(text: string): Json {
  const json = /\/[/*]/.test(text) ? text.replace(STRING_OR_COMMENT, dropComment) : text
  const violation = findJsonLimitViolation(json)
  if (violation !== null) throw new InvalidSchemaError(violation)
  try {
    return parseExactJson(json, FRACTION.test(json))
  } catch (cause) {
    throw new InvalidSchemaError(`The schema is not valid JSON: ${messageOf(cause)}`, { cause })
  }
}

function dropComment(token: string): string {
  return token.startsWith('//') || (token.startsWith('/*') && token.endsWith('*/')) ? ' ' : token
}

export function printJson(value: Json, sortsKeys = false): string {
  if (typeof value === 'string') return quote(value)
  if (value instanceof ExactNumber) return printDouble(Number(value.text))
  if (isJsonArray(value)) return `[${value.map((item) => printJson(item, sortsKeys)).join(',')}]`
  if (!isJsonObject(value)) return String(value)
  const keys = sortsKeys ? Object.keys(value).sort() : Object.keys(value)
  const members = keys.map((key) => `${quote(key)}:${printJson(value[key] ?? null, sortsKeys)}`)
  return `{${members.join(',')}}`
}

export function quote(text: string): string {
  const quoted = JSON.stringify(text)
  if (quoted.length === text.length + 2) return quoted
  return quoted.replace(ESCAPE, (escape) => escape.slice(0, 2) + escape.slice(2).toUpperCase())
}

export function printDouble(value: number): string {
  return Number.isFinite(value) ? javaDouble(value) : `"${value}"`
}

/** A number with a fraction or exponent, which is printed as written by `jsonText`. */
export function exactDouble(value: number): Json {
  if (!Number.isFinite(value)) return String(value)
  return new ExactNumber(printDouble(value)) as unknown as Json
}

/** The value of a JSON float or double, or null. Java writes NaN and the infinities as strings. */
export function floatingValue(value: unknown): number | null {
  if (typeof value === 'number' || typeof value === 'bigint') return Number(value)
  if (value instanceof ExactNumber) return Number(value.text)
  return value === 'NaN' || value === 'Infinity' || value === '-Infinity' ? Number(value) : null
}

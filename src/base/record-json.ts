// JSON for keys, values and headers. Unlike the built-in functions, these do not change data silently.
import { acceptLoss, ROUNDED_NUMBER } from './data-loss.ts'
import { parseExactJson, rawJson, type Json } from './exact-json.ts'
import { findJsonLimitViolation } from './json-limits.ts'
import { tagOf } from './tag-of.ts'

/** Any number of 16 digits has 8 in a row on one side of its point. V8 finds these quickly. */
const DIGIT_RUN = new RegExp(`${'\\d'.repeat(8)}|\\d[eE][+-]?\\d\\d\\d`)
const LONG_DECIMAL = /\.(?:(?<=[\d.]{9})|\d{8})|\d[eE][+-]?\d+(?:[\s,\]}]|$)/
const LONG_INTEGER = /(?<![\d.])\d{16}/
/** Matching whole strings instead would overflow the stack on one with millions of escapes. */
const TOKEN = /\\.|"|-?\d[\d.eE+-]*/g
const DOUBLE_DIGITS = 17
/** Deeper values take the slow path, which also detects cycles. */
const MAX_FAST_DEPTH = 32
const OPAQUE_TAG = /(?:Array|Error|Function|Map|Promise|Set)$/

/** A value, or a part of it, that the format cannot represent. */
export class UnsupportedValueError extends TypeError {
  readonly value: unknown
  /** Such as `items.0.tags`; empty for the whole value. */
  readonly path: string

  constructor(value: unknown, path: readonly string[]) {
    const found = typeof value === 'number' || value === undefined ? String(value) : tagOf(value)
    const name = found === 'Date' ? 'Invalid Date' : found
    super(path.length === 0 ? name : `${name} at "${path.join('.')}"`)
    this.value = value
    this.path = path.join('.')
  }
}

/**
 * Whether a double holds the value of a JSON number. C's `%.17g` prints 0.1 as 0.10000000000000001,
 * and Java prints 5e-324 as 4.9E-324, so these forms count as well as the shortest one.
 */
export function fitsDouble(literal: string): boolean {
  const value = Number(literal)
  if (String(value) === literal) return true
  if (!Number.isFinite(value)) return false
  const digits = significantDigits(literal)
  return [String(value), value.toPrecision(2), value.toPrecision(DOUBLE_DIGITS)].some(
    (text) => significantDigits(text) === digits,
  )
}

function significantDigits(literal: string): string {
  return /[1-9](?:\d*[1-9])?/.exec(literal.replace(/\.|[eE].*/g, ''))?.[0] ?? ''
}

/** The first number with a fraction or exponent that a double cannot hold. */
export function findRoundedNumber(json: string): string | null {
  return findDecimal(json, (literal) => !fitsDouble(literal))
}

/** The first number, such as 1e400, that becomes infinite or zero as a double. */
export function findOutOfRangeNumber(json: string): string | null {
  return findDecimal(
    json,
    (literal) => [0, Infinity].includes(Math.abs(Number(literal))) && !fitsDouble(literal),
  )
}

function findDecimal(json: string, matches: (literal: string) => boolean): string | null {
  if (!LONG_DECIMAL.test(json)) return null
  let isInString = false
  for (const token of json.match(TOKEN) ?? []) {
    if (token === '"') isInString = !isInString
    else if (!isInString && /[.eE]/.test(token) && matches(token)) return token
  }
  return null
}

/**
 * Reads integers outside the safe range as `bigint`, and ignores a byte order mark. Throws
 * `SyntaxError`, or `RangeError` for a number that would be rounded, unless the loss is tolerated.
 */
export function parseRecordJson(source: string): Json {
  const text = source.charCodeAt(0) === 0xfeff ? source.slice(1) : source
  if (!DIGIT_RUN.test(text)) return JSON.parse(text) as Json
  const violation = findJsonLimitViolation(text)
  if (violation !== null) throw new SyntaxError(violation)
  const value = LONG_INTEGER.test(text) ? parseExactJson(text) : (JSON.parse(text) as Json)
  const rounded = findRoundedNumber(text)
  if (rounded === null || acceptLoss(ROUNDED_NUMBER)) return value
  throw new RangeError(`the number ${rounded}, which would be rounded to ${Number(rounded)}`)
}

/**
 * Like `JSON.stringify`, but writes a `bigint` and -0, and throws `UnsupportedValueError` for a part
 * that would be lost. `replace` sees at least the parts for which `isPlainJson` is false.
 */
export function printRecordJson(
  value: unknown,
  replace: (item: unknown, original: unknown) => unknown = (item) => item,
): string {
  if (isPlainJson(value)) return JSON.stringify(value)
  const parents: { readonly key: string; readonly item: unknown }[] = []
  return JSON.stringify(value, function (this: Record<string, unknown>, key, item: unknown) {
    while (parents.length > 0 && parents.at(-1)?.item !== this) parents.pop()
    const isProperty = parents.length > 0 && !Array.isArray(this)
    if (isProperty && isOmitted(this, item)) return undefined
    parents.push({ key, item })
    const original = this[key]
    if (typeof item === 'bigint') return replace(rawJson(String(item)), original)
    if (Object.is(item, -0)) return rawJson('-0')
    if (item === null ? tagOf(original) !== 'Date' : hasJsonForm(item))
      return replace(item, original)
    throw new UnsupportedValueError(
      item ?? original,
      parents.slice(1).map((each) => each.key),
    )
  })
}

/** Whether a property holds no data: it is undefined, or a method of a class instance. */
export function isOmitted(holder: object, item: unknown): boolean {
  return item === undefined || (typeof item === 'function' && holder.constructor?.name !== 'Object')
}

/** Whether an object keeps its data in properties, unlike a `Set` and most other built-in types. */
export function isDataObject(value: unknown): boolean {
  const tag = tagOf(value)
  return tag === 'Object' || (!OPAQUE_TAG.test(tag) && Object.keys(value ?? {}).length > 0)
}

function hasJsonForm(item: unknown): boolean {
  const tag = tagOf(item)
  if (tag === 'Number') return Number.isFinite(Number(item))
  return tag === 'String' || tag === 'Boolean' || tag === 'Array' || isDataObject(item)
}

/** A replacer makes `JSON.stringify` several times slower, and most values need none. */
export function isPlainJson(value: unknown, depth = 0): boolean {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return true
  if (typeof value === 'number') {
    return Math.abs(value) <= Number.MAX_SAFE_INTEGER && !Object.is(value, -0)
  }
  if (typeof value !== 'object' || depth > MAX_FAST_DEPTH) return false
  if (Array.isArray(value)) {
    for (const item of value) if (!isPlainJson(item, depth + 1)) return false
    return true
  }
  if (value.constructor !== Object) return false
  for (const key in value) {
    const item = (value as Record<string, unknown>)[key]
    if (item !== undefined && !isPlainJson(item, depth + 1)) return false
  }
  return true
}

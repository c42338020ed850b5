import { isUtf8 } from 'node:buffer'
import { types } from 'node:util'
import { parseRecordJson } from '../../../../src/base/record-json.ts'
import { messageOf } from '../../../../src/base/errors.ts'
import { ExactNumber } from '../../../../src/base/exact-json.ts'
import { findJsonLimitViolation } from '../../../../src/base/json-limits.ts'
import { InvalidDataError, MAX_VALUE_DEPTH } from '../schema-format.ts'

/** Parsed JSON that keeps the order of all keys and the digits of all numbers. */
export type JsonValue = null | boolean | string | ExactNumber | JsonArray | JsonObject
export type JsonArray = readonly JsonValue[]
export type JsonObject = ReadonlyMap<string, JsonValue>

/** `digits` * 10^`exponent`, where `digits` has no trailing zeros. */
export interface ExactDecimal {
  readonly digits: bigint
  readonly exponent: number
}

const LITERAL = /[^\s,\]}]+/y
const SEPARATORS = /[\s,:]*/y
const STRING_END = /["\\]/g

export function isJsonMap(value: JsonValue | undefined): value is JsonObject {
  return value instanceof Map
}

export function isArray(value: JsonValue | undefined): value is JsonArray {
  return Array.isArray(value)
}

/** Throws `InvalidDataError` instead of replacing invalid bytes. */
export function payloadText(payload: Buffer): string {
  if (isUtf8(payload)) return payload.toString()
  throw new InvalidDataError('The JSON payload is not valid UTF-8')
}

/** Throws `InvalidDataError`. If an object repeats a key, the last value wins. */
export function parseDocument(source: string): JsonValue {
  const text = source.charCodeAt(0) === 0xfeff ? source.slice(1) : source
  const violation = findJsonLimitViolation(text)
  if (violation !== null) throw new InvalidDataError(violation)
  try {
    JSON.parse(text)
  } catch (error) {
    throw new InvalidDataError(`Invalid JSON: ${messageOf(error)}`, { cause: error })
  }
  return new DocumentReader(text).read(0)
}

/** Converts valid JSON to plain values. Throws `InvalidDataError` instead of rounding a number. */
export function parseValue(json: string): unknown {
  try {
    return parseRecordJson(json)
  } catch (cause) {
    throw new InvalidDataError(`The JSON payload has ${messageOf(cause)}`, { cause })
  }
}

/** Reads text that `JSON.parse` has accepted, so it does not check the syntax. */
class DocumentReader {
  readonly #text: string
  #at = 0

  constructor(text: string) {
    this.#text = text
  }

  read(depth: number): JsonValue {
    checkDepth(depth)
    const first = this.#peek()
    if (first === '"') return this.#readString()
    if (first === '[') {
      const items: JsonValue[] = []
      for (this.#at += 1; this.#peek() !== ']';) items.push(this.read(depth + 1))
      this.#at += 1
      return items
    }
    if (first === '{') {
      const members = new Map<string, JsonValue>()
      for (this.#at += 1; this.#peek() !== '}';) {
        members.set(this.#readString(), this.read(depth + 1))
      }
      this.#at += 1
      return members
    }
    const start = this.#at
    this.#skip(LITERAL)
    if (first === 'n') return null
    if (first === 't' || first === 'f') return first === 't'
    return new ExactNumber(this.#text.slice(start, this.#at))
  }

  #peek(): string | undefined {
    this.#skip(SEPARATORS)
    return this.#text[this.#at]
  }

  #skip(token: RegExp): void {
    token.lastIndex = this.#at
    token.test(this.#text)
    this.#at = token.lastIndex
  }

  #readString(): string {
    const start = this.#at
    let hasEscapes = false
    this.#at += 1
    for (this.#skip(STRING_END); this.#text[this.#at - 1] === '\\'; this.#skip(STRING_END)) {
      hasEscapes = true
      this.#at += 1
    }
    if (!hasEscapes) return this.#text.slice(start + 1, this.#at - 1)
    return JSON.parse(this.#text.slice(start, this.#at)) as string
  }
}

function checkDepth(depth: number): void {
  if (depth > MAX_VALUE_DEPTH) {
    throw new InvalidDataError(`The JSON is nested more than ${MAX_VALUE_DEPTH} levels deep`)
  }
}

/**
 * Prints compact JSON. `sorted` sorts the keys. `comparable` also prints each number in one form,
 * so values that JSON Schema considers equal have the same text.
 */
export function printDocument(value: JsonValue, mode?: 'sorted' | 'comparable'): string {
  if (value instanceof ExactNumber) {
    if (mode !== 'comparable') return value.text
    const { digits, exponent } = toDecimal(value)
    return `${digits}e${exponent}`
  }
  if (isArray(value)) return `[${value.map((item) => printDocument(item, mode)).join(',')}]`
  if (!isJsonMap(value)) return JSON.stringify(value)
  const entries = [...value]
  if (mode !== undefined) entries.sort(([a], [b]) => (a < b ? -1 : 1))
  const members = entries.map(
    ([key, item]) => `${JSON.stringify(key)}:${printDocument(item, mode)}`,
  )
  return `{${members.join(',')}}`
}

/** Converts like `JSON.stringify`, but throws `InvalidDataError` where that would lose data. */
export function toDocument(input: unknown, path = '', depth = 0): JsonValue {
  checkDepth(depth)
  if (input instanceof ExactNumber) return input
  if (types.isUint8Array(input)) return Buffer.from(input).toString('base64')
  if (types.isDate(input) && Number.isNaN(input.getTime())) {
    throw new InvalidDataError(`Expected a JSON value at #${path}, found an invalid Date`)
  }
  const value = hasToJson(input) ? input.toJSON() : input
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return value
  if (typeof value === 'bigint' || (typeof value === 'number' && Number.isFinite(value))) {
    return new ExactNumber(Object.is(value, -0) ? '-0' : String(value))
  }
  if (Array.isArray(value)) {
    return Array.from(value, (item, at) => toDocument(item, `${path}/${at}`, depth + 1))
  }
  const tag = Object.prototype.toString.call(value).slice(8, -1)
  if (tag !== 'Object' && tag !== 'Map') {
    const found = typeof value === 'number' ? value : tag
    throw new InvalidDataError(`Expected a JSON value at #${path}, found ${found}`)
  }
  const entries =
    tag === 'Map' ? (value as Map<string | number, unknown>) : Object.entries(value as object)
  const members = new Map<string, JsonValue>()
  for (const [key, item] of entries) {
    if (item !== undefined) members.set(String(key), toDocument(item, `${path}/${key}`, depth + 1))
  }
  return members
}

function hasToJson(value: unknown): value is { toJSON(): unknown } {
  return typeof (value as { toJSON?: unknown } | null | undefined)?.toJSON === 'function'
}

/**
 * Converts to the values that ajv reads. Objects have no prototype, so that any key is data.
 * `sources` receives the original of each array and object.
 */
export function toPlain(value: JsonValue, sources?: Map<unknown, JsonValue>): unknown {
  if (value instanceof ExactNumber) {
    const number = Number(value.text)
    // A fraction that rounds to an integer must still fail `"type": "integer"`.
    const isRounded = Number.isInteger(number) && /[.eE]/.test(value.text)
    return isRounded && toDecimal(value).exponent < 0 ? 0.5 : number
  }
  if (value === null || typeof value !== 'object') return value
  let plain: unknown
  if (isArray(value)) plain = value.map((item) => toPlain(item, sources))
  else {
    const members = Object.create(null) as Record<string, unknown>
    for (const [key, item] of value) members[key] = toPlain(item, sources)
    plain = members
  }
  sources?.set(plain, value)
  return plain
}

export function toDecimal({ text }: ExactNumber): ExactDecimal {
  const [mantissa = '', power = '0'] = text.split(/[eE]/)
  const [whole = '', fraction = ''] = mantissa.split('.')
  const all = whole + fraction
  let end = all.length
  while (all[end - 1] === '0') end -= 1
  if (end === 0 || all[end - 1] === '-') return { digits: 0n, exponent: 0 }
  const exponent = Math.max(-1e15, Math.min(1e15, Number(power)))
  return { digits: BigInt(all.slice(0, end)), exponent: exponent + whole.length - end }
}

/** Returns -1, 0 or 1. */
export function compareNumbers(a: ExactNumber, b: ExactNumber): number {
  const [x, y] = [Number(a.text), Number(b.text)]
  if (x !== y) return x < y ? -1 : 1
  const [left, right] = align(a, b)
  return left === right ? 0 : left < right ? -1 : 1
}

export function isMultipleOf(value: ExactNumber, divisor: ExactNumber): boolean {
  const [left, right] = align(value, divisor)
  return right !== 0n && left % right === 0n
}

/**
 * Scales two numbers to integers. Numbers have at most 1,000 digits, so a larger difference between
 * the exponents than the cap affects neither order nor divisibility.
 */
function align(a: ExactNumber, b: ExactNumber): readonly [bigint, bigint] {
  const [left, right] = [toDecimal(a), toDecimal(b)]
  const factor = 10n ** BigInt(Math.min(Math.abs(left.exponent - right.exponent), 4000))
  return left.exponent > right.exponent
    ? [left.digits * factor, right.digits]
    : [left.digits, right.digits * factor]
}

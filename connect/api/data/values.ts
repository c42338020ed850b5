import { DatePattern } from '../../../src/base/dates/date-pattern.ts'
import {
  dateSchema,
  Decimal,
  decimalSchema,
  Instant,
  logicalTypeOf,
  timeSchema,
  timestampSchema,
} from './logical.ts'
import { BOOLEAN_SCHEMA, Schema, STRING_SCHEMA, type SchemaType } from './schema.ts'
import { sameSchema } from './struct.ts'
import { isList, isMap, NULL_VALUE, type SchemaAndValue, type Value } from './value.ts'

const MAX_DEPTH = 1000
const NUMBER = /^[+-]?(\d+(?:\.\d*)?|\.\d+)([eE][+-]?\d{1,6})?$/
/** Ordered by width. A list of mixed numbers takes the widest type. */
const NUMBER_TYPES: readonly SchemaType[] = [
  'INT8',
  'INT16',
  'INT32',
  'INT64',
  'FLOAT32',
  'FLOAT64',
]
const LONG_LIMIT = 1n << 63n
/** The date and time formats, by string length. */
const TEMPORAL: ReadonlyMap<number, { readonly pattern: DatePattern; readonly schema: Schema }> =
  new Map([
    [10, { pattern: new DatePattern('yyyy-MM-dd'), schema: dateSchema() }],
    [13, { pattern: new DatePattern("HH:mm:ss.SSS'Z'"), schema: timeSchema() }],
    [24, { pattern: new DatePattern("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'"), schema: timestampSchema() }],
  ])

/**
 * Infers a string's type like Kafka's `Values.parseString`. It tries null, booleans, JSON-style
 * lists and maps, dates and the narrowest numeric type, and falls back to a string. After a
 * complete value, one of the delimiters `,:[]{}"` ends the input, so `1,5` is 1.
 */
export function parseHeaderText(text: string): SchemaAndValue {
  const asString = { schema: STRING_SCHEMA, value: text }
  return text === '' ? asString : (new ValueReader(text).readAll() ?? asString)
}

/** Each delimiter is a token, and so is the text between two delimiters. */
class ValueReader {
  readonly #tokens: readonly string[]
  #at = 0

  constructor(text: string) {
    this.#tokens = text.match(/[:,{}[\]"]|(?:\\[^]?|[^\\:,{}[\]"])+/g) ?? []
  }

  /** Returns null if the input is a plain string. */
  readAll(): SchemaAndValue | null {
    const literal = this.#literal()
    if (literal !== null && this.#at === this.#tokens.length) return literal
    this.#at = 0
    return this.#value(0, false)
  }

  /** Returns null for an unparsable value, which makes the entire input a plain string. */
  #value(depth: number, isNested: boolean): SchemaAndValue | null {
    if (depth > MAX_DEPTH) return null
    if (isNested) {
      if (this.#take('"')) return this.#quoted()
      const literal = this.#literal()
      if (literal !== null) return literal
    }
    if (this.#take('[')) return this.#list(depth)
    if (this.#take('{')) return this.#map(depth)
    const token = this.#tokens[this.#at] ?? ''
    this.#at += 1
    const trimmed = token.trim()
    if (trimmed === '') return { schema: STRING_SCHEMA, value: token }
    return this.#temporal(trimmed) ?? parseNumber(trimmed)
  }

  #literal(): SchemaAndValue | null {
    if (this.#take('null')) return NULL_VALUE
    if (this.#take('true')) return { schema: BOOLEAN_SCHEMA, value: true }
    return this.#take('false') ? { schema: BOOLEAN_SCHEMA, value: false } : null
  }

  /** A time contains two colons, so it spans five tokens. */
  #temporal(token: string): SchemaAndValue | null {
    if (!/^\d/.test(token)) return null
    const more = this.#tokens.slice(this.#at, this.#at + 4)
    const long = more.length === 4 ? parseTemporal(token + more.join('')) : null
    if (long !== null) this.#at += 4
    return long ?? parseTemporal(token)
  }

  #list(depth: number): SchemaAndValue | null {
    const items: SchemaAndValue[] = []
    while (this.#at < this.#tokens.length) {
      if (this.#take(']')) return listOf(items)
      if (this.#take(',')) return null
      const item = this.#value(depth + 1, true)
      if (item === null) return null
      items.push(item)
      if (!this.#isNext(']') && !this.#take(',')) return null
    }
    return null
  }

  #map(depth: number): SchemaAndValue | null {
    const entries: (readonly [SchemaAndValue, SchemaAndValue])[] = []
    while (this.#at < this.#tokens.length) {
      if (this.#take('}')) return mapOf(entries)
      if (this.#take(',')) return null
      const key = this.#value(depth + 1, true)
      if (key === null || key.value === null || !this.#take(':')) return null
      const value = this.#value(depth + 1, true)
      if (value === null) return null
      entries.push([key, value])
      this.#take(',')
    }
    return null
  }

  /** Keeps backslashes and parses quoted dates, as Kafka does. */
  #quoted(): SchemaAndValue {
    let content = ''
    while (this.#at < this.#tokens.length && !this.#take('"')) {
      content += this.#tokens[this.#at] ?? ''
      this.#at += 1
    }
    return parseTemporal(content) ?? { schema: STRING_SCHEMA, value: content }
  }

  #take(token: string): boolean {
    if (!this.#isNext(token)) return false
    this.#at += 1
    return true
  }

  /** Skips whitespace before the next token. */
  #isNext(token: string): boolean {
    while ((this.#tokens[this.#at] ?? 'x').trim() === '' && this.#at + 1 < this.#tokens.length) {
      this.#at += 1
    }
    return (this.#tokens[this.#at] ?? '').trim() === token
  }
}

function parseTemporal(token: string): SchemaAndValue | null {
  const text = token.replaceAll('\\:', ':')
  const form = TEMPORAL.get(text.length)
  const epochMs = form?.pattern.parse(text) ?? null
  if (form === undefined || epochMs === null) return null
  return { schema: form.schema, value: new Instant(epochMs) }
}

/**
 * Integral values, including `1.0`, get the narrowest integer type. Fractions get the narrowest
 * float type whose range holds them.
 */
function parseNumber(text: string): SchemaAndValue | null {
  if (text.startsWith('.') || !NUMBER.test(text)) return null
  const decimal = Decimal.parse(text)
  const exact = toExactInteger(decimal)
  if (exact !== null && exact >= -LONG_LIMIT && exact < LONG_LIMIT) {
    const type = ([8, 16, 32] as const).find((bits) => BigInt.asIntN(bits, exact) === exact)
    const number = Number(exact)
    const value = Number.isSafeInteger(number) ? number : exact
    return { schema: new Schema(type === undefined ? 'INT64' : `INT${type}`), value }
  }
  const number = Number(text)
  if (decimal.scale !== 0 && Number.isFinite(Math.fround(number))) {
    return { schema: new Schema('FLOAT32'), value: Math.fround(number) }
  }
  if (decimal.scale !== 0 && Number.isFinite(number)) {
    return { schema: new Schema('FLOAT64'), value: number }
  }
  return { schema: decimalSchema(decimal.scale), value: decimal }
}

function toExactInteger({ unscaled, scale }: Decimal): bigint | null {
  if (scale < -40 || scale > 400) return null
  if (scale <= 0) return unscaled * 10n ** BigInt(-scale)
  const unit = 10n ** BigInt(scale)
  return unscaled % unit === 0n ? unscaled / unit : null
}

/** The list is schemaless if its items have no common type. */
function listOf(items: readonly SchemaAndValue[]): SchemaAndValue | null {
  const common = commonSchema(items)
  if (common === null) return { schema: null, value: items.map((item) => item.value) }
  if (items.some((item) => item.value === null)) return null
  const value = items.map((item) => coerce(item.value, common))
  return { schema: new Schema('ARRAY', { valueSchema: common }), value }
}

function mapOf(
  entries: readonly (readonly [SchemaAndValue, SchemaAndValue])[],
): SchemaAndValue | null {
  const keySchema = commonSchema(entries.map(([key]) => key))
  const valueSchema = commonSchema(entries.map(([, item]) => item))
  if (keySchema === null || valueSchema === null) {
    return { schema: null, value: new Map(entries.map(([key, item]) => [key.value, item.value])) }
  }
  if (entries.some(([, item]) => item.value === null)) return null
  const value = new Map(
    entries.map(([key, item]) => [coerce(key.value, keySchema), coerce(item.value, valueSchema)]),
  )
  return { schema: new Schema('MAP', { keySchema, valueSchema }), value }
}

/** Converts a number to the common schema. Among dates, it counts days or milliseconds. */
function coerce(value: Value, schema: Schema): Value {
  if (typeof value !== 'number' && typeof value !== 'bigint') return value
  if (schema.type === 'FLOAT32') return Math.fround(Number(value))
  if (schema.type === 'FLOAT64') return Number(value)
  return logicalTypeOf(schema)?.fromBase(schema, value) ?? value
}

/** Returns the last schema of the items' common type, the widest numeric schema, or null. */
function commonSchema(items: readonly SchemaAndValue[]): Schema | null {
  let common: Schema | null = null
  for (const { schema, value } of items) {
    if (schema === null) {
      // A schemaless list or map invalidates a common schema of the same type.
      if (isList(value) ? common?.type === 'ARRAY' : isMap(value) && common?.type === 'MAP') {
        common = null
      }
      continue
    }
    if (common === null || common.type === schema.type) {
      common = common !== null && sameSchema(common, schema) ? common : schema
      continue
    }
    const ranks = [common, schema].map((each) => NUMBER_TYPES.indexOf(each.type))
    if (ranks.includes(-1)) return null
    if ((ranks[1] ?? 0) > (ranks[0] ?? 0)) common = schema
  }
  return common
}

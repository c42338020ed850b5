import { exceedsFloat, reportLoss, ROUNDED_NUMBER } from '../../src/base/data-loss.ts'
import { fitsDouble } from '../../src/base/record-json.ts'
import { setFloatHint } from '../api/data/float-hints.ts'
import { DECIMAL_NAME, Decimal, logicalTypeOf } from '../api/data/logical.ts'
import { FLOAT64_SCHEMA, type Schema } from '../api/data/schema.ts'
import { Struct } from '../api/data/struct.ts'
import type { SchemaAndValue, Value } from '../api/data/value.ts'
import { DataError } from '../api/errors.ts'
import { ExactNumber, isJsonArray, isJsonObject, type Json } from '../../src/base/exact-json.ts'

export const UNDECLARED_FIELD = 'a field that the schema does not declare was dropped'

const BITS: Readonly<Record<'INT8' | 'INT16' | 'INT32' | 'INT64', number>> = {
  INT8: 8,
  INT16: 16,
  INT32: 32,
  INT64: 64,
}

/**
 * Converts JSON to Connect data. Without a schema, objects become maps and base64 stays a string.
 * As in Kafka, out-of-range integers wrap, and a value of the wrong JSON type becomes 0, false,
 * null or an empty list. Each such loss is reported. Throws `DataError`.
 */
export function jsonToValue(schema: Schema | null, json: Json, replacesNull: boolean): Value {
  if (schema === null) return schemaless(json)
  if (json === null) {
    if (schema.defaultValue !== null && replacesNull) return schema.defaultValue
    if (schema.isOptional) return null
    throw new DataError(`Invalid null value for required ${schema.type} field`)
  }
  const logical = logicalTypeOf(schema)
  if (logical === null) return toBaseValue(schema, json, replacesNull)
  if (schema.name === DECIMAL_NAME) return decimalOf(schema, json)
  const isIntegral = typeof json === 'bigint' || Number.isInteger(json)
  if (!isIntegral) {
    const name = (schema.name ?? '').split('.').at(-1) ?? ''
    const expected = schema.type === 'INT64' ? 'integral' : 'integer'
    throw new DataError(
      `Invalid type for ${name}, underlying representation should be ${expected} but was ${nodeType(json)}`,
    )
  }
  return logical.fromBase(schema, toBaseValue(schema, json, replacesNull))
}

/** Like `jsonToValue`, for a top-level key, value or header. */
export function jsonToData(
  schema: Schema | null,
  json: Json,
  replacesNull: boolean,
): SchemaAndValue {
  const data = { schema, value: jsonToValue(schema, json, replacesNull) }
  if (schema === null) recordFloatHint(data, 'value', json)
  return data
}

function decimalOf(schema: Schema, json: Json): Value {
  if (json instanceof ExactNumber) return Decimal.parse(json.text)
  if (typeof json === 'number' || typeof json === 'bigint') return Decimal.parse(String(json))
  if (typeof json !== 'string') {
    throw new DataError(
      `Invalid type for Decimal, underlying representation should be numeric or bytes but was ${nodeType(json)}`,
    )
  }
  try {
    return logicalTypeOf(schema)?.fromBase(schema, bytes(json)) ?? null
  } catch (error) {
    throw new DataError('Invalid bytes for Decimal field', { cause: error })
  }
}

function schemaless(json: Json): Value {
  if (typeof json === 'string' || typeof json === 'number') return json
  if (json instanceof ExactNumber) return withoutNegativeZero(float(json))
  if (typeof json === 'bigint') return toInteger(64, json)
  if (isJsonArray(json)) {
    const items = json.map(schemaless)
    for (let at = 0; at < json.length; at += 1) recordFloatHint(items, at, json[at])
    return items
  }
  if (!isJsonObject(json)) return json
  const map = new Map<Value, Value>()
  for (const key of Object.keys(json)) {
    const item = json[key] ?? null
    map.set(key, schemaless(item))
    if (typeof item === 'object') recordFloatHint(map, key, item)
  }
  return map
}

function recordFloatHint(holder: object, slot: Value, json: Json | undefined): void {
  if (json instanceof ExactNumber) setFloatHint(holder, slot, FLOAT64_SCHEMA)
}

function toBaseValue(schema: Schema, json: Json, replacesNull: boolean): Value {
  switch (schema.type) {
    case 'INT8':
    case 'INT16':
    case 'INT32':
    case 'INT64':
      return toInteger(BITS[schema.type], json)
    case 'FLOAT32':
      if (exceedsFloat(float(json))) reportLoss(ROUNDED_NUMBER)
      return Math.fround(withoutNegativeZero(float(json)))
    case 'FLOAT64':
      return withoutNegativeZero(float(json))
    case 'BOOLEAN':
      return typeof json === 'boolean' ? json : replaceWith(false)
    case 'STRING':
      return typeof json === 'string' ? json : replaceWith(null)
    case 'BYTES':
      return typeof json === 'string' ? bytes(json) : replaceWith(null)
    case 'ARRAY': {
      const items = isJsonArray(json)
        ? json
        : replaceWith(isJsonObject(json) ? Object.values(json) : [])
      return items.map((item) => jsonToValue(schema.valueSchema, item, replacesNull))
    }
    case 'MAP':
      return mapOf(schema, json, replacesNull)
    case 'STRUCT':
      return structOf(schema, json, replacesNull)
  }
}

function toInteger(bits: number, json: Json): Value {
  if (Number.isSafeInteger(json) && Math.abs(Number(json)) < 2 ** (bits - 1)) return Number(json)
  const number = typeof json === 'bigint' ? 0 : float(json)
  const exact =
    typeof json === 'bigint' ? json : BigInt(Number.isFinite(number) ? Math.trunc(number) : 0)
  const wrapped = BigInt.asIntN(bits, exact)
  if (wrapped !== exact || !Number.isInteger(number))
    reportLoss(`a number was truncated to fit int${bits}`)
  const short = Number(wrapped)
  return Number.isSafeInteger(short) ? short : wrapped
}

function float(json: Json): number {
  if (typeof json === 'number') return json
  if (typeof json !== 'bigint' && !(json instanceof ExactNumber)) return replaceWith(0)
  const literal = json instanceof ExactNumber ? json.text : String(json)
  if (!fitsDouble(literal)) reportLoss(ROUNDED_NUMBER)
  return Number(literal)
}

/** Kafka reads floats through BigDecimal, which has no negative zero. */
function withoutNegativeZero(number: number): number {
  if (Object.is(number, -0)) reportLoss('-0.0 was read as 0.0')
  return number || 0
}

function replaceWith<T>(fallback: T): T {
  reportLoss('a value of the wrong JSON type was replaced with 0, false, null or a list')
  return fallback
}

function bytes(text: string): Buffer {
  if (!/^[A-Za-z0-9+/]*={0,2}$/.test(text) || text.length % 4 !== 0) {
    throw new DataError('Invalid bytes field')
  }
  return Buffer.from(text, 'base64')
}

function mapOf(schema: Schema, json: Json, replacesNull: boolean): Value {
  const { keySchema, valueSchema } = schema
  const valueOf = (item: Json): Value => jsonToValue(valueSchema, item, replacesNull)
  if (keySchema.type === 'STRING') {
    if (!isJsonObject(json)) {
      throw new DataError(
        `Maps with string fields should be encoded as JSON objects, but found ${nodeType(json)}`,
      )
    }
    return new Map(Object.entries(json).map(([key, item]) => [key, valueOf(item)]))
  }
  if (!isJsonArray(json)) {
    throw new DataError(
      `Maps with non-string fields should be encoded as JSON array of tuples, but found ${nodeType(json)}`,
    )
  }
  return new Map(
    json.map((pair) => {
      if (!isJsonArray(pair)) {
        throw new DataError(`Found invalid map entry instead of array tuple: ${nodeType(pair)}`)
      }
      if (pair.length !== 2) {
        throw new DataError(`Found invalid map entry, expected length 2 but found :${pair.length}`)
      }
      const [key = null, item = null] = pair
      return [jsonToValue(keySchema, key, replacesNull), valueOf(item)]
    }),
  )
}

function structOf(schema: Schema, json: Json, replacesNull: boolean): Value {
  if (!isJsonObject(json)) {
    throw new DataError(`Structs should be encoded as JSON objects, but found ${nodeType(json)}`)
  }
  const struct = new Struct(schema)
  for (const { name, schema: inner } of schema.fields) {
    const item = Object.hasOwn(json, name) ? (json[name] ?? null) : null
    struct.put(name, jsonToValue(inner, item, replacesNull))
  }
  for (const name in json) if (schema.field(name) === null) reportLoss(UNDECLARED_FIELD)
  return struct
}

/** Jackson's JsonNodeType. */
function nodeType(json: Json): string {
  if (json === null) return 'NULL'
  if (isJsonArray(json)) return 'ARRAY'
  if (json instanceof ExactNumber || typeof json === 'bigint') return 'NUMBER'
  return (typeof json).toUpperCase()
}

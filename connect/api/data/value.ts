import type { Decimal, Instant } from './logical.ts'
import type { Schema } from './schema.ts'
import type { Struct } from './struct.ts'

/**
 * Connect data. INT64 is a `number` if it is a safe integer and otherwise a `bigint`. BYTES is a
 * `Buffer`, ARRAY an array, MAP a `Map` and STRUCT a `Struct`. The logical types Date, Time and
 * Timestamp use `Instant`, and Decimal uses `Decimal`.
 */
export type Value =
  | null
  | boolean
  | number
  | bigint
  | string
  | Buffer
  | Instant
  | Decimal
  | Struct
  | readonly Value[]
  | ReadonlyMap<Value, Value>

/** A value and its schema, which is null for schemaless data. */
export interface SchemaAndValue {
  readonly schema: Schema | null
  readonly value: Value
}

export const NULL_VALUE: SchemaAndValue = { schema: null, value: null }

/** Also recognizes maps from another realm, such as those of a plugin defined in a jest test. */
export function isMap(value: Value): value is ReadonlyMap<Value, Value> {
  return (
    typeof value === 'object' &&
    value !== null &&
    (value instanceof Map || Reflect.get(value, Symbol.toStringTag) === 'Map')
  )
}

/** For modules that `Struct` itself imports. Others use `instanceof`. */
export function isStruct(value: Value): value is Struct {
  return typeof value === 'object' && value !== null && 'getWithoutDefault' in value
}

export function isList(value: Value): value is readonly Value[] {
  return Array.isArray(value)
}

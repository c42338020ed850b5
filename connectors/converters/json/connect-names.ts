import type { Schema, SchemaType } from '../../../connect/api/index.ts'
import { findEnum, GENERALIZED_UNION } from '../shared-conventions.ts'

export const NAMESPACE = 'io.confluent.connect.json'
export const ONE_OF = `${NAMESPACE}.OneOf`
export const ENUM = `${NAMESPACE}.Enum`
/** The enum symbol that stands for JSON null. */
export const NULL_SYMBOL = '<NULL>'
/** The name of a STRING that holds JSON text, for values that no Connect schema can describe. */
export const JSON_TEXT = 'kafkette.connect.Json'

/** The JSON type and the `connect.type` of each primitive type. */
export const PRIMITIVES: ReadonlyMap<SchemaType, readonly [string, string?]> = new Map<
  SchemaType,
  readonly [string, string?]
>([
  ['INT8', ['integer', 'int8']],
  ['INT16', ['integer', 'int16']],
  ['INT32', ['integer', 'int32']],
  ['INT64', ['integer', 'int64']],
  ['FLOAT32', ['number', 'float32']],
  ['FLOAT64', ['number', 'float64']],
  ['BOOLEAN', ['boolean']],
  ['STRING', ['string']],
  ['BYTES', ['string', 'bytes']],
])

export function isUnion({ type, name, parameters }: Schema): boolean {
  return type === 'STRUCT' && (name === ONE_OF || parameters?.[GENERALIZED_UNION] !== undefined)
}

export function isJsonText({ type, name }: Schema): boolean {
  return type === 'STRING' && name === JSON_TEXT
}

/** Whether a MAP is a JSON object. Other maps are arrays of objects with `key` and `value`. */
export function isObjectMap({ keySchema }: Schema): boolean {
  return keySchema.type === 'STRING' && !keySchema.isOptional
}

/** Returns null unless the schema is an enum. */
export function findEnumSymbols(schema: Schema): readonly string[] | null {
  const found = schema.type === 'STRING' ? findEnum(schema, ENUM) : null
  return found?.symbols.map(([symbol]) => symbol) ?? null
}

import { Decimal, Instant } from './logical.ts'
import type { Schema, SchemaType } from './schema.ts'
import { isList, isMap, isStruct, type Value } from './value.ts'

const NUMBER_CLASSES: Readonly<Partial<Record<SchemaType, string>>> = {
  INT8: 'java.lang.Byte',
  INT16: 'java.lang.Short',
  INT32: 'java.lang.Integer',
  INT64: 'java.lang.Long',
  FLOAT32: 'java.lang.Float',
  FLOAT64: 'java.lang.Double',
}

/**
 * The Java class that a value would have, which is how Kafka's messages name it: `java.lang.Long`, `[B`. Without a
 * schema a whole number is a Long, as JsonConverter reads it.
 */
export function javaClassOf(value: Value, schema: Schema | null): string {
  if (value === null) return 'null'
  if (typeof value === 'string') return 'java.lang.String'
  if (typeof value === 'boolean') return 'java.lang.Boolean'
  if (typeof value === 'bigint' || typeof value === 'number') {
    const known = schema === null ? undefined : NUMBER_CLASSES[schema.type]
    return known ?? (isWholeNumber(value) ? 'java.lang.Long' : 'java.lang.Double')
  }
  if (Buffer.isBuffer(value)) return '[B'
  if (isStruct(value)) return 'org.apache.kafka.connect.data.Struct'
  if (value instanceof Instant) return 'java.util.Date'
  if (value instanceof Decimal) return 'java.math.BigDecimal'
  if (isMap(value)) return 'java.util.HashMap'
  return isList(value) ? 'java.util.ArrayList' : 'java.lang.Object'
}

/** As `class X` in messages that print the class itself. */
export function javaClassText(value: Value, schema: Schema | null): string {
  return `class ${javaClassOf(value, schema)}`
}

/** A schemaless number is a whole one when it can be: JSON's `5` and `5.0` cannot be told apart in JavaScript. */
export function isWholeNumber(value: number | bigint): boolean {
  return typeof value === 'bigint' || Number.isSafeInteger(value)
}

/** The type that a schemaless value has (ConnectSchema.schemaType); null for dates and decimals, which have none. */
export function typeOfBareValue(value: NonNullable<Value>): SchemaType | null {
  if (typeof value === 'string') return 'STRING'
  if (typeof value === 'boolean') return 'BOOLEAN'
  if (typeof value === 'bigint' || typeof value === 'number') {
    return isWholeNumber(value) ? 'INT64' : 'FLOAT64'
  }
  if (Buffer.isBuffer(value)) return 'BYTES'
  if (isStruct(value)) return 'STRUCT'
  if (isMap(value)) return 'MAP'
  return isList(value) ? 'ARRAY' : null
}

/** `Schema{name:TYPE}`, as Java prints a schema. */
export function schemaText(schema: Schema): string {
  return schema.name === null ? `Schema{${schema.type}}` : `Schema{${schema.name}:${schema.type}}`
}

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
 * The Java class that Kafka's messages would name for a value, such as `java.lang.Long` or `[B`. A
 * schemaless integer is a Long, as in JsonConverter.
 */
export function javaClassOf(value: Value, schema: Schema | null): string {
  if (value === null) return 'null'
  if (typeof value === 'string') return 'java.lang.String'
  if (typeof value === 'boolean') return 'java.lang.Boolean'
  if (typeof value === 'bigint' || typeof value === 'number') {
    const known = schema === null ? undefined : NUMBER_CLASSES[schema.type]
    return known ?? (isIntegral(value) ? 'java.lang.Long' : 'java.lang.Double')
  }
  if (Buffer.isBuffer(value)) return '[B'
  if (isStruct(value)) return 'org.apache.kafka.connect.data.Struct'
  if (value instanceof Instant) return 'java.util.Date'
  if (value instanceof Decimal) return 'java.math.BigDecimal'
  if (isMap(value)) return 'java.util.HashMap'
  return isList(value) ? 'java.util.ArrayList' : 'java.lang.Object'
}

/** Java's `Class.toString`. */
export function javaClassText(value: Value, schema: Schema | null): string {
  return `class ${javaClassOf(value, schema)}`
}

/** JavaScript cannot distinguish `5` from `5.0`, so both count as integers. */
export function isIntegral(value: number | bigint): boolean {
  return typeof value === 'bigint' || Number.isSafeInteger(value)
}

/** Java's ConnectSchema.schemaType. Returns null for dates and decimals. */
export function inferSchemaType(value: NonNullable<Value>): SchemaType | null {
  if (typeof value === 'string') return 'STRING'
  if (typeof value === 'boolean') return 'BOOLEAN'
  if (typeof value === 'bigint' || typeof value === 'number') {
    return isIntegral(value) ? 'INT64' : 'FLOAT64'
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

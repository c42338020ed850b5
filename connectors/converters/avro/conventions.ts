// The property names with which Confluent's AvroData stores Avro details in Connect schemas, and
// the reverse.
import {
  DATE_NAME,
  DECIMAL_NAME,
  TIME_NAME,
  TIMESTAMP_NAME,
  type Schema,
  type SchemaType,
} from '../../../connect/api/index.ts'
import type { AvroType, PrimitiveType } from '../../../platform/registry/formats/avro/index.ts'
import { GENERALIZED_ENUM, GENERALIZED_UNION, PRECISION, scrub } from '../shared-conventions.ts'
import type { AvroSettings } from './avro-settings.ts'

export const NAMESPACE = 'io.confluent.connect.avro'
export const DEFAULT_NAME = `${NAMESPACE}.ConnectDefault`
export const MAP_ENTRY_NAME = `${NAMESPACE}.MapEntry`
export const UNION_NAME = `${NAMESPACE}.Union`

/** Keys in the parameters of a Connect schema. Those that end in a dot are prefixes. */
export const PARAMETERS = {
  enum: `${NAMESPACE}.Enum`,
  generalizedEnum: GENERALIZED_ENUM,
  generalizedUnion: GENERALIZED_UNION,
  recordDoc: `${NAMESPACE}.record.doc`,
  fieldDoc: `${NAMESPACE}.field.doc.`,
  enumDoc: `${NAMESPACE}.enum.doc.`,
  enumDefault: `${NAMESPACE}.enum.default.`,
  /** Marks a default that came from an Avro field, and not from `connect.default`. */
  isFieldDefault: `${NAMESPACE}.field.default`,
  legacyRecordDoc: 'connect.record.doc',
  legacyEnumDoc: 'connect.enum.doc',
  fixedSize: 'connect.fixed.size',
  precision: PRECISION,
} as const

export const DEFAULT_PRECISION = 64

export const AVRO_TYPES = {
  INT8: 'int',
  INT16: 'int',
  INT32: 'int',
  INT64: 'long',
  FLOAT32: 'float',
  FLOAT64: 'double',
  BOOLEAN: 'boolean',
  STRING: 'string',
  BYTES: 'bytes',
  ARRAY: 'array',
  MAP: 'map',
  STRUCT: 'record',
} as const satisfies Record<SchemaType, PrimitiveType['type'] | 'array' | 'map' | 'record'>

/** Avro's logical types by the name of the Connect schema. */
export const LOGICAL_NAMES: ReadonlyMap<string | null, string> = new Map([
  [DECIMAL_NAME, 'decimal'],
  [DATE_NAME, 'date'],
  [TIME_NAME, 'time-millis'],
  [TIMESTAMP_NAME, 'timestamp-millis'],
])

export function logicalNameOf(type: AvroType): string | null {
  const name = type.properties.get('logicalType')
  return typeof name === 'string' ? name.toLowerCase() : null
}

/** Whether the schema is a struct with one field for each branch of a union. */
export function isUnionStruct({ type, name, parameters }: Schema): boolean {
  const isUnion = name === UNION_NAME || parameters?.[PARAMETERS.generalizedUnion] !== undefined
  return type === 'STRUCT' && isUnion
}

/** Any other map becomes an array of key-value records. */
export function isAvroMap({ keySchema }: Schema, settings: AvroSettings): boolean {
  const allowsOptional = settings['allow.optional.map.keys']
  return keySchema.type === 'STRING' && (!keySchema.isOptional || allowsOptional)
}

export function scrubName(name: string, settings: AvroSettings): string {
  return settings['scrub.invalid.names'] ? scrub(name, /^\d/) : name
}

export function scrubFullName(name: string, settings: AvroSettings): string {
  return name
    .split('.')
    .map((part) => scrubName(part, settings))
    .join('.')
}

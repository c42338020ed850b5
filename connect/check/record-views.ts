// Describes records as JSON for a report.
import { parseExactJson, type Json } from '../../src/base/exact-json.ts'
import { javaText } from '../api/data/java-text.ts'
import type { Schema } from '../api/data/schema.ts'
import type { SchemaAndValue } from '../api/data/value.ts'
import type { ConnectRecord } from '../api/plugin-types.ts'
import { JSON_TYPES, JsonWriter } from '../converters/json-writer.ts'
import { simpleName } from '../plugins/plugins.ts'

const WRITER = new JsonWriter({ hasNumericDecimals: true, replacesNull: false })

/** Connect data, or the bytes in a topic. */
export type DataView =
  | {
      /** For example, `{id: int64, name: string?}`. Null for schemaless data. */
      readonly schema: string | null
      readonly data: Json
    }
  | { readonly text: string }
  /** `decoded` is what the source's converter reads from the bytes. */
  | { readonly hex: string; readonly decoded?: Json }

export interface RecordView {
  readonly topic: string
  readonly partition: number | null
  readonly timestamp: number | null
  readonly key: DataView | null
  readonly value: DataView | null
  readonly headers: readonly { readonly name: string; readonly value: DataView | null }[]
}

export interface StoredRecord {
  readonly topic: string
  readonly partition: number | null
  readonly timestampMs: number | null
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly { readonly key: string; readonly value: Buffer | null }[]
}

export function viewRecord(record: ConnectRecord): RecordView {
  return {
    topic: record.topic,
    partition: record.kafkaPartition,
    timestamp: record.timestampMs,
    key: viewData({ schema: record.keySchema, value: record.key }),
    value: viewData({ schema: record.valueSchema, value: record.value }),
    headers: record.headers.map((header) => ({ name: header.key, value: viewData(header) })),
  }
}

export function viewStored({
  topic,
  partition,
  timestampMs,
  key,
  value,
  headers,
}: StoredRecord): RecordView {
  return {
    ...{ topic, partition, timestamp: timestampMs },
    key: viewBytes(key),
    value: viewBytes(value),
    headers: headers.map((header) => ({ name: header.key, value: viewBytes(header.value) })),
  }
}

/** Adds the decoded data to the view of a binary key or value. */
export function withDecoded(view: DataView | null, data: SchemaAndValue): DataView | null {
  return view === null || !('hex' in view) ? view : { ...view, decoded: toJson(data) }
}

function viewData(data: SchemaAndValue): DataView | null {
  const { schema, value } = data
  return value === null ? null : { schema: schema && describeSchema(schema), data: toJson(data) }
}

/** A transform may return data that does not match its schema. The converter then reports that. */
function toJson({ schema, value }: SchemaAndValue): Json {
  try {
    return parseExactJson(WRITER.value(schema, value), true)
  } catch {
    return javaText(value, schema)
  }
}

function viewBytes(bytes: Buffer | null): DataView | null {
  if (bytes === null) return null
  const text = bytes.toString()
  return /[^\P{Cc}\t\n\r]|\uFFFD/u.test(text) ? { hex: bytes.toString('hex') } : { text }
}

function describeSchema(schema: Schema): string {
  return describeType(schema) + (schema.isOptional ? '?' : '')
}

function describeType(schema: Schema): string {
  const { type, name, fields } = schema
  if (type === 'STRUCT') {
    return `{${fields.map((field) => `${field.name}: ${describeSchema(field.schema)}`).join(', ')}}`
  }
  if (type === 'ARRAY') return `[${describeSchema(schema.valueSchema)}]`
  if (type !== 'MAP') return name === null ? JSON_TYPES[type] : simpleName(name)
  return `map<${describeSchema(schema.keySchema)}, ${describeSchema(schema.valueSchema)}>`
}

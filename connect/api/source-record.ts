import type { SourceRecord } from './plugin-types.ts'
import type { Schema } from './data/schema.ts'
import { Struct } from './data/struct.ts'
import type { Value } from './data/value.ts'

/** The argument of `sourceRecord`. */
export type NewSourceRecord = Pick<
  SourceRecord,
  'topic' | 'value' | 'sourcePartition' | 'sourceOffset'
> &
  Partial<SourceRecord>

/**
 * Creates a record for `poll` to return. By default it has no key, headers, partition or timestamp.
 * A `Struct` key or value supplies its own schema; other values are schemaless.
 */
export function sourceRecord(fields: NewSourceRecord): SourceRecord {
  const { key = null, value, kafkaPartition = null, timestampMs = null, headers = [] } = fields
  // V8 copies an object much faster at the start of a literal.
  return {
    ...fields,
    kafkaPartition,
    timestampMs,
    headers,
    key,
    keySchema: fields.keySchema ?? schemaOf(key),
    valueSchema: fields.valueSchema ?? schemaOf(value),
  }
}

function schemaOf(value: Value): Schema | null {
  return value instanceof Struct ? value.schema : null
}

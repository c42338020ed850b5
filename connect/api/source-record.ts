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
export function sourceRecord(given: NewSourceRecord): SourceRecord {
  const { key = null, value } = given
  return {
    kafkaPartition: null,
    timestampMs: null,
    headers: [],
    ...given,
    key,
    keySchema: given.keySchema ?? schemaOf(key),
    valueSchema: given.valueSchema ?? schemaOf(value),
  }
}

function schemaOf(value: Value): Schema | null {
  return value instanceof Struct ? value.schema : null
}

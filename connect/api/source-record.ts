import type { SourceRecord } from './plugin-types.ts'
import type { Schema } from './data/schema.ts'
import { Struct } from './data/struct.ts'
import type { Value } from './data/value.ts'

/** What a source has to say of a record; the rest may be left out. */
export type NewSourceRecord = Pick<
  SourceRecord,
  'topic' | 'value' | 'sourcePartition' | 'sourceOffset'
> &
  Partial<SourceRecord>

/** A record for `poll` to return: no key, no headers, and the schemas of structs, unless others are given. */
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

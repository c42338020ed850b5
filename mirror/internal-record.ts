import { BYTES_SCHEMA } from '../connect/api/data/schema.ts'
import type { SourceMap, SourceRecord } from '../connect/api/plugin-types.ts'
import { sourceRecord } from '../connect/api/source-record.ts'
import type { EncodedRecord } from './records.ts'

/** Wraps a checkpoint or heartbeat for the worker. Neither has a position to resume from. */
export function internalRecord(
  topic: string,
  sourcePartition: SourceMap,
  encoded: EncodedRecord,
  timestampMs: number,
): SourceRecord {
  return sourceRecord({
    ...encoded,
    topic,
    kafkaPartition: 0,
    keySchema: BYTES_SCHEMA,
    valueSchema: BYTES_SCHEMA,
    timestampMs,
    sourcePartition,
    sourceOffset: { offset: 0 },
  })
}

import { jsonText } from '../../src/base/exact-json.ts'
import type { SchemaAndValue } from '../api/data/value.ts'
import type { SourceRecord } from '../api/plugin-types.ts'
import type { Assume, PreviewSample } from '../api/preview.ts'
import type { CheckedConnector } from './checked-connector.ts'
import { formatOf, type RecordSide } from './converter-formats.ts'
import type { OfflineTask } from './offline-task.ts'
import type { StoredRecord } from './record-views.ts'
import {
  isChangeEvent,
  payloadOf,
  reportInference,
  toBytes,
  toData,
  toDocumentKey,
  type SampleRecord,
} from './sample-records.ts'
import { isStub } from './stub-plugins.ts'

export interface SourceInput extends PreviewSample {
  /** Whether the sample is a finished record, such as a tombstone or a change event, and not a row. */
  readonly isEmitted: boolean
}

export function toPreviewSample(
  { plugin }: CheckedConnector,
  sample: SampleRecord,
  topic: string,
  assume?: Assume,
): SourceInput {
  const value = payloadOf(sample.value)
  const isEvent =
    !sample.isGenerated && plugin.className.startsWith('io.debezium.') && isChangeEvent(value)
  const isEmitted = value === null || isEvent
  const isOfDocument = isEmitted && plugin.className.startsWith('io.debezium.connector.mongodb.')
  const key = isOfDocument ? toDocumentKey(sample) : sample.key
  if (key !== sample.key)
    assume?.(
      `the key is ${jsonText(key)}`,
      sample.key === null ? 'the sample has no key' : undefined,
    )

  const data: Partial<Record<RecordSide, SchemaAndValue>> = {}

  return {
    topic,
    isEmitted,
    assume,
    isGenerated: sample.isGenerated,
    timestampMs: sample.timestampMs,
    // Conversion is lazy, because a document with a mixed array has no schema, and needs none.
    get key() {
      reportInference(key, 'key', assume)
      return (data.key ??= toData(key, schemaName(topic, 'key')))
    },
    get value() {
      reportInference(sample.value, 'value', assume)
      return (data.value ??= toData(sample.value, schemaName(topic, 'value')))
    },
    json: { key: payloadOf(key), value },
    bytes: { key: toBytes(key, false), value: toBytes(sample.value, false) },
  }
}

/** Adds the partition and the headers that the user gave. */
export function withSampleMetadata(record: SourceRecord, sample: SampleRecord): SourceRecord {
  if (sample.partition === null && sample.headers.length === 0) return record

  const headers = sample.headers.map(([key, json]) => ({ key, ...toData(json, 'Header') }))
  return {
    ...record,
    kafkaPartition: sample.partition ?? record.kafkaPartition,
    headers: [...record.headers, ...headers],
  }
}

/** Serializes the sample as a producer would for this sink. Rejects if the sample is invalid. */
export async function serializeSample(
  task: OfflineTask,
  sample: SampleRecord,
  topic: string,
  assume?: Assume,
): Promise<StoredRecord> {
  const bytesOf = async (side: RecordSide): Promise<Buffer | null> => {
    const converter = task.connector.converters[`${side}.converter`]
    const format = formatOf(converter)
    // A user's JSON is the content of the topic, with or without the schema that the sink expects.
    const isJson = format === 'json' || (format === 'json-envelope' && !sample.isGenerated)
    const isText = isJson || format === 'string' || format === 'bytes'
    if (isText || converter.plugin === null || isStub(converter.plugin)) {
      return toBytes(sample[side], isJson)
    }

    const isNumber = format === 'number'
    const json = isNumber && sample.isGenerated ? 1 : sample[side]
    const { schema, value } = toData(json, schemaName(topic, side))
    if (!isNumber) reportInference(json, side, assume)
    // An inferred INT64 would not suit the other number converters.
    return await task.serialize(side, topic, { schema: isNumber ? null : schema, value })
  }

  const headers = sample.headers.map(([key, json]) => ({ key, value: toBytes(json, false) }))
  return { ...sample, topic, key: await bytesOf('key'), value: await bytesOf('value'), headers }
}

/** Returns a schema name that Avro and Protobuf accept. */
function schemaName(topic: string, side: RecordSide): string {
  const name = topic.replaceAll(/[^\w.]/g, '_').replaceAll(/(?<=^|\.)(?=[\d.]|$)/g, '_')
  return side === 'key' ? `${name}.Key` : name
}

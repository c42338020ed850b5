// Previews a source whose record code cannot run offline, by emitting the sample unchanged.
import { splitList } from '../../src/base/split-list.ts'
import { optionalSchema } from '../api/data/schema.ts'
import type { SchemaAndValue } from '../api/data/value.ts'
import type { PreviewRecord, PreviewSample, SourcePreview } from '../api/preview.ts'
import { sourceRecord } from '../api/source-record.ts'
import type { CheckedConnector } from './checked-connector.ts'
import { formatOf, type RecordSide } from './converter-formats.ts'

export const DEFAULT_TOPIC = 'sample'

export function createFallbackPreview(source: CheckedConnector): SourcePreview {
  const topics = splitList(source.properties.topic ?? source.properties['kafka.topic'])
  const inputs = topics.length > 0 ? topics : [DEFAULT_TOPIC]

  return {
    needsServer: [],
    inputs: () => inputs.map((topic) => ({ topic, isAssumed: true })),
    emit: (sample) => [emitUnchanged(source, sample)],
  }
}

export function emitUnchanged(
  { transforms, converters }: CheckedConnector,
  sample: PreviewSample,
): PreviewRecord {
  // A source that works with ByteArrayConverter and no transform can only emit bytes.
  const dataOf = (side: RecordSide): SchemaAndValue =>
    transforms.length === 0 && formatOf(converters[`${side}.converter`]) === 'bytes'
      ? { schema: optionalSchema('BYTES'), value: sample.bytes?.[side] ?? null }
      : sample[side]
  const key = dataOf('key')
  const value = dataOf('value')
  sample.assume?.('the connector emits the sample as it is, whatever its own settings are')

  const record = sourceRecord({
    topic: sample.topic,
    timestampMs: sample.timestampMs,
    sourcePartition: {},
    sourceOffset: {},
    key: key.value,
    keySchema: key.schema,
    value: value.value,
    valueSchema: value.schema,
  })
  return { kind: value.value === null ? 'tombstone' : 'data', record }
}

import type { ProducerHeader } from '../../../src/client/index.ts'
import type { SourceRecord } from '../../api/plugin-types.ts'
import { jsonText } from '../../../src/base/exact-json.ts'
import { getNumberHint, inheritFloatHints } from '../../api/data/float-hints.ts'
import type { Schema } from '../../api/data/schema.ts'
import type { Value } from '../../api/data/value.ts'
import type { RecordDescriber } from '../errors/error-operator.ts'
import { isPromise } from '../../api/maybe-promise.ts'
import { assignLater, type ProcessingStage } from '../stages.ts'
import type { TaskOptions } from '../task-options.ts'

/** A source record as it passes through the transforms and converters. */
export interface SourceWork {
  record: SourceRecord
  headers: readonly ProducerHeader[]
  key: Buffer | null
  value: Buffer | null
}

const BYTE_ARRAY_CONVERTER = 'org.apache.kafka.connect.converters.ByteArrayConverter'
const NO_HEADERS: readonly ProducerHeader[] = []

export function sourceWork(record: SourceRecord): SourceWork {
  return { record, headers: NO_HEADERS, key: null, value: null }
}

export const sourceDescriber: RecordDescriber<SourceWork> = {
  describe: ({ record }) =>
    `source record is {sourcePartition=${jsonText(record.sourcePartition)}, sourceOffset=${jsonText(record.sourceOffset)}, topic='${record.topic}'}`,
  raw: () => null,
}

/** Whether the stages leave a key and value of bytes unchanged, as they do in MirrorMaker. */
export function keepsBytes({
  transforms,
  keyConverter,
  valueConverter,
}: Pick<TaskOptions, 'transforms' | 'keyConverter' | 'valueConverter'>): boolean {
  return (
    transforms.length === 0 &&
    keyConverter.className === BYTE_ARRAY_CONVERTER &&
    valueConverter.className === BYTE_ARRAY_CONVERTER
  )
}

/** Has the effect of stages that `keepsBytes`. Returns false if the record needs the stages. */
export function takeBytes(work: SourceWork): boolean {
  const { keySchema, key, valueSchema, value, headers } = work.record
  if (headers.length > 0 || !isBytes(keySchema, key) || !isBytes(valueSchema, value)) return false
  work.key = key
  work.value = value
  return true
}

function isBytes(schema: Schema | null, value: Value): value is Buffer | null {
  return schema?.type === 'BYTES' && (value === null || value instanceof Buffer)
}

/** Returns the stages in Kafka's order: transforms, then header, key and value converters. */
export function sourceStages(
  options: Pick<TaskOptions, 'transforms' | 'keyConverter' | 'valueConverter' | 'headerConverter'>,
): readonly ProcessingStage<SourceWork>[] {
  const { keyConverter, valueConverter, headerConverter } = options
  const transforms = options.transforms.map(
    ({ className, instance: it }): ProcessingStage<SourceWork> => ({
      name: 'TRANSFORMATION',
      className,
      apply: (work) => {
        const changed = it.apply(work.record)
        if (changed === null) return false
        inheritFloatHints(work.record, changed)
        work.record = changed
        return true
      },
    }),
  )
  return [
    ...transforms,
    {
      name: 'HEADER_CONVERTER',
      className: headerConverter.className,
      apply: (work) => {
        const { topic, headers } = work.record
        if (headers.length === 0) return true
        work.headers = headers.map((header) => {
          const { key, schema, value } = header
          const hint = getNumberHint(header, 'value')
          return {
            key,
            value: headerConverter.instance.fromConnectHeader(topic, key, schema, value, hint),
          }
        })
        return true
      },
    },
    {
      name: 'KEY_CONVERTER',
      className: keyConverter.className,
      apply: (work) => {
        const { topic, keySchema, key } = work.record
        const hint = getNumberHint(work.record, 'key')
        const result = keyConverter.instance.fromConnectData(topic, keySchema, key, hint)
        if (isPromise(result)) return assignLater(work, 'key', result)
        work.key = result
        return true
      },
    },
    {
      name: 'VALUE_CONVERTER',
      className: valueConverter.className,
      apply: (work) => {
        const { topic, valueSchema, value } = work.record
        const hint = getNumberHint(work.record, 'value')
        const result = valueConverter.instance.fromConnectData(topic, valueSchema, value, hint)
        if (isPromise(result)) return assignLater(work, 'value', result)
        work.value = result
        return true
      },
    },
  ]
}

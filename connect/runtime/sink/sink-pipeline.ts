import type { ConsumerRecord } from '../../../src/client/index.ts'
import type { SinkRecord } from '../../api/plugin-types.ts'
import { copyFloatHint, inheritFloatHints } from '../../api/data/float-hints.ts'
import { NULL_VALUE, type SchemaAndValue } from '../../api/data/value.ts'
import type { RecordDescriber } from '../errors/error-operator.ts'
import { isPromise } from '../../api/maybe-promise.ts'
import { assignLater, type ProcessingStage } from '../stages.ts'
import type { TaskOptions } from '../task-options.ts'

/** A consumed record as it passes through the converters and transforms. */
export interface SinkWork {
  readonly raw: ConsumerRecord
  key: SchemaAndValue
  value: SchemaAndValue
  headers: SinkRecord['headers']
  /** Set after conversion, and reset to null if a transform drops the record. */
  record: SinkRecord | null
  isConverted: boolean
  /** Whether only `record` refers to its value, so that a transform need not copy a map. */
  ownsValue: boolean
}

const NO_HEADERS: SinkRecord['headers'] = []

export function sinkWork(raw: ConsumerRecord): SinkWork {
  return {
    raw,
    key: NULL_VALUE,
    value: NULL_VALUE,
    headers: NO_HEADERS,
    record: null,
    isConverted: false,
    ownsValue: false,
  }
}

/** Matches Kafka Connect's log format. */
export function describeRaw(raw: ConsumerRecord): string {
  const { topic, partition, offset, timestampMs, timestampType } = raw
  return `consumed record is {topic='${topic}', partition=${partition}, offset=${offset}, timestamp=${timestampMs}, timestampType=${timestampType}}`
}

export const sinkDescriber: RecordDescriber<SinkWork> = {
  describe: ({ raw }) => describeRaw(raw),
  raw: ({ raw }) => raw,
}

/**
 * Returns the stages in Kafka's order: key, value and header converters, then transforms. With
 * `changesInPlace`, a stage may change the value in the record of the stage before it.
 */
export function sinkStages(
  options: Pick<TaskOptions, 'transforms' | 'keyConverter' | 'valueConverter' | 'headerConverter'>,
  changesInPlace = false,
): readonly ProcessingStage<SinkWork>[] {
  const { keyConverter, valueConverter, headerConverter } = options
  const transforms = options.transforms.map(
    ({ className, instance: it }): ProcessingStage<SinkWork> => ({
      name: 'TRANSFORMATION',
      className,
      apply: (work) => {
        const before = work.record ?? assemble(work)
        const staysPrivate = changesInPlace && it.sharesNoValue === true
        work.ownsValue &&= staysPrivate
        work.record = it.apply(before, work.ownsValue)
        if (work.record === null) return false

        work.ownsValue ||= staysPrivate && work.record.value !== before.value
        inheritFloatHints(before, work.record)
        return true
      },
    }),
  )
  return [
    {
      name: 'KEY_CONVERTER',
      className: keyConverter.className,
      apply: (work) => {
        const result = keyConverter.instance.toConnectData(work.raw.topic, work.raw.key)
        if (isPromise(result)) return assignLater(work, 'key', result)
        work.key = result
        return true
      },
    },
    {
      name: 'VALUE_CONVERTER',
      className: valueConverter.className,
      apply: (work) => {
        const result = valueConverter.instance.toConnectData(work.raw.topic, work.raw.value)
        if (isPromise(result)) return assignLater(work, 'value', result)
        work.value = result
        return true
      },
    },
    {
      name: 'HEADER_CONVERTER',
      className: headerConverter.className,
      apply: (work) => {
        const { topic, headers } = work.raw
        if (headers.length > 0) {
          work.headers = headers.map(({ key, value }) => ({
            key,
            ...headerConverter.instance.toConnectHeader(topic, key, value),
          }))
        }
        work.record = assemble(work)
        work.isConverted = true
        work.ownsValue = valueConverter.instance.sharesNoValue === true
        return true
      },
    },
    ...transforms,
  ]
}

function assemble({ raw, key, value, headers }: SinkWork): SinkRecord {
  const record: SinkRecord = {
    topic: raw.topic,
    kafkaPartition: raw.partition,
    keySchema: key.schema,
    key: key.value,
    valueSchema: value.schema,
    value: value.value,
    timestampMs: raw.timestampMs < 0 ? null : raw.timestampMs,
    timestampType: raw.timestampType,
    headers,
    originalTopic: raw.topic,
    originalPartition: raw.partition,
    offset: raw.offset,
  }
  copyFloatHint(key, 'value', record, 'key')
  copyFloatHint(value, 'value', record, 'value')
  return record
}

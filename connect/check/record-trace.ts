// Passes a sample record through the stages of a task, and keeps the result of each stage.
import { messageOf } from '../../src/base/errors.ts'
import { optionalSchema } from '../api/data/schema.ts'
import type { ConnectRecord } from '../api/plugin-types.ts'
import { sourceRecord } from '../api/source-record.ts'
import { sinkStages, sinkWork } from '../runtime/sink/sink-pipeline.ts'
import { sourceStages, sourceWork } from '../runtime/source/source-pipeline.ts'
import { runStages, StageFailure, type Stage } from '../runtime/stages.ts'
import type { TaskPlugins } from '../runtime/task-plugins.ts'
import { simpleName } from '../plugins/plugins.ts'
import type { Aliased, CheckedConnector, Component } from './checked-connector.ts'
import { sinkRequirements, sourceTraits } from './connector-traits.ts'
import {
  describeConverter,
  formatOf,
  requirementsOf,
  shapeOfSample,
  unmetRequirements,
  type Side,
} from './data-shapes.ts'
import {
  viewRecord,
  viewStored,
  withDecoded,
  type DataView,
  type RecordView,
  type StoredRecord,
} from './record-views.ts'
import {
  toBytes,
  toChangeEvent,
  toData,
  toDocumentKey,
  type SampleRecord,
} from './sample-records.ts'
import { isStandIn } from './stand-ins.ts'

export interface TraceStep {
  readonly stage: 'input' | 'converter' | 'transform' | 'connector'
  /** The alias and class of a transform, or the classes of the converters. */
  readonly name: string
  /** `skipped`: a predicate bypassed the transform. Only that and `ok` are followed by a step. */
  readonly outcome: 'ok' | 'skipped' | 'dropped' | 'failed' | 'unchecked'
  /** The record after the step, if the outcome is `ok`. */
  readonly record?: RecordView
  readonly message?: string
}

/** The path of one record through one connector. */
export class RecordTrace {
  readonly steps: TraceStep[] = []
  readonly #connector: CheckedConnector
  readonly #plugins: TaskPlugins

  constructor(connector: CheckedConnector, plugins: TaskPlugins) {
    this.#connector = connector
    this.#plugins = plugins
  }

  /** Resolves to the record that the source writes, if any. Rejects if the sample is invalid. */
  async throughSource(sample: SampleRecord, topic: string): Promise<StoredRecord | null> {
    const { timestampMs } = sample
    const traits = sourceTraits(this.#connector)
    const { plugin, transforms, converters } = this.#connector
    const hasDocuments = plugin.className.includes('.mongodb.')
    const hasDocumentKey = hasDocuments && traits.value === 'envelope'
    const sampleKey = hasDocumentKey ? toDocumentKey(sample) : sample.key
    const dataOf = (side: Side): ReturnType<typeof toData> => {
      const [json, shape] = [side === 'key' ? sampleKey : sample.value, traits[side]]
      const isText = shape === 'string' && json !== null && typeof json !== 'string'
      // An unknown source with ByteArrayConverter can only emit bytes.
      const isRaw =
        shape === 'unknown' &&
        transforms.length === 0 &&
        formatOf(converters[`${side}.converter`]) === 'bytes'
      if (shape === 'bytes' || isRaw)
        return { schema: optionalSchema('BYTES'), value: toBytes(json, false) }
      if (isText) return toData(String(toBytes(json, true)), '')
      const data =
        shape === 'envelope' ? toChangeEvent(json, { topic, timestampMs, hasDocuments }) : json
      return toData(data, schemaName(topic, side))
    }
    const [key, value] = [dataOf('key'), dataOf('value')]
    const work = sourceWork(
      sourceRecord({
        ...{
          topic,
          kafkaPartition: sample.partition,
          timestampMs,
          sourcePartition: {},
          sourceOffset: {},
        },
        ...{ key: key.value, keySchema: key.schema, value: value.value, valueSchema: value.schema },
        headers: sample.headers.map(([name, json]) => ({ key: name, ...toData(json, 'Header') })),
      }),
    )
    this.#add('input', 'from the connector', viewRecord(work.record))
    const stages = sourceStages(this.#plugins)
    if (!(await this.#transform(stages, work)) || !(await this.#convert(stages, work))) return null
    const { record } = work
    const headers = work.headers.map((header) => ({
      key: header.key,
      value: header.value === null ? null : Buffer.from(header.value),
    }))
    const stored = {
      ...record,
      partition: record.kafkaPartition,
      key: work.key,
      value: work.value,
      headers,
    }
    const view = viewStored(stored)
    const decode = async (side: Side): Promise<DataView | null> =>
      formatOf(this.#connector.converters[`${side}.converter`]).startsWith('json')
        ? view[side]
        : withDecoded(
            view[side],
            await this.#plugins[`${side}Converter`].instance.toConnectData(
              stored.topic,
              stored[side],
            ),
          )
    this.#add('converter', this.#converterNames(), {
      ...view,
      key: await decode('key'),
      value: await decode('value'),
    })
    return stored
  }

  /** Resolves to the sample as a producer would write it for this sink. Rejects if it is invalid. */
  async serialize(sample: SampleRecord, topic: string): Promise<StoredRecord> {
    const bytesOf = async (side: Side): Promise<Buffer | null> => {
      const converter = this.#connector.converters[`${side}.converter`]
      const format = formatOf(converter)
      const isText = format.startsWith('json') || format === 'string' || format === 'bytes'
      if (isText || converter.plugin === null || isStandIn(converter.plugin)) {
        return toBytes(sample[side], format.startsWith('json'))
      }
      const { schema, value } = toData(sample[side], schemaName(topic, side))
      // An inferred INT64 would not suit the other number converters.
      const { instance } = this.#plugins[`${side}Converter`]
      return await instance.fromConnectData(topic, format === 'number' ? null : schema, value)
    }
    const headers = sample.headers.map(([key, json]) => ({ key, value: toBytes(json, false) }))
    return { ...sample, topic, key: await bytesOf('key'), value: await bytesOf('value'), headers }
  }

  async throughSink(stored: StoredRecord): Promise<void> {
    this.#add('input', 'from the topic', viewStored(stored))
    const work = sinkWork({
      ...stored,
      partition: stored.partition ?? 0,
      timestampMs: stored.timestampMs ?? -1,
      ...{ offset: 0, leaderEpoch: 0, timestampType: 'CreateTime' },
    })
    const stages = sinkStages(this.#plugins)
    if (!(await this.#convert(stages, work)) || work.record === null) return
    this.#add('converter', this.#converterNames(), viewRecord(work.record))
    if (await this.#transform(stages, work)) this.#deliver(work.record)
  }

  async #convert<Work>(stages: readonly Stage<Work>[], work: Work): Promise<boolean> {
    const { converters } = this.#connector
    for (const stage of stages.filter(({ name }) => name !== 'TRANSFORMATION')) {
      const converter = converters[stage.name.toLowerCase().replace('_', '.') as 'key.converter']
      const outcome = await runStages([stage], work)
      if (!(outcome instanceof StageFailure)) continue
      const name = `${converter.setting} (${describeConverter(this.#connector, converter)})`
      return this.#fail('converter', name, [converter], outcome.error)
    }
    return true
  }

  async #transform<Work extends { readonly record: ConnectRecord | null }>(
    stages: readonly Stage<Work>[],
    work: Work,
  ): Promise<boolean> {
    const { transforms, predicates, findings } = this.#connector
    const own = stages.filter(({ name }) => name === 'TRANSFORMATION')
    for (const [index, transform] of transforms.entries()) {
      const name = `${transform.alias} (${simpleName(transform.plugin?.className ?? '')})`
      const predicate = predicates.find(
        ({ alias }) => alias === transform.settings.predicate?.trim(),
      )
      const before = work.record
      const outcome = await runStages(own.slice(index, index + 1), work)
      if (outcome instanceof StageFailure) {
        return this.#fail(
          'transform',
          name,
          predicate ? [transform, predicate] : [transform],
          outcome.error,
        )
      }
      if (!outcome || work.record === null) {
        this.steps.push({ stage: 'transform', name, outcome: 'dropped' })
        return false
      }
      const message =
        predicate && before === work.record ? whySkipped(transform, predicate, before) : null
      if (message !== null) {
        this.steps.push({ stage: 'transform', name, outcome: 'skipped', message })
        continue
      }
      this.#add('transform', name, viewRecord(work.record))
      // Debezium's transforms pass on a record that they do not recognize.
      const [unmet] =
        before === work.record
          ? unmetRequirements(shapeOfSample(before), requirementsOf(transform))
          : []
      if (unmet !== undefined && !findings.has(({ setting }) => setting === transform.setting)) {
        findings.add('doubtful', transform.setting, unmet.message)
      }
    }
    return true
  }

  #deliver(record: ConnectRecord): void {
    const { plugin, findings } = this.#connector
    const unmet = unmetRequirements(shapeOfSample(record), sinkRequirements(this.#connector))
    const problem = unmet.find(({ isDoubtful }) => isDoubtful !== true)
    if (problem === undefined) return
    const { message, setting } = problem
    this.steps.push({
      stage: 'connector',
      name: simpleName(plugin.className),
      outcome: 'failed',
      message,
    })
    if (!findings.has(({ kind }) => kind === 'mismatch'))
      findings.add('record-fails', setting, message)
  }

  #add(stage: TraceStep['stage'], name: string, record: RecordView): void {
    this.steps.push({ stage, name, outcome: 'ok', record })
  }

  #fail(
    stage: TraceStep['stage'],
    name: string,
    involved: readonly Component[],
    error: Error,
  ): false {
    const { findings, redactor } = this.#connector
    const cause = error.message.endsWith(': ') ? messageOf(error.cause) : ''
    const reason = redactor.redact(error.message + cause)
    if (involved.some(({ plugin }) => plugin !== null && isStandIn(plugin))) {
      this.steps.push({ stage, name, outcome: 'unchecked', message: reason })
      return false
    }
    const message = `${reason.replace(/\.$/, '')}; ${consequenceOf(this.#connector)}`
    this.steps.push({ stage, name, outcome: 'failed', message })
    findings.add(
      'record-fails',
      involved[0]?.setting ?? null,
      `the sample record fails in ${name}: ${message}`,
    )
    return false
  }

  #converterNames(): string {
    const { converters } = this.#connector
    const [key, value] = [converters['key.converter'], converters['value.converter']].map((each) =>
      describeConverter(this.#connector, each),
    )
    return key === value ? `${value}` : `key: ${key}, value: ${value}`
  }
}

/** Returns null if the predicate selected the record, and the transform left it unchanged. */
function whySkipped(
  { settings }: Aliased,
  { alias, plugin, settings: own }: Aliased,
  record: ConnectRecord,
): string | null {
  if (plugin?.kind !== 'predicate') return null
  const isNegated = settings.negate?.trim().toLowerCase() === 'true'
  const predicate = plugin.create(own)
  const result = predicate.test(record)
  predicate.close?.()
  if (result !== isNegated) return null
  return `the predicate "${alias}" is ${result}${isNegated ? ', and negate is set' : ''}`
}

function consequenceOf({ plugin, properties }: CheckedConnector): string {
  if (properties['errors.tolerance']?.trim() !== 'all') return 'the task fails'
  const topic =
    plugin.kind === 'sink' ? (properties['errors.deadletterqueue.topic.name'] ?? '').trim() : ''
  return topic === ''
    ? 'the record is skipped'
    : `the record goes to the dead letter queue ${topic}`
}

/** A name that Avro and Protobuf accept. */
function schemaName(topic: string, side: Side): string {
  const name = topic.replaceAll(/[^\w.]/g, '_').replaceAll(/(?<=^|\.)(?=[\d.]|$)/g, '_')
  return side === 'key' ? `${name}.Key` : name
}

import type { ConsumerRecord } from '../../../src/client/index.ts'
import type { ErrantRecordReporter, SinkRecord } from '../../api/plugin-types.ts'
import { ConnectError } from '../../api/errors.ts'
import type { ErrorOperator } from './error-operator.ts'
import { describeRaw } from '../sink/sink-pipeline.ts'
import type { TaskOptions } from '../task-options.ts'

const SINK_TASK = 'org.apache.kafka.connect.sink.SinkTask'

/**
 * The errant record reporter for sink tasks (KIP-610). It remembers a record's original bytes for
 * as long as the task holds the record. Records that the task created are serialized instead.
 */
export class ErrantRecords implements ErrantRecordReporter {
  readonly #operator: ErrorOperator
  readonly #converters: Pick<TaskOptions, 'keyConverter' | 'valueConverter' | 'headerConverter'>
  readonly #originals = new WeakMap<SinkRecord, ConsumerRecord>()
  #failure: Error | null = null

  constructor(
    operator: ErrorOperator,
    converters: Pick<TaskOptions, 'keyConverter' | 'valueConverter' | 'headerConverter'>,
  ) {
    this.#operator = operator
    this.#converters = converters
  }

  /** A lost or untolerated report. It fails the task, so that offsets never pass the record. */
  get failure(): Error | null {
    return this.#failure
  }

  track(record: SinkRecord, raw: ConsumerRecord): void {
    this.#originals.set(record, raw)
  }

  report(record: SinkRecord, error: Error): Promise<void> {
    const raw = this.#originals.get(record) ?? this.#serialize(record)
    const reported = this.#operator.report({
      stage: 'TASK_PUT',
      className: SINK_TASK,
      error,
      raw,
      describe: () => describeRaw(raw),
    })
    // The task may ignore the promise.
    reported?.catch((lost: unknown) => {
      const text = 'Failed to write a record to the dead letter queue'
      this.#failure ??= new ConnectError(text, { cause: lost })
    })
    if (!this.#operator.toleratesAll) {
      this.#failure = new ConnectError(
        `Tolerance exceeded in error handler: stage TASK_PUT: ${error.message}`,
        { cause: error },
      )
      throw this.#failure
    }
    return reported ?? Promise.resolve()
  }

  #serialize(record: SinkRecord): ConsumerRecord {
    const { keyConverter, valueConverter, headerConverter } = this.#converters
    const { topic, keySchema, key, valueSchema, value } = record
    return {
      topic,
      partition: record.kafkaPartition ?? record.originalPartition,
      offset: record.offset,
      timestampMs: record.timestampMs ?? -1,
      timestampType: record.timestampType,
      leaderEpoch: -1,
      key: keyConverter.instance.fromConnectData(topic, keySchema, key),
      value: valueConverter.instance.fromConnectData(topic, valueSchema, value),
      headers: record.headers.map((header) => ({
        key: header.key,
        value: headerConverter.instance.fromConnectHeader(
          topic,
          header.key,
          header.schema,
          header.value,
        ),
      })),
    }
  }
}

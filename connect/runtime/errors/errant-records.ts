import type { ConsumerRecord } from '../../../src/client/index.ts'
import type { ErrantRecordReporter, SinkRecord } from '../../api/plugin-types.ts'
import { ConnectError } from '../../api/errors.ts'
import type { ErrorOperator } from './error-operator.ts'
import { describeRaw } from '../sink/sink-pipeline.ts'
import type { TaskOptions } from '../task-options.ts'

const SINK_TASK = 'org.apache.kafka.connect.sink.SinkTask'

/**
 * Reports of records that the task itself found unusable (KIP-610). It remembers which bytes a record came from as long
 * as the task holds the record; one that the task made itself is converted back.
 */
export class ErrantRecords implements ErrantRecordReporter {
  readonly #operator: ErrorOperator
  readonly #converters: Pick<TaskOptions, 'keyConverter' | 'valueConverter' | 'headerConverter'>
  readonly #raws = new WeakMap<SinkRecord, ConsumerRecord>()
  #failure: Error | null = null

  constructor(
    operator: ErrorOperator,
    converters: Pick<TaskOptions, 'keyConverter' | 'valueConverter' | 'headerConverter'>,
  ) {
    this.#operator = operator
    this.#converters = converters
  }

  /**
   * What fails the task although its put went well: a report when errors are not tolerated, or one that was lost. The offsets
   * of the task must not pass that record.
   */
  get failure(): Error | null {
    return this.#failure
  }

  /** A record that the task gets. */
  note(record: SinkRecord, raw: ConsumerRecord): void {
    this.#raws.set(record, raw)
  }

  report(record: SinkRecord, error: Error): Promise<void> {
    const raw = this.#raws.get(record) ?? this.#converted(record)
    const reported = this.#operator.report({
      stage: 'TASK_PUT',
      className: SINK_TASK,
      error,
      raw,
      describe: () => describeRaw(raw),
    })
    // The task may leave the promise alone.
    reported?.catch((lost: unknown) => {
      const text = 'a record did not get into the dead letter queue'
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

  #converted(record: SinkRecord): ConsumerRecord {
    const { keyConverter, valueConverter, headerConverter } = this.#converters
    const { topic, keySchema, key, valueSchema, value } = record
    return {
      topic,
      partition: record.kafkaPartition ?? record.originalPartition,
      offset: record.offset,
      timestampMs: record.timestampMs ?? -1,
      timestampType: record.timestampType,
      leaderEpoch: -1,
      key: keyConverter.it.fromConnectData(topic, keySchema, key),
      value: valueConverter.it.fromConnectData(topic, valueSchema, value),
      headers: record.headers.map((header) => ({
        key: header.key,
        value: headerConverter.it.fromConnectHeader(topic, header.key, header.schema, header.value),
      })),
    }
  }
}

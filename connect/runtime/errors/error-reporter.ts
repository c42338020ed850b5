import type { ConsumerRecord } from '../../../src/client/index.ts'
import type { Voice } from '../../common/worker-event.ts'
import type { TaskMetrics } from '../metrics/task-metrics.ts'
import type { StageName } from '../stages.ts'

/** A step that went wrong with a record. */
export interface RecordFailure {
  readonly stage: StageName
  /** Class that did the work. */
  readonly className: string
  readonly error: Error
  /** The record as it was consumed; null in a source. */
  readonly raw: ConsumerRecord | null
  /** The record, for people: `consumed record is {topic='t', ...}`. */
  readonly describe: () => string
}

/** Gets to know of records that a task could not use. */
export interface ErrorReporter {
  /** Null: done. Else it resolves when the report is safe, and rejects when it is lost. */
  report(failure: RecordFailure): Promise<void> | null
}

/** Tells failures as events, in the words of Kafka Connect's log (`errors.log.enable`). */
export class ErrorLog implements ErrorReporter {
  readonly #voice: Voice
  readonly #metrics: TaskMetrics
  readonly #task: string
  readonly #showsRecords: boolean

  /** `showsRecords`: `errors.log.include.messages` */
  constructor(options: {
    readonly voice: Voice
    readonly metrics: TaskMetrics
    /** `connector-0` */
    readonly task: string
    readonly showsRecords: boolean
  }) {
    this.#voice = options.voice
    this.#metrics = options.metrics
    this.#task = options.task
    this.#showsRecords = options.showsRecords
  }

  report({ stage, className, error, describe }: RecordFailure): null {
    const record = this.#showsRecords ? `, where ${describe()}` : ''
    const text = `Error encountered in task ${this.#task}. Executing stage '${stage}' with class '${className}'${record}. ${error.message}`
    this.#voice.tell('record.failed', 'error', text)
    this.#metrics.count('total-errors-logged')
    return null
  }
}

import type { ConsumerRecord } from '../../../src/client/index.ts'
import type { WorkerLogger } from '../../common/worker-event.ts'
import type { TaskMetrics } from '../metrics/task-metrics.ts'
import type { StageName } from '../stages.ts'

export interface RecordFailure {
  readonly stage: StageName
  /** The class of the plugin that failed. */
  readonly className: string
  readonly error: Error
  /** The consumed record, or null in a source task. */
  readonly raw: ConsumerRecord | null
  /** Describes the record for the log: `consumed record is {topic='t', ...}`. */
  readonly describe: () => string
}

export interface ErrorReporter {
  /** Returns null if the report is complete, or else a promise that settles with its write. */
  report(failure: RecordFailure): Promise<void> | null
}

/** Logs failed records in Kafka Connect's wording (`errors.log.enable`). */
export class ErrorLog implements ErrorReporter {
  readonly #log: WorkerLogger
  readonly #metrics: TaskMetrics
  readonly #task: string
  readonly #showsRecords: boolean

  constructor(options: {
    readonly log: WorkerLogger
    readonly metrics: TaskMetrics
    /** The task name, such as `connector-0`. */
    readonly task: string
    readonly showsRecords: boolean
  }) {
    this.#log = options.log
    this.#metrics = options.metrics
    this.#task = options.task
    this.#showsRecords = options.showsRecords
  }

  report({ stage, className, error, describe }: RecordFailure): null {
    const record = this.#showsRecords ? `, where ${describe()}` : ''
    const text = `Error encountered in task ${this.#task}. Executing stage '${stage}' with class '${className}'${record}. ${error.message}`
    this.#log.emit('record.failed', 'error', text)
    this.#metrics.count('total-errors-logged')
    return null
  }
}

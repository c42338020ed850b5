import { hasErrorCode, messageOf } from '../../../src/base/errors.ts'
import { type ProducerHeader } from '../../../src/client/index.ts'
import { ConnectError } from '../../api/errors.ts'
import type { TaskId } from '../../common/task-id.ts'
import type { WorkerLogger } from '../../common/worker-event.ts'
import type { ErrorReporter, RecordFailure } from './error-reporter.ts'
import { javaClassOf, type TraceOf } from './failure-trace.ts'
import type { ConnectAdmin, ConnectProducer } from '../kafka-clients.ts'
import type { TaskMetrics } from '../metrics/task-metrics.ts'
import type { Redactor } from '../../../src/base/redaction.ts'

const PREFIX = '__connect.errors.'
const CLOSE_MS = 30_000

/** The `errors.deadletterqueue.*` settings of a sink. */
export interface DeadLetterSettings {
  readonly topic: string
  readonly replicationFactor: number
  readonly hasContextHeaders: boolean
}

export interface DeadLetterQueueOptions {
  readonly settings: DeadLetterSettings
  readonly id: TaskId
  readonly producer: ConnectProducer
  /** Creates a short-lived admin client for checking and creating the topic. */
  readonly admin: () => ConnectAdmin
  readonly traceOf: TraceOf
  readonly redactor: Redactor
  readonly log: WorkerLogger
  readonly metrics: TaskMetrics
}

/** Writes a sink's failed records, as consumed, with optional error headers (KIP-298). */
export class DeadLetterQueue implements ErrorReporter {
  readonly #options: DeadLetterQueueOptions

  constructor(options: DeadLetterQueueOptions) {
    this.#options = options
  }

  /** Creates the topic with one partition if it is missing. Rejects with `ConnectError`. */
  async open(): Promise<void> {
    const { topic: name, replicationFactor } = this.#options.settings
    const admin = this.#options.admin()
    try {
      if (await isMissing(admin, name)) {
        await admin.createTopics([{ name, partitions: 1, replicationFactor }])
      }
    } catch (error) {
      if (hasErrorCode(error, 'TOPIC_ALREADY_EXISTS')) return
      const text = `Could not initialize dead letter queue with topic=${name}`
      throw new ConnectError(text, { cause: error })
    } finally {
      await admin.close()
    }
  }

  report(failure: RecordFailure): Promise<void> | null {
    const { settings, producer, metrics, log } = this.#options
    const { raw } = failure
    metrics.count('deadletterqueue-produce-requests')
    if (raw === null) {
      metrics.count('deadletterqueue-produce-failures')
      return null
    }
    const { key, value, headers, timestampMs } = raw
    const context = settings.hasContextHeaders ? this.#context(failure) : []
    const isFree = ({ key: name }: ProducerHeader): boolean =>
      headers.every((header) => header.key !== name)
    return new Promise((resolve, reject) => {
      producer.produce(
        {
          topic: settings.topic,
          key,
          value,
          headers: [...headers, ...context.filter(isFree)],
          ...(timestampMs < 0 ? {} : { timestampMs }),
        },
        (error) => {
          if (error === null) return resolve()
          metrics.count('deadletterqueue-produce-failures')
          const text = `Could not produce message to dead letter queue. topic=${settings.topic}`
          log.emit('warning', 'error', `${text}: ${messageOf(error)}`)
          reject(error)
        },
      )
    })
  }

  /** Waits for in-flight records unless the task was cancelled. */
  close(isCancelled: boolean): Promise<void> {
    return this.#options.producer.close({ timeoutMs: isCancelled ? 0 : CLOSE_MS })
  }

  #context({ stage, className, error, raw }: RecordFailure): readonly ProducerHeader[] {
    const { id, traceOf, redactor } = this.#options
    const values = {
      topic: raw?.topic ?? '',
      partition: String(raw?.partition ?? -1),
      offset: String(raw?.offset ?? -1),
      'connector.name': id.connector,
      'task.id': String(id.task),
      stage,
      'class.name': className,
      'exception.class.name': javaClassOf(error),
      'exception.message': redactor.redact(error.message),
      'exception.stacktrace': redactor.redact(traceOf(error)),
    }
    return Object.entries(values).map(([name, value]) => ({ key: `${PREFIX}${name}`, value }))
  }
}

async function isMissing(admin: ConnectAdmin, topic: string): Promise<boolean> {
  try {
    await admin.describeTopics([topic])
    return false
  } catch (error) {
    if (hasErrorCode(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return true
    throw error
  }
}

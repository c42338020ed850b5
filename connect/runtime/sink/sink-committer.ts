import { messageOf } from '../../../src/base/errors.ts'
import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import type { SinkTask, TopicOffset } from '../../api/plugin-types.ts'
import type { ErrantRecords } from '../errors/errant-records.ts'
import type { ErrorOperator } from '../errors/error-operator.ts'
import type { ConnectConsumer } from '../kafka-clients.ts'
import type { SinkTaskMetrics } from '../metrics/task-metrics.ts'
import type { SinkOffsets } from './sink-offsets.ts'
import { settlesWithin } from '../waiting.ts'
import type { WorkerLogger } from '../../common/worker-event.ts'

export interface SinkCommitterOptions {
  readonly task: SinkTask
  readonly consumer: Pick<ConnectConsumer, 'commitAsync' | 'commitSync' | 'seek'>
  readonly offsets: SinkOffsets
  /** A commit waits for pending error reports. */
  readonly operator: Pick<ErrorOperator, 'awaitReports'>
  readonly errant: Pick<ErrantRecords, 'failure'> | null
  readonly metrics: SinkTaskMetrics
  readonly clock: Clock
  readonly log: WorkerLogger
  /** `offset.flush.timeout.ms` */
  readonly timeoutMs: number
}

/** Commits a sink task's offsets: asynchronously while it runs, and synchronously on revocation. */
export class SinkCommitter {
  readonly #options: SinkCommitterOptions
  /** The latest commit's sequence number. Results of older commits are ignored. */
  #sequence = 0
  /** The start time of the commit in progress, or null if there is none. */
  #sinceMs: number | null = null

  constructor(options: SinkCommitterOptions) {
    this.#options = options
  }

  get isRunning(): boolean {
    return this.#sinceMs !== null
  }

  /** Abandons a commit that has exceeded `offset.flush.timeout.ms`, so that the next can start. */
  abandonIfTimedOut(): void {
    const { clock, timeoutMs, log, metrics } = this.#options
    if (this.#sinceMs === null || clock.monoMs() < this.#sinceMs + timeoutMs) return
    log.emit('warning', 'warn', `Offset commit timed out after ${timeoutMs} ms`)
    metrics.commit(false, this.#sinceMs)
    this.#sequence += 1
    this.#sinceMs = null
  }

  /**
   * Starts an asynchronous commit. If `preCommit` or `flush` fails, rewinds to the last committed
   * offsets. Rejects if an errant record could not be reported.
   */
  async commit(): Promise<void> {
    const { task, offsets, log, consumer, clock, metrics } = this.#options
    const startMs = clock.monoMs()
    let wanted: readonly TopicOffset[]
    if (!(await this.#awaitReports())) return metrics.commit(false, startMs)
    try {
      wanted = await preCommit(task, offsets.currentOf(offsets.partitions))
    } catch (error) {
      log.emit(
        'warning',
        'error',
        `Offset commit failed, rewinding to the last committed offsets: ${messageOf(error)}`,
      )
      metrics.commit(false, startMs)
      for (const each of offsets.rewind()) consumer.seek(each, each.offset)
      return
    }
    // A task may also report records while it flushes.
    if (!(await this.#awaitReports())) return metrics.commit(false, startMs)
    const changed = offsets.committable(wanted)
    if (changed.length === 0) return
    this.#sequence += 1
    const sequence = this.#sequence
    this.#sinceMs = clock.monoMs()
    metrics.committing(sequence)
    consumer.commitAsync(changed, (error) => {
      const isLate = sequence !== this.#sequence
      if (error === null || isLate) metrics.committed(isLate)
      if (isLate) return
      metrics.commit(error === null, startMs)
      this.#sinceMs = null
      if (error === null) offsets.markCommitted(changed)
      else
        log.emit(
          'warning',
          'warn',
          `Offset commit failed, retrying at the next commit: ${error.message}`,
        )
    })
  }

  /** Makes the final, synchronous commit for these partitions. Never rejects. */
  async commitFinal(partitions: readonly TopicPartition[]): Promise<void> {
    const { task, offsets, log, consumer, clock, timeoutMs } = this.#options
    this.#sequence += 1
    this.#sinceMs = null
    let problem: string | null = null
    try {
      if (!(await this.#awaitReports())) return
      const changed = offsets.committable(await preCommit(task, offsets.currentOf(partitions)))
      if (!(await this.#awaitReports()) || changed.length === 0) return
      const committed = consumer.commitSync(changed).catch((error: unknown) => {
        problem = messageOf(error)
      })
      if (!(await settlesWithin(clock, timeoutMs, committed))) {
        problem = `timed out after offset.flush.timeout.ms=${timeoutMs}`
      }
      if (problem === null) offsets.markCommitted(changed)
    } catch (error) {
      problem = messageOf(error)
    }
    if (problem !== null) {
      log.emit('warning', 'warn', `Final offset commit failed: ${problem}`)
    }
  }

  /** Waits for pending error reports. Returns false on timeout, and rejects if a report failed. */
  async #awaitReports(): Promise<boolean> {
    const { operator, errant, clock, timeoutMs, log } = this.#options
    if (!(await settlesWithin(clock, timeoutMs, operator.awaitReports()))) {
      const text = `Skipping the offset commit: writes to the dead letter queue did not complete within ${timeoutMs} ms`
      log.emit('warning', 'warn', text)
      return false
    }
    if (errant?.failure) throw errant.failure
    return true
  }
}

async function preCommit(
  task: SinkTask,
  current: readonly TopicOffset[],
): Promise<readonly TopicOffset[]> {
  if (task.preCommit !== undefined) return await task.preCommit(current)
  await task.flush?.(current)
  return current
}

import { messageOf } from '../../../src/base/errors.ts'
import type { SendDone } from '../../../src/client/index.ts'
import type { Clock, Timer } from '../../../src/ports/clock.ts'
import type { SourceRecord, SourceTask, StoredAt } from '../../api/plugin-types.ts'
import { ConnectError } from '../../api/errors.ts'
import type { WorkerLogger } from '../../common/worker-event.ts'
import type { ErrorOperator } from '../errors/error-operator.ts'
import type { SourceTaskMetrics } from '../metrics/task-metrics.ts'
import { OffsetCommitter } from '../offsets/offset-committer.ts'
import type { OffsetStore } from '../../store/offset-store.ts'
import type { SourceDelivery } from './source-delivery.ts'
import type { SourceOutput } from './source-output.ts'
import { sourceDescriber, sourceWork, type SourceWork } from './source-pipeline.ts'
import { SubmittedOffsets, type Submitted } from './submitted-offsets.ts'
import { settlesWithin } from '../waiting.ts'

export interface AtLeastOnceOptions {
  readonly connector: string
  readonly className: string
  readonly task: SourceTask
  readonly output: SourceOutput
  readonly offsets: OffsetStore
  readonly operator: ErrorOperator
  readonly metrics: SourceTaskMetrics
  readonly clock: Clock
  readonly log: WorkerLogger
  /** `offset.flush.interval.ms` */
  readonly commitIntervalMs: number
  /** `offset.flush.timeout.ms` */
  readonly commitTimeoutMs: number
}

/** It must not keep the serialized key, value and headers alive. */
interface SentRecord {
  readonly original: SourceRecord
  /** The result of the transforms. */
  readonly record: SourceRecord
  readonly submitted: Submitted
}

/** Commits an offset only after all earlier records are acknowledged (Java's WorkerSourceTask). */
export class AtLeastOnce implements SourceDelivery {
  readonly transactions = null
  readonly #options: AtLeastOnceOptions
  readonly #submitted: SubmittedOffsets
  readonly #committer: OffsetCommitter
  #failure: Error | null = null
  #isStarted = false
  #isClosed = false
  #timer: Timer | null = null

  constructor(options: AtLeastOnceOptions) {
    const { connector, clock, log, offsets, task, commitTimeoutMs, metrics } = options
    this.#options = options
    this.#submitted = new SubmittedOffsets(connector)
    this.#committer = new OffsetCommitter({
      clock,
      log,
      metrics,
      store: offsets,
      submitted: this.#submitted,
      timeoutMs: commitTimeoutMs,
      afterCommit: () => task.commit?.(),
    })
  }

  get failure(): Error | null {
    return this.#failure
  }

  prepare(): Promise<void> {
    return Promise.resolve()
  }

  enter(): void {
    if (this.#isStarted) return
    this.#isStarted = true
    this.#armCommit()
  }

  send(original: SourceRecord, work: SourceWork): null {
    const { sourcePartition, sourceOffset } = original
    const submitted = this.#submitted.add(sourcePartition, sourceOffset)
    this.#options.output.produce(work, this.#onSent, { original, record: work.record, submitted })
    return null
  }

  drop(original: SourceRecord): null {
    this.#commitRecord(original, null)
    return null
  }

  endBatch(): null {
    return null
  }

  pause(): Promise<void> {
    return Promise.resolve()
  }

  /** Waits for in-flight records and commits the final offsets, even after a failure. */
  async end(): Promise<void> {
    const { clock, commitTimeoutMs, output } = this.#options
    if (this.#timer !== null) clock.cancel(this.#timer)
    await settlesWithin(clock, commitTimeoutMs, output.whenEmpty())
    if (this.#isStarted && !this.#isClosed) await this.#committer.commit()
    this.#isClosed = true
  }

  cancel(): void {
    this.#isClosed = true
    if (this.#timer !== null) this.#options.clock.cancel(this.#timer)
  }

  offset(): undefined {
    return undefined
  }

  readonly #onSent: SendDone<SentRecord> = (error, stored, { original, record, submitted }) => {
    if (error !== null && !this.#tolerates(sourceWork(record), error)) return
    submitted.isAcked = true
    this.#commitRecord(original, stored)
  }

  /** Returns false if the error is not tolerated, which fails the task unless it has ended. */
  #tolerates(work: SourceWork, error: Error): boolean {
    if (this.#isClosed) return false
    const { operator, className, output } = this.#options
    const describe = (): string => sourceDescriber.describe(work)
    void operator.report({ stage: 'KAFKA_PRODUCE', className, error, raw: null, describe })
    if (operator.toleratesAll) return true
    const text = `Failed to send a record to topic "${work.record.topic}": ${error.message}`
    this.#failure ??= new ConnectError(text, { cause: error })
    output.wake()
    return false
  }

  #commitRecord(record: SourceRecord, stored: StoredAt | null): void {
    const { task, log, metrics } = this.#options
    metrics.ended(stored !== null)
    try {
      task.commitRecord?.(record, stored)
    } catch (error) {
      log.emit('warning', 'warn', `commitRecord() failed: ${messageOf(error)}`)
    }
  }

  #armCommit(): void {
    const { clock, commitIntervalMs } = this.#options
    this.#timer = clock.after(commitIntervalMs, 'connect.commit', () => {
      void this.#committer.commit()
      this.#armCommit()
    })
  }
}

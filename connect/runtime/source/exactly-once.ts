import { hasErrorCode, messageOf } from '../../../src/base/errors.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import type {
  SourceMap,
  SourceRecord,
  SourceTask,
  StoredAt,
  TransactionContext,
} from '../../api/plugin-types.ts'
import { ConnectError } from '../../api/errors.ts'
import { sourceKey, type OffsetRecord, type SourceOffset } from '../../store/offset-records.ts'
import { taskName, type TaskId } from '../../common/task-id.ts'
import type { WorkerLogger } from '../../common/worker-event.ts'
import type { ConnectProducer } from '../kafka-clients.ts'
import type { SourceTaskMetrics } from '../metrics/task-metrics.ts'
import type { OffsetStore } from '../../store/offset-store.ts'
import type { SourceDelivery } from './source-delivery.ts'
import type { SourceOutput } from './source-output.ts'
import type { SourceWork } from './source-pipeline.ts'
import type { TaskLifecycle } from '../task-lifecycle.ts'
import type { TransactionBoundary, TransactionAction } from './transaction-boundary.ts'
import { aborted, settlesWithin } from '../waiting.ts'

/** The herder's checks before and after a task initializes its transactional producer (KIP-618). */
export interface ExactlyOnceChecks {
  /** Fences the producers of the previous task generation. Rejects if that fails. */
  beforeProducer(): Promise<void>
  /** Rejects if the task has been revoked or reconfigured in the meantime. */
  afterProducer(): Promise<void>
}

export interface ExactlyOnceOptions {
  readonly id: TaskId
  readonly task: SourceTask
  readonly producer: ConnectProducer
  readonly output: SourceOutput
  /** Offsets are written to this topic in the same transaction as their records. */
  readonly offsetsTopic: string
  readonly records: (offsets: readonly SourceOffset[]) => readonly OffsetRecord[]
  /** Receives a best-effort copy of committed offsets, if set. */
  readonly copy: OffsetStore | null
  readonly boundary: TransactionBoundary
  readonly transactions: TransactionContext | null
  readonly checks: ExactlyOnceChecks | null
  readonly lifecycle: TaskLifecycle
  readonly metrics: SourceTaskMetrics
  readonly clock: Clock
  readonly log: WorkerLogger
  /** How long shutdown waits for an open transaction to abort. */
  readonly abortTimeoutMs: number
}

/** Writes records and their offsets atomically (KIP-618; Java's ExactlyOnceWorkerSourceTask). */
export class ExactlyOnce implements SourceDelivery {
  readonly transactions: TransactionContext | null
  readonly #options: ExactlyOnceOptions
  #isOpen = false
  /** The offsets of the open transaction, by source partition. */
  #offsets = new Map<string, SourceOffset>()
  readonly #committed = new Map<string, SourceMap | null>()
  /** The records for which `commitRecord` is called after the commit. */
  #ended: (readonly [SourceRecord, StoredAt | null])[] = []
  #size = 0
  #failure: Error | null = null
  /** Send errors are expected during an abort. */
  #isAborting = false

  constructor(options: ExactlyOnceOptions) {
    this.#options = options
    this.transactions = options.transactions
  }

  get failure(): Error | null {
    return this.#failure
  }

  async prepare(): Promise<void> {
    const { checks, producer, lifecycle } = this.#options
    // Both checks need a herder, which may be in a rebalance that waits for this task to stop.
    const stopped = aborted(lifecycle.signal)
    await Promise.race([checks?.beforeProducer(), stopped])
    // A stopped task must not initialize its producer, which could fence its successor.
    if (lifecycle.isStopping) return
    await producer.initTransactions()
    await Promise.race([checks?.afterProducer(), stopped])
  }

  enter(): void {
    this.#options.boundary.enter()
  }

  send(original: SourceRecord, work: SourceWork): Promise<void> | null {
    const { output, offsetsTopic, boundary, id } = this.#options
    if (work.record.topic === offsetsTopic) {
      // The next offset read would block on this task's own open transaction.
      throw new ConnectError(
        'Source tasks may not produce to their own offsets topics when exactly-once support is enabled',
      )
    }
    this.#begin()
    this.#size += 1
    output.produce(work, (error, stored) => {
      if (error === null || this.#isAborting) this.#ended.push([original, stored])
      else this.#fail(error)
    })
    const { sourcePartition: partition, sourceOffset: offset } = original
    const { connector } = id
    this.#offsets.set(sourceKey(connector, partition), { connector, partition, offset })
    return this.#apply(boundary.afterRecord(original))
  }

  drop(original: SourceRecord): Promise<void> | null {
    this.#ended.push([original, null])
    return this.#apply(this.#options.boundary.afterRecord(original))
  }

  endBatch(): Promise<void> | null {
    return this.#apply(this.#options.boundary.afterBatch())
  }

  async pause(): Promise<void> {
    await this.#apply(this.#options.boundary.atEnd())
  }

  async end(hasFailed: boolean, isMidBatch: boolean): Promise<void> {
    const { boundary, clock, abortTimeoutMs, lifecycle } = this.#options
    if (lifecycle.isCancelled) return
    try {
      // Committing part of a batch would move the transaction boundary.
      if (!hasFailed && !isMidBatch) await this.#apply(boundary.atEnd())
    } finally {
      // An open transaction blocks read_committed consumers.
      if (this.#isOpen) await settlesWithin(clock, abortTimeoutMs, this.#abortOpen())
    }
  }

  cancel(): void {
    // The producer is closed, and its successor aborts the open transaction.
  }

  offset(partition: SourceMap): SourceMap | null | undefined {
    return this.#committed.get(sourceKey(this.#options.id.connector, partition))
  }

  #begin(): void {
    if (this.#isOpen) return
    this.#options.producer.beginTransaction()
    this.#isOpen = true
  }

  #fail(error: Error): void {
    this.#failure ??= this.#wrapError(error)
    this.#options.output.wake()
  }

  #apply(action: TransactionAction): Promise<void> | null {
    if (action === null) return null
    if (action === 'abort') return this.#abort()
    return this.#isOpen || this.#offsets.size > 0 ? this.#commit() : null
  }

  /** Aborted records are not polled again: their offsets are committed in a new transaction. */
  async #abort(): Promise<void> {
    const { log } = this.#options
    log.emit('transaction.aborted', 'info', 'Aborting the transaction, as the connector requested')
    if (this.#isOpen) await this.#abortOpen()
    if (this.#offsets.size > 0) await this.#commit()
  }

  async #abortOpen(): Promise<void> {
    this.#isAborting = true
    await this.#options.producer.abortTransaction()
    this.#isAborting = false
    this.#isOpen = false
    this.#size = 0
  }

  async #commit(): Promise<void> {
    const { output, producer, offsetsTopic, records, metrics, clock } = this.#options
    const sinceMs = clock.monoMs()
    const offsets = [...this.#offsets.values()]
    this.#begin()
    try {
      for (const record of records(offsets)) {
        output.send({ topic: offsetsTopic, ...record }, (error) => {
          if (error !== null) this.#fail(error)
        })
      }
      // Wait for all acknowledgements, so that a failed send prevents the commit.
      await output.whenEmpty()
      if (this.#failure !== null) throw this.#failure
      await producer.commitTransaction()
    } catch (error) {
      metrics.commit(false, sinceMs)
      throw this.#wrapError(error)
    }
    this.#isOpen = false
    metrics.commit(true, sinceMs)
    metrics.transaction(this.#size)
    this.#size = 0
    this.#offsets.clear()
    for (const { connector, partition, offset } of offsets) {
      this.#committed.set(sourceKey(connector, partition), offset)
    }
    this.#writeCopy(offsets)
    await this.#notifyTask()
  }

  #writeCopy(offsets: readonly SourceOffset[]): void {
    const { copy, log } = this.#options
    copy?.write(offsets).catch((error: unknown) => {
      const text = `Failed to write offsets to secondary backing store: ${messageOf(error)}`
      log.emit('warning', 'warn', text)
    })
  }

  async #notifyTask(): Promise<void> {
    const { task, log, metrics } = this.#options
    for (const [record, stored] of this.#ended.splice(0)) {
      metrics.ended(stored !== null)
      try {
        task.commitRecord?.(record, stored)
      } catch (error) {
        log.emit('warning', 'warn', `commitRecord() failed: ${messageOf(error)}`)
      }
    }
    try {
      await task.commit?.()
    } catch (error) {
      log.emit('warning', 'warn', `The task's commit() failed: ${messageOf(error)}`)
    }
  }

  #wrapError(error: unknown): Error {
    if (error instanceof ConnectError) return error
    const name = taskName(this.#options.id)
    const isExpired = hasErrorCode(error, 'INVALID_PRODUCER_EPOCH')
    const text = isExpired
      ? `The task ${name} was unable to finish writing records to Kafka before its producer transaction expired. Shorter transactions (transaction.boundary, transaction.boundary.interval.ms) or a longer producer.override.transaction.timeout.ms may help.`
      : `Failed to flush offsets and/or records for task ${name}: ${messageOf(error)}`
    return new ConnectError(text, { cause: error })
  }
}

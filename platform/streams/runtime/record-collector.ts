import { hasErrorCode, TimeoutError } from '../../../src/base/errors.ts'
import type { ConsumerGroupMetadata } from '../../../src/client/consumer/group-offsets.ts'
import type { OffsetAndMetadata } from '../../../src/client/consumer/group-offsets.ts'
import { Producer } from '../../../src/client/producer/producer.ts'
import type { SendDone } from '../../../src/client/producer/producer-record.ts'
import { RecordError, StreamsError, type SkippedRecord } from '../api/errors.ts'
import { NO_HEADERS } from '../api/record.ts'
import { HeapGuard } from '../state/heap-guard.ts'
import { FailureHandling } from '../task/failure-handling.ts'
import type { OutputRecord, TaskEnvironment } from '../task/task-environment.ts'
import type { TopologyPlan } from '../topology/topology-plan.ts'
import type { InstanceContext } from './instance-context.ts'
import type { StoreLog } from './local-state.ts'
import { isRecoverable } from './recovery.ts'

/** `buffer.memory` counts only bytes, but a small record takes far more heap than bytes. */
const MAX_PENDING_RECORDS = 20_000
const METADATA_WARNING_MS = 2000
/** Keys and values are outside the heap, so they need their own limit. */
const MAX_BACKLOG_GIB = 2
const FAN_OUT_FIX = 'emit fewer records per input record or punctuation'
const GUARD = new HeapGuard('the unsent output', FAN_OUT_FIX)

type SentRecord = Pick<OutputRecord, 'topic' | 'storeName' | 'origin'> & Partial<OutputRecord>

type PendingRecord = SentRecord & { readonly changelog: StoreLog | undefined }

interface WaitingRecord {
  readonly record: OutputRecord
  readonly changelog: StoreLog | undefined
}

/**
 * Sends the output of all tasks with one producer. After a failure it drops every record and cannot
 * be flushed, so no offset is committed past a record that was not written.
 */
export class RecordCollector {
  /** False until the transactional ID is initialized. */
  isReady = true
  readonly #context: InstanceContext
  readonly #producer: Producer
  readonly #failures: FailureHandling
  /** Only a handler or a dead letter needs a sent record, which slows the garbage collector. */
  readonly #retainsRecords: boolean
  /** Processing cannot block, so records wait here for topic metadata or buffer space. */
  #backlog: WaitingRecord[] = []
  /** The bytes that have entered the backlog since it was last empty. */
  #backlogBytes = 0
  #pendingCount = 0
  #hasDeadLetters = false
  #isFlushingEarly = false
  #isDrainScheduled = false
  #isFetchingMetadata = false
  #isInTransaction = false
  #failure: Error | null = null
  #isClosed = false
  #onDrained: (() => void) | null = null

  constructor(context: InstanceContext, environment: TaskEnvironment) {
    const { productionExceptionHandler, deadLetterQueueTopic } = environment
    this.#retainsRecords =
      productionExceptionHandler !== undefined || deadLetterQueueTopic !== undefined
    this.#failures = new FailureHandling(
      { ...environment, onSkipped: (skipped) => this.#onSkipped(skipped) },
      (record) => this.#sendLater(record),
      () => this.#onHandlerSettled(),
    )
    this.#context = context
    this.#producer = new Producer(context.clientProperties('producer.'), context.ports)
    if (context.config.isExactlyOnce) void this.#initTransactions()
    else if (writesRecords(context.plan)) this.#producer.prefetchProducerId()
  }

  /** Whether processing must wait. The instance is woken when there is room again. */
  get isFull(): boolean {
    return this.#isWaiting || this.#pendingCount >= MAX_PENDING_RECORDS
  }

  /** Fetches metadata ahead of the first record. A failure is reported when a record needs it. */
  prefetch(topics: Iterable<string>): void {
    for (const topic of topics) this.#producer.partitionsFor(topic).catch(() => undefined)
  }

  /**
   * Advances the `offset` of `changelog` once the record is written. Throws `MEMORY_LIMIT`, and
   * reports other failures later.
   */
  send(record: OutputRecord, changelog: StoreLog | undefined): void {
    if (this.#failure !== null || this.#isClosed) return
    if (record.isDeadLetter === true) this.#hasDeadLetters = true
    if (this.#backlog.length === 0 && this.#trySend(record, changelog)) return
    this.#checkRoom(record)
    // Another branch may still add to the record's headers.
    this.#backlog.push({ record: { ...record, headers: [...record.headers] }, changelog })
  }

  /** Resolves when every record is written or skipped. */
  async flush(): Promise<void> {
    // A failed send may call a handler, which may send a dead letter.
    while (
      this.#failure === null &&
      !this.#isClosed &&
      (this.#isWaiting || this.#pendingCount > 0)
    ) {
      if (this.#isWaiting) await new Promise<void>((resolve) => (this.#onDrained = resolve))
      else await this.#producer.flush()
    }
    if (this.#failure !== null) throw this.#failure
    if (!this.#isClosed) this.#hasDeadLetters = false
  }

  async commitTransaction(
    offsets: readonly OffsetAndMetadata[],
    group: ConsumerGroupMetadata,
  ): Promise<void> {
    this.#beginTransaction()
    await this.#producer.sendOffsetsToTransaction(offsets, group)
    await this.#producer.commitTransaction()
    this.#isInTransaction = false
  }

  /**
   * Drops the unsent records, and tries for `timeoutMs` to abort an open transaction. Without
   * transactions, it uses that time to write the dead letter of the record that stopped the instance.
   */
  async close(timeoutMs: number): Promise<void> {
    const producer = this.#producer
    const flushes = this.#hasDeadLetters && !this.#context.config.isExactlyOnce
    this.#isClosed = true
    this.#failures.close()
    for (const { record } of this.#backlog) {
      if (flushes && record.isDeadLetter === true) producer.produce(record, () => {})
    }
    this.#backlog = []
    // `close` waits for this abort. Otherwise it would send the unsent records first.
    if (this.#isInTransaction) producer.abortTransaction().catch(() => undefined)
    await producer.close({ timeoutMs: this.#isInTransaction || flushes ? timeoutMs : 0 })
  }

  /** Cancels the timers of pending exception handlers. */
  release(): void {
    this.#failures.close()
  }

  get #isWaiting(): boolean {
    return this.#backlog.length > 0 || this.#failures.isPending
  }

  #checkRoom({ key, value }: OutputRecord): void {
    GUARD.onAdded()
    if (this.#backlog.length === 0) this.#backlogBytes = 0
    this.#backlogBytes += (key?.length ?? 0) + (value?.length ?? 0)
    if (this.#backlogBytes <= MAX_BACKLOG_GIB * 2 ** 30) return
    throw new StreamsError(
      'MEMORY_LIMIT',
      `The unsent output exceeds ${MAX_BACKLOG_GIB} GiB; ${FAN_OUT_FIX}`,
    )
  }

  async #initTransactions(): Promise<void> {
    this.isReady = false
    try {
      await this.#producer.initTransactions()
      this.isReady = true
      this.#context.wake()
    } catch (error) {
      this.#fail(error as Error)
    }
  }

  #beginTransaction(): void {
    if (this.#isInTransaction || !this.#context.config.isExactlyOnce) return
    this.#producer.beginTransaction()
    this.#isInTransaction = true
  }

  /** Returns false if the record has to wait. */
  #trySend(record: OutputRecord, changelog: StoreLog | undefined): boolean {
    const producer = this.#producer
    // A turn may pass the limit a little. A large fan-out waits in the backlog, which takes less heap.
    if (producer.isBlocked || this.#pendingCount >= 2 * MAX_PENDING_RECORDS) return false
    const topic = producer.knownTopic(record.topic)
    if (topic === null) {
      void this.#fetchMetadata(record.topic)
      return false
    }
    let routed = record
    try {
      if (record.partitioner !== null) {
        routed = { ...record, partition: record.partitioner(topic.partitions.length) }
      }
      this.#beginTransaction()
    } catch (error) {
      this.#onSendError(record, error)
      return true
    }
    this.#pendingCount += 1
    const { storeName, origin } = record
    const isRetained = this.#retainsRecords || record.isDeadLetter === true
    const sent = isRetained
      ? { ...record, changelog }
      : { topic: record.topic, storeName, origin, changelog }
    producer.produce(routed, this.#onSent, sent)
    this.#flushIfHalfFull()
    return true
  }

  /** Batches must not linger while they use up the pending records, or processing would stall. */
  #flushIfHalfFull(): void {
    if (this.#pendingCount < MAX_PENDING_RECORDS / 2 || this.#isFlushingEarly) return
    this.#isFlushingEarly = true
    void this.#producer.flush().then(() => {
      this.#isFlushingEarly = false
      this.#flushIfHalfFull()
    })
  }

  readonly #onSent: SendDone<PendingRecord> = (error, metadata, pending) => {
    this.#pendingCount -= 1
    if (metadata === null) {
      const { changelog: _, ...record } = pending
      this.#onSendError(record, error)
    } else {
      const { changelog } = pending
      this.#context.reporter.metrics.producedRecords += 1
      if (changelog !== undefined && metadata.offset >= 0) changelog.offset = metadata.offset + 1
    }
    if (this.#backlog.length > 0) this.#scheduleDrain()
    else if (this.#pendingCount === MAX_PENDING_RECORDS - 1) this.#context.wake()
  }

  async #fetchMetadata(topic: string): Promise<void> {
    if (this.#isFetchingMetadata) return
    this.#isFetchingMetadata = true
    const { clock, reporter } = this.#context
    const warning = clock.after(METADATA_WARNING_MS, 'streams.metadata', () =>
      reporter.warn(`Processing is waiting for topic ${topic}; create it if it does not exist`),
    )
    try {
      await this.#producer.partitionsFor(topic)
    } catch (error) {
      const isMissing =
        error instanceof TimeoutError && hasErrorCode(error.cause, 'UNKNOWN_TOPIC_OR_PARTITION')
      const cause = isMissing ? new Error(`the topic does not exist. ${error.message}`) : error
      const failed = this.#backlog.filter(({ record }) => record.topic === topic)
      this.#backlog = this.#backlog.filter(({ record }) => record.topic !== topic)
      for (const { record } of failed) this.#onSendError(record, cause)
    }
    clock.cancel(warning)
    this.#isFetchingMetadata = false
    this.#drain()
  }

  /** The producer frees its buffer only after the callbacks of a batch. */
  #scheduleDrain(): void {
    if (this.#isDrainScheduled) return
    this.#isDrainScheduled = true
    this.#context.clock.after(0, 'streams.drain', () => {
      this.#isDrainScheduled = false
      this.#drain()
    })
  }

  #drain(): void {
    let sent = 0
    for (const { record, changelog } of this.#backlog) {
      if (this.#failure !== null || !this.#trySend(record, changelog)) break
      sent += 1
    }
    if (this.#failure === null) this.#backlog.splice(0, sent)
    if (this.#backlog.length > 0) return
    this.#onDrained?.()
    this.#context.wake()
  }

  #onSendError(record: SentRecord, cause: unknown): void {
    if (this.#failure !== null || this.#isClosed) return
    if (isRecoverable(cause)) return this.#fail(cause as Error)
    const { topic, storeName, origin, key, value, timestampMs = -1, headers = NO_HEADERS } = record
    const errorOf = (action: string): RecordError =>
      new RecordError('PRODUCTION', action, origin, cause)
    if (storeName !== null) {
      return this.#fail(errorOf(`write the changelog of store "${storeName}" to topic ${topic}`))
    }
    if (record.isDeadLetter === true)
      return this.#fail(errorOf(`write a dead letter to topic ${topic}`))
    const failed = { ...record, key, value, timestampMs, headers }
    try {
      this.#failures.handle(
        'production',
        errorOf(`send a record to topic ${topic}${this.#whyUnskippable()}`),
        failed,
        origin,
      )
    } catch (error) {
      this.#fail(error as Error)
    }
  }

  #whyUnskippable(): string {
    const state = this.#producer.transactions?.state
    const hasFailed = state === 'ABORTABLE_ERROR' || state === 'FATAL_ERROR'
    return hasFailed ? ', which cannot be skipped because it failed the transaction' : ''
  }

  #onSkipped(skipped: SkippedRecord): void {
    if (skipped.error !== null && this.#whyUnskippable() !== '') throw skipped.error
    this.#context.reporter.onSkipped(skipped)
  }

  /** The dead letter of a failed send is created inside a callback of the producer. */
  #sendLater(record: OutputRecord): void {
    this.#hasDeadLetters = true
    this.#backlog.push({ record, changelog: undefined })
    this.#scheduleDrain()
  }

  #onHandlerSettled(): void {
    try {
      this.#failures.throwIfFailed()
      this.#drain()
    } catch (error) {
      this.#fail(error as Error)
    }
  }

  #fail(error: Error): void {
    if (this.#isClosed) return
    this.#failure ??= error
    this.#backlog = this.#backlog.filter(({ record }) => record.isDeadLetter === true)
    this.#onDrained?.()
    this.#context.fail(error)
  }
}

/** An application that only reads may lack the ACL for a producer ID. */
function writesRecords({ subtopologies }: TopologyPlan): boolean {
  return subtopologies.some(
    ({ sinkTopics, stores }) => sinkTopics.length > 0 || stores.some(({ isLogged }) => isLogged),
  )
}

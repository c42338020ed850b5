import {
  RetriableConnectError,
  type SinkRecord,
  type SinkTaskContext,
} from '../../connect/api/index.ts'
import type { TopicPartition } from '../../src/base/topic-partition.ts'
import type { BadRecords } from '../common/bad-records.ts'
import { BatchBuilder, type SealedBatch } from './batch-builder.ts'
import type { FileLayout } from './file-layout.ts'
import type { Overlap, PartitionStore, Store } from './store.ts'

/** How often `advance` should be called while a batch is being published. */
const PUBLISH_POLL_MS = 20

export interface WriterOptions {
  readonly layout: FileLayout
  readonly store: Store
  readonly context: SinkTaskContext
  readonly badRecords: BadRecords
}

/**
 * Writes one Kafka partition. It fills the next batch while the previous one is being published,
 * and pauses the partition while the store is unavailable.
 */
export class PartitionWriter {
  readonly #partition: TopicPartition
  readonly #options: WriterOptions
  readonly #abort = new AbortController()
  readonly #store: PartitionStore
  readonly #builder: BatchBuilder
  #queue: SinkRecord[] = []
  /** The index of the first record in the queue that has not been handled. */
  #next = 0
  #sealed: SealedBatch | null = null
  /** Never rejects. */
  #publishing: Promise<void> | null = null
  #overlap: Overlap | null = null
  #failure: { readonly error: unknown } | null = null
  #retryAtMs = 0
  #needsRecovery = true
  /** The offset of a stored record that is consumed again after recovery, or -1. */
  #repeatedOffset = -1
  #isRewinding = false
  #isPaused = false
  /** No stored file has records on both sides of this offset, and all earlier ones are stored. */
  #safeOffset: number | null = null
  #hasProgress = false

  constructor(partition: TopicPartition, options: WriterOptions) {
    this.#partition = partition
    this.#options = options
    this.#store = options.store.openPartition(partition, this.#abort.signal)
    this.#builder = new BatchBuilder(options.layout, this.#store.names, options.badRecords)
  }

  get memoryBytes(): number {
    return this.#builder.spool.memoryBytes + (this.#sealed?.spool.memoryBytes ?? 0)
  }

  get isPublishing(): boolean {
    return this.#publishing !== null
  }

  /** Whether more has been stored since the last call of `offsetToCommit`. */
  get hasProgress(): boolean {
    return this.#hasProgress
  }

  enqueue(record: SinkRecord): void {
    this.#queue.push(record)
  }

  /** Writes the queued records, as far as the store allows. Call it once per `put`. */
  async advance(nowMs: number): Promise<void> {
    this.#isRewinding = false
    if (this.#needsRecovery && this.#queue.length > 0 && nowMs >= this.#retryAtMs) {
      await this.#recover()
    }
    await this.#write(nowMs)
    const isBlocked = this.#queue.length > 0
    if (isBlocked === this.#isPaused) return
    this.#isPaused = isBlocked
    if (isBlocked) this.#options.context.pause([this.#partition])
    else this.#options.context.resume([this.#partition])
  }

  /** The time at which `advance` has work to do even without new records. */
  wakeAtMs(nowMs: number): number {
    if (this.#publishing !== null) return nowMs + PUBLISH_POLL_MS
    if (this.#failure !== null) return nowMs
    const isRetrying = this.#sealed !== null || this.#queue.length > 0
    return isRetrying ? this.#retryAtMs : this.#builder.deadlineMs
  }

  async spill(): Promise<void> {
    await this.#builder.spool.spill()
  }

  /**
   * Waits for the batch that is being published. It must not rewind, because the worker also
   * commits in the middle of a poll, which may then return records from the old position.
   */
  async offsetToCommit(deliveredOffset: number): Promise<number | null> {
    await this.#publishing
    const isIdle = this.#sealed === null && this.#builder.isEmpty && this.#queue.length === 0
    if (isIdle && !this.#isRewinding) this.#markStored(deliveredOffset)
    this.#hasProgress = false
    return this.#safeOffset
  }

  /** Aborts all requests, and discards the records that have not been stored. */
  close(): void {
    this.#abort.abort()
    this.#discard()
  }

  async #recover(): Promise<void> {
    let storedOffset: number
    try {
      storedOffset = await this.#store.recover()
    } catch (error) {
      return this.#handleStoreError(error)
    }
    this.#needsRecovery = false
    if (storedOffset <= (this.#queue[0]?.offset ?? Infinity)) return
    // The worker commits only offsets that it has advanced to, so consume the last record again.
    this.#repeatedOffset = storedOffset - 1
    this.#rewind(this.#repeatedOffset)
  }

  async #write(nowMs: number): Promise<void> {
    while (!this.#abort.signal.aborted) {
      if (this.#failure !== null) throw this.#failure.error
      if (this.#needsRecovery) return
      const sealed = this.#sealed
      if (sealed !== null && this.#overlap !== null) return this.#replay(sealed, this.#overlap)
      if (sealed !== null && nowMs >= this.#retryAtMs) this.#publishing ??= this.#publish(sealed)
      if (!this.#fill(nowMs)) return
      if (sealed === null) this.#sealed = this.#builder.seal()
      else if (this.#publishing === null) return
      else await this.#publishing
    }
  }

  /** Moves records from the queue to the open batch. Returns true if that batch must rotate. */
  #fill(nowMs: number): boolean {
    const builder = this.#builder
    for (let record; (record = this.#queue[this.#next]) !== undefined; this.#next++) {
      if (builder.isDue(nowMs)) return true
      const isRepeated = record.offset === this.#repeatedOffset
      this.#repeatedOffset = -1
      if (isRepeated) this.#hasProgress = true
      else if (!builder.add(record, nowMs)) return true
    }
    this.#queue = []
    this.#next = 0
    if (builder.isEmpty && builder.storedOffsets.size > 0) this.#hasProgress = true
    return builder.isDue(nowMs)
  }

  async #publish(batch: SealedBatch): Promise<void> {
    try {
      this.#overlap = await this.#store.publish(batch)
      if (this.#overlap !== null) return
      batch.spool.release()
      this.#sealed = null
      this.#markStored(batch.nextOffset)
    } catch (error) {
      this.#handleStoreError(error)
    } finally {
      this.#publishing = null
    }
  }

  #markStored(nextOffset: number): void {
    const { storedOffsets } = this.#builder
    for (const endOffset of storedOffsets.values()) if (endOffset >= nextOffset) return
    storedOffsets.clear()
    this.#safeOffset = nextOffset
    this.#hasProgress = true
  }

  #handleStoreError(error: unknown): void {
    if (this.#abort.signal.aborted) return
    if (!(error instanceof RetriableConnectError)) {
      this.#failure = { error }
      return
    }
    const { context, layout } = this.#options
    const { topic, partition } = this.#partition
    const backoffMs = Math.max(1, layout.values['retry.backoff.ms'])
    this.#retryAtMs = context.nowMs() + backoffMs
    context.warn(
      `Failed to write ${topic}-${partition}, retrying in ${backoffMs} ms: ${error.message}`,
    )
  }

  #replay(batch: SealedBatch, { endOffsets }: Overlap): void {
    for (const [directory, offset] of endOffsets) this.#builder.storedOffsets.set(directory, offset)
    this.#needsRecovery = true
    this.#rewind(batch.startOffset)
  }

  #rewind(offset: number): void {
    this.#discard()
    this.#options.context.rewind([{ ...this.#partition, offset }])
  }

  #discard(): void {
    this.#builder.discard()
    this.#sealed?.spool.release()
    this.#sealed = null
    this.#overlap = null
    this.#queue = []
    this.#next = 0
    this.#isRewinding = true
  }
}

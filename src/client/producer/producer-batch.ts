import { assert } from '../../base/assert.ts'
import type { BrokerId, Offset, ProducerId, TimestampMs } from '../../base/ids.ts'
import { BATCH_HEADER_BYTES, writeBatch } from '../../wire/record-batch.ts'
import type { PreparedRecord } from './producer-record.ts'

export type Codec = 0 | 1 | 2 | 3 | 4

/** The fields that let a broker detect a duplicate batch from an idempotent producer. */
export interface ProducerState {
  readonly producerId: ProducerId
  readonly epoch: number
  readonly baseSequence: number
}

/** A batch of records for one partition. Exactly one of `complete` and `fail` is called. */
export class ProducerBatch {
  readonly topic: string
  readonly partition: number
  /** The creation order within the partition. */
  readonly ordinal: number
  readonly createdAtMs: number
  /** When `delivery.timeout.ms` expires, in monotonic time. */
  readonly deadlineMs: number
  readonly #codec: Codec
  readonly #isTransactional: boolean
  readonly #records: PreparedRecord[] = []
  #sizeBytes = BATCH_HEADER_BYTES
  #isOpen = true
  #isDone = false
  #producerState: ProducerState | null = null
  #bytes: Buffer | null = null
  attempts = 0
  /** The broker of the last attempt, or -1 before the first. */
  sentTo: BrokerId = -1
  /** The end of the retry backoff, in monotonic time. */
  retryAtMs = 0
  lastError: Error | null = null

  constructor(options: {
    readonly topic: string
    readonly partition: number
    readonly ordinal: number
    readonly createdAtMs: number
    readonly deadlineMs: number
    readonly codec: Codec
    readonly isTransactional?: boolean
  }) {
    this.topic = options.topic
    this.partition = options.partition
    this.ordinal = options.ordinal
    this.createdAtMs = options.createdAtMs
    this.deadlineMs = options.deadlineMs
    this.#codec = options.codec
    this.#isTransactional = options.isTransactional ?? false
  }

  get recordCount(): number {
    return this.#records.length
  }

  /** An upper bound on the uncompressed size. */
  get sizeBytes(): number {
    return this.#sizeBytes
  }

  /** The bytes of `buffer.memory` to release when the batch is done. */
  get bufferedBytes(): number {
    return this.#sizeBytes - BATCH_HEADER_BYTES
  }

  get isOpen(): boolean {
    return this.#isOpen
  }

  get isDone(): boolean {
    return this.#isDone
  }

  get producerState(): ProducerState | null {
    return this.#producerState
  }

  /** Returns false if the batch is closed, or is not empty and would exceed `limitBytes`. */
  tryAppend(record: PreparedRecord, limitBytes: number): boolean {
    if (!this.#isOpen) return false
    if (this.#records.length > 0 && this.#sizeBytes + record.sizeBytes > limitBytes) return false
    this.#records.push(record)
    this.#sizeBytes += record.sizeBytes
    return true
  }

  close(): void {
    this.#isOpen = false
  }

  /** After the state changes, the broker no longer recognizes the batch as a retry. */
  setProducerState(producerState: ProducerState): void {
    assert(!this.#isOpen, 'a batch must be closed before it gets a sequence')
    this.#producerState = producerState
    this.#bytes = null
  }

  /** Serializes the batch. Retries reuse the bytes unless the producer state changes. */
  encode(): Buffer {
    assert(!this.#isOpen, 'a batch must be closed before it is sent')
    this.#bytes ??= writeBatch({
      records: this.#records.map((record) => record.input),
      timestampMs: this.#records[0]?.input.timestampMs ?? 0,
      codec: this.#codec,
      ...(this.#producerState === null
        ? {}
        : {
            producerId: this.#producerState.producerId,
            producerEpoch: this.#producerState.epoch,
            baseSequence: this.#producerState.baseSequence,
            isTransactional: this.#isTransactional,
          }),
    })
    return this.#bytes
  }

  /** `logAppendTimeMs` is -1 if the topic uses CreateTime. */
  complete(baseOffset: Offset, logAppendTimeMs: TimestampMs): void {
    this.#markDone()
    const { topic, partition } = this
    for (const [index, record] of this.#records.entries()) {
      const offset = baseOffset < 0 ? -1 : baseOffset + index
      const timestampMs = logAppendTimeMs < 0 ? record.input.timestampMs : logAppendTimeMs
      record.done(null, { topic, partition, offset, timestampMs })
    }
  }

  /** `errorOf` can return a different error for each record (KIP-467). */
  fail(errorOf: (index: number) => Error): void {
    this.#markDone()
    for (const [index, record] of this.#records.entries()) record.done(errorOf(index), null)
  }

  #markDone(): void {
    assert(!this.#isDone, 'a batch must complete only once')
    this.#isDone = true
    this.#isOpen = false
    this.#bytes = null
  }
}

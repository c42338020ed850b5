import { assert } from '../../base/assert.ts'
import type { BrokerId, Offset, ProducerId, TimestampMs } from '../../base/ids.ts'
import { BatchEncoder } from '../../wire/batch-records.ts'
import { BATCH_HEADER_BYTES, readRecords } from '../../wire/record-batch.ts'
import type { PreparedRecord, SendDone } from './producer-record.ts'

export type Codec = 0 | 1 | 2 | 3 | 4

export const SEQUENCE_LIMIT = 2 ** 31

/** The fields that let a broker detect a duplicate batch from an idempotent producer. */
export interface ProducerState {
  readonly producerId: ProducerId
  readonly epoch: number
  readonly baseSequence: number
}

/** A batch of records for one partition. Exactly one of `complete`, `fail` and `split` is called. */
export class ProducerBatch {
  readonly topic: string
  readonly partition: number
  /** The order within the partition. The parts of a split batch add fractions. */
  readonly ordinal: number
  readonly createdAtMs: number
  /** When `delivery.timeout.ms` expires, in monotonic time. */
  readonly deadlineMs: number
  readonly #codec: Codec
  readonly #isTransactional: boolean
  /** The distance to the next batch's ordinal. */
  #ordinalSpan = 1
  #callbacks: SendDone[] = []
  #contexts: unknown[] = []
  #timestampsMs: TimestampMs[] = []
  /** The garbage collector would spend more on waiting record objects than encoding them costs. */
  readonly #encoder = new BatchEncoder()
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
    return this.#callbacks.length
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
    if (this.recordCount > 0 && this.#sizeBytes + record.sizeBytes > limitBytes) return false
    this.#encoder.append(record, record.timestampMs)
    this.#callbacks.push(record.done)
    this.#contexts.push(record.context)
    this.#timestampsMs.push(record.timestampMs)
    this.#sizeBytes += record.sizeBytes
    return true
  }

  close(): void {
    this.#isOpen = false
  }

  /** After the state changes, the broker no longer recognizes the batch as a retry. */
  setProducerState(producerState: ProducerState | null): void {
    assert(!this.#isOpen, 'a batch must be closed before it gets a sequence')
    this.#producerState = producerState
    this.#bytes = null
  }

  /** Serializes the batch. Retries reuse the bytes unless the producer state changes. */
  encode(): Buffer {
    assert(!this.#isOpen, 'a batch must be closed before it is sent')
    this.#bytes ??= this.#serialize()
    return this.#bytes
  }

  /** `logAppendTimeMs` is -1 if the topic uses CreateTime. */
  complete(baseOffset: Offset, logAppendTimeMs: TimestampMs): void {
    this.#markDone()
    const { topic, partition } = this
    for (let index = 0; index < this.recordCount; index += 1) {
      const done = this.#callbacks[index] as SendDone
      const offset = baseOffset < 0 ? -1 : baseOffset + index
      const timestampMs = logAppendTimeMs < 0 ? (this.#timestampsMs[index] ?? -1) : logAppendTimeMs
      done(null, { topic, partition, offset, timestampMs }, this.#contexts[index])
    }
  }

  /** `errorOf` can return a different error for each record (KIP-467). */
  fail(errorOf: (index: number) => Error): void {
    this.#markDone()
    for (const [index, done] of this.#callbacks.entries()) {
      done(errorOf(index), null, this.#contexts[index])
    }
  }

  /** Hands the records over to two closed batches, which keep their sequence numbers. */
  split(): readonly ProducerBatch[] {
    assert(this.recordCount > 1, 'only a batch with several records can be split')
    this.#markDone()
    const records = readRecords(this.#encoder.finish({}), 0)
    const middle = this.recordCount >> 1
    const bytesBefore = (index: number): number =>
      Math.floor((this.bufferedBytes * index) / this.recordCount)
    const span = this.#ordinalSpan / 2
    const slice = (from: number, to: number, ordinal: number): ProducerBatch => {
      const { topic, partition, createdAtMs, deadlineMs } = this
      const shared = { topic, partition, createdAtMs, deadlineMs, codec: this.#codec }
      const part = new ProducerBatch({ ...shared, ordinal, isTransactional: this.#isTransactional })
      part.#ordinalSpan = span
      for (const record of records.slice(from, to)) part.#encoder.append(record, record.timestampMs)
      part.#callbacks = this.#callbacks.slice(from, to)
      part.#contexts = this.#contexts.slice(from, to)
      part.#timestampsMs = this.#timestampsMs.slice(from, to)
      part.#sizeBytes += bytesBefore(to) - bytesBefore(from)
      part.#isOpen = false
      const state = this.#producerState
      part.#producerState = state && {
        ...state,
        baseSequence: (state.baseSequence + from) % SEQUENCE_LIMIT,
      }
      return part
    }
    return [slice(0, middle, this.ordinal), slice(middle, this.recordCount, this.ordinal + span)]
  }

  #serialize(): Buffer {
    const state = this.#producerState
    return this.#encoder.finish({
      codec: this.#codec,
      isTransactional: state !== null && this.#isTransactional,
      producerId: state?.producerId,
      producerEpoch: state?.epoch,
      baseSequence: state?.baseSequence,
    })
  }

  #markDone(): void {
    assert(!this.#isDone, 'a batch must complete only once')
    this.#isDone = true
    this.#isOpen = false
    this.#bytes = null
  }
}

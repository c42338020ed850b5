import { WireError } from '../../base/errors.ts'
import type { LeaderEpoch, Offset } from '../../base/ids.ts'
import { BATCH_MAGIC, batchMagic, MAGIC_AT } from '../../wire/batch-header.ts'
import { BatchDecoder } from '../../wire/batch-records.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import { ControlType, controlTypeOf } from '../../wire/control-record.ts'
import {
  BATCH_HEADER_BYTES,
  batchSizeBytes,
  isBatchCrcValid,
  readBatchHeader,
  readRecords,
  type BatchHeader,
} from '../../wire/record-batch.ts'
import { plainRecord, type ConsumerRecord, type RecordFactory } from './consumer-record.ts'
import { KafkaError } from '../kafka-error.ts'
import { decodeMessage } from '../message-sets.ts'

export interface AbortedTransaction {
  readonly producerId: number
  readonly firstOffset: Offset
}

export interface FetchedDataOptions {
  readonly topic: string
  readonly partition: number
  readonly records: Buffer
  /** The first batch may start before this offset. Such records are skipped. */
  readonly fetchOffset: Offset
  /** Null for `read_uncommitted`. */
  readonly abortedTransactions: readonly AbortedTransaction[] | null
  readonly checksCrcs: boolean
  readonly createRecord?: RecordFactory
}

/**
 * The fetched records of one partition, decoded on demand, like Java's CompletedFetch. Skips
 * control records and, for `read_committed`, a producer's records from the first offset of its
 * aborted transaction to the abort marker (KIP-98).
 */
export class FetchedData {
  readonly #options: FetchedDataOptions
  readonly #pendingAborts: AbortedTransaction[]
  readonly #abortedProducers = new Set<number>()
  #position = 0
  /** Null if the current batch is skipped. */
  #batch: BatchDecoder | null = null
  /** The remaining records of a message in format 0 or 1, in reverse order. */
  #messages: ConsumerRecord[] = []
  #nextOffset: Offset
  #lastEpoch: LeaderEpoch = -1

  constructor(options: FetchedDataOptions) {
    this.#options = options
    this.#nextOffset = options.fetchOffset
    this.#pendingAborts = [...(options.abortedTransactions ?? [])].sort(
      (a, b) => a.firstOffset - b.firstOffset,
    )
  }

  get topic(): string {
    return this.#options.topic
  }

  get partition(): number {
    return this.#options.partition
  }

  /** The next offset to consume. It also advances past skipped records. */
  get nextOffset(): Offset {
    return this.#nextOffset
  }

  /** The leader epoch of the current batch, or -1 before the first batch. */
  get lastEpoch(): LeaderEpoch {
    return this.#lastEpoch
  }

  /**
   * Returns up to `limit` records, or none when exhausted. Throws CORRUPT_MESSAGE or `WireError`. A
   * truncated first batch is an error, because brokers send at least one complete batch (KIP-74).
   */
  take(limit: number): readonly ConsumerRecord[] {
    const { createRecord = plainRecord } = this.#options
    const taken: ConsumerRecord[] = []
    while (taken.length < limit) {
      const batch = this.#batch
      if (batch === null || !batch.hasNext) {
        if (!this.#takeMessage(taken) && !this.#nextBatch()) break
        continue
      }
      batch.advance()
      if (batch.offset >= this.#nextOffset) taken.push(createRecord(this.#options, batch))
      const next = (batch.hasNext ? batch.offset : batch.header.lastOffset) + 1
      this.#nextOffset = Math.max(this.#nextOffset, next)
    }
    return taken
  }

  #takeMessage(taken: ConsumerRecord[]): boolean {
    const record = this.#messages.pop()
    if (record === undefined) return false

    if (record.offset >= this.#nextOffset) {
      taken.push(record)
      this.#nextOffset = record.offset + 1
    }
    return true
  }

  #nextBatch(): boolean {
    const { records } = this.#options
    const left = records.length - this.#position
    const isMessage = left > MAGIC_AT && batchMagic(records, this.#position) < BATCH_MAGIC
    if (
      (left < BATCH_HEADER_BYTES && !isMessage) ||
      left < batchSizeBytes(records, this.#position)
    ) {
      if (left === 0 || this.#position > 0) return false
      const { topic, partition } = this.#options
      throw new WireError(`the first batch of ${topic}-${partition} is truncated at ${left} bytes`)
    }

    if (isMessage) {
      const end = this.#position + batchSizeBytes(records, this.#position)
      this.#messages = decodeMessage(this, records.subarray(this.#position)).reverse()
      this.#position = end
      return true
    }

    // Check the CRC first, so that a corrupt header is reported as CORRUPT_MESSAGE.
    this.#checkCrc()
    const header = readBatchHeader(records, this.#position)
    this.#lastEpoch = header.partitionLeaderEpoch
    this.#batch = this.#shouldReturn(header)
      ? new BatchDecoder(records, this.#position, header)
      : null
    this.#position += header.sizeBytes
    if (this.#batch?.hasNext !== true) {
      this.#nextOffset = Math.max(this.#nextOffset, header.lastOffset + 1)
    }
    return true
  }

  #checkCrc(): void {
    const { records, checksCrcs, topic, partition } = this.#options
    if (!checksCrcs || isBatchCrcValid(records, this.#position)) return
    throw new KafkaError(
      ErrorCode.CORRUPT_MESSAGE,
      `the batch at offset ${this.#nextOffset} of ${topic}-${partition} has a wrong CRC`,
    )
  }

  #shouldReturn(header: BatchHeader): boolean {
    if (this.#options.abortedTransactions === null) return !header.isControl
    while ((this.#pendingAborts[0]?.firstOffset ?? Infinity) <= header.lastOffset) {
      const aborted = this.#pendingAborts.shift()
      if (aborted !== undefined) this.#abortedProducers.add(aborted.producerId)
    }
    if (header.isControl) {
      const [marker] = readRecords(this.#options.records, this.#position)
      const isAbort = marker !== undefined && controlTypeOf(marker) === ControlType.ABORT
      if (isAbort) this.#abortedProducers.delete(header.producerId)
      return false
    }
    return !(header.isTransactional && this.#abortedProducers.has(header.producerId))
  }
}

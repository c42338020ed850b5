import { CorruptionError, WireError } from '../../src/base/errors.ts'
import type { Offset, ProducerId, TimestampMs } from '../../src/base/ids.ts'
import {
  deleteHorizonMsOf,
  readBatchHeader,
  readRecords,
  rewriteBatch,
  type BatchHeader,
  type DecodedRecord,
} from '../../src/wire/record-batch.ts'
import type { CleanedTransactions } from './cleaned-transactions.ts'
import { readEndMarker } from './end-marker.ts'
import type { OffsetMap } from './offset-map.ts'
import type { ProducerSnapshot } from './producer-snapshot.ts'

export interface BatchCleanerOptions {
  readonly map: OffsetMap
  readonly transactions: CleanedTransactions
  /** The producers that have not expired. */
  readonly producers: readonly ProducerSnapshot[]
  /** The end of the cleanable range. */
  readonly upperBound: Offset
  readonly deleteRetentionMs: number
  readonly nowMs: TimestampMs
}

/**
 * Decides which records compaction keeps (Kafka's Cleaner.cleanInto and MemoryRecords.filterTo):
 * the latest record per key, tombstones and markers until their delete horizon, and each active
 * producer's last batch, even if empty. It must see every batch from the start of the log.
 */
export class BatchCleaner {
  readonly #options: BatchCleanerOptions
  readonly #producers: ReadonlyMap<ProducerId, ProducerSnapshot>

  constructor(options: BatchCleanerOptions) {
    this.#options = options
    this.#producers = new Map(options.producers.map((entry) => [entry.producerId, entry]))
  }

  /** Returns the batch at `position` unchanged or filtered, or null to drop it. */
  clean(buffer: Buffer, position: number): Buffer | null {
    const header = readBatchHeader(buffer, position)
    const isObsolete = this.#isObsolete(buffer, position, header)
    const horizonMs = deleteHorizonMsOf(header)
    const isObsoleteMarker = header.isControl && isObsolete
    const isDiscarded = header.isControl
      ? isObsolete && horizonMs !== null && horizonMs <= this.#options.nowMs
      : isObsolete
    const records = isDiscarded ? [] : recordsOf(buffer, position)
    const kept = records.filter((record) => this.#isKept(record, header, horizonMs))
    if (kept.length === 0) return this.#mustStay(header) ? rewriteBatch(header, [], null) : null
    const hasTombstones = kept.some((record) => record.value === null)
    const needsHorizon = (hasTombstones || isObsoleteMarker) && horizonMs === null
    if (!needsHorizon && kept.length === header.recordCount) {
      return buffer.subarray(position, position + header.sizeBytes)
    }
    const { nowMs, deleteRetentionMs } = this.#options
    const newHorizonMs = Math.min(nowMs + deleteRetentionMs, Number.MAX_SAFE_INTEGER)
    return rewriteBatch(header, kept, needsHorizon ? newHorizonMs : horizonMs)
  }

  /** True for an aborted batch, or for a marker whose transaction has no batches left. */
  #isObsolete(buffer: Buffer, position: number, header: BatchHeader): boolean {
    const { transactions } = this.#options
    if (!header.isControl) return transactions.onBatch(header)
    return transactions.onMarker(header, readEndMarker(buffer, position, header))
  }

  #isKept(record: DecodedRecord, header: BatchHeader, horizonMs: number | null): boolean {
    if (header.isControl) return true
    const { map, nowMs } = this.#options
    if (record.offset > map.latestOffset) return true
    // Records without a key predate the compact policy. They are dropped, as in Kafka.
    if (record.key === null || record.offset < map.get(record.key)) return false
    return record.value !== null || horizonMs === null || nowMs < horizonMs
  }

  /**
   * Two kinds of batch stay even when empty: a producer's last batch, which preserves its sequence
   * and epoch across restarts, and the last batch of the range, which preserves the next offset.
   */
  #mustStay(header: BatchHeader): boolean {
    if (header.lastOffset + 1 === this.#options.upperBound) return true
    const last = header.producerId < 0 ? undefined : this.#producers.get(header.producerId)
    if (last === undefined) return false
    if (last.lastOffset >= 0) return header.lastOffset === last.lastOffset
    return header.isControl && header.producerEpoch === last.producerEpoch
  }
}

/** Throws `CorruptionError` if the stored batch cannot be decoded. */
export function recordsOf(buffer: Buffer, position: number): readonly DecodedRecord[] {
  try {
    return readRecords(buffer, position)
  } catch (error) {
    if (!(error instanceof WireError)) throw error
    throw new CorruptionError(`a batch cannot be compacted: ${error.message}`)
  }
}

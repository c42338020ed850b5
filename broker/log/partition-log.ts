import { assert } from '../../src/base/assert.ts'
import { CorruptionError, type DiskError } from '../../src/base/errors.ts'
import type { LeaderEpoch, Offset, ProducerId, TimestampMs } from '../../src/base/ids.ts'
import type { ExactInt64 } from '../../src/base/int64.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { batchBaseOffset } from '../../src/wire/record-batch.ts'
import type { AbortedTransaction } from './aborted-transactions.ts'
import type { AppendResult } from './append-result.ts'
import type { EpochEnd, EpochStart } from './leader-epochs.ts'
import { LocalLog, type PartitionLogOptions } from './local-log.ts'
import { LogCompactor } from './log-compactor.ts'
import type { LogConfig } from './log-config.ts'
import type { FlushDone } from './log-flusher.ts'
import { LogTrimmer } from './log-trimmer.ts'
import { LogWriter, type FollowerAppendResult, type LeaderAppendOptions } from './log-writer.ts'
import { readPartitionMetadata, writePartitionMetadata } from './partition-metadata.ts'
import type { ProducerSnapshot } from './producer-snapshot.ts'
import type { CachedBatch } from './producer-state.ts'
import { recoverLog, type RecoveredLog } from './recovery.ts'
import { EMPTY, type Segment } from './segment.ts'
import { findByTimestamp, findLargestTimestamp, type FoundRecord } from './timestamp-search.ts'
import type { VerificationGuard, VerificationRequest } from './verification-states.ts'

export interface ReadRequest {
  readonly offset: Offset
  readonly maxBytes: number
  /** Return the first batch also when it is larger than `maxBytes`. */
  readonly minOneBatch: boolean
  /** After one or more complete batches, fill `maxBytes` with part of the next batch. */
  readonly allowsPartialBatch?: boolean
  /** What the reader may see: only batches that end before this offset. */
  readonly endOffset: Offset
}

export interface ReadResult {
  /** OFFSET_OUT_OF_RANGE, or KAFKA_STORAGE_ERROR when the disk or the bytes on it are bad. */
  readonly error: ErrorCode
  /** The cause of KAFKA_STORAGE_ERROR. */
  readonly failure?: DiskError | CorruptionError
  /** May share memory with other readers, so it must not be modified. */
  readonly records: Buffer
  /**
   * Base offset of the first batch, at most the offset asked for; that offset when there is no
   * batch.
   */
  readonly firstOffset: Offset
}

/**
 * The log of one partition on one broker: batches by offset, in segments, with all that is derived
 * from them (epochs, producers, aborted transactions). What clients and the world get wrong comes
 * back as an `ErrorCode`. The high watermark, the recovery point and the log start are kept here
 * and stored by the caller; after a truncation the recovery point must be stored before anything is
 * appended.
 */
export class PartitionLog {
  readonly topic: string
  readonly partition: number
  readonly topicId: Uuid
  readonly directory: string
  readonly compactor: LogCompactor
  readonly #log: LocalLog
  readonly #writer: LogWriter
  readonly #trimmer: LogTrimmer

  private constructor(options: PartitionLogOptions, recovered: RecoveredLog) {
    this.topic = options.topic
    this.partition = options.partition
    this.topicId = options.topicId
    this.directory = options.directory
    this.#log = new LocalLog(options, recovered)
    this.#writer = new LogWriter(this.#log, options.nowMs)
    this.compactor = new LogCompactor(this.#log, options.cleanedTo ?? 0, options.compactedTo ?? 0)
    this.#trimmer = new LogTrimmer(this.#log, this.#writer, this.compactor)
  }

  /**
   * Opens the log of a directory, which is made when missing; an interrupted one is recovered
   * first. Throws `CorruptionError` when synced bytes are bad or the directory is of another topic
   * id, and `DiskError`.
   */
  static open(options: PartitionLogOptions): PartitionLog {
    const { disk, directory, topicId } = options
    disk.makeDirectory(directory)
    const stored = readPartitionMetadata(disk, directory)
    if (stored !== null && stored !== topicId) {
      throw new CorruptionError(`${directory}: expected topic id ${topicId}, found ${stored}`)
    }
    const written = stored === null ? writePartitionMetadata(disk, directory, topicId) : null
    const { logStartOffset = 0, compactedTo = 0 } = options
    const recovered = recoverLog({ ...options, logStartOffset, compactedTo })
    const log = new PartitionLog(options, recovered)
    if (written !== null) log.#log.flusher.fileReplaced(written)
    return log
  }

  get config(): LogConfig {
    return this.#log.config
  }

  get logStartOffset(): Offset {
    return this.#log.logStartOffset
  }

  /** The next offset. */
  get logEndOffset(): Offset {
    return this.#log.segments.active.endOffset
  }

  /** At the log start until the caller sets it. */
  get highWatermark(): Offset {
    return this.#log.highWatermark
  }

  /** The high watermark, or the start of the earliest transaction that is not decided below it. */
  get lastStableOffset(): Offset {
    return this.#log.lastStableOffset
  }

  /** -1 when there is none. */
  get latestEpoch(): LeaderEpoch {
    return this.#log.epochs.latest
  }

  get epochEntries(): readonly EpochStart[] {
    return this.#log.epochs.entries
  }

  /** Everything below was synced. */
  get recoveryPoint(): Offset {
    return this.#log.flusher.recoveryPoint
  }

  /** Where the last compaction ended: the first dirty offset of Kafka's cleaner checkpoint. */
  get cleanedTo(): Offset {
    return this.compactor.cleanedTo
  }

  /** No record was ever compacted away at or above; below there may be gaps, also between segments. */
  get compactedTo(): Offset {
    return this.compactor.compactedTo
  }

  /** All `.log` files together. */
  get sizeBytes(): number {
    return this.#log.segments.sizeBytes
  }

  /** Base offsets of the segments, rising. */
  get segmentBaseOffsets(): readonly Offset[] {
    return this.#log.segments.all.map((segment) => segment.baseOffset)
  }

  /**
   * A sync or a truncation failed: appends get KAFKA_STORAGE_ERROR until the log is opened again.
   */
  get hasFailed(): boolean {
    return this.#log.flusher.failure !== null
  }

  /** The parts behind the log, for checks that compare memory with the bytes. Read only. */
  inspect(): Pick<LocalLog, 'epochs' | 'snapshots'> & { readonly segments: readonly Segment[] } {
    const { segments, epochs, snapshots } = this.#log
    return { segments: segments.all, epochs, snapshots }
  }

  /** The last state of each producer of this partition. */
  producerEntries(): readonly ProducerSnapshot[] {
    return this.#log.producers.entries()
  }

  /**
   * Begins to verify a transaction that is to begin here with the batch that `request` tells of; null when it is
   * open already. The guard belongs with the append.
   */
  beginVerification(request: VerificationRequest, nowMs: TimestampMs): VerificationGuard | null {
    const { producerId, producerEpoch } = request
    if (this.#log.producers.hasOngoing(producerId, producerEpoch)) return null
    return this.#log.producers.verifications.begin(request, nowMs)
  }

  /** Forgets producers that were silent for producer.id.expiration.ms and have no transaction open. */
  expireProducers(nowMs: TimestampMs): void {
    this.#log.producers.expire(nowMs, this.#log.config.producerIdExpirationMs)
  }

  /** The batches of a producer whose retry would be recognised, oldest first. */
  cachedBatches(producerId: ProducerId): readonly CachedBatch[] {
    return this.#log.producers.cachedBatches(producerId)
  }

  updateConfig(config: LogConfig): void {
    this.#log.config = config
    for (const segment of this.#log.segments.all) {
      segment.indexIntervalBytes = config.indexIntervalBytes
    }
  }

  /** Checks, places and appends batches, changing `records`; one that is refused changes nothing in the log. */
  appendAsLeader(records: Buffer, options: LeaderAppendOptions): AppendResult {
    this.#log.assertOpen()
    return this.#writer.appendAsLeader(records, options)
  }

  /**
   * Appends what a leader sent, with its offsets and epochs, which must go on at the log end
   * (OFFSET_OUT_OF_RANGE; later offsets only in compacted logs, which have gaps). CORRUPT_MESSAGE
   * for a bad CRC. A cut batch at the end is left out, and so is what comes after `leaderEpoch`, that of the fetch:
   * no leader of this epoch can have written it (KAFKA-18723). A checksum does not cover the epoch of a batch.
   * CORRUPT_MESSAGE when nothing else is there.
   */
  appendAsFollower(
    records: Buffer,
    nowMs: TimestampMs,
    leaderEpoch: LeaderEpoch = Infinity,
  ): FollowerAppendResult {
    this.#log.assertOpen()
    return this.#writer.appendAsFollower(records, nowMs, leaderEpoch)
  }

  /** Batches from the one that holds `offset`; may stop at the end of a segment. */
  read(request: ReadRequest): ReadResult {
    const { offset } = request
    if (offset < this.#log.logStartOffset || offset > this.logEndOffset) {
      return { error: ErrorCode.OFFSET_OUT_OF_RANGE, records: EMPTY, firstOffset: offset }
    }
    try {
      const records = this.#log.segments.read(request)
      const firstOffset = records.length === 0 ? offset : batchBaseOffset(records, 0)
      return { error: ErrorCode.NONE, records, firstOffset }
    } catch (error) {
      const failure = this.#log.reportFailure(error)
      return { error: ErrorCode.KAFKA_STORAGE_ERROR, failure, records: EMPTY, firstOffset: offset }
    }
  }

  /** The largest epoch at most `epoch` and where it ends (KIP-101, KIP-279, KIP-320); -1 and -1: unknown. */
  endOffsetForEpoch(epoch: LeaderEpoch): EpochEnd {
    return this.#log.epochs.endOffsetFor(epoch, this.logEndOffset)
  }

  /** Starts an epoch at the log end, so that followers can find it before its first record. */
  startEpoch(epoch: LeaderEpoch, startOffset: Offset): void {
    assert(
      startOffset === this.logEndOffset,
      `epoch ${epoch} starts at ${startOffset}, the log ends at ${this.logEndOffset}`,
    )
    this.#log.epochs.begin(epoch, startOffset)
  }

  /** -1 when it is not known. */
  epochAt(offset: Offset): LeaderEpoch {
    return this.#log.epochs.epochAt(offset)
  }

  /**
   * The first record below `endOffset` that is at least as new as `timestampMs` (0 or more), or
   * null. Throws `DiskError` and `CorruptionError`.
   */
  findOffsetByTimestamp(timestampMs: ExactInt64, endOffset: Offset): FoundRecord | null {
    const found = findByTimestamp(this.#log.segments.all, timestampMs, this.#log.logStartOffset)
    return found !== null && found.offset < endOffset ? found : null
  }

  /** The first record with the largest timestamp, or null when there is none. Throws as above. */
  maxTimestamp(): FoundRecord | null {
    return findLargestTimestamp(this.#log.segments.all, this.#log.logStartOffset)
  }

  /** Aborted transactions with records in [from, to). */
  abortedTransactions(from: Offset, to: Offset): readonly AbortedTransaction[] {
    return this.#log.segments.abortedTransactions(from, to)
  }

  /** Sets the high watermark, kept between the log start and the log end. */
  updateHighWatermark(offset: Offset): void {
    this.#log.updateHighWatermark(offset)
  }

  /**
   * Removes all batches that reach `offset`. The log then ends there, or earlier when a batch held
   * it. Nothing happens at or above the log end. Throws `DiskError` and `CorruptionError`.
   */
  truncateTo(offset: Offset): void {
    this.#trimmer.truncateTo(offset)
  }

  /** Drops everything and goes on at `offset` as an empty log. Throws `DiskError`. */
  truncateFullyAndStartAt(offset: Offset): void {
    this.#trimmer.truncateFullyAndStartAt(offset)
  }

  /**
   * Raises the log start (DeleteRecords, or the leader's); records below are gone for readers,
   * their segments go with the next `deleteOldSegments`. OFFSET_OUT_OF_RANGE above the high
   * watermark; lower values change nothing.
   */
  incrementLogStartOffset(offset: Offset): ErrorCode {
    return this.#log.incrementLogStartOffset(offset)
  }

  /**
   * Makes all that was written so far durable, then moves the recovery point and calls `done`,
   * never at once.
   */
  flush(done: FlushDone): void {
    this.#log.assertOpen()
    this.#log.flusher.flush(this.#log.segments, this.#log.epochs, done)
  }

  /** Nothing is left for `flush` to do. */
  get isDurable(): boolean {
    return this.#log.flusher.isDurable(this.#log.segments, this.#log.epochs)
  }

  /** Applies retention, forgets silent producers. Returns how many segments went. Throws as `truncateTo` does. */
  deleteOldSegments(nowMs: TimestampMs): number {
    this.#log.assertOpen()
    this.expireProducers(nowMs)
    return this.#trimmer.deleteOldSegments(nowMs)
  }

  /** Closes the active segment when it holds anything. Throws `DiskError`. */
  rollActive(nowMs: TimestampMs): void {
    this.#log.assertOpen()
    if (this.#log.segments.active.sizeBytes > 0) this.#writer.roll(this.logEndOffset, nowMs)
  }

  /**
   * A clean stop: completes the indexes, writes a producer snapshot and closes the files. Call
   * `flush` before and store the clean mark after. Throws `DiskError` when a file could not be
   * written: then it is no clean stop.
   */
  close(): void {
    if (this.#log.isClosed) return
    this.compactor.abort()
    this.#log.isClosed = true
    try {
      this.checkpoint()
    } finally {
      for (const segment of this.#log.segments.all) segment.closeFiles()
    }
  }

  /** Writes what only a clean stop writes else, and goes on: a copy of the files is as whole as after one. */
  checkpoint(): void {
    this.#writer.takeSnapshot()
    this.#log.snapshots.keepOnly(this.#log.segments.baseOffsets)
    this.#log.segments.active.persistIndexes()
  }

  /** Closes the files of a log that is wanted no longer; the caller removes them. */
  abandon(): void {
    this.compactor.abort()
    this.#log.isClosed = true
    for (const segment of this.#log.segments.all) segment.closeFiles()
  }
}

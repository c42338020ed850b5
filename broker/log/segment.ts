import { present } from '../../src/base/assert.ts'
import { bufferPool, POOLED_BYTES_MIN } from '../../src/base/buffer-pool.ts'
import {
  CorruptionError,
  DiskError,
  catchDiskError,
  type DiskErrorCode,
} from '../../src/base/errors.ts'
import type { LeaderEpoch, Offset, TimestampMs } from '../../src/base/ids.ts'
import type { Disk, DiskFile, FileRegion } from '../../src/ports/disk.ts'
import {
  BATCH_HEADER_BYTES,
  batchBaseOffset,
  batchLastOffset,
  batchMaxTimestamp,
  batchSizeBytes,
} from '../../src/wire/record-batch.ts'
import { AbortedTransactions } from './aborted-transactions.ts'
import { findBatchRegion } from './batch-region.ts'
import {
  headerProblem,
  scanBatches,
  scanBatchesSliced,
  tryReadBatchHeader,
  measureCompleteBatches,
  type ScanEnd,
  type ScanOptions,
} from './batch-scan.ts'
import type { LogConfig } from './log-config.ts'
import { segmentFileName } from './log-file-names.ts'
import { OFFSET_ENTRY_BYTES, OffsetIndex } from './offset-index.ts'
import { PositionHints } from './position-hints.ts'
import { TIME_ENTRY_BYTES, TimeIndex, type TimestampOffset } from './time-index.ts'
import { runUnsliced, type Sliced, type WorkBudget } from './work-budget.ts'

const INT32_MAX = 0x7fff_ffff
export const EMPTY = Buffer.alloc(0)
/** The problem that `rebuild` reports for a batch that reaches its `limit`. */
export const REACHES_LIMIT = 'reaches into the next segment'

export interface SegmentOptions {
  readonly disk: Disk
  readonly directory: string
  readonly baseOffset: Offset
  readonly indexIntervalBytes: number
  readonly nowMs: TimestampMs
  /** Appended to every file name. */
  readonly suffix?: string
  /** Subtracted from segment.ms. Defaults to 0. */
  readonly rollJitterMs?: number
}

export interface RollParams {
  readonly config: LogConfig
  readonly batchBytes: number
  readonly lastOffset: Offset
  readonly maxTimestampMs: TimestampMs
  readonly nowMs: TimestampMs
}

export interface ReadRequest {
  readonly offset: Offset
  readonly maxBytes: number
  /** Return the first batch also when it is larger than `maxBytes`. */
  readonly minOneBatch: boolean
  /** After one or more complete batches, fill `maxBytes` with part of the next batch. */
  readonly allowsPartialBatch?: boolean
  /** The records may be in a buffer from `bufferPool`, which the caller may then release. */
  readonly isPooled?: boolean
  /** Only batches that end before this offset are returned. */
  readonly endOffset: Offset
}

/** A compacted topic must roll within max.compaction.lag.ms. */
function segmentMsMax(config: LogConfig): number {
  const { cleanupPolicy, maxCompactionLagMs, segmentMs } = config
  const isBounded = cleanupPolicy.includes('compact') && maxCompactionLagMs > 0
  return isBounded ? Math.min(maxCompactionLagMs, segmentMs) : segmentMs
}

/**
 * One `.log` file and its indexes, holding offsets [baseOffset, endOffset). Positions are in bytes
 * from the start of the file. Methods throw `DiskError` and `CorruptionError`.
 */
export class Segment {
  readonly baseOffset: Offset
  readonly log: DiskFile
  readonly offsetIndex: OffsetIndex
  readonly timeIndex: TimeIndex
  readonly aborted: AbortedTransactions
  /** When the segment was last appended to, or else opened. Kafka uses the file's mtime. */
  lastWriteMs: TimestampMs
  readonly #disk: Disk
  readonly #hints = new PositionHints()
  readonly #createdMs: TimestampMs
  readonly #rollJitterMs: number
  /** index.interval.bytes; may change at any time. */
  indexIntervalBytes: number
  endOffset: Offset
  sizeBytes: number
  /** Largest batch timestamp, -1 when there is none. */
  largest: TimestampOffset
  /** The segment has unsynced writes. */
  isDirty = false
  isClosed = false
  #firstTimestampMs: TimestampMs = -1
  #bytesSinceIndexEntry = 0
  #staged: Buffer[] = []

  constructor(options: SegmentOptions) {
    const { disk, directory, baseOffset, suffix = '' } = options
    this.#disk = disk
    this.baseOffset = baseOffset
    this.#createdMs = options.nowMs
    this.lastWriteMs = options.nowMs
    this.#rollJitterMs = options.rollJitterMs ?? 0
    this.indexIntervalBytes = options.indexIntervalBytes
    this.log = disk.open(`${directory}/${segmentFileName(baseOffset, 'log')}${suffix}`)
    this.offsetIndex = new OffsetIndex(disk, directory, baseOffset, suffix)
    this.timeIndex = new TimeIndex(disk, directory, baseOffset, suffix)
    this.aborted = new AbortedTransactions(disk, directory, baseOffset, suffix)
    this.endOffset = baseOffset
    this.sizeBytes = this.log.size()
    this.largest = { timestampMs: -1, offset: baseOffset }
  }

  /** Creates an empty segment, replacing any files with the same names. */
  static create(options: SegmentOptions): Segment {
    const { disk, directory, baseOffset, suffix = '' } = options
    for (const kind of ['log', 'index', 'timeindex', 'txnindex'] as const) {
      disk.remove(`${directory}/${segmentFileName(baseOffset, kind)}${suffix}`)
    }
    return new Segment(options)
  }

  /** The first batch's timestamp, from which the segment's age is measured; -1 if none. */
  get firstTimestampMs(): TimestampMs {
    return this.#firstTimestampMs
  }

  /** The largest timestamp or, if there is none, the time of the last write. */
  get lastModifiedMs(): TimestampMs {
    return this.largest.timestampMs >= 0 ? this.largest.timestampMs : this.lastWriteMs
  }

  /** Whether a batch must go to a new segment (Kafka's LogSegment.shouldRoll). */
  shouldRoll(params: RollParams): boolean {
    const { config, batchBytes, lastOffset } = params
    if (lastOffset - this.baseOffset > INT32_MAX) return true
    if (this.sizeBytes === 0) return false
    if (this.sizeBytes + batchBytes > config.segmentBytes) return true
    const ageMs =
      this.#firstTimestampMs >= 0
        ? params.maxTimestampMs - this.#firstTimestampMs
        : params.nowMs - this.#createdMs
    if (ageMs > segmentMsMax(config) - this.#rollJitterMs) return true
    const offsetEntriesMax = Math.floor(config.segmentIndexBytes / OFFSET_ENTRY_BYTES)
    // Reserve one slot for the entry that is added when the segment rolls.
    const timeEntriesMax = Math.floor(config.segmentIndexBytes / TIME_ENTRY_BYTES) - 1
    return this.offsetIndex.count >= offsetEntriesMax || this.timeIndex.count >= timeEntriesMax
  }

  /** Appends validated batches in one write. After a `DiskError` the segment is unchanged. */
  append(records: Buffer): void {
    this.#indexBatches(records, this.log.append([records]))
    this.#persistSoon()
  }

  /** Like `append`, but the batches are not in the file until `writeStaged`. */
  stage(records: Buffer): void {
    this.#indexBatches(records, this.sizeBytes)
    this.#staged.push(records)
  }

  /** Also waits for background writes. After a `DiskError`, the batches stay staged. */
  writeStaged(): void {
    if (this.#staged.length === 0 && this.log.appendInBackground === undefined) return
    this.log.append(this.#staged)
    this.#staged = []
    this.#persistSoon()
  }

  /** See `DiskFile.appendInBackground`. */
  writeStagedInBackground(done: (error: DiskError | null) => void): boolean {
    if (this.log.appendInBackground?.(this.#staged, done) !== true) return false
    this.#staged = []
    this.#persistSoon()
    return true
  }

  /**
   * Loads a segment that needs no recovery, checking only the indexes and the batches after the
   * last index entry. Returns the problem, or null.
   */
  load(): string | null {
    const { offsetIndex, timeIndex } = this
    offsetIndex.trimZeros()
    timeIndex.trimZeros()
    if (!offsetIndex.isSane(this.sizeBytes)) return 'offset index'
    const problem = this.#scanTail()
    if (problem !== null) return problem
    if (!timeIndex.isSane(this.endOffset)) return 'time index'
    // A lost write can leave only zeros, which look like an entry for timestamp 0.
    if (timeIndex.last()?.timestampMs === 0 && this.#firstTimestampMs > 0) return 'time index'
    return this.aborted.isSane(this.baseOffset, this.endOffset) ? null : 'transaction index'
  }

  /**
   * Validates every batch, rebuilds the offset and time indexes and passes each valid batch to
   * `onBatch`. Stops at a batch that is invalid, reaches `limit`, or has an older epoch than
   * `fromEpoch` or the previous batch. It does not truncate the file.
   */
  *rebuild(
    budget: WorkBudget,
    onBatch: (buffer: Buffer, at: number) => void,
    limit: Offset = Infinity,
    fromEpoch: LeaderEpoch = -1,
  ): Sliced<ScanEnd> {
    this.offsetIndex.file.truncate(0)
    this.timeIndex.file.truncate(0)
    this.#reset()
    this.isDirty = true
    let leaderEpoch = fromEpoch
    let problem: string | null = null
    const options: ScanOptions = {
      from: 0,
      end: this.log.size(),
      load: 'all',
      checksCrc: true,
      onBatch: (buffer, at, position) => {
        const header = tryReadBatchHeader(buffer, at)
        if (header === null) problem = 'illegal field'
        else if (header.baseOffset < this.endOffset) problem = `offset ${header.baseOffset} again`
        else if (header.lastOffset - this.baseOffset > INT32_MAX) problem = 'offset too large'
        else if (header.lastOffset >= limit) problem = REACHES_LIMIT
        else if (header.partitionLeaderEpoch < leaderEpoch) problem = 'older leader epoch'
        if (header === null || problem !== null) return false
        leaderEpoch = header.partitionLeaderEpoch
        this.#indexBatch(buffer, at, position)
        onBatch(buffer, at)
        return true
      },
    }
    const end = yield* scanBatchesSliced(this.log, options, budget)
    return { position: end.position, problem: problem ?? end.problem }
  }

  /** Reads every batch and stops at the first corrupt one. Changes nothing. */
  verifyChecksums(budget: WorkBudget): Sliced<ScanEnd> {
    const options = { from: 0, end: this.sizeBytes, load: 'all', checksCrc: true } as const
    return scanBatchesSliced(this.log, { ...options, onBatch: () => true }, budget)
  }

  /** Like `forEachBatch`, but pauses whenever the budget is spent. */
  *replay(from: Offset, budget: WorkBudget, onBatch: ScanOptions['onBatch']): Sliced<void> {
    const start = this.positionOf(from)
    const options = { from: start, end: this.sizeBytes, load: 'control' as const, onBatch }
    const { position, problem } = yield* scanBatchesSliced(this.log, options, budget)
    if (problem !== null) throw this.#corrupt(position, problem)
  }

  /** Removes the time index to force a rebuild on the next open. The segment must not be in use. */
  invalidateIndexes(): void {
    this.timeIndex.file.remove()
  }

  /** Truncates the file after the last valid batch that `rebuild` found. */
  truncateToPosition(position: number): void {
    this.log.truncate(position)
    this.sizeBytes = position
    this.isDirty = true
  }

  /** Reads from the first batch that reaches `offset`. */
  read(request: ReadRequest): Buffer {
    const start = this.positionOf(request.offset)
    const available = this.sizeBytes - start
    if (available <= 0 || request.offset >= request.endOffset) return EMPTY
    const length = Math.min(available, Math.max(0, request.maxBytes))
    let bytes = request.isPooled ? this.#readPooled(start, length) : this.#readAt(start, length)
    if (request.minOneBatch) bytes = this.#withFirstBatch(bytes, start, available)
    const complete = this.#completeBatches(bytes, start, request)
    const hasPartial = complete.length > 0 && complete.length < bytes.length
    if (!hasPartial || request.allowsPartialBatch !== true) return complete
    return this.#endsBefore(start + complete.length, request.endOffset) ? bytes : complete
  }

  findRegion({ offset, endOffset, maxBytes, minOneBatch }: ReadRequest): FileRegion | null {
    const start = this.positionOf(offset)
    // A following `read` then needs no second search.
    this.#hints.put(offset, start)
    const { sizeBytes: segmentBytes, endOffset: segmentEnd } = this
    const request = { start, segmentBytes, segmentEnd, offset, endOffset, maxBytes, minOneBatch }
    return findBatchRegion(this.log, request, this.#hints)
  }

  /** Position of the first batch that reaches `offset`, or the segment size if there is none. */
  positionOf(offset: Offset): number {
    if (offset >= this.endOffset) return this.sizeBytes
    if (offset <= this.baseOffset) return 0
    return this.#hints.get(offset) ?? this.#seek(offset)
  }

  /** Visits the batches that reach `from`. Only control batches are loaded beyond the header. */
  forEachBatch(from: Offset, onBatch: (buffer: Buffer, at: number) => boolean): void {
    const start = this.positionOf(from)
    const options = { from: start, end: this.sizeBytes, load: 'control' as const, onBatch }
    const { position, problem } = scanBatches(this.log, options)
    if (problem !== null) throw this.#corrupt(position, problem)
  }

  batchAt(position: number): Buffer {
    const available = this.sizeBytes - position
    return this.#withFirstBatch(
      this.#readAt(position, Math.min(available, BATCH_HEADER_BYTES)),
      position,
      available,
    )
  }

  /** The position to start a timestamp search from. All earlier batches are older. */
  positionBefore(timestampMs: TimestampMs): number {
    const older = this.timeIndex.lookup(timestampMs)
    if (older === null) return 0
    const position = this.positionOf(older.offset)
    const batch = this.#readAt(position, BATCH_HEADER_BYTES)
    const isRight =
      batchLastOffset(batch, 0) === older.offset &&
      batchMaxTimestamp(batch, 0) === older.timestampMs
    if (isRight) return position
    this.#repairIndexes()
    return this.positionOf(this.timeIndex.lookup(timestampMs)?.offset ?? this.baseOffset)
  }

  /**
   * Removes every batch that reaches `offset` and returns the new end offset. Batches are never
   * split, so the result can be below `offset`.
   */
  truncateTo(offset: Offset): Offset {
    if (offset >= this.endOffset) return this.endOffset
    const position = this.positionOf(offset)
    const header = this.log.read(position, BATCH_HEADER_BYTES)
    const isLegal =
      header.length === BATCH_HEADER_BYTES &&
      headerProblem(header, 0, this.sizeBytes - position) === null
    this.offsetIndex.truncateTo(offset)
    this.timeIndex.truncateTo(offset)
    this.aborted.truncateTo(offset)
    this.log.truncate(position)
    this.isDirty = true
    this.sizeBytes = position
    this.#reset()
    const problem = this.#scanTail()
    if (problem !== null) throw new CorruptionError(`${this.log.path}: ${problem}`)
    // If the header is corrupt (a lost write leaves zeros), use the end of the remaining data.
    const removedBaseOffset = isLegal ? batchBaseOffset(header, 0) : -1
    this.endOffset = Math.max(this.endOffset, Math.min(offset, removedBaseOffset))
    return this.endOffset
  }

  /** Writes the indexes and frees their memory when the segment becomes inactive. */
  finish(): void {
    this.persistIndexes()
    this.offsetIndex.file.release()
    this.timeIndex.file.release()
    this.aborted.file.release()
  }

  /**
   * Syncs the log and, unless the segment is active, its indexes. Returns the number of files and
   * calls `done` asynchronously once for each.
   */
  fsync(isActive: boolean, done: (error: DiskErrorCode | null) => void): number {
    this.isDirty = false
    // A failure to open an index is reported through the log's callback.
    let unopened: DiskErrorCode | null = null
    this.log.fsync((error) => done(error ?? unopened))
    if (isActive) return 1
    const indexes = [this.offsetIndex.file, this.timeIndex.file, this.aborted.file]
    const stored = indexes.filter((file) => file.isStored)
    const errors = stored.flatMap((file) => catchDiskError(() => file.fsync(done)) ?? [])
    unopened = errors[0] ?? null
    return 1 + stored.length - errors.length
  }

  closeFiles(): void {
    this.isClosed = true
    this.log.close()
    this.offsetIndex.file.close()
    this.timeIndex.file.close()
    this.aborted.file.close()
  }

  remove(): void {
    this.isClosed = true
    this.log.close()
    this.#disk.remove(this.log.path)
    this.offsetIndex.file.remove()
    this.timeIndex.file.remove()
    this.aborted.file.remove()
  }

  #indexBatches(records: Buffer, start: number): void {
    this.isDirty = true
    for (let at = 0; at < records.length; at += batchSizeBytes(records, at)) {
      this.#indexBatch(records, at, start + at)
    }
  }

  /** As in Kafka, a batch is indexed if more than the interval was written since the last entry. */
  #indexBatch(buffer: Buffer, at: number, position: number): void {
    const sizeBytes = batchSizeBytes(buffer, at)
    const lastOffset = batchLastOffset(buffer, at)
    this.#noteTimestamp(batchMaxTimestamp(buffer, at), lastOffset, position)
    if (this.#bytesSinceIndexEntry > this.indexIntervalBytes) {
      this.offsetIndex.append(lastOffset, position)
      this.timeIndex.appendIfLater(this.largest)
      this.#bytesSinceIndexEntry = 0
    }
    this.#bytesSinceIndexEntry += sizeBytes
    this.sizeBytes = position + sizeBytes
    this.endOffset = lastOffset + 1
  }

  #noteTimestamp(timestampMs: TimestampMs, offset: Offset, position: number): void {
    if (position === 0) this.#firstTimestampMs = timestampMs
    if (timestampMs > this.largest.timestampMs) this.largest = { timestampMs, offset }
  }

  /** Restores the end offset and timestamps from the indexes and the batches after them. */
  #scanTail(): string | null {
    const entry = this.offsetIndex.last()
    const from = entry?.position ?? 0
    this.largest = this.timeIndex.last() ?? this.largest
    this.#bytesSinceIndexEntry = this.sizeBytes - from
    this.#loadFirstTimestamp()
    let isEntryRight = entry === null
    const end = scanBatches(this.log, {
      from,
      end: this.sizeBytes,
      load: 'none',
      onBatch: (buffer, at, position) => {
        const lastOffset = batchLastOffset(buffer, at)
        if (position === entry?.position) isEntryRight = lastOffset === entry.lastOffset
        if (batchBaseOffset(buffer, at) < this.endOffset) return false
        this.#noteTimestamp(batchMaxTimestamp(buffer, at), lastOffset, position)
        this.endOffset = lastOffset + 1
        return true
      },
    })
    if (!isEntryRight) return 'offset index'
    return end.position === this.sizeBytes ? null : (end.problem ?? 'offsets do not rise')
  }

  #loadFirstTimestamp(): void {
    this.#firstTimestampMs = -1
    const first = this.log.read(0, BATCH_HEADER_BYTES)
    if (first.length < BATCH_HEADER_BYTES) return
    if (headerProblem(first, 0, this.sizeBytes) === null) {
      this.#firstTimestampMs = batchMaxTimestamp(first, 0)
    }
  }

  #reset(): void {
    this.endOffset = this.baseOffset
    this.largest = { timestampMs: -1, offset: this.baseOffset }
    this.#firstTimestampMs = -1
    this.#bytesSinceIndexEntry = 0
    this.#hints.clear()
  }

  #seek(offset: Offset): number {
    const found = this.#search(offset)
    if (found !== null) return found
    this.#repairIndexes()
    return present(this.#search(offset), `${this.log.path}: the batch of ${offset}`)
  }

  /** Returns null if the index entry does not match the batch at its position. */
  #search(offset: Offset): number | null {
    const entry = this.offsetIndex.lookup(offset)
    let isEntryRight = entry === null
    let nextOffset = this.baseOffset
    let isRising = true
    const end = scanBatches(this.log, {
      from: entry?.position ?? 0,
      end: this.sizeBytes,
      load: 'none',
      onBatch: (buffer, at, position) => {
        const lastOffset = batchLastOffset(buffer, at)
        if (position === entry?.position) isEntryRight = lastOffset === entry.lastOffset
        isRising = batchBaseOffset(buffer, at) >= nextOffset
        nextOffset = lastOffset + 1
        return isEntryRight && isRising && lastOffset < offset
      },
    })
    if (!isEntryRight) return null
    if (end.problem !== null) throw this.#corrupt(end.position, end.problem)
    if (!isRising) throw this.#corrupt(end.position, 'offsets do not rise')
    return end.position
  }

  /**
   * Rebuilds an index found corrupt at run time. Throws `CorruptionError` if the log is corrupt.
   */
  #repairIndexes(): void {
    const { endOffset, sizeBytes, largest } = this
    const { position, problem } = runUnsliced((budget) => this.rebuild(budget, () => undefined))
    if (problem === null && this.endOffset === endOffset) return
    Object.assign(this, { endOffset, sizeBytes, largest })
    throw this.#corrupt(position, problem ?? `the end is not ${endOffset}`)
  }

  /** Returns `bytes`, or rereads from `start` if the first batch is longer. */
  #withFirstBatch(bytes: Buffer, start: number, available: number): Buffer {
    const head = bytes.length < BATCH_HEADER_BYTES ? this.#readAt(start, BATCH_HEADER_BYTES) : bytes
    const problem = headerProblem(head, 0, available)
    if (problem !== null) throw this.#corrupt(start, problem)
    const sizeBytes = batchSizeBytes(head, 0)
    return sizeBytes > bytes.length ? this.#readAt(start, sizeBytes) : bytes
  }

  #completeBatches(bytes: Buffer, start: number, { offset, endOffset }: ReadRequest): Buffer {
    const bounds = { offset, endOffset, segmentEnd: this.endOffset }
    const { sizeBytes, nextOffset, problem } = measureCompleteBatches(bytes, bounds)
    if (problem !== null) throw this.#corrupt(start + sizeBytes, problem)
    if (nextOffset >= 0) this.#hints.put(nextOffset, start + sizeBytes)
    return bytes.subarray(0, sizeBytes)
  }

  /** Whether the batch at `position` has a valid header and only offsets below `endOffset`. */
  #endsBefore(position: number, endOffset: Offset): boolean {
    const header = this.log.read(position, BATCH_HEADER_BYTES)
    return (
      header.length === BATCH_HEADER_BYTES &&
      headerProblem(header, 0, this.sizeBytes - position) === null &&
      batchLastOffset(header, 0) < endOffset
    )
  }

  #readPooled(position: number, length: number): Buffer {
    if (length < POOLED_BYTES_MIN) return this.#readAt(position, length)
    const block = bufferPool.take(length)
    const bytes = this.#readAt(position, length, block)
    // A disk in memory returns its own buffer.
    if (bytes.buffer !== block.buffer) bufferPool.release(block)
    return bytes
  }

  #readAt(position: number, length: number, used?: Buffer): Buffer {
    const bytes = this.log.read(position, length, used)
    if (bytes.length < length) throw this.#corrupt(position, 'unexpected end of file')
    return bytes
  }

  /** Entries that fail to write stay buffered. The segment cannot roll until they are written. */
  #persistSoon(): void {
    try {
      this.offsetIndex.file.persistIfMany()
      this.timeIndex.file.persistIfMany()
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
    }
  }

  /** Writes the index entries that are still only in memory. */
  persistIndexes(): void {
    this.timeIndex.appendIfLater(this.largest)
    this.offsetIndex.file.persist()
    this.timeIndex.file.persist()
    if (this.aborted.file.count > 0) this.aborted.file.persist()
  }

  #corrupt(position: number, problem: string): CorruptionError {
    return new CorruptionError(`${this.log.path}: ${problem} at ${position}`)
  }
}

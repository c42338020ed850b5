import { present } from '../../src/base/assert.ts'
import { CorruptionError, DiskError, type DiskErrorCode } from '../../src/base/errors.ts'
import type { Offset, TimestampMs } from '../../src/base/ids.ts'
import type { Disk } from '../../src/ports/disk.ts'
import {
  batchBaseOffset,
  batchLastOffset,
  batchSizeBytes,
  readBatchHeader,
} from '../../src/wire/record-batch.ts'
import { BatchCleaner, recordsOf } from './batch-cleaner.ts'
import { scanBatches } from './batch-scan.ts'
import { groupSegments, type Cleanable } from './cleanable.ts'
import { CleanedTransactions } from './cleaned-transactions.ts'
import { readEndMarker } from './end-marker.ts'
import type { LogConfig } from './log-config.ts'
import {
  CLEANED_SUFFIX,
  SEGMENT_KINDS,
  segmentFileName,
  SWAP_SUFFIX,
  type SegmentFileKind,
} from './log-file-names.ts'
import { OffsetMap } from './offset-map.ts'
import type { ProducerSnapshot } from './producer-snapshot.ts'
import type { SegmentList } from './segment-list.ts'
import { Segment } from './segment.ts'

export interface CompactionOptions {
  readonly disk: Disk
  readonly directory: string
  readonly config: LogConfig
  readonly segments: SegmentList
  readonly range: Cleanable
  readonly nowMs: TimestampMs
  /** Memory limit for the offset map. */
  readonly mapBytes: number
  /** Approximate number of bytes to read per step. */
  readonly stepBytes: number
  readonly producers: () => readonly ProducerSnapshot[]
  /** Called after a compacted segment has replaced its originals. */
  readonly onSwapped: (segment: Segment) => void
}

/** `waiting` means that an fsync is in progress. */
export type CompactionState = 'ready' | 'waiting' | 'done' | 'aborted'

interface ScanCursor {
  segmentIndex: number
  position: number
  /** The lowest valid base offset for the next batch. */
  offset: Offset
}

/**
 * One compaction of one log (Kafka's Cleaner.doClean), run in bounded steps. It builds an offset
 * map of the dirty range, then rewrites the segments group by group. Each new segment is synced as
 * `.cleaned`, durably renamed to `.swap` and then replaces its originals. A crash leaves either the
 * intact originals or a `.swap` that `finishSwaps` completes. The next group starts only when the
 * swap is durable; otherwise a tombstone could vanish while the record it deletes reappears.
 */
export class LogCompaction {
  readonly #options: CompactionOptions
  readonly #map: OffsetMap
  readonly #mapTransactions = new CleanedTransactions()
  readonly #transactions: CleanedTransactions
  readonly #cursor: ScanCursor = { segmentIndex: 0, position: 0, offset: 0 }
  #state: CompactionState = 'ready'
  #run: (() => void) | null
  #groups: (readonly Segment[])[] = []
  #group: readonly Segment[] = []
  #cleaner: BatchCleaner | null = null
  /** The new segment, until it is swapped in. */
  #cleaned: Segment | null = null
  #failure: DiskErrorCode | null = null
  #onReady: () => void = () => undefined
  #endOffset: Offset = 0
  #bytesRead = 0
  #bytesBefore = 0
  #bytesAfter = 0

  constructor(options: CompactionOptions) {
    this.#options = options
    this.#map = new OffsetMap(options.mapBytes)
    this.#transactions = new CleanedTransactions((transaction) => {
      this.#cleaned?.aborted.append(transaction)
    })
    const { firstDirtyOffset, firstUncleanableOffset } = options.range
    const dirty = options.segments.abortedTransactions(firstDirtyOffset, firstUncleanableOffset)
    this.#mapTransactions.add(dirty)
    this.#run = () => this.#buildMap(this.#dirtySegments())
  }

  get state(): CompactionState {
    return this.#state
  }

  /** The first dirty offset after this compaction. */
  get endOffset(): Offset {
    return this.#endOffset
  }

  get bytesRead(): number {
    return this.#bytesRead
  }

  /** Total size of the rewritten segments. */
  get sizes(): { readonly bytesBefore: number; readonly bytesAfter: number } {
    return { bytesBefore: this.#bytesBefore, bytesAfter: this.#bytesAfter }
  }

  /**
   * Runs one step. After `waiting`, call it again once `onReady` has fired. A `DiskError` or
   * `CorruptionError` aborts the compaction and is rethrown.
   */
  step(onReady: () => void): CompactionState {
    if (this.#state !== 'ready') return this.#state
    this.#onReady = onReady
    try {
      if (this.#failure !== null)
        throw new DiskError(this.#failure, 'a compacted segment could not be synced')
      this.#run?.()
    } catch (error) {
      this.abort()
      throw error
    }
    return this.#state
  }

  /** Removes the unfinished segment. Segments that were already swapped in stay. */
  abort(): void {
    if (this.#state === 'done' || this.#state === 'aborted') return
    this.#state = 'aborted'
    this.#cleaned?.closeFiles()
    this.#cleaned = null
    const [first] = this.#group
    if (first === undefined) return
    try {
      for (const kind of SEGMENT_KINDS.toReversed()) {
        this.#options.disk.remove(this.#path(first.baseOffset, kind, SWAP_SUFFIX))
        this.#options.disk.remove(this.#path(first.baseOffset, kind, CLEANED_SUFFIX))
      }
    } catch (error) {
      // Recovery removes or completes any leftover files.
      if (!(error instanceof DiskError)) throw error
    }
  }

  /** The segments that hold [first dirty, first uncleanable). */
  #dirtySegments(): readonly Segment[] {
    const { firstDirtyOffset, firstUncleanableOffset } = this.#options.range
    return this.#options.segments
      .from(firstDirtyOffset)
      .filter(({ baseOffset }) => baseOffset < firstUncleanableOffset)
  }

  #buildMap(dirty: readonly Segment[]): void {
    const segment = dirty[this.#cursor.segmentIndex]
    if (segment === undefined) {
      this.#planGroups()
      return
    }
    let isFull = false
    const isAtEnd = this.#scan(segment, (buffer, at) => {
      isFull = !this.#mapBatch(buffer, at)
      return !isFull
    })
    if (isFull) this.#planGroups()
    else if (isAtEnd) {
      const { firstUncleanableOffset } = this.#options.range
      const next = dirty[this.#cursor.segmentIndex]?.baseOffset ?? firstUncleanableOffset
      // The gap before the next segment has no records to map.
      this.#map.advanceTo(next - 1)
    }
  }

  /** Returns false if the map is full. */
  #mapBatch(buffer: Buffer, at: number): boolean {
    const { firstDirtyOffset } = this.#options.range
    const header = readBatchHeader(buffer, at)
    if (header.isControl) {
      this.#mapTransactions.onMarker(header, readEndMarker(buffer, at, header))
    } else if (!this.#mapTransactions.onBatch(header)) {
      for (const { key, offset } of recordsOf(buffer, at)) {
        if (key === null || offset < firstDirtyOffset) continue
        if (!this.#map.put(key, offset)) return false
        this.#map.advanceTo(offset)
      }
    }
    if (header.lastOffset >= firstDirtyOffset) this.#map.advanceTo(header.lastOffset)
    return true
  }

  #planGroups(): void {
    const { segments, range, config, producers, nowMs } = this.#options
    this.#endOffset = Math.max(range.firstDirtyOffset, this.#map.latestOffset + 1)
    const all = segments.all.filter(({ baseOffset }) => baseOffset < this.#endOffset)
    const end = segments.all[all.length]?.baseOffset ?? range.firstUncleanableOffset
    this.#groups = [...groupSegments(all, end, config)]
    this.#cleaner = new BatchCleaner({
      map: this.#map,
      transactions: this.#transactions,
      producers: producers(),
      upperBound: range.firstUncleanableOffset,
      deleteRetentionMs: config.deleteRetentionMs,
      nowMs,
    })
    this.#beginGroup()
  }

  #beginGroup(): void {
    const group = this.#groups.shift()
    this.#group = group ?? []
    const [first] = this.#group
    if (first === undefined) {
      this.#state = 'done'
      this.#run = null
      return
    }
    const { disk, directory, config, nowMs } = this.#options
    const { baseOffset } = first
    const { indexIntervalBytes } = config
    this.#cleaned = Segment.create({
      disk,
      directory,
      baseOffset,
      indexIntervalBytes,
      nowMs,
      suffix: CLEANED_SUFFIX,
    })
    this.#cursor.segmentIndex = 0
    this.#cursor.position = 0
    this.#run = () => this.#cleanGroup()
  }

  #cleanGroup(): void {
    const segment = this.#group[this.#cursor.segmentIndex]
    const cleaned = present(this.#cleaned, 'the .cleaned segment')
    if (segment === undefined) {
      this.#syncCleaned(cleaned)
      return
    }
    if (this.#cursor.position === 0) {
      const next = this.#group[this.#cursor.segmentIndex + 1]?.baseOffset ?? segment.endOffset
      this.#transactions.add(this.#options.segments.abortedTransactions(segment.baseOffset, next))
    }
    const cleaner = present(this.#cleaner, 'the batch cleaner')
    const kept: Buffer[] = []
    this.#scan(segment, (buffer, at) => {
      const bytes = cleaner.clean(buffer, at)
      // Copy the bytes, because the scan reuses its buffer.
      if (bytes !== null) kept.push(Buffer.from(bytes))
      return true
    })
    if (kept.length === 0) return
    const position = cleaned.sizeBytes
    const written = Buffer.concat(kept)
    cleaned.append(written)
    // The originals are about to be deleted, so a lost write has to be noticed now.
    if (!cleaned.log.read(position, written.length).equals(written)) {
      throw this.#corrupt(cleaned, 'a lost write', position)
    }
  }

  /** Visits about `stepBytes` of batches. Returns whether the end of the segment was reached. */
  #scan(segment: Segment, onBatch: (buffer: Buffer, at: number) => boolean): boolean {
    const { position: from } = this.#cursor
    const limit = from + this.#options.stepBytes
    if (from === 0) this.#cursor.offset = segment.baseOffset
    let isStopped = false
    const { position, problem } = scanBatches(segment.log, {
      from,
      end: segment.sizeBytes,
      load: 'all',
      checksCrc: true,
      onBatch: (buffer, at, where) => {
        // The CRC does not cover the base offset.
        const isInOrder =
          batchBaseOffset(buffer, at) >= this.#cursor.offset &&
          batchLastOffset(buffer, at) < segment.endOffset
        if (!isInOrder) throw this.#corrupt(segment, 'offsets do not rise', where)
        isStopped = (where >= limit && where > from) || !onBatch(buffer, at)
        if (isStopped) return false
        this.#cursor.offset = batchLastOffset(buffer, at) + 1
        this.#cursor.position = where + batchSizeBytes(buffer, at)
        return true
      },
    })
    if (problem !== null) throw this.#corrupt(segment, problem, position)
    this.#bytesRead += this.#cursor.position - from
    if (isStopped) return false
    this.#cursor.segmentIndex += 1
    this.#cursor.position = 0
    return true
  }

  #corrupt(segment: Segment, problem: string, position: number): CorruptionError {
    return new CorruptionError(`${segment.log.path}: ${problem} at ${position}`)
  }

  #syncCleaned(cleaned: Segment): void {
    cleaned.finish()
    this.#wait(() => this.#renameToSwap(cleaned))
    let left = cleaned.fsync(false, (error) => {
      this.#failure ??= error
      left -= 1
      if (left === 0) this.#resume()
    })
  }

  /** After this rename, recovery uses the compacted segment instead of its originals. */
  #renameToSwap(cleaned: Segment): void {
    this.#loadSegment(cleaned.baseOffset, CLEANED_SUFFIX).closeFiles()
    this.#rename(cleaned.baseOffset, CLEANED_SUFFIX, SWAP_SUFFIX)
    this.#wait(() => this.#swap(cleaned))
    this.#syncDirectory()
  }

  #swap(cleaned: Segment): void {
    const { disk, segments, onSwapped } = this.#options
    const { baseOffset } = cleaned
    const replaced = this.#group
    cleaned.closeFiles()
    this.#cleaned = null
    this.#group = []
    // Remove the newest first and rename the log last, so that `.swap` marks unfinished work.
    for (const old of replaced.slice(1).toReversed()) old.remove()
    if (!disk.exists(this.#path(baseOffset, 'txnindex', SWAP_SUFFIX))) {
      disk.remove(this.#path(baseOffset, 'txnindex', ''))
    }
    this.#rename(baseOffset, SWAP_SUFFIX, '')
    const segment = this.#loadSegment(baseOffset, '')
    segments.replace(replaced, segment)
    this.#bytesBefore += replaced.reduce((sum, each) => sum + each.sizeBytes, 0)
    this.#bytesAfter += segment.sizeBytes
    onSwapped(segment)
    this.#wait(() => this.#beginGroup())
    this.#syncDirectory()
  }

  /** Throws `CorruptionError` if the stored log and indexes are inconsistent. */
  #loadSegment(baseOffset: Offset, suffix: string): Segment {
    const { disk, directory, config, nowMs } = this.#options
    const { indexIntervalBytes } = config
    const segment = new Segment({ disk, directory, baseOffset, indexIntervalBytes, nowMs, suffix })
    const problem = segment.load()
    if (problem === null) return segment
    segment.closeFiles()
    throw new CorruptionError(`${segment.log.path}: ${problem}`)
  }

  #rename(baseOffset: Offset, from: string, to: string): void {
    const { disk } = this.#options
    for (const kind of SEGMENT_KINDS) {
      const path = this.#path(baseOffset, kind, from)
      if (disk.exists(path)) disk.rename(path, this.#path(baseOffset, kind, to))
    }
  }

  #syncDirectory(): void {
    this.#options.disk.syncDirectory(this.#options.directory, (error) => {
      this.#failure ??= error
      this.#resume()
    })
  }

  #wait(next: () => void): void {
    this.#state = 'waiting'
    this.#run = next
  }

  #resume(): void {
    if (this.#state !== 'waiting') return
    this.#state = 'ready'
    this.#onReady()
  }

  #path(baseOffset: Offset, kind: SegmentFileKind, suffix: string): string {
    return `${this.#options.directory}/${segmentFileName(baseOffset, kind)}${suffix}`
  }
}

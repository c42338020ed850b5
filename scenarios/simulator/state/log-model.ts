import type { PartitionLog } from '../../../broker/log/partition-log.ts'
import { segmentFileName } from '../../../broker/log/log-file-names.ts'
import {
  batchSizeBytes,
  isBatchCrcValid,
  NO_CHAIN,
  placeOf,
  readBatch,
  type Batch,
} from './batch.ts'
import type { CheckedCluster } from './state-check.ts'

export type LogProblem = 'order' | 'match' | 'checksum'

export interface LogModelOptions {
  readonly nodeId: number
  readonly name: string
  readonly log: PartitionLog
  readonly state: CheckedCluster
  /** The first batch seen at each offset and epoch, which all replicas must match. */
  readonly known: Map<number, Batch>
  /** Below this offset, compaction may have removed records on any replica. */
  readonly compactedTo: () => number
  readonly onProblem: (problem: LogProblem, message: string) => void
  /** `isNew` means that no replica had the batch before. `bytes` must not be retained. */
  readonly onBatch: (batch: Batch, isNew: boolean, bytes: Buffer, position: number) => void
}

const READ_BYTES = 64 * 1024 * 1024
const NOWHERE = -1
const EMPTY = Buffer.alloc(0)

/** A model of one replica's log, updated by reading only newly appended bytes. */
export class LogModel {
  readonly nodeId: number
  readonly log: PartitionLog
  readonly batches: Batch[] = []
  endOffset: number
  readonly #options: LogModelOptions
  /** If false, the next batch must be one that was already seen on another replica. */
  #isRooted: boolean
  #segmentBase = NOWHERE
  /** The cached path of the segment at `#segmentBase`. */
  #path = ''
  #position = 0
  /** True after the first read. Later reads see only freshly written data. */
  #isWatching = false

  constructor(options: LogModelOptions) {
    this.#options = options
    this.nodeId = options.nodeId
    this.log = options.log
    const first = options.log.segmentBaseOffsets[0] ?? 0
    const { compactedTo } = options.log
    this.endOffset = Math.max(first, compactedTo)
    this.#isRooted = first === 0 && compactedTo === 0
  }

  /** Whether the history is known from the first batch on. */
  get isRooted(): boolean {
    return this.#isRooted
  }

  get last(): Batch | null {
    return this.batches.at(-1) ?? null
  }

  /** Reads the appended batches and returns the index of the first one. */
  refresh(): number {
    const end = this.log.logEndOffset
    if (end < this.endOffset) this.truncated(end)
    const from = this.batches.length
    if (end === this.endOffset) {
      this.#isWatching = true
      return from
    }
    const { state } = this.#options
    if (state.readFile === undefined) this.#readThroughLog(end)
    else this.#readFiles(end)
    if (this.endOffset < end) this.lose(end)
    this.#isWatching = true
    return Math.min(from, this.batches.length)
  }

  /** Must be called right after the log is truncated or reset, before the next append. */
  truncated(offset: number): void {
    this.#segmentBase = NOWHERE
    // The truncation does not affect any batch read so far.
    if (offset >= this.endOffset && this.log.logStartOffset < offset) return
    if (offset > this.endOffset) this.lose(offset)
    for (let last = this.last; last !== null && last.end > offset; last = this.last) {
      this.batches.pop()
    }
    this.endOffset = offset
    const knownEnd = this.last?.end ?? (this.#isRooted ? 0 : offset)
    if (knownEnd !== offset) this.lose(offset)
  }

  /** Supplies the complete prefix of a log whose files no longer contain it. */
  rootOn(batches: readonly Batch[]): void {
    this.lose(batches.at(-1)?.end ?? 0)
    for (const batch of batches) this.batches.push(batch)
    this.#isRooted = true
  }

  /** The segment files were rewritten, so the read position is invalid. */
  compacted(): void {
    this.#segmentBase = NOWHERE
  }

  /** Returns the bytes from the batch that contains `offset` to the end of its segment. */
  bytesAt(offset: number): Buffer {
    const { readFile } = this.#options.state
    const endOffset = this.log.logEndOffset
    if (readFile === undefined) {
      return this.log.read({ offset, maxBytes: READ_BYTES, minOneBatch: true, endOffset }).records
    }
    const bases = this.log.segmentBaseOffsets
    for (let at = bases.findLastIndex((base) => base <= offset); at < bases.length; at += 1) {
      const path = this.#pathOf(bases[Math.max(0, at)] ?? 0)
      const bytes = readFile(this.nodeId, path, 0, READ_BYTES)
      for (let position = 0; ; position += batchSizeBytes(bytes, position)) {
        const batch = readBatch(bytes, position, NO_CHAIN)
        if (batch === null) break
        if (batch.end > offset) return bytes.subarray(position)
      }
    }
    return EMPTY
  }

  #readFiles(end: number): void {
    const { readFile } = this.#options.state
    if (readFile === undefined) return
    if (this.#segmentBase === NOWHERE) this.#seek()
    while (this.endOffset < end && this.#segmentBase !== NOWHERE) {
      const base = this.#segmentBase
      const bytes = readFile(this.nodeId, this.#path, this.#position, READ_BYTES)
      const taken = this.#take(bytes, end)
      this.#position += taken
      if (this.endOffset >= end) return
      // The remaining bytes are corrupt, so the next segment cannot be chained to this one.
      if (taken < bytes.length) {
        this.batches.length = 0
        this.#isRooted = false
      }
      this.#begin(this.log.segmentBaseOffsets.find((next) => next > base))
    }
  }

  #readThroughLog(end: number): void {
    while (this.endOffset < end) {
      const before = this.endOffset
      const offset = Math.max(before, this.log.logStartOffset)
      const request = { offset, maxBytes: READ_BYTES, minOneBatch: true, endOffset: end }
      this.#take(this.log.read(request).records, end)
      if (this.endOffset === before) return
    }
  }

  #seek(): void {
    this.#begin(this.log.segmentBaseOffsets.findLast((base) => base <= this.endOffset))
  }

  #begin(base: number | undefined): void {
    this.#position = 0
    this.#segmentBase = base ?? NOWHERE
    this.#path = base === undefined ? '' : this.#pathOf(base)
  }

  #pathOf(base: number): string {
    return `${this.log.directory}/${segmentFileName(base, 'log')}`
  }

  /** Adds the unseen batches and returns the number of bytes consumed. */
  #take(bytes: Buffer, end: number): number {
    let position = 0
    while (position < bytes.length && this.endOffset < end) {
      const chain = this.#isRooted ? (this.last?.chain ?? NO_CHAIN) : NO_CHAIN
      const batch = readBatch(bytes, position, chain)
      if (batch === null) break
      if (batch.end > this.endOffset) this.#add(batch, bytes, position)
      position += batchSizeBytes(bytes, position)
    }
    return position
  }

  #add(batch: Batch, bytes: Buffer, position: number): void {
    const { known, onBatch } = this.#options
    if (!isBatchCrcValid(bytes, position)) {
      // On the first read, the batch may have been corrupted after it was written.
      if (this.#isWatching) this.#report('checksum', batch, 'was written with a wrong CRC')
      this.lose(batch.end)
      return
    }
    const last = this.last
    const isComparable = batch.base >= this.#options.compactedTo()
    if (last !== null && this.#isRooted) {
      const isGap = batch.base > last.end && last.end < this.#options.compactedTo()
      if (batch.base !== last.end && !isGap)
        this.#report('order', batch, `does not start at the previous log end offset ${last.end}`)
      if (batch.epoch < last.epoch) this.#report('order', batch, `follows epoch ${last.epoch}`)
    }
    this.endOffset = batch.end
    const place = placeOf(batch.base, batch.epoch)
    const same = known.get(place)
    if (same === undefined) {
      if (!this.#isRooted) return
      // A compacted batch cannot serve as the reference for other replicas.
      if (!isComparable) return this.lose(batch.end)
      known.set(place, batch)
    } else if (this.#isRooted ? same.chain !== batch.chain : same.crc !== batch.crc) {
      const isOther = same.crc !== batch.crc || batch.base > this.log.logStartOffset
      if (isOther && isComparable) {
        this.#report('match', batch, 'differs from the batch on another replica')
      }
      if (isOther) return this.lose(batch.end)
      // The batches below the log start may diverge from the leader's, but are never served.
      this.batches.length = 0
    }
    this.#isRooted = true
    this.batches.push(same ?? batch)
    onBatch(same ?? batch, same === undefined, bytes, position)
  }

  #report(problem: LogProblem, { base, epoch }: Batch, what: string): void {
    const { onProblem, name, nodeId } = this.#options
    onProblem(problem, `${name} on node ${nodeId}: the batch at ${base} of epoch ${epoch} ${what}`)
  }

  /** Forgets the history below `end`. */
  lose(end: number): void {
    this.batches.length = 0
    this.#isRooted = end === 0
    this.endOffset = end
    this.#segmentBase = NOWHERE
  }
}

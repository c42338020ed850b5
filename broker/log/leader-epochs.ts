import { assert } from '../../src/base/assert.ts'
import { CorruptionError } from '../../src/base/errors.ts'
import type { LeaderEpoch, Offset } from '../../src/base/ids.ts'
import type { Disk } from '../../src/ports/disk.ts'
import { readCheckpoint, writeCheckpoint } from './checkpoint-file.ts'
import { EPOCH_CHECKPOINT_FILE } from './log-file-names.ts'

const ENTRY = /^(\d+) (\d+)$/

/** A leader epoch and the offset of the first record written in it. */
export interface EpochStart {
  readonly epoch: LeaderEpoch
  readonly startOffset: Offset
}

/** The OffsetForLeaderEpoch result. Both fields are -1 if unknown. */
export interface EpochEnd {
  readonly epoch: LeaderEpoch
  readonly endOffset: Offset
}

const UNKNOWN: EpochEnd = { epoch: -1, endOffset: -1 }

/**
 * The leader epoch cache, stored in `leader-epoch-checkpoint` (KIP-101). Epochs and start offsets
 * both strictly increase. Changes are written immediately, except for an epoch without records:
 * losing it is harmless, and a broker with 10,000 partitions would write as many files at startup.
 */
export class LeaderEpochs {
  readonly path: string
  /** The file has unsynced changes. The flusher clears this flag. */
  isDirty = false
  readonly #disk: Disk
  #starts: EpochStart[]
  /** The newest epoch is in memory only. */
  #hasUnwrittenEpoch = false
  /** The entries of the file while writes are suspended, otherwise null. */
  #suspendedAt: readonly EpochStart[] | null = null

  constructor(disk: Disk, directory: string, starts: readonly EpochStart[]) {
    this.#disk = disk
    this.path = `${directory}/${EPOCH_CHECKPOINT_FILE}`
    this.#starts = [...starts]
  }

  /** Returns null if the checkpoint is missing or corrupt and must be rebuilt from the log. */
  static load(disk: Disk, directory: string): LeaderEpochs | null {
    const path = `${directory}/${EPOCH_CHECKPOINT_FILE}`
    try {
      const lines = readCheckpoint(disk, path)
      return lines === null ? null : new LeaderEpochs(disk, directory, parseEntries(path, lines))
    } catch (error) {
      if (error instanceof CorruptionError) return null
      throw error
    }
  }

  get entries(): readonly EpochStart[] {
    return this.#starts
  }

  /** -1 if the cache is empty. */
  get latest(): LeaderEpoch {
    return this.#starts.at(-1)?.epoch ?? -1
  }

  /** Whether the first record of `epoch`, which replaces the file, is still to come. */
  isUnwritten(epoch: LeaderEpoch): boolean {
    return this.#hasUnwrittenEpoch || epoch > this.latest
  }

  /** Starts `epoch` in memory only, before its first record. */
  begin(epoch: LeaderEpoch, startOffset: Offset): void {
    const starts = this.#with(epoch, startOffset)
    if (starts === null) return
    this.#starts = starts
    this.#hasUnwrittenEpoch = true
  }

  /**
   * Records that `epoch` starts at `startOffset`, unless it is already the latest epoch.
   * Conflicting entries are dropped, because their records are no longer in the log.
   */
  assign(epoch: LeaderEpoch, startOffset: Offset): void {
    const starts = this.#with(epoch, startOffset)
    if (starts !== null || this.#hasUnwrittenEpoch) this.#replace(starts ?? this.#starts)
  }

  /** Drops epochs that start at or after `endOffset`. */
  truncateFromEnd(endOffset: Offset): void {
    const kept = this.#starts.filter((entry) => entry.startOffset < endOffset)
    if (kept.length !== this.#starts.length) this.#replace(kept)
  }

  /** Drops epochs that ended at or before `startOffset` and moves the first remaining one there. */
  truncateFromStart(startOffset: Offset): void {
    const below = this.#starts.filter((entry) => entry.startOffset <= startOffset)
    const holder = below.at(-1)
    if (holder === undefined || (below.length === 1 && holder.startOffset === startOffset)) return
    this.#replace([{ epoch: holder.epoch, startOffset }, ...this.#starts.slice(below.length)])
  }

  /** Keeps all changes in memory until `resumeWrites`. */
  suspendWrites(): void {
    this.#suspendedAt = this.#starts
  }

  /** Writes the file only if the entries differ, because replacing a file is slow. */
  resumeWrites(): void {
    const stored = linesOf(this.#suspendedAt ?? [])
    this.#suspendedAt = null
    if (stored.join() !== linesOf(this.#starts).join()) this.#replace(this.#starts)
  }

  clear(): void {
    if (this.#starts.length > 0) this.#replace([])
  }

  /**
   * The end offset of the largest epoch up to `requested` (KIP-101, KIP-279): the log end offset
   * for the latest epoch, otherwise the start of the next. An epoch older than all known ones
   * returns itself with the first known start offset. A newer one returns -1.
   */
  endOffsetFor(requested: LeaderEpoch, logEndOffset: Offset): EpochEnd {
    if (requested === UNKNOWN.epoch || this.#starts.length === 0) return UNKNOWN
    if (requested === this.latest) return { epoch: requested, endOffset: logEndOffset }
    const next = this.#starts.findIndex((entry) => entry.epoch > requested)
    const higher = this.#starts[next]
    if (higher === undefined) return UNKNOWN
    const floor = this.#starts[next - 1]
    return { epoch: floor?.epoch ?? requested, endOffset: higher.startOffset }
  }

  /** The epoch that contains `offset`; -1 if unknown. */
  epochAt(offset: Offset): LeaderEpoch {
    return this.#starts.findLast((entry) => entry.startOffset <= offset)?.epoch ?? -1
  }

  /** Returns null if the epoch is already the latest. */
  #with(epoch: LeaderEpoch, startOffset: Offset): EpochStart[] | null {
    if (epoch < 0 || startOffset < 0) assert(false, `epoch ${epoch} cannot start at ${startOffset}`)
    const last = this.#starts.at(-1)
    if (last !== undefined && last.epoch === epoch && last.startOffset <= startOffset) return null
    const kept = this.#starts.filter(
      (entry) => entry.epoch < epoch && entry.startOffset < startOffset,
    )
    return [...kept, { epoch, startOffset }]
  }

  #replace(starts: EpochStart[]): void {
    if (this.#suspendedAt === null) writeCheckpoint(this.#disk, this.path, linesOf(starts))
    this.#starts = starts
    this.#hasUnwrittenEpoch = false
    this.isDirty = true
  }
}

function linesOf(starts: readonly EpochStart[]): readonly string[] {
  return starts.map((entry) => `${entry.epoch} ${entry.startOffset}`)
}

function parseEntries(path: string, lines: readonly string[]): readonly EpochStart[] {
  const starts: EpochStart[] = []
  for (const line of lines) {
    const parts = ENTRY.exec(line)
    const entry = { epoch: Number(parts?.[1]), startOffset: Number(parts?.[2]) }
    const before = starts.at(-1)
    const isRising =
      before === undefined || (entry.epoch > before.epoch && entry.startOffset > before.startOffset)
    if (parts === null || !isRising) throw new CorruptionError(`${path}: bad entry "${line}"`)
    starts.push(entry)
  }
  return starts
}

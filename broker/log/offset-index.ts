import type { Offset } from '../../src/base/ids.ts'
import type { Disk } from '../../src/ports/disk.ts'
import { EntryFile } from './entry-file.ts'
import { segmentFileName } from './log-file-names.ts'

export const OFFSET_ENTRY_BYTES = 8
const POSITION_FIELD = 4

/** The batch at `position` ends with `lastOffset`. */
export interface OffsetPosition {
  readonly lastOffset: Offset
  readonly position: number
}

/**
 * Kafka's `.index`: an int32 relative offset and an int32 position per entry. The offset is the
 * last one in the batch at that position. Both fields strictly increase.
 */
export class OffsetIndex {
  readonly file: EntryFile
  readonly #baseOffset: Offset

  constructor(disk: Disk, directory: string, baseOffset: Offset, suffix = '') {
    const path = `${directory}/${segmentFileName(baseOffset, 'index')}${suffix}`
    this.file = new EntryFile(disk, path, OFFSET_ENTRY_BYTES)
    this.#baseOffset = baseOffset
  }

  get count(): number {
    return this.file.count
  }

  append(lastOffset: Offset, position: number): void {
    const entry = this.file.grow()
    entry.bytes.writeInt32BE(lastOffset - this.#baseOffset, entry.position)
    entry.bytes.writeInt32BE(position, entry.position + POSITION_FIELD)
  }

  entries(): readonly OffsetPosition[] {
    return Array.from({ length: this.count }, (_, slot) => this.#at(slot))
  }

  last(): OffsetPosition | null {
    return this.count === 0 ? null : this.#at(this.count - 1)
  }

  /** The entry with the largest offset that is at most `offset`; null when all are above it. */
  lookup(offset: Offset): OffsetPosition | null {
    const slot = this.#floorSlot(offset)
    return slot < 0 ? null : this.#at(slot)
  }

  /** The position that `lookup` finds among the last `count` entries, or 0. See `Disk.peek`. */
  peekPosition(offset: Offset, count: number): number {
    const bytes = this.file.peekLast(count)
    let position = 0
    for (let at = 0; at + OFFSET_ENTRY_BYTES <= bytes.length; at += OFFSET_ENTRY_BYTES) {
      if (this.#baseOffset + bytes.readInt32BE(at) > offset) break
      position = bytes.readInt32BE(at + POSITION_FIELD)
    }
    return position
  }

  /** Keeps the entries below `offset`. */
  truncateTo(offset: Offset): void {
    this.file.truncate(this.#floorSlot(offset - 1) + 1)
  }

  /** Drops the zeroed entries that Kafka's preallocation leaves after a crash. */
  trimZeros(): void {
    let count = this.count
    while (count > 0 && this.#offsetAt(count - 1) === this.#baseOffset) {
      if (this.file.int32At(count - 1, POSITION_FIELD) !== 0) break
      count -= 1
    }
    if (count < this.count) this.file.truncate(count)
  }

  /** Checks for complete, increasing entries that point into a log of `logBytes`. */
  isSane(logBytes: number): boolean {
    if (!this.file.isStored || !this.file.isAligned) return false
    const bytes = this.file.load()
    let offset = -1
    let position = -1
    for (let at = 0; at < this.count * OFFSET_ENTRY_BYTES; at += OFFSET_ENTRY_BYTES) {
      const nextOffset = bytes.readInt32BE(at)
      const nextPosition = bytes.readInt32BE(at + POSITION_FIELD)
      if (nextOffset <= offset || nextPosition <= position) return false
      offset = nextOffset
      position = nextPosition
    }
    return position < logBytes
  }

  #floorSlot(offset: Offset): number {
    let low = 0
    let high = this.count
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#offsetAt(middle) <= offset) low = middle + 1
      else high = middle
    }
    return low - 1
  }

  #offsetAt(slot: number): Offset {
    return this.#baseOffset + this.file.int32At(slot, 0)
  }

  #at(slot: number): OffsetPosition {
    return {
      lastOffset: this.#offsetAt(slot),
      position: this.file.int32At(slot, POSITION_FIELD),
    }
  }
}

// A re-created topic and an unclean election reuse offsets. A history therefore adds a generation to
// each offset, so that a position names one record and later records have higher positions. To its
// readers, the destroyed records are followed by a gap, like one that compaction leaves.
import { entriesOf, type DestructionEntry, type Events, type RecordPosition } from './entries.ts'

/** No run writes this many records to a partition. */
const GENERATION_SIZE = 2 ** 32

export class Generations {
  readonly #destructions: DestructionEntry[]

  constructor(events: Events = []) {
    this.#destructions = [...entriesOf(events, 'destruction')]
  }

  add(destruction: DestructionEntry): void {
    this.#destructions.push(destruction)
  }

  /** Adds the generation to an offset of the log as it is now. */
  qualify({ topic, partition, offset }: RecordPosition): number {
    const index = this.#destructions.findLastIndex(
      (each) => each.topic === topic && offset >= (each.truncations.get(partition)?.to ?? Infinity),
    )
    return (index + 1) * GENERATION_SIZE + offset
  }

  /** Whether this qualified position is no longer a part of the log. */
  isDestroyed(position: RecordPosition): boolean {
    if (this.#destructions.length === 0) return false
    return this.qualify({ ...position, offset: logOffsetOf(position.offset) }) !== position.offset
  }

  /** Whether a destroyed record had the same offset in the log. */
  isReused({ partition, offset }: RecordPosition): boolean {
    const truncation = this.#destructions[generationOf(offset) - 1]?.truncations.get(partition)
    return logOffsetOf(offset) < (truncation?.from ?? 0)
  }
}

/** The offset that clients and brokers use. Reports show only this one. */
export function logOffsetOf(offset: number): number {
  return offset - generationOf(offset) * GENERATION_SIZE
}

/** The number of the destruction after which the record was written, or 0. */
export function generationOf(offset: number): number {
  return Number.isFinite(offset) ? Math.max(0, Math.floor(offset / GENERATION_SIZE)) : 0
}

/** The offsets from `from` to `to`, exclusive, without the gaps between generations. */
export function countOffsets(from: number, to: number): number {
  return Math.max(0, to - Math.max(from, to - logOffsetOf(to)))
}

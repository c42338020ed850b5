import type { Offset } from '../../../src/base/ids.ts'
import { forEachBatch, readRecords } from '../../../src/wire/record-batch.ts'
import { readVoterSet } from './control-records.ts'
import type { VoterSet } from './voter-set.ts'

export interface VoterSetEntry {
  /** The offset of the VotersRecord, or the last offset of the snapshot that contains it. */
  readonly offset: Offset
  readonly voters: VoterSet
}

/**
 * The voter sets in a node's log, committed or not. A set applies as soon as it is in the log, and
 * no longer applies if it is truncated (KIP-853). Kafka writes kraft.version 1 only together with a
 * voter set, so the sets also determine that level.
 */
export class VoterHistory {
  /** In offset order. */
  #entries: readonly VoterSetEntry[] = []

  get latest(): VoterSetEntry | null {
    return this.#entries.at(-1) ?? null
  }

  /** The last entry below an offset. */
  before(offset: Offset): VoterSetEntry | null {
    return this.#entries.findLast((entry) => entry.offset < offset) ?? null
  }

  /** Adds the voter sets of the batches from `startOffset` to `endOffset`. Throws `WireError`. */
  addBatches(batches: Buffer, startOffset: Offset, endOffset: Offset): void {
    for (const entry of findVoterSets(batches)) {
      if (entry.offset < startOffset || entry.offset >= endOffset) continue
      this.#entries = [...this.#entries, entry]
    }
  }

  /** Replaces all entries with the voter set in the first bytes of a snapshot, if it has one. */
  restartAt(endOffset: Offset, snapshot: Buffer): void {
    this.#entries = findVoterSets(snapshot).map(({ voters }) => ({ offset: endOffset - 1, voters }))
  }

  truncateTo(endOffset: Offset): void {
    this.#entries = this.#entries.filter(({ offset }) => offset < endOffset)
  }

  /** Drops the entries that no offset from `startOffset` on needs. */
  removeBefore(startOffset: Offset): void {
    const firstOffset = this.before(startOffset)?.offset ?? startOffset
    this.#entries = this.#entries.filter(({ offset }) => offset >= firstOffset)
  }
}

/** The VotersRecords in complete batches of a log or a snapshot. Throws `WireError`. */
export function findVoterSets(batches: Buffer): readonly VoterSetEntry[] {
  const found: VoterSetEntry[] = []
  forEachBatch(batches, (header, position) => {
    if (!header.isControl) return
    for (const record of readRecords(batches, position)) {
      const voters = readVoterSet(record)
      if (voters !== null) found.push({ offset: record.offset, voters })
    }
  })
  return found
}

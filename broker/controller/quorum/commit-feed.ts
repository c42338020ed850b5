import { assert, present } from '../../../src/base/assert.ts'
import type { Offset } from '../../../src/base/ids.ts'
import type { Timer } from '../../../src/ports/clock.ts'
import type { MetadataRecord } from '../../../src/wire/records/metadata.ts'
import { visitSnapshot } from '../../metadata/snapshot-batches.ts'
import { committedBatches, divideBatch, type CommittedBatch } from './committed-batch.ts'
import type { RaftLog } from './raft-log.ts'
import type { RaftListener, RaftOptions } from './raft-options.ts'
import type { SnapshotId } from './snapshot-files.ts'

/** Decoding and applying a byte of metadata takes as long as scanning this many bytes of a log. */
const METADATA_COST_FACTOR = 256
/** More records start in the next turn, because writing them has already made this one long. */
const MAX_RECORDS_AT_ONCE = 2000

/**
 * Delivers each committed batch to the listener once per process, in order. A snapshot is delivered
 * in place of the batches that it covers. After a slice of batches, the feed pauses until the next
 * turn of the event loop, and then calls `resume`.
 */
export class CommitFeed {
  readonly #log: RaftLog
  readonly #listener: Pick<RaftListener, 'onCommit' | 'onSnapshot'>
  readonly #clock: RaftOptions['clock']
  readonly #sliceBytes: number
  readonly #resume: () => void
  #nextOffset: Offset = 0
  /** Decoded batches, from `#nextOffset` on. */
  #decoded: CommittedBatch[] = []
  #pause: Timer | null = null
  #isOwnTurn = false

  constructor(log: RaftLog, { listener, clock, sliceBytes }: RaftOptions, resume: () => void) {
    this.#log = log
    this.#listener = listener
    this.#clock = clock
    this.#sliceBytes = Math.ceil((sliceBytes ?? Infinity) / METADATA_COST_FACTOR)
    this.#resume = resume
  }

  /** Whether committed batches are waiting for a later turn. */
  get isPaused(): boolean {
    return this.#pause !== null
  }

  close(): void {
    if (this.#pause !== null) this.#clock.cancel(this.#pause)
  }

  /** Delivers newly committed data. Returns true if there was any. */
  deliver(): boolean {
    if (this.isPaused) return false
    const start = this.#nextOffset
    const { latest } = this.#log.snapshots
    const isNeeded = start === 0 || start < this.#log.startOffset
    if (latest !== null && isNeeded && latest.endOffset > start) this.#deliverSnapshot(latest)
    const isLarge = this.#log.highWatermark - this.#nextOffset > MAX_RECORDS_AT_ONCE
    let leftBytes = isLarge && !this.#isOwnTurn ? 0 : this.#sliceBytes
    while (leftBytes > 0 && this.#hasMore()) {
      let count = 0
      for (const { sizeBytes } of this.#decoded) {
        count += 1
        leftBytes -= sizeBytes
        if (leftBytes <= 0) break
      }
      const batches = this.#decoded.splice(0, count)
      this.#nextOffset = present(batches.at(-1), 'the last batch').lastOffset + 1
      this.#listener.onCommit(batches)
    }
    if (this.#nextOffset < this.#log.highWatermark) {
      this.#pause = this.#clock.after(0, 'raft.deliver', () => {
        this.#pause = null
        this.#isOwnTurn = true
        this.#resume()
        this.#isOwnTurn = false
      })
    }
    return this.#nextOffset > start
  }

  /** Decodes the next batches if necessary. */
  #hasMore(): boolean {
    if (this.#decoded.length > 0) return true
    const end = this.#log.highWatermark
    if (this.#nextOffset >= end) return false
    const batches = committedBatches(this.#log.read(this.#nextOffset, end, this.#sliceBytes))
    const first = present(batches[0], `a committed batch at ${this.#nextOffset}`)
    assert(first.baseOffset === this.#nextOffset, 'Committed batches must be contiguous')
    this.#decoded = batches.flatMap((batch) => divideBatch(batch, this.#sliceBytes))
    return true
  }

  #deliverSnapshot(id: SnapshotId): void {
    this.#decoded = []
    const records: MetadataRecord[] = []
    visitSnapshot(this.#log.snapshots.readChecked(id), {
      onRecord: (record) => records.push(record),
    })
    this.#nextOffset = id.endOffset
    this.#listener.onSnapshot({ ...id, records })
  }
}

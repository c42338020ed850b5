import { assert, present } from '../../../src/base/assert.ts'
import type { Offset } from '../../../src/base/ids.ts'
import type { MetadataRecord } from '../../../src/wire/records/metadata.ts'
import { visitSnapshot } from '../../metadata/snapshot-batches.ts'
import { committedBatches } from './committed-batch.ts'
import { MAX_READ_BYTES, type RaftLog } from './raft-log.ts'
import type { RaftListener } from './raft-options.ts'
import type { SnapshotId } from './snapshot-files.ts'

/**
 * Delivers each committed batch to the listener once per process, in order and in bounded chunks. A
 * snapshot is delivered in place of the batches that it covers.
 */
export class CommitFeed {
  readonly #log: RaftLog
  readonly #listener: Pick<RaftListener, 'onCommit' | 'onSnapshot'>
  #nextOffset: Offset = 0

  constructor(log: RaftLog, listener: Pick<RaftListener, 'onCommit' | 'onSnapshot'>) {
    this.#log = log
    this.#listener = listener
  }

  /** Delivers newly committed data. Returns true if there was any. */
  deliver(): boolean {
    const start = this.#nextOffset
    const { latest } = this.#log.snapshots
    const isNeeded = start === 0 || start < this.#log.startOffset
    if (latest !== null && isNeeded && latest.endOffset > start) this.#deliverSnapshot(latest)
    while (this.#nextOffset < this.#log.highWatermark) {
      const bytes = this.#log.read(this.#nextOffset, this.#log.highWatermark, MAX_READ_BYTES)
      const batches = committedBatches(bytes)
      const first = present(batches[0], `a committed batch at ${this.#nextOffset}`)
      const last = present(batches.at(-1), 'the last batch')
      assert(first.baseOffset === this.#nextOffset, 'Committed batches must be contiguous')
      this.#nextOffset = last.lastOffset + 1
      this.#listener.onCommit(batches)
    }
    return this.#nextOffset > start
  }

  #deliverSnapshot(id: SnapshotId): void {
    const records: MetadataRecord[] = []
    visitSnapshot(this.#log.snapshots.readChecked(id), {
      onRecord: (record) => records.push(record),
    })
    this.#nextOffset = id.endOffset
    this.#listener.onSnapshot({ ...id, records })
  }
}

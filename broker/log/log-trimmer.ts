import { present } from '../../src/base/assert.ts'
import type { Offset, TimestampMs } from '../../src/base/ids.ts'
import type { LocalLog } from './local-log.ts'
import type { LogCompactor } from './log-compactor.ts'
import type { LogWriter } from './log-writer.ts'
import { ProducerState } from './producer-state.ts'
import { loadProducers } from './recovery.ts'
import { expiredSegments } from './retention.ts'

/** Removes records from either end of a log: truncation at the end, retention at the start. */
export class LogTrimmer {
  readonly #log: LocalLog
  readonly #writer: LogWriter
  readonly #compactor: LogCompactor

  constructor(log: LocalLog, writer: LogWriter, compactor: LogCompactor) {
    this.#log = log
    this.#writer = writer
    this.#compactor = compactor
  }

  truncateTo(offset: Offset): void {
    const log = this.#log
    log.assertOpen()
    // There are no records to remove, but an empty epoch unknown to the leader may start here.
    if (offset >= log.logEndOffset) return log.epochs.truncateFromEnd(offset)
    this.#truncate(() => {
      if (offset < log.segments.first.baseOffset) this.#restartAt(offset)
      else this.#removeFrom(offset)
    })
  }

  truncateFullyAndStartAt(offset: Offset): void {
    this.#log.assertOpen()
    this.#truncate(() => this.#restartAt(offset))
  }

  deleteOldSegments(nowMs: TimestampMs): number {
    const log = this.#log
    const { segments, config, logStartOffset, highWatermark } = log
    const count = expiredSegments({
      segments: segments.all,
      config,
      logStartOffset,
      highWatermark,
      nowMs,
    })
    if (count === 0) return 0
    if (count === segments.all.length) this.#writer.roll(log.logEndOffset, nowMs)
    const first = present(segments.all[count], 'the first segment after retention')
    this.#ensureSnapshotAt(first.baseOffset)
    // Raise the log start offset first, so that no read reaches a deleted file.
    log.incrementLogStartOffset(first.baseOffset)
    this.#compactor.abort()
    segments.removeFirst(count)
    log.flusher.directoryChanged()
    log.snapshots.keepOnly(segments.baseOffsets)
    log.emit('log.segments-deleted', { count, logStartOffset: log.logStartOffset })
    return count
  }

  /** A truncation that fails partway takes the log offline. */
  #truncate(removeRecords: () => void): void {
    const log = this.#log
    const from = log.logEndOffset
    this.#compactor.abort()
    try {
      removeRecords()
    } catch (error) {
      log.flusher.fail('EIO')
      throw error
    }
    const to = log.logEndOffset
    log.flusher.truncated(to)
    this.#compactor.onTruncated(to)
    log.updateHighWatermark(log.highWatermark)
    log.emit('log.truncated', { from, to })
  }

  /**
   * Later appends go to a new segment. If they went to the truncated file, a power loss could undo
   * the truncation but keep a later segment, and the truncated records would reappear in the middle
   * of the log at offsets that have been reused.
   */
  #removeFrom(offset: Offset): void {
    const { segments, epochs, snapshots, producers } = this.#log
    segments.removeAbove(offset)
    const { active } = segments
    const end = active.truncateTo(offset)
    epochs.truncateFromEnd(end)
    snapshots.removeAbove(end)
    if (!producers.isEmpty) loadProducers(segments.all, snapshots, end, producers)
    if (active.baseOffset < end) active.finish()
    this.#writer.startSegment(end)
    this.#log.logStartOffset = Math.min(this.#log.logStartOffset, end)
  }

  #restartAt(offset: Offset): void {
    const { segments, epochs, snapshots, producers } = this.#log
    segments.removeAbove(-1)
    this.#writer.startSegment(offset)
    epochs.clear()
    snapshots.removeAbove(-1)
    producers.clear()
    this.#log.logStartOffset = offset
  }

  /**
   * Producer state from deleted segments survives only in a snapshot at the first remaining
   * segment. A roll writes that snapshot, but truncation and recovery do not.
   */
  #ensureSnapshotAt(offset: Offset): void {
    const { segments, snapshots } = this.#log
    if (snapshots.at(offset) !== null) return
    const state = new ProducerState()
    loadProducers(segments.all, snapshots, offset, state)
    snapshots.write(offset, state.entries())
  }
}

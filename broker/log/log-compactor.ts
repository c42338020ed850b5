import { assert } from '../../src/base/assert.ts'
import type { Offset, TimestampMs } from '../../src/base/ids.ts'
import { cleanableOf, type Cleanable } from './cleanable.ts'
import type { LocalLog } from './local-log.ts'
import { LogCompaction, type CompactionOptions } from './log-compaction.ts'

/** Starts the compactions of one log and tracks how far they have progressed. */
export class LogCompactor {
  /** The first dirty offset, as in Kafka's cleaner checkpoint. */
  cleanedTo: Offset
  /** Compaction may have left gaps below this offset, including between segments. */
  compactedTo: Offset
  readonly #log: LocalLog
  #running: LogCompaction | null = null

  constructor(log: LocalLog, cleanedTo: Offset, compactedTo: Offset) {
    this.#log = log
    this.cleanedTo = Math.min(cleanedTo, log.logEndOffset)
    this.compactedTo = Math.min(compactedTo, log.logEndOffset)
  }

  /**
   * The range that can be compacted now. It ends at or below the recovery point, because recovery
   * would mistake a gap above that point for a lost tail.
   */
  cleanable(nowMs: TimestampMs): Cleanable {
    const log = this.#log
    return cleanableOf({
      segments: log.segments.all,
      config: log.config,
      cleanedTo: this.cleanedTo,
      logStartOffset: log.logStartOffset,
      logEndOffset: log.logEndOffset,
      limit: Math.min(log.lastStableOffset, log.flusher.recoveryPoint),
      nowMs,
    })
  }

  /** Raises `compactedTo`. The caller must checkpoint it and the recovery point before `start`. */
  prepare(range: Cleanable): void {
    this.compactedTo = Math.max(this.compactedTo, range.firstUncleanableOffset)
  }

  /**
   * Starts compacting a prepared range. The caller runs the steps and then calls `complete`.
   * Truncation, segment deletion and closing the log abort the compaction.
   */
  start(
    range: Cleanable,
    limits: Pick<CompactionOptions, 'mapBytes' | 'stepBytes' | 'nowMs'>,
  ): LogCompaction {
    const log = this.#log
    const { disk, directory, config, segments } = log
    log.assertOpen()
    assert(range.firstUncleanableOffset <= this.compactedTo, 'the range must be prepared first')
    this.abort()
    this.#running = new LogCompaction({
      ...limits,
      disk,
      directory,
      config,
      segments,
      range,
      producers: () => log.producers.entries(),
      onSwapped: ({ baseOffset, endOffset, sizeBytes }) => {
        log.flusher.directoryChanged()
        log.snapshots.keepOnly(segments.baseOffsets)
        log.emit('log.segment-compacted', { baseOffset, endOffset, sizeBytes })
      },
    })
    return this.#running
  }

  complete({ endOffset, sizes }: LogCompaction): void {
    this.#running = null
    this.cleanedTo = endOffset
    this.#log.emit('log.compacted', { cleanedTo: endOffset, ...sizes })
  }

  abort(): void {
    this.#running?.abort()
  }

  onTruncated(endOffset: Offset): void {
    this.cleanedTo = Math.min(this.cleanedTo, endOffset)
    this.compactedTo = Math.min(this.compactedTo, endOffset)
  }
}

import { DiskError } from '../../../src/base/errors.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import type { EventSink } from '../../../src/ports/events.ts'
import { ErrorCode, errorName } from '../../../src/wire/error-codes.ts'
import { PartitionLog } from '../../log/partition-log.ts'
import type { Partition } from '../partition.ts'
import { storageFailureOf, readVerified } from '../storage-failure.ts'
import type { LogDirectory } from './log-directories.ts'

/** A future log emits no events, because they would repeat those of the current log. */
const SILENT: EventSink = { emit: () => undefined }

/** A copy of a log that is being built in another log directory (KIP-113). */
export class FutureLog {
  readonly partition: Partition
  readonly target: LogDirectory
  /** The folder name used until the copy replaces the current log. */
  readonly folder: string
  readonly log: PartitionLog
  readonly #clock: Clock

  /** Throws `DiskError` if the target directory fails. */
  constructor(partition: Partition, target: LogDirectory, folder: string, clock: Clock) {
    this.partition = partition
    this.target = target
    this.folder = folder
    this.#clock = clock
    const { topic, topicId, config, log } = partition
    this.log = PartitionLog.open({
      disk: target.disk,
      directory: folder,
      topic,
      partition: partition.partition,
      topicId,
      config: config.log,
      recoveryPoint: 0,
      isCleanShutdown: true,
      logStartOffset: log.logStartOffset,
      nowMs: clock.wallMs(),
      events: SILENT,
    })
  }

  /** The number of offsets still to copy. */
  get lag(): number {
    return this.partition.log.logEndOffset - this.log.logEndOffset
  }

  get isCaughtUp(): boolean {
    return this.lag === 0 && this.log.logStartOffset === this.partition.log.logStartOffset
  }

  /** Whether the copy is synced as far as the current log, so that a swap loses no durability. */
  get isAsDurable(): boolean {
    return this.log.recoveryPoint >= this.partition.log.recoveryPoint
  }

  /**
   * Copies up to `maxBytes`, but at least one batch, and returns the number of bytes. Returns 0 if
   * only a compaction gap remains. `source` wraps the read and handles failures of the current log;
   * failures of the copy are thrown.
   */
  copy(maxBytes: number, source: (read: () => Buffer) => Buffer | null): number {
    this.#follow()
    const records = source(() => readVerified(this.partition, this.log.logEndOffset, maxBytes))
    if (records === null || records.length === 0) return 0
    const { error } = this.log.appendAsFollower(Buffer.from(records), this.#clock.wallMs())
    if (error !== ErrorCode.NONE) {
      throw new DiskError('EIO', `${this.folder} rejected the copied batches: ${errorName(error)}`)
    }
    this.#follow()
    return records.length
  }

  /** Applies the current log's truncations and log start offset. Throws `DiskError`. */
  #follow(): void {
    const { log } = this.partition
    const { logStartOffset, logEndOffset } = log
    const isBefore = this.log.logEndOffset < logStartOffset
    const isAfter = this.log.logEndOffset > logEndOffset
    if (isBefore || (isAfter && logStartOffset === logEndOffset)) {
      this.log.truncateFullyAndStartAt(logStartOffset)
    } else if (isAfter) this.log.truncateTo(logEndOffset)
    this.log.updateHighWatermark(log.highWatermark)
    this.log.incrementLogStartOffset(logStartOffset)
  }

  /** Mirrors a truncation immediately, before new records can reuse the offsets. */
  onSourceChanged(): void {
    if (this.lag < 0) this.#follow()
  }

  /** Removes the copy. A failure is ignored, because the next startup finds the folder. */
  discard(): void {
    this.log.abandon()
    storageFailureOf(() => this.target.disk.remove(this.folder))
  }
}

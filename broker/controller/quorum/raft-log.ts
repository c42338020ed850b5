import { assert } from '../../../src/base/assert.ts'
import {
  CommittedLossError,
  DiskError,
  CorruptionError,
  type DiskErrorCode,
} from '../../../src/base/errors.ts'
import type { LeaderEpoch, Offset } from '../../../src/base/ids.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import type { EventSink } from '../../../src/ports/events.ts'
import { ErrorCode, errorName } from '../../../src/wire/error-codes.ts'
import { forEachBatch } from '../../../src/wire/record-batch.ts'
import type { PartitionLog } from '../../log/partition-log.ts'
import { truncateToLatestSnapshot } from './metadata-log.ts'
import type { SnapshotFiles, SnapshotId } from './snapshot-files.ts'
import { VoterHistory } from './voter-history.ts'

/** The maximum size of one read, for a fetch or for the commit feed. */
export const MAX_READ_BYTES = 1024 * 1024

export interface EpochEnd {
  readonly epoch: LeaderEpoch
  readonly endOffset: Offset
}

/** Kafka's metadata.max.retention.bytes and metadata.max.retention.ms; -1 means unlimited. */
export interface SnapshotRetention {
  readonly bytes: number
  readonly ms: number
}

export interface RaftLogOptions {
  readonly log: PartitionLog
  readonly snapshots: SnapshotFiles
  readonly clock: Clock
  readonly events: EventSink
  /** Called asynchronously when an fsync completes or fails. */
  readonly onFlushed: (error: Error | null) => void
}

/**
 * The metadata log, with the durable offset, high watermark, voter sets and divergence checks that
 * Raft needs. One fsync runs at a time and covers everything appended before it started.
 */
export class RaftLog {
  readonly snapshots: SnapshotFiles
  readonly voterHistory = new VoterHistory()
  readonly #log: PartitionLog
  readonly #clock: Clock
  readonly #events: EventSink
  readonly #onFlushed: (error: Error | null) => void
  #highWatermark: Offset
  #durableEnd: Offset
  #isFlushing = false
  #isStopped = false
  /** Incremented on truncation. An earlier fsync does not cover records appended afterwards. */
  #generation = 0

  /** Reads the voter sets. Throws `DiskError` and `WireError`. */
  constructor(options: RaftLogOptions) {
    this.snapshots = options.snapshots
    this.#log = options.log
    this.#clock = options.clock
    this.#events = options.events
    this.#onFlushed = options.onFlushed
    this.#highWatermark = options.log.logStartOffset
    this.#durableEnd = options.log.logStartOffset
    this.#loadVoters()
  }

  get startOffset(): Offset {
    return this.#log.logStartOffset
  }

  get endOffset(): Offset {
    return this.#log.logEndOffset
  }

  /** The epoch of the last batch, or of the snapshot that covers it; 0 for an empty log. */
  get lastEpoch(): LeaderEpoch {
    return Math.max(this.#log.latestEpoch, this.#startSnapshot?.epoch ?? 0)
  }

  /** Not persisted: after a restart it begins at the log start offset. */
  get highWatermark(): Offset {
    return this.#highWatermark
  }

  /** Records below this offset survive a crash. Those found at startup count after an fsync. */
  get durableEnd(): Offset {
    return this.#durableEnd
  }

  /** A snapshot holds only committed records, so it can be ahead of the high watermark. */
  get committedEnd(): Offset {
    return Math.max(this.#highWatermark, this.snapshots.latest?.endOffset ?? 0)
  }

  /** The snapshot that ends at the log start offset. Older snapshots may still exist. */
  get #startSnapshot(): SnapshotId | null {
    return this.snapshots.endingAt(this.startOffset)
  }

  /** Appends one batch and returns its last offset. Throws `DiskError`. */
  appendAsLeader(batch: Buffer, epoch: LeaderEpoch): Offset {
    const expected = this.endOffset
    const result = withDiskErrors(() =>
      this.#log.appendAsLeader(batch, {
        leaderEpoch: epoch,
        nowMs: this.#clock.wallMs(),
        origin: 'raft',
      }),
    )
    assert(result.error === ErrorCode.NONE, `The leader append failed: ${errorName(result.error)}`)
    assert(result.baseOffset === expected, 'The leader must append at the log end offset')
    this.voterHistory.addBatches(batch, expected, this.endOffset)
    this.flush()
    return result.lastOffset
  }

  /** Returns an error if the batches are corrupt or do not continue the log. Throws `DiskError`. */
  appendAsFollower(batches: Buffer, epoch: LeaderEpoch): ErrorCode {
    const startOffset = this.endOffset
    const { error } = withDiskErrors(() =>
      this.#log.appendAsFollower(batches, this.#clock.wallMs(), epoch),
    )
    if (this.endOffset > startOffset) {
      this.voterHistory.addBatches(batches, startOffset, this.endOffset)
    }
    this.flush()
    return error
  }

  /** Reads batches below `limit`, up to `maxBytes` but at least one. Throws `DiskError`. */
  read(offset: Offset, limit: Offset, maxBytes: number): Buffer {
    if (offset >= limit) return Buffer.alloc(0)
    const { error, failure, records } = this.#log.read({
      offset,
      maxBytes: Math.min(maxBytes, MAX_READ_BYTES),
      minOneBatch: true,
      endOffset: limit,
    })
    if (failure !== undefined) throw asDiskError(failure)
    assert(error === ErrorCode.NONE, `Cannot read offset ${offset}: ${errorName(error)}`)
    return records
  }

  /**
   * The snapshot that a replica needs if its log ends at `offset` and `epoch` and the records that
   * follow have been deleted. Null if the replica can fetch records (KIP-630).
   */
  snapshotFor(offset: Offset, epoch: LeaderEpoch): SnapshotId | null {
    const start = this.#startSnapshot
    if (start === null) return null
    const isCovered =
      offset < this.startOffset ||
      epoch < start.epoch ||
      (offset === this.startOffset && epoch !== start.epoch)
    return isCovered ? this.snapshots.latest : null
  }

  /**
   * Replaces the records below a fetched snapshot's end offset with that snapshot. Throws
   * `CommittedLossError` if it is behind or conflicts with committed data, and `DiskError`.
   */
  installSnapshot({ endOffset, epoch }: SnapshotId): void {
    const isConflicting = this.snapshots.ids.some(
      (id) => id.endOffset === endOffset && id.epoch !== epoch,
    )
    if (isConflicting || endOffset < this.committedEnd) throw this.#committedLoss(endOffset, epoch)
    const from = this.endOffset
    truncateToLatestSnapshot(this.#log, this.snapshots)
    if (this.startOffset !== endOffset) return
    this.snapshots.removeBefore({ endOffset, epoch })
    this.#loadVoters()
    this.#generation += 1
    this.#durableEnd = this.endOffset
    this.updateHighWatermark(endOffset)
    this.#events.emit('quorum.snapshot-installed', { from, endOffset, epoch })
  }

  /**
   * While retention is exceeded by size or age, deletes the oldest snapshot and the records that
   * the next one covers. The latest snapshot is always kept. Throws `DiskError`.
   */
  trim({ bytes, ms }: SnapshotRetention): void {
    for (;;) {
      const [oldest, next] = this.snapshots.ids
      if (oldest === undefined || next === undefined || next.endOffset > this.#highWatermark) return
      const nowMs = this.#clock.wallMs()
      const isTooLarge = bytes >= 0 && this.#log.sizeBytes + this.snapshots.sizeBytes > bytes
      const isTooOld = ms >= 0 && nowMs - this.snapshots.lastTimestampMs(oldest) > ms
      if (!isTooLarge && !isTooOld) return
      this.#log.incrementLogStartOffset(next.endOffset)
      this.#log.deleteOldSegments(nowMs)
      this.snapshots.removeBefore(next)
      this.voterHistory.removeBefore(next.endOffset)
      this.#events.emit('quorum.log-trimmed', { startOffset: next.endOffset })
    }
  }

  /**
   * Null if a log that ends at `offset` and `epoch` is a prefix of this log. Otherwise returns the
   * last point at which the two logs may agree (KIP-595, `validateOffsetAndEpoch`).
   */
  divergenceFrom(offset: Offset, epoch: LeaderEpoch): EpochEnd | null {
    if (offset === 0 && epoch === 0 && this.startOffset === 0) return null
    // The epoch cache may no longer cover the snapshot at which this log starts.
    const start = this.#startSnapshot
    if (offset === start?.endOffset && epoch === start.epoch) return null
    const end = this.endOfEpoch(epoch)
    return end.epoch === epoch && end.endOffset >= offset ? null : end
  }

  /** The end of the latest epoch up to `epoch`. An epoch newer than the log ends at its end. */
  endOfEpoch(epoch: LeaderEpoch): EpochEnd {
    const end = this.#log.endOffsetForEpoch(epoch)
    if (end.epoch < 0) return { epoch: this.lastEpoch, endOffset: this.endOffset }
    return { epoch: end.epoch, endOffset: end.endOffset }
  }

  /**
   * Truncates to the diverging epoch that the leader reported. The next fetch may reveal an earlier
   * divergence. Throws `CommittedLossError` rather than remove committed records, which means that
   * a majority lost its disks and elected a leader without them. Kafka also treats that as fatal.
   */
  truncateTo(leaderEnd: EpochEnd): void {
    const own = this.endOfEpoch(leaderEnd.epoch)
    const isSameEpoch = leaderEnd.epoch === 0 || own.epoch === leaderEnd.epoch
    const limit = leaderEnd.epoch === 0 ? this.endOffset : own.endOffset
    const offset = isSameEpoch ? Math.min(limit, leaderEnd.endOffset) : own.endOffset
    if (offset >= this.endOffset) return
    if (offset < this.committedEnd) throw this.#committedLoss(offset, leaderEnd.epoch)
    const from = this.endOffset
    this.#log.truncateTo(offset)
    this.#generation += 1
    const to = this.endOffset
    assert(to >= this.#highWatermark, `Truncated to ${to}, below the high watermark`)
    this.#durableEnd = Math.min(this.#durableEnd, to)
    this.voterHistory.truncateTo(to)
    this.#events.emit('quorum.truncated', { from, to, epoch: leaderEnd.epoch })
  }

  /** Reads the voter sets of the latest snapshot and of the records after it. */
  #loadVoters(): void {
    const { latest } = this.snapshots
    if (latest !== null) this.voterHistory.restartAt(latest.endOffset, this.snapshots.head(latest))

    let offset = Math.max(latest?.endOffset ?? 0, this.startOffset)
    while (offset < this.endOffset) {
      const startOffset = offset
      const batches = this.read(startOffset, this.endOffset, MAX_READ_BYTES)
      forEachBatch(batches, ({ lastOffset }) => {
        offset = lastOffset + 1
      })
      if (offset <= startOffset) throw new DiskError('EIO', `Cannot read metadata offset ${offset}`)
      this.voterHistory.addBatches(batches, startOffset, offset)
    }
  }

  #committedLoss(to: Offset, epoch: LeaderEpoch): CommittedLossError {
    const highWatermark = this.committedEnd
    this.#events.emit('quorum.committed-lost', { to, highWatermark, epoch })
    return new CommittedLossError(
      `Cannot truncate the metadata log to offset ${to}, because it is committed up to ` +
        `${highWatermark}. The leader has lost committed records.`,
    )
  }

  /** Returns true if the high watermark moved. It never decreases or passes the log end. */
  updateHighWatermark(offset: Offset): boolean {
    const next = Math.min(offset, this.endOffset)
    if (next <= this.#highWatermark) return false
    this.#highWatermark = next
    this.#log.updateHighWatermark(next)
    this.#events.emit('quorum.committed', { highWatermark: next })
    return true
  }

  /** Starts an fsync. If one is in progress, the next starts when that one completes. */
  flush(): void {
    if (this.#isStopped || this.#isFlushing || this.#durableEnd >= this.endOffset) return
    this.#isFlushing = true
    const target = this.endOffset
    const generation = this.#generation
    this.#log.flush((error) => {
      this.#isFlushing = false
      if (error !== null) {
        this.#onFlushed(metadataSyncError(error))
        return
      }
      if (generation === this.#generation) this.#durableEnd = target
      this.flush()
      this.#onFlushed(null)
    })
  }

  /** Starts no further fsync, so that the log's owner can close it. */
  stop(): void {
    this.#isStopped = true
  }
}

export function metadataSyncError(code: DiskErrorCode): DiskError {
  return new DiskError(code, 'Failed to sync the metadata log')
}

/** The quorum handles corrupt stored data like a failed disk. */
function asDiskError(error: unknown): unknown {
  return error instanceof CorruptionError ? new DiskError('EIO', error.message) : error
}

function withDiskErrors<T>(append: () => T): T {
  try {
    return append()
  } catch (error) {
    throw asDiskError(error)
  }
}

import { assert } from '../../src/base/assert.ts'
import { CorruptionError, DiskError } from '../../src/base/errors.ts'
import type { Offset } from '../../src/base/ids.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import type { Disk } from '../../src/ports/disk.ts'
import type { EventSink, ScopedFields, ScopedKind, SinkEvents } from '../../src/ports/events.ts'
import type { Random } from '../../src/ports/random.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { LeaderEpochs } from './leader-epochs.ts'
import type { LogConfig } from './log-config.ts'
import { LogFlusher } from './log-flusher.ts'
import type { ProducerSnapshots } from './producer-snapshot.ts'
import type { ProducerState } from './producer-state.ts'
import type { RecoveredLog, RecoveryOptions } from './recovery.ts'
import type { SegmentList } from './segment-list.ts'

export interface PartitionLogOptions extends Omit<
  RecoveryOptions,
  'logStartOffset' | 'compactedTo'
> {
  readonly topicId: Uuid
  /** The checkpointed log start offset. The first segment's base offset applies if larger. */
  readonly logStartOffset?: Offset
  /** The checkpointed offsets of `LogCompactor`. Both default to 0. */
  readonly cleanedTo?: Offset
  readonly compactedTo?: Offset
  /** Required for segment.jitter.ms to take effect. */
  readonly random?: Random
}

/**
 * The files and offsets of one open log. `PartitionLog` owns this state and shares it with the code
 * that appends, truncates, compacts and applies retention.
 */
export class LocalLog {
  readonly topic: string
  readonly partition: number
  readonly disk: Disk
  readonly directory: string
  readonly random: Random | undefined
  readonly segments: SegmentList
  readonly epochs: LeaderEpochs
  readonly snapshots: ProducerSnapshots
  readonly producers: ProducerState
  readonly flusher: LogFlusher
  readonly #events: EventSink
  config: LogConfig
  logStartOffset: Offset
  highWatermark: Offset
  isClosed = false

  constructor(options: PartitionLogOptions, recovered: RecoveredLog) {
    this.topic = options.topic
    this.partition = options.partition
    this.disk = options.disk
    this.directory = options.directory
    this.random = options.random
    this.config = options.config
    this.#events = options.events
    this.segments = recovered.segments
    this.epochs = recovered.epochs
    this.snapshots = recovered.snapshots
    this.producers = recovered.producers
    this.logStartOffset = recovered.logStartOffset
    this.highWatermark = recovered.logStartOffset
    this.flusher = new LogFlusher({
      disk: options.disk,
      directory: options.directory,
      recoveryPoint: Math.min(options.recoveryPoint, this.logEndOffset),
      isClean: recovered.isUnchanged,
      onFailure: (code) => this.emit('log.flush-failed', { code }),
    })
  }

  get logEndOffset(): Offset {
    return this.segments.active.endOffset
  }

  get lastStableOffset(): Offset {
    const unstable = Math.max(this.producers.firstUnstableOffset, this.logStartOffset)
    return Math.min(this.highWatermark, unstable)
  }

  updateHighWatermark(offset: Offset): void {
    this.highWatermark = Math.max(this.logStartOffset, Math.min(offset, this.logEndOffset))
    this.producers.onHighWatermark(this.highWatermark)
  }

  incrementLogStartOffset(offset: Offset): ErrorCode {
    if (offset <= this.logStartOffset) return ErrorCode.NONE
    if (offset > this.highWatermark) return ErrorCode.OFFSET_OUT_OF_RANGE
    this.logStartOffset = offset
    this.epochs.truncateFromStart(offset)
    this.emit('log.start-raised', { logStartOffset: offset })
    return ErrorCode.NONE
  }

  assertOpen(): void {
    if (this.isClosed) assert(false, `the log of ${this.topic}-${this.partition} is closed`)
  }

  /** Emits an event for a storage failure and returns it. Rethrows any other error. */
  reportFailure(error: unknown): DiskError | CorruptionError {
    if (!(error instanceof DiskError) && !(error instanceof CorruptionError)) throw error
    this.emit('log.storage-error', { code: error.code, problem: error.message })
    return error
  }

  emit<Kind extends ScopedKind>(kind: Kind, fields: ScopedFields<Kind>): void {
    const { topic, partition } = this
    this.#events.emit(kind, { topic, partition, ...fields } as SinkEvents[Kind])
  }
}

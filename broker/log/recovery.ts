import { CorruptionError } from '../../src/base/errors.ts'
import type { Offset, TimestampMs } from '../../src/base/ids.ts'
import type { Disk } from '../../src/ports/disk.ts'
import type { EventSink, ScopedFields, ScopedKind, SinkEvents } from '../../src/ports/events.ts'
import { batchBaseOffset, batchLeaderEpoch, readBatchHeader } from '../../src/wire/record-batch.ts'
import { readEndMarker } from './end-marker.ts'
import { LeaderEpochs } from './leader-epochs.ts'
import type { LogConfig } from './log-config.ts'
import { EPOCH_CHECKPOINT_FILE, isLeftOver, parseSegmentFileName } from './log-file-names.ts'
import { ProducerSnapshots } from './producer-snapshot.ts'
import { ProducerState } from './producer-state.ts'
import { SegmentList } from './segment-list.ts'
import { REACHES_LIMIT, Segment } from './segment.ts'
import { finishSwaps } from './swap-recovery.ts'
import {
  LOG_COST_BYTES,
  REMOVAL_COST_BYTES,
  runUnsliced,
  type Sliced,
  type WorkBudget,
} from './work-budget.ts'

/** After an unclean shutdown, CRCs are verified in at least this many of a log's newest bytes. */
const VERIFIED_TAIL_BYTES = 64 * 1024 * 1024
/** The cost of reading and checking one entry of both the offset index and the time index. */
const INDEX_ENTRY_COST_BYTES = 32

export interface RecoveryOptions {
  readonly disk: Disk
  /** `<log dir>/<topic>-<partition>`. */
  readonly directory: string
  readonly topic: string
  readonly partition: number
  readonly config: LogConfig
  /** The checkpointed offset below which everything was synced; 0 if there is none. */
  readonly recoveryPoint: Offset
  readonly isCleanShutdown: boolean
  /** The caller knows that the directory is new, so it need not be listed. */
  readonly isNew?: boolean
  readonly logStartOffset: Offset
  /** Compaction may have left gaps between segments below this offset. */
  readonly compactedTo: Offset
  readonly nowMs: TimestampMs
  readonly events: EventSink
}

export interface RecoveredLog {
  readonly segments: SegmentList
  readonly epochs: LeaderEpochs
  readonly snapshots: ProducerSnapshots
  readonly producers: ProducerState
  readonly logStartOffset: Offset
  /** The files are unchanged since a clean shutdown, and therefore synced. */
  readonly isUnchanged: boolean
}

/**
 * Loads a log from its directory. After an unclean shutdown, each segment from the recovery point
 * on is scanned, the log is truncated at the first invalid batch, and indexes, epochs and aborted
 * transactions are rebuilt. In other segments, only missing or corrupt indexes are rebuilt. Throws
 * `CorruptionError` for an invalid or missing batch below the recovery point, because truncating
 * there would lose durable data. After a crash or cancellation during a pause, the log must be
 * loaded as after an unclean shutdown.
 */
export function recoverLog(options: RecoveryOptions, budget: WorkBudget): Sliced<RecoveredLog> {
  return new Recovery(options, budget).run()
}

/** Restores the latest valid snapshot and applies the batches between it and `to`. */
function* replayProducers(
  segments: readonly Segment[],
  snapshots: ProducerSnapshots,
  to: Offset,
  state: ProducerState,
  budget: WorkBudget,
): Sliced<void> {
  const snapshot = snapshots.newest(to)
  state.restore(snapshot?.entries ?? [])
  const from = snapshot?.offset ?? 0
  for (const segment of segments) {
    if (segment.endOffset <= from) continue
    if (segment.baseOffset >= to) return
    yield* segment.replay(from, budget, (buffer, at) => {
      if (batchBaseOffset(buffer, at) >= to) return false
      const header = readBatchHeader(buffer, at)
      if (header.producerId >= 0) state.apply(header, readEndMarker(buffer, at, header))
      return true
    })
  }
}

/** Loads the producer state at `offset` from the latest valid snapshot and the log after it. */
export function loadProducers(
  segments: readonly Segment[],
  snapshots: ProducerSnapshots,
  offset: Offset,
  state: ProducerState,
): void {
  runUnsliced((budget) => replayProducers(segments, snapshots, offset, state, budget))
}

function loadProblem(segment: Segment, next: Offset | undefined): string | null {
  const problem = segment.load()
  if (problem !== null || next === undefined || segment.endOffset <= next) return problem
  return REACHES_LIMIT
}

/** Producer state carried from one rebuilt segment to the next. */
interface ProducerReplay {
  readonly state: ProducerState
  endOffset: Offset
}

class Recovery {
  readonly #options: RecoveryOptions
  readonly #budget: WorkBudget
  readonly #segments = new SegmentList()
  readonly #snapshots: ProducerSnapshots
  readonly #epochs: LeaderEpochs
  readonly #hasEpochs: boolean
  readonly #baseOffsets: readonly Offset[]
  readonly #rebuilt = new Set<Segment>()
  #replay: ProducerReplay | null = null
  #isFirstRecovered = true
  #isUnchanged: boolean

  constructor(options: RecoveryOptions, budget: WorkBudget) {
    const { disk, directory } = options
    this.#options = options
    this.#budget = budget
    const names = options.isNew === true ? [] : this.#withoutLeftOvers()
    this.#baseOffsets = names
      .map(parseSegmentFileName)
      .flatMap((file) => (file?.kind === 'log' ? [file.offset] : []))
      .sort((a, b) => a - b)
    this.#isUnchanged = options.isCleanShutdown && this.#baseOffsets.length > 0
    this.#snapshots = new ProducerSnapshots(disk, directory, names)
    const epochs = names.includes(EPOCH_CHECKPOINT_FILE) ? LeaderEpochs.load(disk, directory) : null
    this.#hasEpochs = epochs !== null
    this.#epochs = epochs ?? new LeaderEpochs(disk, directory, [])
    // An interrupted scan must not leave a checkpoint that looks valid but lacks the later epochs.
    this.#epochs.suspendWrites()
  }

  *run(): Sliced<RecoveredLog> {
    let recovered: RecoveredLog | null = null
    try {
      yield* this.#openSegments(this.#baseOffsets)
      if (!this.#options.isCleanShutdown) yield* this.#verifyRecentSegments()
      recovered = yield* this.#finish()
      return recovered
    } finally {
      if (recovered === null) for (const segment of this.#segments.all) segment.closeFiles()
    }
  }

  /** Removes files left by an interrupted operation and returns the remaining names. */
  #withoutLeftOvers(): readonly string[] {
    const { disk, directory, recoveryPoint } = this.#options
    const names = finishSwaps({
      disk,
      directory,
      names: disk.list(directory),
      recoveryPoint,
      onFinished: (baseOffset, endOffset) => {
        this.#emit('log.swap-finished', { baseOffset, endOffset })
      },
    })
    const files = new Map(names.map((name) => [name, parseSegmentFileName(name)]))
    const known = new Set<Offset>()
    for (const file of files.values()) if (file?.kind === 'log') known.add(file.offset)
    return names.filter((name) => {
      const file = files.get(name) ?? null
      const isOrphan =
        file !== null && file.kind !== 'snapshot' && file.kind !== 'log' && !known.has(file.offset)
      if (!isOrphan && !isLeftOver(name)) return true
      disk.remove(`${directory}/${name}`)
      return false
    })
  }

  *#openSegments(baseOffsets: readonly Offset[]): Sliced<void> {
    const { isCleanShutdown, recoveryPoint } = this.#options
    for (const [index, baseOffset] of baseOffsets.entries()) {
      const next = baseOffsets[index + 1]
      const isUnflushed = next === undefined || next > recoveryPoint
      const segment = this.#openSegment(baseOffset)
      this.#segments.push(segment)
      const mustRecover = !isCleanShutdown && isUnflushed
      const problem = mustRecover ? null : loadProblem(segment, next)
      if (mustRecover) this.#emit('log.segment-recovered', { baseOffset, recoveryPoint })
      if (problem !== null) this.#emit('log.index-rebuilt', { baseOffset, problem })
      if (mustRecover) this.#discardDerivedState(baseOffset)
      if (problem !== null) this.#isUnchanged = false
      const isTruncated =
        (mustRecover || problem !== null) && (yield* this.#rebuild(segment, next, mustRecover))
      const isBroken = next !== undefined && this.#isGap(segment, next)
      if (isTruncated || isBroken) {
        this.#dropAfter(segment, baseOffsets.slice(index + 1))
        return
      }
      if (next === undefined) return
      const indexBytes = segment.offsetIndex.count * INDEX_ENTRY_COST_BYTES
      segment.finish()
      this.#budget.spend(LOG_COST_BYTES + indexBytes)
      if (this.#budget.isSpent) yield
    }
  }

  /**
   * A disk that acknowledges fsync early can lose sectors below the recovery point in a power cut
   * while file sizes and batch headers stay valid. Such a replica must not rejoin the ISR: as
   * leader it would serve a batch that no follower or consumer can get past.
   */
  *#verifyRecentSegments(): Sliced<void> {
    const { recoveryPoint } = this.#options
    let verifiedBytes = 0
    for (const segment of this.#segments.all.toReversed()) {
      if (verifiedBytes >= VERIFIED_TAIL_BYTES) return
      verifiedBytes += segment.sizeBytes
      if (this.#rebuilt.has(segment)) continue
      const { position, problem } = yield* segment.verifyChecksums(this.#budget)
      if (problem === null) continue
      segment.invalidateIndexes()
      throw new CorruptionError(
        `${segment.log.path}: ${problem} at ${position}, below the recovery point ${recoveryPoint}`,
      )
    }
  }

  #openSegment(baseOffset: Offset): Segment {
    const { disk, directory, config, nowMs } = this.#options
    const { indexIntervalBytes } = config
    return new Segment({ disk, directory, baseOffset, indexIntervalBytes, nowMs })
  }

  /** Discards the snapshots and epochs of the offsets that are about to be rescanned. */
  #discardDerivedState(baseOffset: Offset): void {
    if (!this.#isFirstRecovered) return
    this.#isFirstRecovered = false
    this.#snapshots.removeAbove(baseOffset)
    this.#epochs.truncateFromEnd(baseOffset)
  }

  /** Rescans the segment. Returns true if its tail was truncated, so that none may follow it. */
  *#rebuild(segment: Segment, next: Offset | undefined, rebuildsEpochs: boolean): Sliced<boolean> {
    const { recoveryPoint } = this.#options
    const replay = yield* this.#replayAt(segment.baseOffset)
    if (!rebuildsEpochs) {
      // This segment may be below the recovery point. If the scan is interrupted, its emptied
      // indexes would look valid, and its aborted transactions would be lost.
      segment.timeIndex.file.truncate(0)
      segment.invalidateIndexes()
    }
    segment.aborted.file.truncate(0)
    // If a power loss undid a segment's removal, it can follow records from a newer epoch.
    const fromEpoch = rebuildsEpochs ? this.#epochs.latest : -1
    const onBatch = (buffer: Buffer, at: number): void => {
      if (rebuildsEpochs) this.#noteEpoch(buffer, at)
      const header = readBatchHeader(buffer, at)
      if (header.producerId < 0) return
      const aborted = replay.state.apply(header, readEndMarker(buffer, at, header))
      if (aborted !== null) segment.aborted.append(aborted)
    }
    const { position, problem } = yield* segment.rebuild(this.#budget, onBatch, next, fromEpoch)
    this.#rebuilt.add(segment)
    this.#budget.spend(segment.timeIndex.file.isStored ? REMOVAL_COST_BYTES : LOG_COST_BYTES)
    replay.endOffset = segment.endOffset
    if (problem === null) return false
    if (problem === REACHES_LIMIT || segment.endOffset === next) {
      // Each truncation starts a new segment. A power loss undid the truncation of this one.
      segment.truncateToPosition(position)
      return false
    }
    const where = `${segment.log.path}: ${problem} at ${position}`
    if (segment.endOffset < recoveryPoint) {
      // Force a rescan on the next open, because the partial indexes would look valid.
      segment.invalidateIndexes()
      throw new CorruptionError(
        `${where}, offset ${segment.endOffset}, below the recovery point ${recoveryPoint}`,
      )
    }
    const cutBytes = segment.log.size() - position
    segment.truncateToPosition(position)
    this.#emit('log.tail-cut', { endOffset: segment.endOffset, cutBytes, problem })
    return true
  }

  /**
   * Whether a gap before the next segment means that this segment's tail was lost. Compaction
   * leaves gaps only below `compactedTo`. Any other gap below the recovery point means that the disk
   * lost synced data, which throws so that the hole is never served. Compacted topics are exempt,
   * because an Apache Kafka follower of a compacted leader leaves gaps between segments.
   */
  #isGap(segment: Segment, next: Offset): boolean {
    const { config, recoveryPoint, compactedTo, isCleanShutdown } = this.#options
    if (segment.endOffset === next || next <= compactedTo) return false
    const isCompacted = config.cleanupPolicy.includes('compact')
    if (segment.endOffset >= recoveryPoint) return !(isCompacted && isCleanShutdown)
    if (isCompacted) return false
    throw new CorruptionError(
      `${segment.log.path} ends at ${segment.endOffset}, the next segment begins at ${next}, the recovery point is ${recoveryPoint}`,
    )
  }

  #dropAfter(segment: Segment, baseOffsets: readonly Offset[]): void {
    this.#isUnchanged = false
    for (const baseOffset of baseOffsets.toReversed()) this.#openSegment(baseOffset).remove()
    this.#snapshots.removeAbove(segment.endOffset)
    if (baseOffsets.length > 0) {
      this.#emit('log.segments-dropped', { endOffset: segment.endOffset, baseOffsets })
    }
  }

  *#finish(): Sliced<RecoveredLog> {
    const { disk, directory, config, nowMs, recoveryPoint } = this.#options
    if (this.#segments.all.length === 0) {
      this.#segments.push(this.#openSegment(this.#options.logStartOffset))
    }
    const { first, active } = this.#segments
    let { endOffset } = active
    const logStartOffset = Math.max(this.#options.logStartOffset, first.baseOffset)
    if (logStartOffset > endOffset) {
      // Every segment is below the log start offset, so start an empty log there.
      this.#isUnchanged = false
      this.#segments.removeAbove(-1)
      const { indexIntervalBytes } = config
      this.#segments.push(
        Segment.create({ disk, directory, baseOffset: logStartOffset, indexIntervalBytes, nowMs }),
      )
      endOffset = logStartOffset
      this.#snapshots.removeAbove(-1)
      this.#replay = null
    }
    if (endOffset < recoveryPoint)
      this.#emit('log.behind-recovery-point', { endOffset, recoveryPoint })
    if (!this.#hasEpochs || this.#hasEarlierRecords(logStartOffset)) yield* this.#restoreEpochs()
    this.#epochs.truncateFromEnd(endOffset)
    this.#epochs.truncateFromStart(logStartOffset)
    this.#epochs.resumeWrites()
    return {
      segments: this.#segments,
      epochs: this.#epochs,
      snapshots: this.#snapshots,
      producers: yield* this.#producersAt(endOffset),
      logStartOffset,
      isUnchanged: this.#isUnchanged,
    }
  }

  *#producersAt(endOffset: Offset): Sliced<ProducerState> {
    const { state } =
      this.#replay?.endOffset === endOffset ? this.#replay : yield* this.#replayAt(endOffset)
    this.#snapshots.removeAbove(endOffset)
    this.#snapshots.keepOnly(this.#segments.baseOffsets)
    state.expire(this.#options.nowMs, this.#options.config.producerIdExpirationMs)
    return state
  }

  /** Reuses the producer state of the previous segment if it ends at `offset`. */
  *#replayAt(offset: Offset): Sliced<ProducerReplay> {
    if (this.#replay?.endOffset === offset) return this.#replay
    const state = new ProducerState()
    yield* replayProducers(this.#segments.all, this.#snapshots, offset, state, this.#budget)
    this.#replay = { state, endOffset: offset }
    return this.#replay
  }

  #noteEpoch(buffer: Buffer, at: number): void {
    const epoch = batchLeaderEpoch(buffer, at)
    if (epoch > this.#epochs.latest) this.#epochs.assign(epoch, batchBaseOffset(buffer, at))
  }

  /** True after a crash between trimming the epoch cache and storing the new log start offset. */
  #hasEarlierRecords(logStartOffset: Offset): boolean {
    const [oldest] = this.#epochs.entries
    return oldest !== undefined && oldest.startOffset > logStartOffset
  }

  /** Rebuilds the epoch cache from the batch headers. */
  *#restoreEpochs(): Sliced<void> {
    this.#epochs.clear()
    for (const segment of this.#segments.all) {
      yield* segment.replay(segment.baseOffset, this.#budget, (buffer, at) => {
        this.#noteEpoch(buffer, at)
        return true
      })
    }
  }

  #emit<Kind extends ScopedKind>(kind: Kind, fields: ScopedFields<Kind>): void {
    const { topic, partition, events } = this.#options
    events.emit(kind, { topic, partition, ...fields } as SinkEvents[Kind])
  }
}

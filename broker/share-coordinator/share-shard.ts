import type { LeaderEpoch, Offset } from '../../src/base/ids.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import { sharePartitionKey } from '../../src/wire/share-state.ts'
import { ErrorCode, errorMessage } from '../../src/wire/error-codes.ts'
import {
  NO_OUTCOME,
  type CoordinatorRecord,
  type CoordinatorResult,
} from '../coordinator/outcome.ts'
import type { CoordinatorShard, ReplayedRecord, ShardPorts } from '../coordinator/shard.ts'
import {
  decodeShareRecord,
  shareTombstone,
  snapshotRecord,
  updateRecord,
  type ShareKey,
} from './records.ts'
import type { ShareCoordinatorConfig } from './share-coordinator-config.ts'
import {
  initialSnapshot,
  repeatedSnapshot,
  snapshotAfter,
  stateOfSnapshot,
  stateOfUpdate,
  updateOf,
  type ShareChange,
  type ShareState,
} from './share-state.ts'

const UNKNOWN = -1
const COLD_SNAPSHOT_TIMER = 'share-coordinator.cold-snapshots'
const PRUNE_TIMER = 'share-coordinator.prune'

/** An error code and message; NONE and null on success. */
export interface ShareError {
  readonly errorCode: ErrorCode
  readonly errorMessage: string | null
}

export interface ReadStateResult extends ShareError {
  readonly state: ShareState | null
}

export interface ShareEntry {
  readonly key: ShareKey
  readonly state: ShareState
}

export interface ShareShardOptions {
  readonly ports: ShardPorts
  readonly config: ShareCoordinatorConfig
  readonly hasPartition: (topicId: Uuid, partition: number) => boolean
  /** Deletes the records of this partition below an offset. */
  readonly prune: (offset: Offset) => void
}

/**
 * The share partition state stored in one `__share_group_state` partition. Unlike Kafka, every
 * snapshot resets the update count, so that the pruned log still determines the state.
 */
export class ShareShard implements CoordinatorShard {
  readonly #options: ShareShardOptions
  readonly #entries = new Map<string, ShareEntry>()
  /** The offset of the last tombstone. If no entries remain, the log can be pruned up to it. */
  #tombstoneOffset: Offset = 0
  #prunedOffset: Offset = 0

  constructor(options: ShareShardOptions) {
    this.#options = options
  }

  get entries(): ReadonlyMap<string, ShareEntry> {
    return this.#entries
  }

  replay({ offset, key, value }: ReplayedRecord): void {
    const record = decodeShareRecord({ key, value })
    if (record.kind === 'unknown') {
      const { events, partition } = this.#options.ports
      events.emit('coordinator.record-skipped', { partition, offset, recordType: record.type })
      return
    }
    const name = nameOf(record.key)
    const before = this.#entries.get(name)?.state
    if (record.kind === 'update') {
      const state = stateOfUpdate(record.value, offset, before)
      this.#entries.set(name, { key: record.key, state })
    } else if (record.value === null) {
      this.#entries.delete(name)
      this.#tombstoneOffset = offset
    } else {
      const state = stateOfSnapshot(record.value, offset, before)
      this.#entries.set(name, { key: record.key, state })
    }
  }

  /** Kafka writes no transactional records to this topic. */
  replayTransactionEnd(): void {}

  onLoaded(): CoordinatorResult<never> {
    this.#scheduleColdSnapshots()
    this.#schedulePruning()
    return NO_OUTCOME
  }

  /** Initializes a share partition, or reinitializes it at another offset. */
  initialize(
    key: ShareKey,
    request: { readonly stateEpoch: number; readonly startOffset: Offset },
  ): CoordinatorResult<ShareError> {
    const before = this.#stateOf(key)
    const problem =
      validateKey(key) ??
      this.#validateEpoch('state', request.stateEpoch) ??
      this.#stateFence(before, request.stateEpoch) ??
      this.#unknown(key)
    if (problem !== null) return withoutRecords(problem)
    const value = initialSnapshot(before, request, this.#options.ports.clock.wallMs())
    return { records: [snapshotRecord(key, value)], response: NO_ERROR }
  }

  /** Returns the state to a new leader and persists its epoch, which fences earlier leaders. */
  read(key: ShareKey, leaderEpoch: LeaderEpoch): CoordinatorResult<ReadStateResult> {
    const state = this.#stateOf(key)
    const problem =
      validateKey(key) ??
      this.#validateEpoch('leader', leaderEpoch) ??
      (state === undefined
        ? invalid('Read operation on uninitialized share partition not allowed.')
        : leaderFence(state, leaderEpoch)) ??
      this.#unknown(key)
    if (problem !== null || state === undefined) {
      return { records: [], response: { ...(problem ?? NO_ERROR), state: null } }
    }
    const response = { ...NO_ERROR, state }
    if (leaderEpoch === UNKNOWN || state.fence.leaderEpoch === leaderEpoch) {
      return { records: [], response }
    }
    const { startOffset, deliveryCompleteCount } = state
    const change = { leaderEpoch, startOffset, deliveryCompleteCount, batches: [] }
    return { records: [this.#recordOf(key, state, change)], response }
  }

  write(key: ShareKey, stateEpoch: number, change: ShareChange): CoordinatorResult<ShareError> {
    const state = this.#stateOf(key)
    const problem =
      validateKey(key) ??
      this.#validateEpoch('leader', change.leaderEpoch) ??
      this.#validateEpoch('state', stateEpoch) ??
      (state === undefined
        ? invalid('Write operation on uninitialized share partition not allowed.')
        : leaderFence(state, change.leaderEpoch)) ??
      this.#stateFence(state, stateEpoch) ??
      this.#unknown(key)
    if (problem !== null || state === undefined) return withoutRecords(problem ?? NO_ERROR)
    const { leaderEpoch } = state
    const clamp = this.#options.config.validatesShareState ? clampProgress : clampStartOffset
    return {
      records: [this.#recordOf(key, state, { ...clamp(state, change), leaderEpoch })],
      response: NO_ERROR,
    }
  }

  /** Deleting an uninitialized share partition is not an error. */
  delete(key: ShareKey): CoordinatorResult<ShareError> {
    const problem = validateKey(key) ?? this.#unknown(key)
    if (problem !== null) return withoutRecords(problem)
    const exists = this.#stateOf(key) !== undefined
    return { records: exists ? [shareTombstone(key)] : [], response: NO_ERROR }
  }

  /** An uninitialized share partition has a null state and no error. */
  readSummary(key: ShareKey): CoordinatorResult<ReadStateResult> {
    const problem = validateKey(key) ?? this.#unknown(key)
    const state = problem === null ? (this.#stateOf(key) ?? null) : null
    return { records: [], response: { ...(problem ?? NO_ERROR), state } }
  }

  dropTopics(topicIds: ReadonlySet<Uuid>): CoordinatorResult<never> {
    const dropped = [...this.#entries.values()].filter(({ key }) => topicIds.has(key.topicId))
    return { records: dropped.map(({ key }) => shareTombstone(key)), isAtomic: false }
  }

  /** Deletes the records below the oldest current snapshot, once that snapshot is committed. */
  pruneLog(): CoordinatorResult<never> {
    let offset = Infinity
    for (const { state } of this.#entries.values()) offset = Math.min(offset, state.snapshotOffset)
    if (offset === Infinity) offset = this.#tombstoneOffset
    if (offset <= this.#prunedOffset) return NO_OUTCOME
    return {
      records: [],
      onCommitted: () => {
        this.#prunedOffset = offset
        this.#options.prune(offset)
        return NO_OUTCOME
      },
    }
  }

  /**
   * Rewrites the snapshots of idle share partitions, so that one idle group does not block pruning.
   * If every partition has already had a cold snapshot, another round gains nothing.
   */
  snapshotColdStates(): CoordinatorResult<never> {
    const nowMs = this.#options.ports.clock.wallMs()
    const entries = [...this.#entries.values()]
    const areAllCold = entries.every(
      ({ state }) => state.createTimestampMs !== state.writeTimestampMs,
    )
    if (areAllCold) return NO_OUTCOME
    const oldestMs = nowMs - this.#options.config.coldSnapshotIntervalMs
    const cold = entries.filter(({ state }) => state.writeTimestampMs <= oldestMs)
    const records = cold.map(({ key, state }) =>
      snapshotRecord(key, repeatedSnapshot(state, nowMs)),
    )
    return { records, isAtomic: false }
  }

  #scheduleColdSnapshots(): void {
    const { ports, config } = this.#options
    ports.timers.schedule(COLD_SNAPSHOT_TIMER, config.coldSnapshotIntervalMs, () => {
      this.#scheduleColdSnapshots()
      return this.snapshotColdStates()
    })
  }

  #schedulePruning(): void {
    const { ports, config } = this.#options
    ports.timers.schedule(PRUNE_TIMER, config.pruneIntervalMs, () => {
      this.#schedulePruning()
      return this.pruneLog()
    })
  }

  #recordOf(key: ShareKey, state: ShareState, change: ShareChange): CoordinatorRecord {
    const { ports, config } = this.#options
    return state.updateCount >= config.updatesPerSnapshot
      ? snapshotRecord(key, snapshotAfter(state, change, ports.clock.wallMs()))
      : updateRecord(key, updateOf(state, change))
  }

  #stateOf(key: ShareKey): ShareState | undefined {
    return this.#entries.get(nameOf(key))?.state
  }

  #validateEpoch(kind: 'leader' | 'state', epoch: number): ShareError | null {
    const isInvalid = epoch < 0 && this.#options.config.validatesShareState
    return isInvalid ? invalid(`The ${kind} epoch cannot be a negative number.`) : null
  }

  #stateFence(state: ShareState | undefined, stateEpoch: number): ShareError | null {
    const isFenced =
      stateEpoch !== UNKNOWN && state !== undefined && state.fence.stateEpoch > stateEpoch
    return isFenced ? shareError(ErrorCode.FENCED_STATE_EPOCH) : null
  }

  #unknown({ topicId, partition }: ShareKey): ShareError | null {
    return this.#options.hasPartition(topicId, partition)
      ? null
      : shareError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  }
}

/**
 * Keeps the start offset from moving back within a state epoch. A lower offset comes from a delayed
 * request on a lost connection, whose retry has already been applied.
 */
function clampStartOffset(state: ShareState, change: ShareChange): ShareChange {
  const { startOffset, deliveryCompleteCount } = state
  const isLate = change.startOffset !== UNKNOWN && change.startOffset < startOffset
  return isLate ? { ...change, startOffset, deliveryCompleteCount } : change
}

/** Also keeps a delayed request from lowering the count of complete records. */
function clampProgress(state: ShareState, change: ShareChange): ShareChange {
  if (change.startOffset > state.startOffset) return change

  const reported = change.startOffset === state.startOffset ? change.deliveryCompleteCount : UNKNOWN
  const deliveryCompleteCount = Math.max(state.deliveryCompleteCount, reported)
  return { ...change, startOffset: state.startOffset, deliveryCompleteCount }
}

const NO_ERROR: ShareError = { errorCode: ErrorCode.NONE, errorMessage: null }

export function shareError(errorCode: ErrorCode): ShareError {
  return { errorCode, errorMessage: errorMessage(errorCode) }
}

function invalid(text: string): ShareError {
  return { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: text }
}

function withoutRecords(response: ShareError): CoordinatorResult<ShareError> {
  return { records: [], response }
}

function validateKey({ partition }: ShareKey): ShareError | null {
  return partition < 0 ? invalid('The partition id cannot be a negative number.') : null
}

function leaderFence(state: ShareState, leaderEpoch: LeaderEpoch): ShareError | null {
  const isFenced = leaderEpoch !== UNKNOWN && state.fence.leaderEpoch > leaderEpoch
  return isFenced ? shareError(ErrorCode.FENCED_LEADER_EPOCH) : null
}

function nameOf({ groupId, topicId, partition }: ShareKey): string {
  return sharePartitionKey(groupId, topicId, partition)
}

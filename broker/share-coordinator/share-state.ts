import type { LeaderEpoch, Offset } from '../../src/base/ids.ts'
import type { StateBatch } from '../../src/wire/share-state.ts'
import type {
  ShareSnapshotValue,
  ShareUpdateValue,
} from '../../src/wire/records/share-coordinator.ts'
import { combineBatches } from './state-batches.ts'

const UNKNOWN = -1
/** The value of epochs and timestamps that have not been set. */
const NONE_YET = 0

/** The persisted state of a share partition, plus bookkeeping derived during replay. */
export interface ShareState {
  readonly snapshotEpoch: number
  readonly stateEpoch: number
  readonly leaderEpoch: LeaderEpoch
  /** Records below this offset are complete. -1 if the group has not consumed yet. */
  readonly startOffset: Offset
  /** The number of acknowledged or archived records from `startOffset` onwards; -1 if unknown. */
  readonly deliveryCompleteCount: number
  readonly batches: readonly StateBatch[]
  readonly createTimestampMs: number
  readonly writeTimestampMs: number
  /** The highest epochs seen so far. Requests with lower epochs are fenced. */
  readonly fence: { readonly stateEpoch: number; readonly leaderEpoch: LeaderEpoch }
  /** The offset of the last snapshot. Earlier records of this share partition are redundant. */
  readonly snapshotOffset: Offset
  /** The number of updates since the last snapshot. */
  readonly updateCount: number
}

/** A state change that a partition leader reports. */
export interface ShareChange {
  readonly leaderEpoch: LeaderEpoch
  /** -1 if unchanged. */
  readonly startOffset: Offset
  readonly deliveryCompleteCount: number
  readonly batches: readonly StateBatch[]
}

export function stateOfSnapshot(
  value: ShareSnapshotValue,
  snapshotOffset: Offset,
  before: ShareState | undefined,
): ShareState {
  return {
    snapshotEpoch: value.snapshotEpoch,
    stateEpoch: value.stateEpoch,
    leaderEpoch: value.leaderEpoch,
    startOffset: value.startOffset,
    deliveryCompleteCount: value.deliveryCompleteCount,
    batches: value.stateBatches,
    createTimestampMs: value.createTimestamp,
    writeTimestampMs: value.writeTimestamp,
    fence: raised(before, value.stateEpoch, value.leaderEpoch),
    snapshotOffset,
    updateCount: 0,
  }
}

/** In a pruned log an update can lack its snapshot. A newer snapshot then follows it. */
export function stateOfUpdate(
  value: ShareUpdateValue,
  offset: Offset,
  before: ShareState | undefined,
): ShareState {
  const { startOffset, leaderEpoch, deliveryCompleteCount, stateBatches } = value
  const fence = raised(before, UNKNOWN, leaderEpoch)
  if (before === undefined) {
    return {
      snapshotEpoch: value.snapshotEpoch,
      stateEpoch: NONE_YET,
      leaderEpoch,
      startOffset,
      deliveryCompleteCount,
      batches: stateBatches,
      createTimestampMs: NONE_YET,
      writeTimestampMs: NONE_YET,
      fence,
      snapshotOffset: offset,
      updateCount: 1,
    }
  }
  const newStart = startOffset === UNKNOWN ? before.startOffset : startOffset
  return {
    ...before,
    leaderEpoch: leaderEpoch === UNKNOWN ? before.leaderEpoch : leaderEpoch,
    startOffset: newStart,
    deliveryCompleteCount,
    batches: combineBatches(before.batches, stateBatches, newStart),
    fence,
    updateCount: before.updateCount + 1,
  }
}

/** A snapshot of `state` with `change` applied. */
export function snapshotAfter(
  state: ShareState,
  change: ShareChange,
  nowMs: number,
): ShareSnapshotValue {
  const startOffset = change.startOffset === UNKNOWN ? state.startOffset : change.startOffset
  return {
    snapshotEpoch: state.snapshotEpoch + 1,
    stateEpoch: state.stateEpoch,
    leaderEpoch: change.leaderEpoch,
    startOffset,
    deliveryCompleteCount: change.deliveryCompleteCount,
    createTimestamp: nowMs,
    writeTimestamp: nowMs,
    stateBatches: [...combineBatches(state.batches, change.batches, startOffset)],
  }
}

export function updateOf(state: ShareState, change: ShareChange): ShareUpdateValue {
  return {
    snapshotEpoch: state.snapshotEpoch,
    leaderEpoch: change.leaderEpoch,
    startOffset: change.startOffset,
    deliveryCompleteCount: change.deliveryCompleteCount,
    stateBatches: [...combineBatches([], change.batches, change.startOffset)],
  }
}

/** A snapshot of the unchanged state, which allows older records to be pruned. */
export function repeatedSnapshot(state: ShareState, nowMs: number): ShareSnapshotValue {
  return {
    snapshotEpoch: state.snapshotEpoch + 1,
    stateEpoch: state.stateEpoch,
    leaderEpoch: state.leaderEpoch,
    startOffset: state.startOffset,
    deliveryCompleteCount: state.deliveryCompleteCount,
    createTimestamp: state.createTimestampMs,
    writeTimestamp: nowMs,
    stateBatches: [...state.batches],
  }
}

/** A snapshot that resets the share partition to `startOffset`. */
export function initialSnapshot(
  before: ShareState | undefined,
  { stateEpoch, startOffset }: { readonly stateEpoch: number; readonly startOffset: Offset },
  nowMs: number,
): ShareSnapshotValue {
  return {
    snapshotEpoch: before === undefined ? 0 : before.snapshotEpoch + 1,
    stateEpoch,
    leaderEpoch: NONE_YET,
    startOffset,
    // The lag is unknown without a start offset.
    deliveryCompleteCount: startOffset === UNKNOWN ? UNKNOWN : 0,
    createTimestamp: nowMs,
    writeTimestamp: nowMs,
    stateBatches: [],
  }
}

function raised(
  before: ShareState | undefined,
  stateEpoch: number,
  leaderEpoch: LeaderEpoch,
): ShareState['fence'] {
  return {
    stateEpoch: Math.max(before?.fence.stateEpoch ?? UNKNOWN, stateEpoch),
    leaderEpoch: Math.max(before?.fence.leaderEpoch ?? UNKNOWN, leaderEpoch),
  }
}

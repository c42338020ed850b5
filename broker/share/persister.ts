import type { LeaderEpoch, Offset } from '../../src/base/ids.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import { ErrorCode, errorMessage } from '../../src/wire/error-codes.ts'
import type { StateBatch } from '../../src/wire/share-state.ts'
import type { ShareProblem } from './acknowledgement.ts'

export interface SharePartitionId {
  readonly groupId: string
  readonly topicId: Uuid
  readonly partition: number
}

/** The state of a share partition as the share coordinator stores it. */
export interface PersistedState {
  readonly stateEpoch: number
  /** -1 if the group has not consumed the partition yet. */
  readonly startOffset: Offset
  readonly batches: readonly StateBatch[]
}

export interface PersistedChange {
  readonly stateEpoch: number
  readonly leaderEpoch: LeaderEpoch
  readonly startOffset: Offset
  readonly deliveryCompleteCount: number
  readonly stateBatches: readonly StateBatch[]
}

/** A partition leader's interface to the share coordinator. Callbacks run once. */
export interface StatePersister {
  read(
    id: SharePartitionId,
    leaderEpoch: LeaderEpoch,
    done: (problem: ShareProblem | null, state: PersistedState) => void,
  ): void
  /** Writes for one share partition are applied in call order. */
  write(
    id: SharePartitionId,
    change: PersistedChange,
    done: (problem: ShareProblem | null) => void,
  ): void
}

/** Maps a share coordinator error to the error that the member receives. */
export function toMemberError(error: ErrorCode, text: string | null): ShareProblem {
  switch (error) {
    case ErrorCode.NOT_COORDINATOR:
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
    case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
      return { error: ErrorCode.COORDINATOR_NOT_AVAILABLE, text: text ?? errorMessage(error) }
    case ErrorCode.GROUP_ID_NOT_FOUND:
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
      return { error, text: text ?? errorMessage(error) }
    // The leader changed or the state was reinitialized, so the client must find the leader.
    case ErrorCode.FENCED_LEADER_EPOCH:
    case ErrorCode.FENCED_STATE_EPOCH:
      return { error: ErrorCode.NOT_LEADER_OR_FOLLOWER, text: text ?? errorMessage(error) }
    default:
      return { error: ErrorCode.UNKNOWN_SERVER_ERROR, text: text ?? errorMessage(error) }
  }
}

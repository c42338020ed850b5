import { ErrorCode, errorMessage } from '../../../src/wire/error-codes.ts'

export interface VoterChangeTarget {
  readonly clusterId: string
  readonly isLeader: boolean
  readonly highWatermark: number
}

export interface VoterChange {
  readonly what: 'adding' | 'removing'
  /** Null matches any cluster. */
  readonly clusterId: string | null
  /** The validation error for the voter in the request, or null. */
  readonly problem: string | null
}

export interface VoterChangeError {
  readonly errorCode: number
  readonly errorMessage: string | null
}

/**
 * The error for AddRaftVoter and RemoveRaftVoter. The voter set is static (kraft.version 0), so
 * both always fail (KIP-853). The checks run in Kafka's order.
 */
export function rejectVoterChange(
  change: VoterChange,
  target: VoterChangeTarget,
): VoterChangeError {
  if (change.clusterId !== null && change.clusterId !== target.clusterId) {
    const message = `The given id "${change.clusterId}" doesn't match the cluster id "${target.clusterId}"`
    return errorOf(ErrorCode.INCONSISTENT_CLUSTER_ID, message)
  }
  if (!target.isLeader) return errorOf(ErrorCode.NOT_LEADER_OR_FOLLOWER)
  if (change.problem !== null) return errorOf(ErrorCode.INVALID_REQUEST, change.problem)
  if (target.highWatermark === 0) return errorOf(ErrorCode.REQUEST_TIMED_OUT)
  return errorOf(
    ErrorCode.UNSUPPORTED_VERSION,
    `Cluster doesn't support ${change.what} voter because the kraft.version feature is 0`,
  )
}

function errorOf(
  errorCode: number,
  message: string | null = errorMessage(errorCode),
): VoterChangeError {
  return { errorCode, errorMessage: message }
}

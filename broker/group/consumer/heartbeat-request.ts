import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { ConsumerGroupHeartbeatRequest } from '../../../src/wire/messages/68-consumer-group-heartbeat.ts'
import { GroupError } from '../modern/group-error.ts'
import {
  JOIN_EPOCH,
  LEAVE_EPOCH,
  STATIC_LEAVE_EPOCH,
  validateIds,
} from '../modern/heartbeat-fields.ts'

/** First version in which clients generate their member ID (KIP-1082). */
const OWN_MEMBER_ID_VERSION = 1

/** Validates a request before it reaches the group. The order and messages match Kafka's. */
export function validateHeartbeat(
  version: number,
  request: ConsumerGroupHeartbeatRequest,
  assignors: readonly string[],
): GroupError | null {
  const { memberEpoch, serverAssignor } = request
  const needsMemberId =
    version >= OWN_MEMBER_ID_VERSION || memberEpoch > JOIN_EPOCH || memberEpoch === LEAVE_EPOCH
  const problem = validateIds(request, needsMemberId) ?? validateEpochFields(request)
  if (problem !== null) return new GroupError(ErrorCode.INVALID_REQUEST, problem)
  if (memberEpoch < STATIC_LEAVE_EPOCH) {
    return new GroupError(ErrorCode.INVALID_REQUEST, 'MemberEpoch is invalid.')
  }
  if (serverAssignor === null || assignors.includes(serverAssignor)) return null
  const supported = `Supported assignors: ${assignors.join(', ')}.`
  return new GroupError(
    ErrorCode.UNSUPPORTED_ASSIGNOR,
    `ServerAssignor ${serverAssignor} is not supported. ${supported}`,
  )
}

function validateEpochFields(request: ConsumerGroupHeartbeatRequest): string | null {
  const { memberEpoch, instanceId, rebalanceTimeoutMs, topicPartitions } = request
  if (memberEpoch === STATIC_LEAVE_EPOCH) {
    return instanceId === null ? "InstanceId can't be null." : null
  }
  if (memberEpoch !== JOIN_EPOCH) return null
  if (rebalanceTimeoutMs === -1) return 'RebalanceTimeoutMs must be provided in first request.'
  if (topicPartitions === null || topicPartitions.length > 0) {
    return 'TopicPartitions must be empty when (re-)joining.'
  }
  // An empty subscription is valid.
  return request.subscribedTopicNames === null && request.subscribedTopicRegex === null
    ? 'Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.'
    : null
}

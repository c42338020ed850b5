import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { ConsumerGroupHeartbeatRequest } from '../../../src/wire/messages/68-consumer-group-heartbeat.ts'
import { JOIN_EPOCH, LEAVE_EPOCH, STATIC_LEAVE_EPOCH } from './consumer-member.ts'
import { GroupError } from './group-error.ts'

/** First version in which clients generate their member ID (KIP-1082). */
const OWN_MEMBER_ID_VERSION = 1

/** Validates a request before it reaches the group. The order and messages match Kafka's. */
export function validateHeartbeat(
  version: number,
  request: ConsumerGroupHeartbeatRequest,
  assignors: readonly string[],
): GroupError | null {
  const { memberEpoch, serverAssignor } = request
  const problem = validateIds(version, request) ?? validateEpochFields(request)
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

function validateIds(version: number, request: ConsumerGroupHeartbeatRequest): string | null {
  const { memberId, memberEpoch, groupId, instanceId, rackId } = request
  const isIdNeeded =
    version >= OWN_MEMBER_ID_VERSION || memberEpoch > JOIN_EPOCH || memberEpoch === LEAVE_EPOCH
  if (isIdNeeded && isBlank(memberId)) return "MemberId can't be empty."
  if (isBlank(groupId)) return "GroupId can't be empty."
  if (isBlank(instanceId)) return "InstanceId can't be empty."
  return isBlank(rackId) ? "RackId can't be empty." : null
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

function isBlank(text: string | null): boolean {
  return text !== null && text.trim() === ''
}

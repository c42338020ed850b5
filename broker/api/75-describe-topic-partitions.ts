// Versions: 0.
// Behaviour: describes some or all topics in name order, up to a partition limit, and returns a
//   cursor for the next page (KIP-966).
// Added: nothing since v0.
// Not done: nothing.
import { ZERO_UUID } from '../../src/base/uuid.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  describeTopicPartitionsApi,
  type DescribeTopicPartitionsRequest,
  type DescribeTopicPartitionsResponse,
} from '../../src/wire/messages/75-describe-topic-partitions.ts'
import type { Input } from '../../src/wire/schema.ts'
import type { PartitionState, TopicImage } from '../metadata/image.ts'
import { isInternalTopic, isLegalTopicName } from '../metadata/topic-name.ts'
import { allows, authorize, authorizedOperations, DENIED } from './authorization/access.ts'
import { checkedByHandler } from './authorization/rules.ts'
import type { HandlerOf, RequestContext } from './request-context.ts'
import { partitionHealth } from './shared/partition-health.ts'

type Response = Input<DescribeTopicPartitionsResponse>
type TopicResponse = NonNullable<Response['topics']>[number]
type PartitionResponse = NonNullable<TopicResponse['partitions']>[number]
type Cursor = NonNullable<DescribeTopicPartitionsRequest['cursor']>

export const describeTopicPartitionsHandler: HandlerOf<typeof describeTopicPartitionsApi> = {
  api: describeTopicPartitionsApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker'],
  authorization: checkedByHandler('DESCRIBE on each topic'),
  handle(context, request, respond) {
    const { cursor } = request
    const requested = request.topics.map(({ name }) => name)
    if (cursor !== null && !isValidCursor(cursor, requested)) {
      respond({ topics: requested.map(invalidCursorTopic) })
      return
    }
    const all = requested.length > 0 ? requested : context.services.image().topicsByName.keys()
    const names = [...new Set(all)].sort().filter((name) => name >= (cursor?.topicName ?? ''))
    const check = requested.length > 0 ? authorize : allows
    const { allowed = [], denied = [] } = Object.groupBy(names, (name) =>
      check(context, 'DESCRIBE', 'TOPIC', name) ? 'allowed' : 'denied',
    )
    const limit = context.services.config.int('max.request.partition.size.limit')
    const capacity = Math.max(1, Math.min(request.responsePartitionLimit, limit))
    const { topics = [], nextCursor } = page(context, allowed, cursor, capacity)
    const rejected =
      requested.length > 0 ? denied.map((name) => ({ name, errorCode: DENIED.TOPIC })) : []
    respond({ topics: [...topics, ...rejected], nextCursor })
  },
}

/** The cursor must refer to one of the requested topics. */
function isValidCursor(
  { topicName, partitionIndex }: Cursor,
  requested: readonly string[],
): boolean {
  return partitionIndex >= 0 && (requested.length === 0 || requested.includes(topicName))
}

function invalidCursorTopic(name: string): TopicResponse {
  return { errorCode: ErrorCode.INVALID_REQUEST, name, topicId: ZERO_UUID }
}

function page(
  context: RequestContext,
  names: readonly string[],
  cursor: Cursor | null,
  limit: number,
): Response {
  const topics: TopicResponse[] = []
  let capacity = limit
  for (const name of names) {
    if (capacity === 0) return { topics, nextCursor: { topicName: name, partitionIndex: 0 } }
    const first = cursor?.topicName === name ? cursor.partitionIndex : 0
    const topic = context.services.image().topicsByName.get(name)
    if (topic === undefined) {
      topics.push(unknownTopic(context, name))
      continue
    }
    const left = [...topic.partitions.values()]
      .filter(({ partition }) => partition >= first)
      .sort((a, b) => a.partition - b.partition)
    topics.push(describe(context, topic, left.slice(0, capacity)))
    const next = left[capacity]
    if (next !== undefined) {
      return { topics, nextCursor: { topicName: name, partitionIndex: next.partition } }
    }
    capacity -= left.length
  }
  return { topics, nextCursor: null }
}

function unknownTopic(context: RequestContext, name: string): TopicResponse {
  return {
    errorCode: isLegalTopicName(name)
      ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
      : ErrorCode.INVALID_TOPIC_EXCEPTION,
    name,
    topicId: ZERO_UUID,
    isInternal: isInternalTopic(name),
    topicAuthorizedOperations: authorizedOperations(context, 'TOPIC', name),
  }
}

function describe(
  context: RequestContext,
  topic: TopicImage,
  partitions: readonly PartitionState[],
): TopicResponse {
  return {
    errorCode: ErrorCode.NONE,
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name),
    partitions: partitions.map((state) => describePartition(context, state)),
    topicAuthorizedOperations: authorizedOperations(context, 'TOPIC', topic.name),
  }
}

function describePartition(context: RequestContext, state: PartitionState): PartitionResponse {
  const { hasLeader, isLeaderReachable, offlineReplicas } = partitionHealth(
    context.services.image(),
    state,
    context.listenerName,
  )
  const reachError = isLeaderReachable ? ErrorCode.NONE : ErrorCode.LISTENER_NOT_FOUND
  return {
    errorCode: hasLeader ? reachError : ErrorCode.LEADER_NOT_AVAILABLE,
    partitionIndex: state.partition,
    leaderId: hasLeader ? state.leader : -1,
    leaderEpoch: state.leaderEpoch,
    replicaNodes: state.replicas,
    isrNodes: state.isr,
    eligibleLeaderReplicas: state.elr,
    lastKnownElr: state.lastKnownElr,
    offlineReplicas,
  }
}

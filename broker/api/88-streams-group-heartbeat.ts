// Versions: 0-1.
// Behaviour: joins, heartbeats in or leaves a streams group, returns the member's tasks, and
//   creates missing internal topics on behalf of the client (KIP-1071). Returns UNSUPPORTED_VERSION
//   if streams.version is 0 or group.coordinator.rebalance.protocols lacks `streams`.
// Added: v1 requests for the topology description (KIP-1331), and MISSING_CLIENT_TAGS.
// Not done: nothing. As in Kafka, source topic patterns and topology updates are rejected.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  streamsGroupHeartbeatApi,
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponse,
} from '../../src/wire/messages/88-streams-group-heartbeat.ts'
import type { Input } from '../../src/wire/schema.ts'
import { LISTED_TOPICS, StatusCode } from '../group/streams/configured-topology.ts'
import { namedTopicsOf, type TopologyTopic } from '../group/streams/topology.ts'
import { isInternalTopic, isLegalTopicName } from '../metadata/topic-name.ts'
import { authorize, DENIED } from './authorization/access.ts'
import { allOf, checkedByHandler, onGroup } from './authorization/rules.ts'
import type { HandlerOf, RequestContext } from './request-context.ts'
import { servesStreamsGroups } from './shared/rebalance-protocols.ts'

type Response = Input<StreamsGroupHeartbeatResponse>

export const streamsGroupHeartbeatHandler: HandlerOf<typeof streamsGroupHeartbeatApi> = {
  api: streamsGroupHeartbeatApi,
  minVersion: 0,
  maxVersion: 1,
  listeners: ['broker'],
  authorization: allOf<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse>(
    onGroup('READ'),
    checkedByHandler(
      'DESCRIBE on each topic of the topology; CREATE on the cluster or on each missing internal topic to create them',
    ),
  ),
  handle(context, request, respond) {
    const { services, clientId, client, apiVersion: version } = context
    const rejection = servesStreamsGroups(services)
      ? validateTopics(context, namedTopicsOf(request.topology?.subtopologies ?? []))
      : { errorCode: ErrorCode.UNSUPPORTED_VERSION }
    if (rejection !== null) return respond(rejection)
    const heartbeat = { version, clientId: clientId ?? '', clientHost: `/${client.host}`, request }
    services.groups.streamsGroupHeartbeat(heartbeat, ({ response, missingTopics = [] }) => {
      if (missingTopics.length === 0) return respond(response)
      const reason = createTopics(context, missingTopics, response.heartbeatIntervalMs ?? 0)
      respond(reason === null ? response : withReason(response, reason))
    })
  },
}

function validateTopics(context: RequestContext, names: readonly string[]): Response | null {
  const errorCode = ErrorCode.STREAMS_INVALID_TOPOLOGY
  const internal = names.filter(isInternalTopic)
  if (internal.length > 0) {
    const errorMessage = `Use of Kafka internal topics ${internal.join(',')} in a Kafka Streams topology is prohibited.`
    return { errorCode, errorMessage }
  }
  const illegal = names.filter((name) => !isLegalTopicName(name))
  if (illegal.length > 0) {
    return {
      errorCode,
      errorMessage: `Topic names ${illegal.join(',')} are not valid topic names.`,
    }
  }
  const denied = names.filter((name) => !authorize(context, 'DESCRIBE', 'TOPIC', name))
  return denied.length > 0 ? { errorCode: DENIED.TOPIC } : null
}

/** Starts to create the topics. Returns why they cannot be created, if that is already known. */
function createTopics(
  context: RequestContext,
  topics: readonly TopologyTopic[],
  heartbeatIntervalMs: number,
): string | null {
  const denied = topics
    .map(({ name }) => name)
    .filter((name) => !authorize(context, 'CREATE', 'TOPIC', name, 'CREATE'))
  if (denied.length > 0) return `Unauthorized to CREATE on topics ${denied.join(', ')}.`
  // An error is kept for two intervals, so that every member's next heartbeat reports it.
  const { topicCreation } = context.services
  const errors = [...topicCreation.requestStreamsTopics(context, topics, 2 * heartbeatIntervalMs)]
  if (errors.length === 0) return null
  const listed = errors.slice(0, LISTED_TOPICS).map(([name, message]) => `${name} (${message})`)
  const more = errors.length > LISTED_TOPICS ? ` and ${errors.length - LISTED_TOPICS} more` : ''
  return `Creation failed: ${listed.join(', ')}${more}.`
}

function withReason(response: Response, reason: string): Response {
  const status = response.status?.map((each) =>
    each.statusCode === StatusCode.MISSING_INTERNAL_TOPICS
      ? { ...each, statusDetail: `${each.statusDetail}; ${reason}` }
      : each,
  )
  return { ...response, status }
}

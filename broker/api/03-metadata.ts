// Versions: 0-13.
// Behaviour: returns the live brokers, and topics by name or ID; null (in v0, an empty list)
//   selects every topic. As in KRaft, the controller ID is that of a live broker. Missing topics
//   are created if both the request and the broker allow it. The response waits while this broker
//   is still creating or deleting the logs of a requested topic. As in Redpanda, it can also wait
//   for the topics that it creates (kafkette.auto.create.topics.wait.ms).
// Added: v1 controller ID, rack, internal flag; v2 cluster ID; v4 auto-creation flag; v5 offline
//   replicas; v7 leader epoch; v8 authorized operations; v10 topic IDs; v12 lookup by ID; v13
//   top-level error.
// Not done: nothing.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  metadataApi,
  type MetadataRequest,
  type MetadataResponse,
} from '../../src/wire/messages/03-metadata.ts'
import type { Input } from '../../src/wire/schema.ts'
import { ZERO_UUID } from '../../src/base/uuid.ts'
import { endpointNamed } from '../metadata/cluster-image.ts'
import type { MetadataImage, PartitionState, TopicImage } from '../metadata/image.ts'
import { isInternalTopic, isLegalTopicName } from '../metadata/topic-name.ts'
import {
  allows,
  authorize,
  authorizedOperations,
  clusterOperations,
  DENIED,
} from './authorization/access.ts'
import { checkedByHandler } from './authorization/rules.ts'
import type { HandlerOf, NodeServices, RequestContext } from './request-context.ts'
import { partitionHealth } from './shared/partition-health.ts'

type Response = Input<MetadataResponse>
type TopicResponse = NonNullable<Response['topics']>[number]
type MetadataTopics = NonNullable<MetadataRequest['topics']>
type PartitionResponse = NonNullable<TopicResponse['partitions']>[number]

const BY_ID_VERSION = 12
const CREATION_CHECK_MS = 5

export const metadataHandler: HandlerOf<typeof metadataApi> = {
  api: metadataApi,
  minVersion: 0,
  maxVersion: 13,
  listeners: ['broker'],
  authorization: checkedByHandler(
    'DESCRIBE on each topic; CREATE on it or on the cluster to create it',
  ),
  handle(context, request, respond) {
    const rejection = validateRequest(context.apiVersion, request)
    if (rejection !== null) {
      respond(rejection)
      return
    }

    const { clock, config, replicas } = context.services
    const { topicsById } = context.services.image()
    const names = (request.topics ?? []).map(
      ({ name, topicId }) => topicsById.get(topicId)?.name ?? name ?? '',
    )
    // Clients, and the fixture, take a leader in the response to mean that the topic is usable.
    replicas.whenLogsMatchMetadata(names, () => {
      const response = describeCluster(context, request)
      const waitMs = config.int('kafkette.auto.create.topics.wait.ms')
      const created = waitMs > 0 && createsTopics(context, request) ? missingNames(response) : []
      if (created.length === 0) return respond(response)

      whenTopicsExist(context.services, created, clock.monoMs() + waitMs, () =>
        replicas.whenLogsMatchMetadata(names, () => respond(describeCluster(context, request))),
      )
    })
  },
}

function createsTopics(
  { apiVersion, services }: RequestContext,
  request: MetadataRequest,
): boolean {
  const isRequested = apiVersion < 4 || request.allowAutoTopicCreation
  return isRequested && services.config.boolean('auto.create.topics.enable')
}

function missingNames({ topics = [] }: Response): readonly string[] {
  const missing = topics.filter(
    ({ errorCode }) =>
      errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION ||
      errorCode === ErrorCode.LEADER_NOT_AVAILABLE,
  )
  return missing.map(({ name }) => name ?? '')
}

/** Also calls `done` at the deadline, because the controller may reject a topic. */
function whenTopicsExist(
  services: NodeServices,
  names: readonly string[],
  deadlineMs: number,
  done: () => void,
): void {
  const { clock, image } = services
  const missing = names.filter((name) => !image().topicsByName.has(name))
  if (missing.length === 0 || clock.monoMs() >= deadlineMs) return done()

  clock.after(CREATION_CHECK_MS, 'metadata.topic-creation', () =>
    whenTopicsExist(services, missing, deadlineMs, done),
  )
}

function describeCluster(context: RequestContext, request: MetadataRequest): Response {
  const image = context.services.image()
  const alive = aliveBrokers(image, context.listenerName)
  return {
    brokers: alive,
    clusterId: context.services.clusterId,
    controllerId: alive[0]?.nodeId ?? -1,
    topics: describeTopics(context, request, image),
    ...(request.includeClusterAuthorizedOperations
      ? { clusterAuthorizedOperations: clusterOperations(context) }
      : {}),
  }
}

/** v10 and v11 have a topic ID field but allow only names. Later versions require either one. */
function validateRequest(version: number, { topics }: MetadataRequest): Response | null {
  const requested = topics ?? []
  const isByName = ({ name, topicId }: MetadataTopics[number]): boolean =>
    name !== null && topicId === ZERO_UUID
  if (version < BY_ID_VERSION && !requested.every(isByName)) {
    return errorResponse(requested, ErrorCode.INVALID_REQUEST)
  }
  if (requested.some(({ name, topicId }) => name === null && topicId === ZERO_UUID)) {
    return errorResponse(requested, ErrorCode.UNKNOWN_SERVER_ERROR)
  }
  return null
}

function errorResponse(requested: MetadataTopics, errorCode: number): Response {
  return {
    brokers: [],
    topics: requested.map(({ name, topicId }) => ({ errorCode, name: name ?? '', topicId })),
    errorCode,
  }
}

function aliveBrokers(
  image: MetadataImage,
  listenerName: string,
): NonNullable<Response['brokers']>[number][] {
  const alive: NonNullable<Response['brokers']>[number][] = []
  for (const broker of image.brokers.values()) {
    if (broker.isFenced) continue
    const listener = endpointNamed(broker.listeners, listenerName)
    if (listener === undefined) continue
    alive.push({ nodeId: broker.id, host: listener.host, port: listener.port, rack: broker.rack })
  }
  return alive.sort((a, b) => (a.nodeId ?? 0) - (b.nodeId ?? 0))
}

function describeTopics(
  context: RequestContext,
  request: MetadataRequest,
  image: MetadataImage,
): TopicResponse[] {
  const isAll = request.topics === null || (context.apiVersion === 0 && request.topics.length === 0)
  const operationsOf = (name: string): TopicResponse =>
    request.includeTopicAuthorizedOperations
      ? { topicAuthorizedOperations: authorizedOperations(context, 'TOPIC', name) }
      : {}
  const withOperations = (topic: TopicImage): TopicResponse => ({
    ...describe(context, topic, image),
    ...operationsOf(topic.name),
  })
  if (isAll) {
    return [...image.topicsByName.values()]
      .filter(({ name }) => allows(context, 'DESCRIBE', 'TOPIC', name))
      .map(withOperations)
  }
  const distinct = new Map(
    (request.topics ?? []).map((requested) => [
      `${requested.topicId} ${requested.name}`,
      requested,
    ]),
  )
  const topics = [...distinct.values()].map((requested): TopicResponse => {
    if (requested.topicId !== ZERO_UUID) {
      const topic = image.topicsById.get(requested.topicId)
      if (topic !== undefined && authorize(context, 'DESCRIBE', 'TOPIC', topic.name)) {
        return withOperations(topic)
      }
      const errorCode = topic === undefined ? ErrorCode.UNKNOWN_TOPIC_ID : DENIED.TOPIC
      return { errorCode, topicId: requested.topicId, name: null }
    }
    const name = requested.name ?? ''
    if (!authorize(context, 'DESCRIBE', 'TOPIC', name)) return { name, errorCode: DENIED.TOPIC }
    const topic = image.topicsByName.get(name)
    if (topic !== undefined) return withOperations(topic)
    const missing = describeMissingTopic(context, request, name)
    return missing.errorCode === DENIED.TOPIC ? missing : { ...missing, ...operationsOf(name) }
  })
  return topics.sort((a, b) => responseRank(a) - responseRank(b))
}

/** Kafka lists unknown topic IDs, existing topics, unknown topic names and denied topics. */
function responseRank({ errorCode }: TopicResponse): number {
  if (errorCode === ErrorCode.UNKNOWN_TOPIC_ID) return 0
  if (errorCode === DENIED.TOPIC) return 3
  return errorCode === ErrorCode.NONE ? 1 : 2
}

function describeMissingTopic(
  context: RequestContext,
  request: MetadataRequest,
  name: string,
): TopicResponse {
  const topic = { name, topicId: ZERO_UUID, isInternal: isInternalTopic(name) }
  const { services } = context
  const isCreating = createsTopics(context, request)
  if (isCreating && !authorize(context, 'CREATE', 'TOPIC', name, 'CREATE')) {
    return { ...topic, errorCode: DENIED.TOPIC }
  }
  if (!isLegalTopicName(name)) return { ...topic, errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION }
  if (isCreating) services.topicCreation.requestTopic(name)

  // With ZooKeeper, the broker has created the topic when it responds, but no leader is elected yet.
  if (isCreating && !services.release.rules.usesKRaft) {
    return { ...topic, errorCode: ErrorCode.LEADER_NOT_AVAILABLE }
  }
  return { ...topic, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }
}

function describe(context: RequestContext, topic: TopicImage, image: MetadataImage): TopicResponse {
  return {
    errorCode: ErrorCode.NONE,
    name: topic.name,
    topicId: topic.id,
    isInternal: isInternalTopic(topic.name),
    partitions: [...topic.partitions.values()]
      .sort((a, b) => a.partition - b.partition)
      .map((state) => describePartition(context, state, image)),
  }
}

function describePartition(
  context: RequestContext,
  state: PartitionState,
  image: MetadataImage,
): PartitionResponse {
  const { hasLeader, isLeaderReachable, offlineReplicas } = partitionHealth(
    image,
    state,
    context.listenerName,
  )
  return {
    errorCode: leaderError(context, hasLeader, isLeaderReachable),
    partitionIndex: state.partition,
    leaderId: hasLeader ? state.leader : -1,
    leaderEpoch: state.leaderEpoch,
    replicaNodes: state.replicas,
    isrNodes: state.isr,
    offlineReplicas,
  }
}

function leaderError(context: RequestContext, hasLeader: boolean, isReachable: boolean): number {
  if (!hasLeader) return ErrorCode.LEADER_NOT_AVAILABLE
  if (isReachable) return ErrorCode.NONE
  return context.apiVersion >= 6 ? ErrorCode.LISTENER_NOT_FOUND : ErrorCode.LEADER_NOT_AVAILABLE
}

// Versions: 4-18 (broker listener: partitions; controller listener: the quorum's metadata log).
//   Before Kafka 4, also 0-3, which get message sets.
// Behaviour: long polling, byte limits, isolation levels, epoch fencing and divergence detection
//   follow Kafka's ReplicaManager. Supports incremental sessions (KIP-227) and fetching from
//   followers (KIP-392, replica.selector.class). As in Kafka 4, every version can receive zstd
//   batches. A partition's records end in a partial batch when they reach a byte limit.
// Added: v7 sessions; v9 current leader epoch; v11 rack; v12 last fetched epoch; v13 topic IDs; v15
//   replica state; v16 leader endpoints; v17 directory IDs; v18 high watermark.
// Not done: tiered storage.
import { CLUSTER_RESOURCE } from '../../src/base/acl.ts'
import { present } from '../../src/base/assert.ts'
import { ZERO_UUID } from '../../src/base/uuid.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  fetchApi,
  type FetchRequest,
  type FetchResponse,
} from '../../src/wire/messages/01-fetch.ts'
import type { Input } from '../../src/wire/schema.ts'
import {
  fetchFailure,
  responseBytesOf,
  type FetchEntry,
  type FetchPartitionResult,
  type SkippedEntries,
} from '../replica/fetch/fetch-result.ts'
import type { PartitionRef, SessionPartition } from '../replica/fetch/fetch-session.ts'
import type { FetchContext, FetchSessionResponse } from '../replica/fetch/fetch-sessions.ts'
import type { ActivePartitions } from '../replica/fetch/idle-partitions.ts'
import { authorize, DENIED } from './authorization/access.ts'
import { depending, IN_HANDLER, onCluster } from './authorization/rules.ts'
import { convertFetched } from './legacy/fetch-conversion.ts'
import type { HandlerOf, RequestContext } from './request-context.ts'
import { leaderEndpoints } from './shared/topic-lookup.ts'

type TopicResponse = NonNullable<Input<FetchResponse>['responses']>[number]
type PartitionResponse = NonNullable<TopicResponse['partitions']>[number]

const CURRENT_LEADER_VERSION = 16
const NO_EPOCH = -1
const ISOLATION_LEVELS: ReadonlySet<number> = new Set([0, 1])
const ZSTD_VERSION = 10
const TOPIC_IDS_VERSION = 13
const REPLICA_STATE_VERSION = 15
const NODE_ENDPOINTS_VERSION = 16
const UNKNOWN_OFFSET = -1
const NONE_FORGOTTEN: readonly PartitionRef[] = []

export const fetchHandler: HandlerOf<typeof fetchApi> = {
  api: fetchApi,
  minVersion: 4,
  maxVersion: 18,
  listeners: ['broker', 'controller'],
  authorization: depending(
    'READ on each topic; for a replica, CLUSTER_ACTION on the cluster',
    ({ listener }) => (listener === 'controller' ? onCluster('CLUSTER_ACTION') : IN_HANDLER),
  ),
  handle(context, request, respond) {
    if (context.listener === 'controller') {
      context.services.raft.handleFetch(context.apiVersion, context.listenerName, request, respond)
      return
    }
    const usesState = context.apiVersion >= REPLICA_STATE_VERSION
    const replicaId = usesState ? request.replicaState.replicaId : request.replicaId
    const fetch = openFetch(context, request, replicaId >= 0)
    if (typeof fetch === 'number') {
      respond({ errorCode: fetch })
      return
    }
    if (!ISOLATION_LEVELS.has(request.isolationLevel)) {
      respond(invalidIsolationResponse(context, fetch.partitions()))
      return
    }

    const selection = selectActive(context, request, replicaId, fetch)
    const resolve = (): Resolved =>
      resolvePartitions(context, selection?.active ?? fetch.partitions(), replicaId >= 0)
    let resolved = resolve()
    const skipped: SkippedEntries | undefined = selection && {
      wakeKey: selection.wakeKey,
      hasChanged: () => selection.active.size > resolved.valid.length + resolved.invalid.length,
      reselect: () => (resolved = resolve()).valid.map(({ entry }) => entry),
    }

    const finish = (stored: readonly FetchPartitionResult[]): void => {
      const { valid, invalid, failures } = resolved
      const requested = invalid.length === 0 ? valid : [...valid, ...invalid]
      const results = needsConversion(context) ? convertResults(context, valid, stored) : stored
      if (context.quota?.admitFetch(responseBytesOf(results)) === false) {
        return respond(responseOf(context, fetch.buildThrottledResponse(), false))
      }
      for (const { topic, records } of results) {
        context.services.replicas.stats.countSent(topic, records.length, replicaId >= 0)
      }
      if (replicaId < 0) countFetched(context, valid, results)
      const all = failures.length === 0 ? results : [...results, ...failures]
      respond(responseOf(context, fetch.buildResponse(requested, all), replicaId >= 0))
    }

    if (resolved.valid.length === 0) return finish([])
    context.services.replicas.fetch(
      {
        replicaId,
        replicaEpoch: usesState ? request.replicaState.replicaEpoch : -1,
        maxWaitMs: request.maxWaitMs,
        maxEmptyWaitMs: context.maxEmptyWaitMs,
        minBytes: request.minBytes,
        maxBytes: Math.min(request.maxBytes, context.quota?.maxFetchBytes ?? Infinity),
        isolationLevel: request.isolationLevel,
        version: context.apiVersion,
        clientId: context.clientId,
        rackId: request.rackId,
        listenerName: context.listenerName,
        zeroCopy: needsConversion(context) ? undefined : context.zeroCopy,
        allowsSlices: true,
        entries: resolved.valid.map(({ entry }) => entry),
        skipped,
      },
      finish,
    )
  },
}

/** Only the incremental request of a registered broker skips idle partitions. */
function selectActive(
  { services }: RequestContext,
  { minBytes, maxWaitMs }: FetchRequest,
  replicaId: number,
  { changes }: FetchContext,
): ActivePartitions | undefined {
  if (changes === undefined || !services.image().brokers.has(replicaId)) return undefined

  return (
    services.replicas.idlePartitions.select({ replicaId, minBytes, maxWaitMs }, changes) ??
    undefined
  )
}

function needsConversion({ apiVersion, services }: RequestContext): boolean {
  return apiVersion < ZSTD_VERSION && !services.release.rules.fetchesWithoutConversion
}

function convertResults(
  context: RequestContext,
  partitions: readonly SessionPartition[],
  results: readonly FetchPartitionResult[],
): readonly FetchPartitionResult[] {
  return partitions.map(({ entry }, index) =>
    convertFetched(context, entry, present(results[index], 'a fetch result')),
  )
}

function openFetch(
  context: RequestContext,
  request: FetchRequest,
  isFollower: boolean,
): FetchContext | ErrorCode {
  const usesTopicIds = context.apiVersion >= TOPIC_IDS_VERSION
  // Most incremental requests list no partitions.
  const wanted: FetchEntry[] = []
  for (const topic of request.topics) addEntries(wanted, context, topic, usesTopicIds)
  return context.services.fetchSessions.open({
    sessionId: request.sessionId,
    sessionEpoch: request.sessionEpoch,
    isFollower,
    usesTopicIds,
    wanted,
    forgotten:
      request.forgottenTopicsData.length === 0 ? NONE_FORGOTTEN : forgottenPartitions(request),
  })
}

function forgottenPartitions({ forgottenTopicsData }: FetchRequest): readonly PartitionRef[] {
  return forgottenTopicsData.flatMap(({ topic, topicId, partitions }) =>
    partitions.map((partition) => ({ topic, topicId, partition })),
  )
}

function addEntries(
  entries: FetchEntry[],
  context: RequestContext,
  topic: FetchRequest['topics'][number],
  usesTopicIds: boolean,
): void {
  const { topicId } = topic
  const name = usesTopicIds
    ? (context.services.image().topicsById.get(topicId)?.name ?? '')
    : topic.topic
  for (const partition of topic.partitions) {
    entries.push({
      topic: name,
      topicId,
      partition: partition.partition,
      currentLeaderEpoch: Math.max(NO_EPOCH, partition.currentLeaderEpoch),
      fetchOffset: partition.fetchOffset,
      lastFetchedEpoch: Math.max(NO_EPOCH, partition.lastFetchedEpoch),
      logStartOffset: partition.logStartOffset,
      maxBytes: partition.partitionMaxBytes,
    })
  }
}

interface Resolved {
  readonly valid: readonly SessionPartition[]
  /** Partitions that are denied, or missing from the committed metadata. */
  readonly invalid: readonly SessionPartition[]
  readonly failures: readonly FetchPartitionResult[]
}

/** Runs on every request, because a session's topics and their ACLs can change at any time. */
function resolvePartitions(
  context: RequestContext,
  partitions: Iterable<SessionPartition>,
  isFollower: boolean,
): Resolved {
  let isAllowed = isFollower && authorize(context, 'CLUSTER_ACTION', 'CLUSTER', CLUSTER_RESOURCE)
  let checkedTopic: string | null = null
  const image = context.services.image()
  const valid: SessionPartition[] = []
  const invalid: SessionPartition[] = []
  const failures: FetchPartitionResult[] = []
  for (const partition of partitions) {
    const { topic, topicId } = partition.entry
    const isById = topicId !== ZERO_UUID || context.apiVersion >= TOPIC_IDS_VERSION
    const known = isById ? image.topicsById.get(topicId) : image.topicsByName.get(topic)
    const isIdUnknown = isById && known === undefined
    const name = known?.name ?? topic
    if (!isFollower && !isIdUnknown && name !== checkedTopic) {
      checkedTopic = name
      isAllowed = authorize(context, 'READ', 'TOPIC', name)
    }
    if (isAllowed && known?.partitions.has(partition.entry.partition) === true) {
      if (topic === '') partition.entry = { ...partition.entry, topic: known.name }
      valid.push(partition)
    } else {
      const missing = isIdUnknown
        ? ErrorCode.UNKNOWN_TOPIC_ID
        : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
      const code = isAllowed || (isIdUnknown && !isFollower) ? missing : DENIED.TOPIC
      invalid.push(partition)
      failures.push({ ...fetchFailure(partition.entry, code), abortedTransactions: [] })
    }
  }
  return { valid, invalid, failures }
}

/**
 * Kafka treats an invalid isolation level as an unexpected error. It sets the top-level error and,
 * in versions with topic names, each partition's error.
 */
function invalidIsolationResponse(
  context: RequestContext,
  partitions: readonly SessionPartition[],
): Input<FetchResponse> {
  const error = ErrorCode.UNKNOWN_SERVER_ERROR
  const named = context.apiVersion >= TOPIC_IDS_VERSION ? [] : partitions
  const results = named.map(({ entry }) => ({
    ...fetchFailure(entry, error),
    abortedTransactions: [],
  }))
  return responseOf(context, { error, sessionId: 0, results }, false)
}

function responseOf(
  context: RequestContext,
  sessionResult: FetchSessionResponse,
  isFollower: boolean,
): Input<FetchResponse> {
  const usesTopicIds = context.apiVersion >= TOPIC_IDS_VERSION
  const moved = new Set<number>()
  const topics: { topic: string; topicId: string; partitions: PartitionResponse[] }[] = []
  for (const result of sessionResult.results) {
    let topic = topics.at(-1)
    const isSame = usesTopicIds ? topic?.topicId === result.topicId : topic?.topic === result.topic
    if (topic === undefined || !isSame) {
      topic = { topic: result.topic, topicId: result.topicId, partitions: [] }
      topics.push(topic)
    }
    topic.partitions.push(partitionResponse(context.apiVersion, result, moved))
  }
  return {
    errorCode: sessionResult.error,
    sessionId: sessionResult.sessionId,
    responses: topics,
    nodeEndpoints:
      context.apiVersion >= NODE_ENDPOINTS_VERSION && !isFollower
        ? leaderEndpoints(context, moved)
        : [],
  }
}

function partitionResponse(
  version: number,
  result: FetchPartitionResult,
  moved: Set<number>,
): PartitionResponse {
  const { error, currentLeader, divergingEpoch } = result
  const isMoved =
    error === ErrorCode.NOT_LEADER_OR_FOLLOWER || error === ErrorCode.FENCED_LEADER_EPOCH
  if (isMoved && currentLeader.leaderId !== -1) moved.add(currentLeader.leaderId)
  // Kafka returns the log offsets only if there is no error.
  const isSuccess = error === ErrorCode.NONE
  return {
    partitionIndex: result.partition,
    errorCode: error,
    highWatermark: isSuccess ? result.highWatermark : UNKNOWN_OFFSET,
    lastStableOffset: isSuccess ? result.lastStableOffset : UNKNOWN_OFFSET,
    logStartOffset: isSuccess ? result.logStartOffset : UNKNOWN_OFFSET,
    abortedTransactions: result.abortedTransactions,
    preferredReadReplica: result.preferredReadReplica,
    records: result.records,
    ...(isMoved && version >= CURRENT_LEADER_VERSION ? { currentLeader } : {}),
    ...(divergingEpoch === null ? {} : { divergingEpoch }),
  }
}

/** `results` holds one result for each item of `requested`. */
function countFetched(
  { counter, clientId, isDisconnected }: RequestContext,
  requested: Resolved['valid'],
  results: readonly FetchPartitionResult[],
): void {
  if (counter === undefined || isDisconnected?.() === true) return

  let index = 0
  for (const result of results) {
    const fetchOffset = requested[index]?.entry.fetchOffset ?? 0
    if (result.error === ErrorCode.NONE) counter.onFetched?.(clientId ?? '', result, fetchOffset)
    index += 1
  }
}

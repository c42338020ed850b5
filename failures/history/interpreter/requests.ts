// Turns a decoded request into facts.
import { readSubscription } from '../../../src/wire/embedded-protocol.ts'
import type { ApiName, RequestOf } from '../../../src/wire/request.ts'
import type { RequestedTopic } from '../../../src/wire/topic-layout.ts'
import { METADATA_TOPIC } from '../../../src/base/topic-name.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import type {
  CommitFact,
  FetcherKind,
  InterpretedRequest,
  Join,
  RequestFact,
  Sent,
} from '../facts.ts'
import { readSentBatch } from '../records/sent-batch.ts'
import { METADATA_TOPIC_ID } from '../service-topics.ts'

export interface DecodedRequest {
  readonly api: string
  readonly body: unknown
  /** The topics, with the names that they had when the request arrived. */
  readonly topics: readonly RequestedTopic[]
}

type Context = Pick<DecodedRequest, 'topics'> & Pick<InterpretedRequest, 'nameOf'>
type Interpreter<Body> = (body: Body, context: Context) => readonly RequestFact[]

/** The fields that have the same name in every API. */
interface CommonFields {
  readonly groupId?: string | null
  readonly groups?: readonly { readonly groupId?: string }[]
  readonly memberId?: string | null
  readonly transactionalId?: string | null
  readonly isolationLevel?: number
}

interface GroupHeartbeat {
  readonly groupId: string
  readonly memberId: string
  readonly memberEpoch: number
  readonly subscribedTopicNames?: readonly string[] | null
  readonly topicPartitions?: unknown
  readonly activeTasks?: unknown
}

const READ_COMMITTED = 1
/** The acknowledgements after which a share group does not deliver a record again. */
const ACCEPT_AND_REJECT = new Set([1, 3])
/** The assignors of Java's Kafka Streams and of ours in the classic protocol. */
const STREAMS_ASSIGNORS = new Set(['stream', 'kafkette-streams'])

const INTERPRETERS: { readonly [Name in ApiName]?: Interpreter<RequestOf<Name>> } = {
  Produce: readBatches,
  Fetch: readPositions,
  OffsetCommit: (body, context) => readCommits(body, context, { isTransactional: false }),
  TxnOffsetCommit: (body, context) =>
    readCommits(body, context, {
      isTransactional: true,
      producerId: body.producerId,
      isUnfenced: body.generationIdOrMemberEpoch < 0,
    }),
  ShareFetch: readAcknowledgements,
  ShareAcknowledge: readAcknowledgements,
  InitProducerId: ({ transactionalId }) =>
    transactionalId ? [{ kind: 'initializing', transactionalId }] : [],
  EndTxn: ({ producerId, committed: isCommit }) => [
    { kind: 'ending-transaction', producerId, isCommit },
  ],

  JoinGroup: readJoin,
  LeaveGroup: ({ groupId: group, memberId: id, members }) => {
    const leaving = id ? [{ memberId: id, reason: null }] : members
    return leaving.map(({ memberId, reason }) => ({ kind: 'leaving', group, memberId, reason }))
  },
  Heartbeat: () => [{ kind: 'heartbeat', hasNews: false }],
  ConsumerGroupHeartbeat: (body) => readHeartbeat(body, 'consumer'),
  ShareGroupHeartbeat: (body) => readHeartbeat(body, 'share'),
  StreamsGroupHeartbeat: (body) => {
    // With KIP-1071, the broker creates the internal topics of the topology.
    const topics = (body.topology?.subtopologies ?? []).flatMap((each) => [
      ...each.stateChangelogTopics,
      ...each.repartitionSourceTopics,
    ])
    return [...readHeartbeat(body, 'streams'), ...readCreations({ topics })]
  },

  OffsetFetch: (body, { topics }) =>
    topics.map(({ name }) => ({ kind: 'resuming', group: groupOf(body) ?? '', topic: name })),
  ListOffsets: ({ topics }) =>
    topics.flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partitionIndex: partition, timestamp }) => ({
        kind: 'locating',
        topic,
        partition,
        timestamp: Number(timestamp),
      })),
    ),
  Metadata: (_, { topics }) => [{ kind: 'describing', topics: topics.map(({ name }) => name) }],
  CreateTopics: readCreations,
  ApiVersions: ({ clientSoftwareName: name, clientSoftwareVersion: version }) =>
    name ? [{ kind: 'identifying', name, version }] : [],

  BrokerHeartbeat: ({ wantShutDown }) => [{ kind: 'heartbeat', hasNews: wantShutDown }],
  Envelope: ({ requestData }) => [{ kind: 'forwarding', bytes: requestData }],
}

/** `findName` resolves the topic IDs that only the response has, as in a fetch session. */
export function interpretRequest(
  { api, body, topics }: DecodedRequest,
  findName: (topicId: string) => string = () => '',
): InterpretedRequest {
  // A topic that is created or deleted meanwhile must have the same name in the response's facts.
  let names: ReadonlyMap<string, string> | undefined
  const nameOf = (topicId: string): string => {
    names ??= new Map(topics.map(({ id, name }) => [id, name]))
    return names.get(topicId) ?? findName(topicId)
  }

  const fields = body as CommonFields
  const interpret = INTERPRETERS[api as ApiName] as Interpreter<unknown> | undefined
  return {
    api,
    topics,
    group: groupOf(fields),
    memberId: api === 'OffsetFetch' ? null : (fields.memberId ?? null),
    transactionalId: fields.transactionalId ?? null,
    fetcher: fetcherOf(api, body),
    isReadCommitted: (fields.isolationLevel ?? READ_COMMITTED) === READ_COMMITTED,
    facts: interpret?.(body, { topics, nameOf }) ?? [],
    nameOf,
  }
}

function groupOf({ groupId, groups }: CommonFields): string | null {
  return groupId || groups?.[0]?.groupId || null
}

function fetcherOf(api: string, body: unknown): FetcherKind | null {
  if (api !== 'Fetch') return api === 'ShareFetch' ? 'consumer' : null

  const { topics, replicaId, replicaState } = body as RequestOf<'Fetch'>
  const [first] = topics
  if (first?.topic === METADATA_TOPIC || first?.topicId === METADATA_TOPIC_ID) return 'quorum'
  return Math.max(replicaId, replicaState.replicaId) >= 0 ? 'follower' : 'consumer'
}

function readBatches(
  { topicData, acks, timeoutMs }: RequestOf<'Produce'>,
  { nameOf }: Context,
): readonly Sent[] {
  // If a request lists a partition twice, the last entry wins, as in Kafka.
  const batches = new Map<string, Sent>()

  for (const { name, topicId, partitionData } of topicData) {
    const topic = name || nameOf(topicId)

    for (const { index: partition, records } of partitionData) {
      const key = `${partition} ${name || topicId}`
      const batch = records && readSentBatch(records)
      if (batch === null) batches.delete(key)
      else batches.set(key, { kind: 'sent', topic, topicId, partition, acks, timeoutMs, ...batch })
    }
  }
  return [...batches.values()]
}

function readPositions(
  { topics, isolationLevel, minBytes, sessionEpoch, forgottenTopicsData }: RequestOf<'Fetch'>,
  { nameOf }: Context,
): readonly RequestFact[] {
  const positions = topics.flatMap(({ topic, topicId, partitions }) =>
    partitions.map(({ partition, fetchOffset, currentLeaderEpoch }): RequestFact => ({
      kind: 'fetching',
      topic: topic || nameOf(topicId),
      partition,
      offset: fetchOffset,
      leaderEpoch: currentLeaderEpoch,
      minBytes,
      isReadCommitted: isolationLevel === READ_COMMITTED,
    })),
  )
  if (!(sessionEpoch > 0)) return positions

  const forgotten = forgottenTopicsData.flatMap(({ topic, topicId, partitions }) =>
    partitions.map((partition) => topicPartitionKey(topic || nameOf(topicId), partition)),
  )
  return [...positions, { kind: 'continuing', forgotten }]
}

function readCommits(
  { groupId, topics }: Pick<RequestOf<'OffsetCommit' | 'TxnOffsetCommit'>, 'groupId' | 'topics'>,
  { nameOf }: Context,
  transaction: Pick<CommitFact, 'isTransactional' | 'producerId' | 'isUnfenced'>,
): readonly RequestFact[] {
  return topics.flatMap(({ name, topicId, partitions }) =>
    partitions.map(({ partitionIndex, committedOffset }) => ({
      kind: 'committing',
      group: groupId,
      topic: name || nameOf(topicId),
      partition: partitionIndex,
      offset: Number(committedOffset),
      ...transaction,
    })),
  )
}

function readAcknowledgements(
  { topics, groupId }: Pick<RequestOf<'ShareAcknowledge'>, 'topics' | 'groupId'>,
  { nameOf }: Context,
): readonly RequestFact[] {
  const commit = { kind: 'committing', group: groupId ?? '', isTransactional: false } as const

  return topics.flatMap(({ topicId, partitions }) =>
    partitions.flatMap(({ partitionIndex: partition, acknowledgementBatches }) =>
      // A batch has one type for all of its records, or one for each.
      acknowledgementBatches.flatMap(({ firstOffset, lastOffset, acknowledgeTypes: types }) =>
        types.map((type, index): RequestFact => {
          const topic = nameOf(topicId)
          if (!ACCEPT_AND_REJECT.has(type)) return { kind: 'releasing', topic, partition }

          const from = firstOffset + index
          const offset = (types.length === 1 ? lastOffset : from) + 1
          return { ...commit, topic, partition, from, offset }
        }),
      ),
    ),
  )
}

function readJoin(request: RequestOf<'JoinGroup'>): readonly RequestFact[] {
  const { groupId: group, memberId, protocolType, protocols } = request
  const assignor = protocolType === 'consumer' ? protocols[0] : undefined

  const topics = (assignor && readSubscription(assignor.metadata))?.topics ?? []
  const protocol = assignor === undefined ? 'other' : 'classic'
  const isStreams = STREAMS_ASSIGNORS.has(protocols[0]?.name ?? '')
  const timeouts = { sessionMs: request.sessionTimeoutMs, rebalanceMs: request.rebalanceTimeoutMs }
  return [{ kind: 'joining', group, memberId, topics, protocol, isStreams, timeouts }]
}

/** With KIP-848, one API joins and leaves, and omits the fields that have not changed. */
function readHeartbeat(body: GroupHeartbeat, protocol: Join['protocol']): readonly RequestFact[] {
  const { groupId: group, memberId, memberEpoch: epoch, subscribedTopicNames: topics } = body
  const hasNews = epoch < 1 || Boolean(topics ?? body.topicPartitions ?? body.activeTasks)
  const isStreams = protocol === 'streams'
  const facts: RequestFact[] = [{ kind: 'heartbeat', hasNews, epoch, isStreams }]

  if (epoch < 0) {
    facts.push({ kind: 'leaving', group, memberId, reason: null })
  } else if (epoch === 0 || topics) {
    facts.push({ kind: 'joining', group, memberId, topics: topics ?? [], protocol, isStreams })
  }
  return facts
}

function readCreations(body: { readonly topics: readonly { name: string }[] }): RequestFact[] {
  return body.topics.map(({ name }) => ({ kind: 'creating', topic: name }))
}

// Decides what a message means to a viewer: its kind, its partitions and its records.
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import { ErrorCode, errorName } from '../../../src/wire/error-codes.ts'
import { errorCodesIn } from '../../../src/wire/error-response.ts'
import type { ApiName, RequestOf, ResponseOf } from '../../../src/wire/request.ts'
import { requestedTopics } from '../../../src/wire/requested-topics.ts'
import { isInternal } from '../service-topics.ts'
import type { MessageKind, MessagePartition, MessageState } from '../traffic.ts'
import { acquiredRecords, carriedRecords, changesMetadata } from './carried-records.ts'
import { readHeader, type Decoded, type Header } from './decode.ts'

const MAX_PARTITIONS = 12
/** The name and the fixed ID of the metadata log's topic. */
export const METADATA_TOPIC = '__cluster_metadata'
export const METADATA_TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ'
/** These only read, or set up a connection. */
const READ_ONLY_API = /^(ApiVersions|Sasl|List(?!Offsets))|Describe|Telemetry|StateSummary/

export type Fetcher = 'consumer' | 'follower' | 'quorum'

export interface Summary extends Pick<MessageState, 'kind' | 'partitions' | 'error'> {
  /** Set for a Fetch or ShareFetch response without records. */
  readonly isEmpty?: boolean
  /** Set for a Fetch response that makes the follower truncate its log. */
  readonly isDiverging?: boolean
  /** The partitions without a leader in a Metadata response. */
  readonly leaderless?: readonly string[]
  /** The remaining fields are those of a request that its response depends on. */
  readonly fetcher?: Fetcher
  readonly acks?: number
  readonly memberEpoch?: number
  /** The request inside an Envelope. */
  readonly forwarded?: Header | null
}

export interface SummaryInput extends Decoded {
  /** What differs from the previous such message on the connection; see `Conversation`. */
  readonly changes: readonly string[]
  /** Null for a request. */
  readonly request: Summary | null
}

type Summarize<Body> = (body: Body, input: SummaryInput) => Summary

interface GroupHeartbeat {
  readonly memberEpoch: number
  readonly subscribedTopicNames?: unknown
  readonly topicPartitions?: unknown
  readonly assignment?: unknown
  readonly activeTasks?: unknown
}

const ROUTINE: Summary = { kind: 'routine', partitions: [] }
const COORDINATE: Summary = { kind: 'coordinate', partitions: [] }

const REQUESTS: { readonly [Name in ApiName]?: Summarize<RequestOf<Name>> } = {
  Produce: ({ topicData, acks }, input) => {
    const partitions = userTopics(topicData, input).flatMap(([name, { partitionData }]) =>
      partitionData.slice(0, MAX_PARTITIONS).map(({ index, records: bytes }) => {
        const { records, count } = carriedRecords(bytes)
        const unassigned = records.map((record) => ({ ...record, offset: -1 }))
        return { id: topicPartitionKey(name, index), records: unassigned, count }
      }),
    )
    return { ...concerning('produce', partitions), acks }
  },
  Fetch: (body, { changes }) => {
    const fetcher = fetcherOf(body)
    if (fetcher === 'quorum') return { ...coordinateIf(changes.length > 0), fetcher }
    return { ...concerning('replicate', changes.map(withoutRecords)), fetcher }
  },
  ShareFetch: acknowledgements,
  ShareAcknowledge: acknowledgements,
  OffsetCommit: changedPartitions,
  ListOffsets: changedPartitions,
  Metadata: () => ROUTINE,
  Heartbeat: () => ROUTINE,
  BrokerHeartbeat: ({ wantShutDown }) => coordinateIf(wantShutDown),
  ConsumerGroupHeartbeat: groupHeartbeat,
  ShareGroupHeartbeat: groupHeartbeat,
  StreamsGroupHeartbeat: groupHeartbeat,
  Envelope: ({ requestData }) => {
    const forwarded = readHeader(requestData)
    return { ...coordinateIf(!READ_ONLY_API.test(forwarded?.api.name ?? '')), forwarded }
  },
}

const RESPONSES: { readonly [Name in ApiName]?: Summarize<ResponseOf<Name>> } = {
  Produce: ({ responses }, input) => {
    const partitions = userTopics(responses, input).flatMap(([name, { partitionResponses }]) =>
      partitionResponses.flatMap(({ index, errorCode, baseOffset }) => {
        const sent = input.request?.partitions.find((p) => p.id === topicPartitionKey(name, index))
        if (sent === undefined) return []
        if (errorCode !== 0 || baseOffset < 0) return [{ ...sent, ...errorOf(errorCode) }]
        const records = sent.records.map((record, i) => ({ ...record, offset: baseOffset + i }))
        return [{ ...sent, records }]
      }),
    )
    return concerning('produce', partitions)
  },
  Fetch: ({ responses, errorCode }, input) => {
    const fetcher = input.request?.fetcher
    const all = responses.flatMap(({ partitions }) => partitions)
    const isEmpty = !all.some(({ records }) => hasBytes(records))
    const isDiverging = all.some(({ divergingEpoch }) => divergingEpoch.endOffset >= 0)
    if (fetcher === 'quorum') {
      const isNews = all.some((p) => p.errorCode !== 0 || changesMetadata(p.records))
      return { ...coordinateIf(errorCode !== 0 || isDiverging || isNews), isEmpty, isDiverging }
    }
    const partitions = userTopics(responses, input).flatMap(([name, topic]) =>
      topic.partitions
        .filter((p) => p.errorCode !== 0 || p.divergingEpoch.endOffset >= 0 || hasBytes(p.records))
        .slice(0, MAX_PARTITIONS)
        .map((p) => ({
          id: topicPartitionKey(name, p.partitionIndex),
          ...carriedRecords(p.records, p.abortedTransactions),
          ...errorOf(p.errorCode),
        })),
    )
    const kind = fetcher === 'follower' ? 'replicate' : 'consume'
    return { ...concerning(kind, partitions), isEmpty, isDiverging }
  },
  ShareFetch: ({ responses, errorCode }, input) => {
    const partitions = userTopics(responses, input).flatMap(([name, topic]) =>
      topic.partitions
        .filter(
          (p) => (p.errorCode || p.acknowledgeErrorCode) !== 0 || p.acquiredRecords.length > 0,
        )
        .slice(0, MAX_PARTITIONS)
        .map((p) => ({
          id: topicPartitionKey(name, p.partitionIndex),
          ...acquiredRecords(p.records, p.acquiredRecords),
          ...errorOf(p.errorCode || p.acknowledgeErrorCode),
        })),
    )
    if (errorCode !== 0) return { kind: 'consume', partitions }
    return { ...concerning('consume', partitions), isEmpty: partitions.length === 0 }
  },
  Metadata: (body, input) => {
    const leaderless = userTopics(body.topics, input).flatMap(([name, { partitions }]) =>
      partitions
        .filter(({ errorCode }) => errorCode === ErrorCode.LEADER_NOT_AVAILABLE)
        .map(({ partitionIndex }) => topicPartitionKey(name, partitionIndex)),
    )
    return { ...changedPartitions(body, input), leaderless: leaderless.slice(0, MAX_PARTITIONS) }
  },
  Heartbeat: ({ errorCode }) => coordinateIf(errorCode !== 0),
  BrokerHeartbeat: ({ errorCode, shouldShutDown }, { changes }) =>
    coordinateIf(errorCode !== 0 || shouldShutDown || changes.length > 0),
  OffsetCommit: (_, input) => (firstError(input) === 0 ? (input.request ?? ROUTINE) : COORDINATE),
  ConsumerGroupHeartbeat: groupHeartbeat,
  ShareGroupHeartbeat: groupHeartbeat,
  StreamsGroupHeartbeat: groupHeartbeat,
}

export function summarize(input: SummaryInput): Summary {
  const { header, body, request } = input
  if (body === null) return header.api.name === 'ApiVersions' ? ROUTINE : COORDINATE
  const table = request === null ? REQUESTS : RESPONSES
  const specific = table[header.api.name as ApiName] as Summarize<unknown> | undefined
  if (request === null) return specific?.(body, input) ?? anyRequest(input)
  return { ...(specific?.(body, input) ?? request), ...errorOf(firstError(input)) }
}

export function fetcherOf({ topics, replicaId, replicaState }: RequestOf<'Fetch'>): Fetcher {
  const [first] = topics
  if (first?.topic === METADATA_TOPIC || first?.topicId === METADATA_TOPIC_ID) return 'quorum'
  return Math.max(replicaId, replicaState.replicaId) >= 0 ? 'follower' : 'consumer'
}

interface NamedTopic {
  readonly name?: string | null
  readonly topic?: string
  readonly topicId?: string
}

/** Pairs the topics that are not internal with their names. */
export function userTopics<Topic extends NamedTopic>(
  topics: readonly Topic[],
  { topicNames }: Decoded,
): readonly (readonly [name: string, topic: Topic])[] {
  return topics
    .map(
      (each) =>
        [nameOf(each.name ?? each.topic ?? '', each.topicId ?? '', topicNames), each] as const,
    )
    .filter(([name]) => !isInternal(name))
}

function nameOf(name: string, id: string, topicNames: Decoded['topicNames']): string {
  return name === '' ? topicNames(id) : name
}

function anyRequest({ header: { api }, body, topicNames }: Decoded): Summary {
  if (READ_ONLY_API.test(api.name)) return ROUTINE
  const all = requestedTopics(api.request, body).map((topic) => ({
    name: nameOf(topic.name, topic.id, topicNames),
    partitions: topic.partitions,
  }))
  // The quorum's requests name the metadata log.
  if (all.length === 0 || all[0]?.name === METADATA_TOPIC) return COORDINATE
  const topics = all.filter(({ name }) => !isInternal(name))
  if (topics.length === 0) return ROUTINE
  const ids = topics.flatMap(({ name, partitions }) =>
    partitions.map((index) => topicPartitionKey(name, index)),
  )
  return { kind: 'coordinate', partitions: ids.slice(0, MAX_PARTITIONS).map(withoutRecords) }
}

function changedPartitions(_: unknown, { changes }: SummaryInput): Summary {
  return concerning('coordinate', changes.map(withoutRecords))
}

function acknowledgements(
  { topics }: Pick<RequestOf<'ShareAcknowledge'>, 'topics'>,
  input: SummaryInput,
): Summary {
  const ids = userTopics(topics, input).flatMap(([name, { partitions }]) =>
    partitions
      .filter(({ acknowledgementBatches }) => acknowledgementBatches.length > 0)
      .map(({ partitionIndex }) => topicPartitionKey(name, partitionIndex)),
  )
  return concerning('consume', ids.map(withoutRecords))
}

/** Both sides omit the fields that have not changed (KIP-848). Epochs below 1 join or leave. */
function groupHeartbeat(body: GroupHeartbeat, input: SummaryInput): Summary {
  const { memberEpoch, subscribedTopicNames, topicPartitions, assignment, activeTasks } = body
  const hasFields =
    (subscribedTopicNames ?? topicPartitions ?? assignment ?? activeTasks ?? null) !== null
  const { request } = input
  const hasNewEpoch = memberEpoch < 1 || (request !== null && request.memberEpoch !== memberEpoch)
  const hasFailed = request !== null && firstError(input) !== 0
  return { ...coordinateIf(hasFields || hasNewEpoch || hasFailed), memberEpoch }
}

function concerning(kind: MessageKind, partitions: readonly MessagePartition[]): Summary {
  return partitions.length === 0
    ? ROUTINE
    : { kind, partitions: partitions.slice(0, MAX_PARTITIONS) }
}

function coordinateIf(isChange: boolean): Summary {
  return isChange ? COORDINATE : ROUTINE
}

function withoutRecords(id: string): MessagePartition {
  return { id, records: [], count: 0 }
}

function hasBytes(bytes: Buffer | null): boolean {
  return bytes !== null && bytes.length > 0
}

/** The code of the first error in a response, or 0. */
export function firstError({ header, body }: Decoded): number {
  return errorCodesIn(header.api.response, body)[0] ?? 0
}

function errorOf(code: number): { readonly error?: string } {
  return code === 0 ? {} : { error: errorName(code) }
}

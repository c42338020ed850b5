import { ZERO_UUID } from '../../src/base/uuid.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type {
  OffsetCommitRequest,
  OffsetCommitRequestTopic,
  OffsetCommitResponse,
  OffsetCommitResponseTopic,
} from '../../src/wire/messages/08-offset-commit.ts'
import type {
  OffsetFetchRequest,
  OffsetFetchRequestGroup,
  OffsetFetchResponse,
  OffsetFetchResponseGroup,
  OffsetFetchResponseTopics,
} from '../../src/wire/messages/09-offset-fetch.ts'
import type { TxnOffsetCommitRequest } from '../../src/wire/messages/28-txn-offset-commit.ts'
import type {
  OffsetDeleteRequest,
  OffsetDeleteResponse,
} from '../../src/wire/messages/47-offset-delete.ts'
import type { Input } from '../../src/wire/schema.ts'
import type {
  ResolvedCommit,
  CommitResult,
  CommitTopic,
  FetchedTopic,
  OffsetQuery,
} from './offsets.ts'
import { hasPartition, type TopicDirectory } from './topic-directory.ts'

/** First OffsetCommit and OffsetFetch version with topic IDs (KIP-848). */
const TOPIC_ID_VERSION = 10
/** First TxnOffsetCommit version with topic IDs (KIP-1319). */
const TXN_TOPIC_ID_VERSION = 6
/** First OffsetFetch version with a list of groups. */
const GROUPS_VERSION = 8
/** First OffsetFetch version with a top-level error. Older ones repeat it in every partition. */
const TOP_LEVEL_ERROR_VERSION = 2

type ResolvedTopic =
  | { readonly name: string; readonly error: typeof ErrorCode.NONE }
  | { readonly name: null; readonly error: ErrorCode }

export interface SplitCommit {
  readonly commit: ResolvedCommit
  /** Builds the response from the shard's result and the errors of unknown topics. */
  readonly toResponse: (result: CommitResult) => Input<OffsetCommitResponse>
}

/** Resolves the topics of a commit. Unknown topics get an error and are not committed. */
export function splitCommit(
  version: number,
  request: OffsetCommitRequest,
  directory: TopicDirectory,
): SplitCommit {
  const resolved = request.topics.map((topic) => resolve(version, topic, directory))
  const topics: CommitTopic[] = []
  for (const [index, { partitions }] of request.topics.entries()) {
    const name = resolved[index]?.name ?? null
    if (name !== null)
      topics.push({ name, topicId: directory.byName(name)?.id ?? null, partitions })
  }
  const commit = {
    version,
    groupId: request.groupId,
    generation: request.generationIdOrMemberEpoch,
    memberId: request.memberId,
    groupInstanceId: request.groupInstanceId,
    retentionMs: request.retentionTimeMs,
    topics,
  }
  const toResponse = (result: CommitResult): Input<OffsetCommitResponse> => {
    const results = result.topics.values()
    return {
      topics: request.topics.flatMap((topic, index) => {
        const error = resolved[index]?.error ?? ErrorCode.NONE
        const isAttempted = error === ErrorCode.NONE && result.error === ErrorCode.NONE
        const partitions = isAttempted ? (results.next().value?.partitions ?? []) : []
        // Kafka omits topics without partitions from the response.
        if (topic.partitions.length === 0) return []
        if (error !== ErrorCode.NONE) return committedTopic(topic, error)
        if (result.error !== ErrorCode.NONE) return committedTopic(topic, result.error)
        return { ...committedTopic(topic, ErrorCode.NONE), partitions }
      }),
    }
  }
  return { commit, toResponse }
}

/** TxnOffsetCommit uses the errors of OffsetCommit v0, or of v10 if it has topic IDs. */
export function splitTransactionalCommit(
  version: number,
  request: TxnOffsetCommitRequest,
  directory: TopicDirectory,
): SplitCommit {
  const likeVersion = version >= TXN_TOPIC_ID_VERSION ? TOPIC_ID_VERSION : 0
  return splitCommit(likeVersion, { ...request, retentionTimeMs: -1 }, directory)
}

interface SplitDelete {
  /** The requested partitions that exist. */
  readonly known: OffsetDeleteRequest['topics']
  /** Builds the response from the shard's result and the errors of unknown partitions. */
  readonly toResponse: (result: CommitResult) => Input<OffsetDeleteResponse>
}

export function splitDelete(request: OffsetDeleteRequest, directory: TopicDirectory): SplitDelete {
  const select = (exists: boolean): OffsetDeleteRequest['topics'] =>
    request.topics.flatMap(({ name, partitions }) => {
      const selected = partitions.filter(
        ({ partitionIndex }) => hasPartition(directory, name, partitionIndex) === exists,
      )
      return selected.length === 0 ? [] : [{ name, partitions: selected }]
    })
  const rejected = select(false).map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(unknownPartition),
  }))
  return {
    known: select(true),
    toResponse: ({ error, topics }) =>
      error === ErrorCode.NONE ? { topics: mergeTopics(rejected, topics) } : { errorCode: error },
  }
}

/** One group of an OffsetFetch request, with functions that build its response. */
export interface GroupFetch {
  readonly query: OffsetQuery
  readonly toResponse: (topics: readonly FetchedTopic[]) => Input<OffsetFetchResponseGroup>
  readonly fail: (error: ErrorCode) => Input<OffsetFetchResponseGroup>
}

export function splitFetch(
  version: number,
  request: OffsetFetchRequest,
  directory: TopicDirectory,
): readonly GroupFetch[] {
  const { requireStable } = request
  if (version >= GROUPS_VERSION) {
    return request.groups.map((group) => groupFetch(version, group, requireStable, directory))
  }
  const topics = request.topics?.map((topic) => ({ ...topic, topicId: ZERO_UUID })) ?? null
  const group = { groupId: request.groupId, memberId: null, memberEpoch: -1, topics }
  return [groupFetch(version, group, requireStable, directory)]
}

/** Merges the per-group responses into the format of `version`. */
export function mergeFetchResponses(
  version: number,
  groups: readonly Input<OffsetFetchResponseGroup>[],
): Input<OffsetFetchResponse> {
  if (version >= GROUPS_VERSION) return { groups }
  const [group] = groups
  const topics = group?.topics?.map(({ name, partitions }) => ({ name, partitions })) ?? []
  return { topics, errorCode: group?.errorCode }
}

function groupFetch(
  version: number,
  { groupId, memberId, memberEpoch, topics }: OffsetFetchRequestGroup,
  requireStable: boolean,
  directory: TopicDirectory,
): GroupFetch {
  const resolved =
    topics?.map((topic) => ({
      topic,
      name:
        version >= TOPIC_ID_VERSION ? (directory.byId(topic.topicId)?.name ?? null) : topic.name,
    })) ?? null
  const wanted = resolved?.flatMap(({ topic, name }) =>
    name === null ? [] : [{ name, partitionIndexes: topic.partitionIndexes }],
  )
  return {
    query: { groupId, memberId, memberEpoch, topics: wanted ?? null, requireStable },
    toResponse: (fetched) => {
      if (resolved === null) return { groupId, topics: namedTopics(version, fetched, directory) }
      const results = fetched.values()
      // Kafka lists unknown topic IDs last.
      const known = resolved.filter(({ name }) => name !== null)
      const unknown = resolved.filter(({ name }) => name === null)
      return {
        groupId,
        topics: [...known, ...unknown].map(({ topic, name }) => ({
          name: topic.name,
          topicId: topic.topicId,
          partitions:
            name === null
              ? failedPartitions(topic.partitionIndexes, ErrorCode.UNKNOWN_TOPIC_ID)
              : results.next().value?.partitions,
        })),
      }
    },
    fail: (error) => ({
      groupId,
      errorCode: error,
      topics:
        version >= TOP_LEVEL_ERROR_VERSION
          ? []
          : topics?.map(({ name, partitionIndexes }) => ({
              name,
              partitions: failedPartitions(partitionIndexes, error),
            })),
    }),
  }
}

/** Builds the response for all offsets. With topic IDs, deleted topics are omitted. */
function namedTopics(
  version: number,
  fetched: readonly FetchedTopic[],
  directory: TopicDirectory,
): Input<OffsetFetchResponseTopics>[] {
  if (version < TOPIC_ID_VERSION) return fetched.map((topic) => ({ ...topic }))
  return fetched.flatMap(({ name, partitions }) => {
    const topic = directory.byName(name)
    return topic === null ? [] : [{ topicId: topic.id, partitions }]
  })
}

function resolve(
  version: number,
  { name, topicId }: OffsetCommitRequestTopic,
  directory: TopicDirectory,
): ResolvedTopic {
  if (version >= TOPIC_ID_VERSION) {
    const known = directory.byId(topicId)
    return known === null
      ? { name: null, error: ErrorCode.UNKNOWN_TOPIC_ID }
      : { name: known.name, error: ErrorCode.NONE }
  }
  return directory.byName(name) !== null
    ? { name, error: ErrorCode.NONE }
    : { name: null, error: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }
}

function committedTopic(
  { name, topicId, partitions }: OffsetCommitRequestTopic,
  errorCode: ErrorCode,
): OffsetCommitResponseTopic {
  return {
    name,
    topicId,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
  }
}

function failedPartitions(
  partitionIndexes: readonly number[],
  errorCode: ErrorCode,
): OffsetFetchResponseTopics['partitions'] {
  return partitionIndexes.map((partitionIndex) => ({
    partitionIndex,
    committedOffset: -1,
    committedLeaderEpoch: -1,
    metadata: '',
    errorCode,
  }))
}

function unknownPartition({ partitionIndex }: { readonly partitionIndex: number }) {
  return { partitionIndex, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }
}

/** Kafka lists rejected partitions first and adds the other results to their topics. */
function mergeTopics(
  rejected: CommitResult['topics'],
  deleted: CommitResult['topics'],
): CommitResult['topics'] {
  if (rejected.length === 0) return deleted
  const topics = [...rejected, ...deleted]
  return [...Map.groupBy(topics, ({ name }) => name)].map(([name, entries]) => ({
    name,
    partitions: entries.flatMap(({ partitions }) => partitions),
  }))
}

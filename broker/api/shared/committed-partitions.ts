import { ZERO_UUID } from '../../../src/base/uuid.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { Input } from '../../../src/wire/schema.ts'
import type { OffsetCommitResponse } from '../../../src/wire/messages/08-offset-commit.ts'
import type { RequestContext } from '../request-context.ts'
import { resolveTopic } from './topic-lookup.ts'

interface CommittedTopic {
  readonly name: string
  readonly topicId: string
  readonly partitions: readonly { readonly partitionIndex: number }[]
}

/** OffsetCommit and TxnOffsetCommit responses have the same shape. */
type TopicResponse = NonNullable<Input<OffsetCommitResponse>['topics']>[number]
export type RespondCommit = (response: Input<OffsetCommitResponse>) => void

/**
 * Commits the partitions that exist and rejects the others with UNKNOWN_TOPIC_OR_PARTITION. Unknown
 * topics are passed on, because the coordinator chooses their error.
 */
export function commitExisting<
  Partition extends { readonly partitionIndex: number },
  Topic extends CommittedTopic & { partitions: Partition[] },
>(
  context: RequestContext,
  topics: readonly Topic[],
  commit: (topics: Topic[], done: RespondCommit) => void,
  respond: RespondCommit,
): void {
  const rejected = topics.filter((topic) => hasUnknownPartition(context, topic))
  if (rejected.length === 0) return commit([...topics], respond)
  const missing = missingPartitions(context, rejected)
  const existing = topics
    .map((topic) => ({ ...topic, partitions: existingPartitions(context, topic) }))
    .filter(({ partitions }) => partitions.length > 0)
  if (existing.length === 0) return respond({ topics: missing })
  commit(existing, (response) => {
    // Kafka lists topics with unknown partitions first, in request order.
    const order = rejected.map(({ name, topicId }) => ({ name, topicId }))
    respond({
      ...response,
      topics: mergeByTopic([...order, ...missing, ...(response.topics ?? [])]),
    })
  })
}

function hasUnknownPartition(
  context: RequestContext,
  { name, topicId, partitions }: CommittedTopic,
): boolean {
  const topic = resolveTopic(context, { name, id: topicId })
  const image = context.services.image()
  return partitions.some(
    ({ partitionIndex }) => !topic.isKnown || !image.partition(topic.name, partitionIndex),
  )
}

/** Returns every partition if the topic itself is unknown. */
function existingPartitions<Topic extends CommittedTopic>(
  context: RequestContext,
  { name, topicId, partitions }: Topic,
): Topic['partitions'] {
  const topic = resolveTopic(context, { name, id: topicId })
  if (!topic.isKnown) return partitions
  const image = context.services.image()
  return partitions.filter(({ partitionIndex }) => image.partition(topic.name, partitionIndex))
}

function missingPartitions(
  context: RequestContext,
  topics: readonly CommittedTopic[],
): TopicResponse[] {
  const missing: TopicResponse[] = []
  for (const topic of topics) {
    const existing = new Set(existingPartitions(context, topic))
    const partitions = topic.partitions
      .filter((partition) => !existing.has(partition))
      .map(({ partitionIndex }) => ({
        partitionIndex,
        errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      }))
    const { name, topicId } = topic
    if (partitions.length > 0) missing.push({ name, topicId, partitions })
  }
  return missing
}

/** Merges the entries of each topic. */
function mergeByTopic(responses: readonly TopicResponse[]): TopicResponse[] {
  const byTopic = new Map<string, TopicResponse>()
  for (const response of responses) {
    const key = `${response.topicId ?? ZERO_UUID}/${response.name ?? ''}`
    const earlier = byTopic.get(key)?.partitions ?? []
    byTopic.set(key, { ...response, partitions: [...earlier, ...(response.partitions ?? [])] })
  }
  return [...byTopic.values()]
}

import { requestedTopics } from '../../src/wire/requested-topics.ts'
import type { ShareFetchRequest } from '../../src/wire/messages/78-share-fetch.ts'
import { withoutFailed, type ErrorFor } from '../../src/wire/partial-errors.ts'
import type { Api } from '../../src/wire/schema.ts'
import type { Struct } from '../../src/wire/topic-layout.ts'

/** An injected error for one topic, one partition, or that partition of every topic. */
export interface ScopedError {
  readonly topic: string | null
  readonly partition: number | null
  readonly errorCode: number
  /** Whether the broker processes the topic or partition before its result is replaced. */
  readonly applied: boolean
}

/** The request without its failed topics and partitions; null if nothing is left to do. */
export function remainingRequest(
  api: Api<unknown, unknown>,
  version: number,
  request: Struct,
  errorFor: ErrorFor,
): unknown {
  if (api.name === 'ShareFetch')
    return remainingShareFetch(request as unknown as ShareFetchRequest, errorFor)
  // An empty list means all topics in these two.
  if (api.name === 'DescribeTopicPartitions' || (api.name === 'Metadata' && version === 0))
    return request
  const rest = withoutFailed(api.request, request, errorFor)
  // These have work besides their topics: brokers, a session epoch, other groups or resources.
  const hasMore = /^(Metadata|ShareAcknowledge)$|Configs$/.test(api.name) || 'groups' in request
  if (!hasMore && requestedTopics(api.request, rest).length === 0) return null
  // Kafka does not delay a Fetch in which a partition has an error.
  return api.name === 'Fetch' ? { ...rest, maxWaitMs: 0 } : rest
}

/**
 * A failed partition has to join the share session, as the client assumes, without locking records
 * that the client never gets. So this request only acknowledges, and the next one fetches.
 */
function remainingShareFetch(request: ShareFetchRequest, errorFor: ErrorFor): ShareFetchRequest {
  let isUnchanged = true
  const topics = request.topics.map(({ topicId, partitions }) => ({
    topicId,
    partitions: partitions.map((each) => {
      const topic = { name: '', id: topicId, partitions: [] }
      if (errorFor(topic, each.partitionIndex) === undefined) return each
      isUnchanged = false
      return { ...each, acknowledgementBatches: [] }
    }),
  }))
  const noFetch = { isRenewAck: true, maxBytes: 0, minBytes: 0, maxRecords: 0, maxWaitMs: 0 }
  return isUnchanged ? request : { ...request, ...noFetch, topics }
}

// Versions: 0-2.
// Behaviour: advances the log start offset; -1 selects the high watermark (KIP-107). Responds once
//   the new offset is durable on the leader and adopted by the live followers. Internal and
//   compact-only topics are rejected.
// Added: v2 flexible.
// Not done: nothing.
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  deleteRecordsApi,
  type DeleteRecordsRequest,
  type DeleteRecordsResponse,
} from '../../src/wire/messages/21-delete-records.ts'
import type { Input } from '../../src/wire/schema.ts'
import { isInternalTopic } from '../metadata/topic-name.ts'
import { deleteRecordsRule } from './authorization/topic-rules.ts'
import type { HandlerOf, RequestContext } from './request-context.ts'

interface Entry {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

interface Result {
  readonly topic: string
  readonly partition: number
  readonly error: number
  readonly lowWatermark: number
}

export const deleteRecordsHandler: HandlerOf<typeof deleteRecordsApi> = {
  api: deleteRecordsApi,
  minVersion: 0,
  maxVersion: 2,
  listeners: ['broker'],
  authorization: deleteRecordsRule,
  handle(context, request, respond) {
    const rejected: Result[] = []
    const entries: Entry[] = []
    for (const entry of distinctEntries(request)) {
      const error = validateEntry(context, entry)
      if (error === ErrorCode.NONE) entries.push(entry)
      else rejected.push({ ...entry, error, lowWatermark: -1 })
    }
    context.services.replicas.deleteRecords({
      timeoutMs: request.timeoutMs,
      entries,
      respond: (results) => respond({ topics: byTopic([...rejected, ...results]) }),
    })
  },
}

/** If a request lists a partition twice, the last offset wins. */
function distinctEntries({ topics }: DeleteRecordsRequest): Iterable<Entry> {
  const entries = new Map<string, Entry>()
  for (const { name: topic, partitions } of topics) {
    for (const { partitionIndex: partition, offset } of partitions) {
      entries.set(topicPartitionKey(topic, partition), { topic, partition, offset })
    }
  }
  return entries.values()
}

function validateEntry({ services }: RequestContext, { topic, partition }: Entry): number {
  if (services.image().partition(topic, partition) === null) {
    return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  }
  return isInternalTopic(topic) ? ErrorCode.INVALID_TOPIC_EXCEPTION : ErrorCode.NONE
}

function byTopic(results: readonly Result[]): NonNullable<Input<DeleteRecordsResponse>['topics']> {
  return [...Map.groupBy(results, ({ topic }) => topic)].map(([name, partitions]) => ({
    name,
    partitions: partitions.map(({ partition, error, lowWatermark }) => ({
      partitionIndex: partition,
      errorCode: error,
      lowWatermark,
    })),
  }))
}

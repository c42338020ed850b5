import { present } from '../../base/assert.ts'
import type { BrokerId, Offset, TimestampMs } from '../../base/ids.ts'
import type { TopicPartition } from '../../base/topic-partition.ts'
import { listOffsetsApi } from '../../wire/messages/02-list-offsets.ts'
import { deleteRecordsApi } from '../../wire/messages/21-delete-records.ts'
import { AdminOperations } from './admin-channel.ts'
import { requestTopics } from '../by-topic.ts'
import { fetchCall, type FetchedPartition, type FetchQuery } from './fetch-call.ts'
import { requestFromLeaders } from './leader-calls.ts'
import { FIRST_VERSION_WITH_ONE_OFFSET, type OffsetQuery } from '../consumer/offset-lookup.ts'
import { countRecords, type OffsetRange, type RecordCount } from './record-count.ts'

const CONSUMER_REPLICA_ID = -1

/** The first ListOffsets version that supports each special timestamp. */
const FIRST_VERSIONS: ReadonlyMap<TimestampMs, number> = new Map([
  [-3, 7],
  [-4, 8],
  [-5, 9],
  [-6, 11],
])

export interface OffsetFound {
  /** -1 if there is no record at or after the timestamp. */
  readonly offset: Offset
  readonly timestampMs: TimestampMs
}

export interface RecordsToDelete extends TopicPartition {
  /** The first offset to keep, or -1 for the high watermark. */
  readonly offset: Offset
}

/**
 * Requests to partition leaders. `offsets` and `delete` return a value or an error for each
 * `topic-partition`, so one failed partition does not fail the call.
 */
export class AdminRecords extends AdminOperations {
  /** Looks up the offset for each timestamp or `OffsetSpec`, keyed by `topic-partition`. */
  offsets(queries: readonly OffsetQuery[]): Promise<ReadonlyMap<string, OffsetFound | Error>> {
    const timeoutMs = this.channel.cluster.requestTimeoutMs
    const min = Math.max(
      FIRST_VERSION_WITH_ONE_OFFSET,
      ...queries.map((query) => FIRST_VERSIONS.get(query.timestampMs) ?? 0),
    )
    return requestFromLeaders({
      channel: this.channel,
      what: `look up offsets of ${queries.length} partitions`,
      items: queries,
      call: (items) => ({
        api: listOffsetsApi,
        limits: { min },
        body: () => ({
          replicaId: CONSUMER_REPLICA_ID,
          timeoutMs,
          topics: requestTopics(items, ({ partition, leaderEpoch, timestampMs }) => ({
            partitionIndex: partition,
            currentLeaderEpoch: leaderEpoch,
            timestamp: timestampMs,
          })),
        }),
      }),
      read: (response) =>
        response.topics.flatMap(({ name, partitions }) =>
          partitions.map(({ partitionIndex, errorCode, offset, timestamp }) => ({
            topic: name,
            partition: partitionIndex,
            errorCode,
            value: { offset, timestampMs: Number(timestamp) },
          })),
        ),
    })
  }

  /** Counts the records in a range that a `read_committed` consumer receives, up to `limit`. */
  count(range: OffsetRange, limit = Infinity): Promise<RecordCount> {
    return countRecords(this.channel, range, limit)
  }

  /** @internal */
  async fetch(leader: BrokerId, query: FetchQuery, timeoutMs: number): Promise<FetchedPartition> {
    const what = `fetch from broker ${leader}`
    const { body } = await this.channel.request({
      ...fetchCall(query),
      what,
      to: leader,
      timeoutMs,
    })
    return present(body.responses[0]?.partitions[0], 'the fetched partition')
  }

  /** Deletes the records before each offset and returns the new log start offsets. */
  delete(records: readonly RecordsToDelete[]): Promise<ReadonlyMap<string, Offset | Error>> {
    const timeoutMs = this.channel.cluster.requestTimeoutMs
    return requestFromLeaders({
      channel: this.channel,
      what: `delete records of ${records.length} partitions`,
      items: records,
      call: (items) => ({
        api: deleteRecordsApi,
        body: () => ({
          timeoutMs,
          topics: requestTopics(items, ({ partition, offset }) => ({
            partitionIndex: partition,
            offset,
          })),
        }),
      }),
      read: (response) =>
        response.topics.flatMap(({ name, partitions }) =>
          partitions.map(({ partitionIndex, errorCode, lowWatermark }) => ({
            topic: name,
            partition: partitionIndex,
            errorCode,
            value: lowWatermark,
          })),
        ),
    })
  }
}

import { present } from '../../base/assert.ts'
import type { Offset } from '../../base/ids.ts'
import type { TopicPartition } from '../../base/topic-partition.ts'
import type { AdminChannel } from './admin-channel.ts'
import { FetchedData } from '../consumer/fetched-data.ts'
import { fetchCall, type FetchedPartition } from './fetch-call.ts'
import { requestFromLeaders } from './leader-calls.ts'

const FETCH_BYTES = 65_536

export interface OffsetRange extends TopicPartition {
  readonly from: Offset
  /** Exclusive. */
  readonly end: Offset
}

export interface RecordCount {
  /** Excludes transaction markers, aborted records and gaps left by compaction. */
  readonly committed: number
  /** The number of offsets from the last stable offset on, which cannot be read yet. */
  readonly unstable: number
}

/** Stops once it has counted `limit` committed records. */
export async function countRecords(
  channel: AdminChannel,
  range: OffsetRange,
  limit: number,
): Promise<RecordCount> {
  let committed = 0
  let fetchOffset = range.from
  while (fetchOffset < range.end && committed < limit) {
    const { records, abortedTransactions, lastStableOffset } = await fetchFrom(
      channel,
      range,
      fetchOffset,
    )
    if (records === null || records.length === 0) {
      return {
        committed,
        unstable: Math.max(0, range.end - Math.max(fetchOffset, lastStableOffset)),
      }
    }
    const data = new FetchedData({
      ...range,
      records,
      fetchOffset,
      abortedTransactions,
      checksCrcs: false,
    })
    committed += data.take(limit - committed).filter(({ offset }) => offset < range.end).length
    fetchOffset = data.nextOffset
  }
  return { committed, unstable: 0 }
}

async function fetchFrom(
  channel: AdminChannel,
  { topic, partition }: TopicPartition,
  offset: Offset,
): Promise<FetchedPartition> {
  const outcomes = await requestFromLeaders({
    channel,
    what: 'count records',
    items: [{ topic, partition }],
    call: () =>
      fetchCall({ topic, partition, offset, maxBytes: FETCH_BYTES, isCommittedOnly: true }),
    read: ({ responses }) =>
      responses
        .flatMap(({ partitions }) => partitions)
        .map((value) => ({ topic, partition, errorCode: value.errorCode, value })),
  })
  const [outcome] = outcomes.values()
  if (outcome instanceof Error) throw outcome
  return present(outcome, 'the fetched partition')
}

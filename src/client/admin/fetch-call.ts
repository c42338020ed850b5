import type { Offset } from '../../base/ids.ts'
import type { TopicPartition } from '../../base/topic-partition.ts'
import { fetchApi, type FetchRequest, type FetchResponse } from '../../wire/messages/01-fetch.ts'
import type { Call } from '../network/broker-channel.ts'

const READ_UNCOMMITTED = 0
const READ_COMMITTED = 1
const LAST_VERSION_WITH_NAMES = 12

export interface FetchQuery extends TopicPartition {
  readonly offset: Offset
  readonly maxBytes: number
  readonly isCommittedOnly: boolean
}

export type FetchedPartition = FetchResponse['responses'][number]['partitions'][number]

/** A Fetch request for one partition, which does not wait for new records. */
export function fetchCall(query: FetchQuery): Call<FetchRequest, FetchResponse> {
  const { topic, partition, offset, maxBytes, isCommittedOnly } = query
  return {
    api: fetchApi,
    limits: { max: LAST_VERSION_WITH_NAMES },
    body: () => ({
      isolationLevel: isCommittedOnly ? READ_COMMITTED : READ_UNCOMMITTED,
      topics: [
        { topic, partitions: [{ partition, fetchOffset: offset, partitionMaxBytes: maxBytes }] },
      ],
    }),
  }
}

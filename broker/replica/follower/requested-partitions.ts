import type { LeaderEpoch, Offset } from '../../../src/base/ids.ts'
import type { Uuid } from '../../../src/base/uuid.ts'
import type { FetchTarget } from '../../../src/client/consumer/fetch-session.ts'
import type { Partition } from '../partition.ts'

/** Fetch state of a partition. It is replaced for each leader epoch. */
export interface PartitionFetchState {
  readonly partition: Partition
  readonly leaderEpoch: LeaderEpoch
  /** Monotonic time before which the partition is not fetched. */
  retryAtMs: number
  /** Fetching is paused during an offset reset and after a truncation. */
  isResetting: boolean
  /** Whether the replication throttle kept the partition out of the last request. */
  isThrottled: boolean
  /** The last offsets received (initially -1). They still apply if a response omits them. */
  leaderHighWatermark: Offset
  leaderLogStartOffset: Offset
}

/** The partitions in a follower's fetch session. Consecutive requests can share one list. */
export class RequestedPartitions {
  readonly listedAtMs: number
  /** The latest fetch offset of each partition. */
  readonly offsets: Map<PartitionFetchState, Offset> = new Map()
  /** The partitions that the latest request has updated. */
  updated: readonly PartitionFetchState[] = []
  #byTopic: ReadonlyMap<Uuid, ReadonlyMap<number, PartitionFetchState>> | null = null

  constructor(listedAtMs: number) {
    this.listedAtMs = listedAtMs
  }

  /** Moves these partitions to their log end offsets. Only the first call may add partitions. */
  update(states: readonly PartitionFetchState[], partitionMaxBytes: number): FetchTarget[] {
    this.updated = states
    for (const fetched of states) this.offsets.set(fetched, fetched.partition.log.logEndOffset)

    return states.map(({ partition, leaderEpoch }) => ({
      topic: partition.topic,
      topicId: partition.topicId,
      partition: partition.partition,
      currentLeaderEpoch: leaderEpoch,
      fetchOffset: partition.log.logEndOffset,
      lastFetchedEpoch: partition.log.latestEpoch,
      logStartOffset: partition.log.logStartOffset,
      partitionMaxBytes,
    }))
  }

  /** The index is built on first use, because an idle leader returns no partitions. */
  find(topicId: Uuid, partition: number): PartitionFetchState | undefined {
    this.#byTopic ??= byTopic(this.offsets.keys())
    return this.#byTopic.get(topicId)?.get(partition)
  }
}

/** Indexes partitions by topic ID and partition index, as a response identifies them. */
function byTopic(
  requested: Iterable<PartitionFetchState>,
): Map<Uuid, Map<number, PartitionFetchState>> {
  const topics = new Map<Uuid, Map<number, PartitionFetchState>>()
  for (const fetched of requested) {
    const { topicId, partition } = fetched.partition
    const byIndex = topics.get(topicId)
    if (byIndex === undefined) topics.set(topicId, new Map([[partition, fetched]]))
    else byIndex.set(partition, fetched)
  }
  return topics
}

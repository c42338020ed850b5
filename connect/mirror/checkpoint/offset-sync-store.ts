import { topicPartitionKey, type TopicPartition } from '../../../src/base/topic-partition.ts'
import type { OffsetSync } from '../records.ts'

/** The partitions share this many syncs, at 16 bytes each. */
const TOTAL_SYNCS = 262_144
const MIN_SYNCS_PER_PARTITION = 256
/** Thinning leaves about 1/128 of a partition's syncs for each doubling of the distance. */
const THINNING = 128

/** Two parallel lists, in ascending order. */
interface Syncs {
  upstream: number[]
  downstream: number[]
}

/** Translates offsets of source partitions to offsets of their remote partitions. */
export class OffsetSyncStore {
  readonly #partitions = new Map<string, Syncs>()
  readonly #totalSyncs: number

  constructor(totalSyncs = TOTAL_SYNCS) {
    this.#totalSyncs = totalSyncs
  }

  /** Call this in the order of the offset syncs topic. */
  add({ topic, partition, upstreamOffset, downstreamOffset }: OffsetSync): void {
    const key = topicPartitionKey(topic, partition)
    const syncs = this.#partitions.get(key) ?? { upstream: [], downstream: [] }
    this.#partitions.set(key, syncs)
    const { upstream, downstream } = syncs
    // Source offsets repeat when a task restarts or the topic is recreated, and the syncs below
    // them still hold. No sync holds once the remote topic has been recreated.
    const isRecreated = downstreamOffset <= (downstream.at(-1) ?? -1)
    const valid = isRecreated ? 0 : upstream.findLastIndex((each) => each < upstreamOffset) + 1
    upstream.length = valid
    downstream.length = valid
    upstream.push(upstreamOffset)
    downstream.push(downstreamOffset)
    const limit = Math.max(MIN_SYNCS_PER_PARTITION, this.#totalSyncs / this.#partitions.size)
    if (upstream.length > limit) this.#partitions.set(key, thin(syncs, limit / THINNING))
  }

  /**
   * Returns an offset at or before the copy of the next record, or null if every sync is later.
   * Nothing is known about the records between two syncs, which may have gaps on either side, so
   * the result is at most one past the earlier sync.
   */
  translate({ topic, partition }: TopicPartition, offset: number): number | null {
    const syncs = this.#partitions.get(topicPartitionKey(topic, partition))
    const index = syncs?.upstream.findLastIndex((upstream) => upstream <= offset) ?? -1
    const downstream = syncs?.downstream[index]
    if (downstream === undefined) return null
    return syncs?.upstream[index] === offset ? downstream : downstream + 1
  }

  /** Whether resuming at the checkpoint would skip a record, as after the remote topic was recreated. */
  disproves({ topic, partition }: TopicPartition, checkpoint: OffsetSync): boolean {
    const syncs = this.#partitions.get(topicPartitionKey(topic, partition))
    const index =
      syncs?.upstream.findIndex((upstream) => upstream >= checkpoint.upstreamOffset) ?? -1
    return (syncs?.downstream[index] ?? Infinity) < checkpoint.downstreamOffset
  }
}

/**
 * Keeps the first and last syncs, and drops those whose neighbours are close together for their
 * age. That makes a group with lag L read at most L / `precision` more records again.
 */
function thin({ upstream, downstream }: Syncs, precision: number): Syncs {
  const newest = upstream.at(-1) ?? 0
  const kept = new Set([0, upstream.length - 1])
  let later = newest
  for (let index = upstream.length - 2; index > 0; index -= 1) {
    if (later - (upstream[index - 1] ?? 0) <= (newest - later) / precision) continue
    kept.add(index)
    later = upstream[index] ?? 0
  }
  const isKept = (_: number, index: number): boolean => kept.has(index)
  return { upstream: upstream.filter(isKept), downstream: downstream.filter(isKept) }
}

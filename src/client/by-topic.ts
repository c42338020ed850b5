import type { TopicPartition } from '../base/topic-partition.ts'

/** Groups partitions by topic, preserving their order. */
export function byTopic<T extends TopicPartition>(
  partitions: readonly T[],
): readonly { readonly topic: string; readonly items: readonly T[] }[] {
  const topics = Map.groupBy(partitions, ({ topic }) => topic)
  return [...topics].map(([topic, items]) => ({ topic, items }))
}

/** Groups partition numbers by topic, preserving their order. */
export function partitionsByTopic(
  partitions: readonly TopicPartition[],
): { topic: string; partitions: number[] }[] {
  return byTopic(partitions).map(({ topic, items }) => ({
    topic,
    partitions: items.map(({ partition }) => partition),
  }))
}

/** Builds the `topics` field of a request, in which each topic has a `name` and `partitions`. */
export function requestTopics<T extends TopicPartition, Entry>(
  partitions: readonly T[],
  toEntry: (partition: T) => Entry,
): { name: string; partitions: Entry[] }[] {
  return byTopic(partitions).map(({ topic, items }) => ({
    name: topic,
    partitions: items.map(toEntry),
  }))
}

export function partitionIndexesByTopic(
  partitions: readonly TopicPartition[],
): { name: string; partitionIndexes: number[] }[] {
  return partitionsByTopic(partitions).map((each) => ({
    name: each.topic,
    partitionIndexes: each.partitions,
  }))
}

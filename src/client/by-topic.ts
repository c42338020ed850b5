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

import type { TopicPartition } from '../../src/base/topic-partition.ts'

/** Formats partitions as `a:0,1;b:0`, or returns null if there are none. */
export function assignmentText(partitions: readonly TopicPartition[]): string | null {
  if (partitions.length === 0) return null
  const topics = Map.groupBy(partitions, ({ topic }) => topic)
  return [...topics]
    .map(([topic, items]) => {
      const ids = items.map(({ partition }) => partition).sort((a, b) => a - b)
      return `${topic}:${ids.join(',')}`
    })
    .sort()
    .join(';')
}

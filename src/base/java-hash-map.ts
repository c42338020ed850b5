import { javaHash } from './java-hash.ts'
import type { TopicPartition } from './topic-partition.ts'

const DEFAULT_CAPACITY = 16
const LOAD_FACTOR = 0.75

/**
 * Sorts keys in the iteration order of Java's `HashMap`: by bucket, then by insertion. Kafka's
 * tools print some lists in this order, and our output must match line by line.
 */
export function hashMapOrder<T>(
  keys: readonly T[],
  hashOf: (key: T) => number,
  initialCapacity: number = DEFAULT_CAPACITY,
): readonly T[] {
  let capacity = 1
  while (capacity < initialCapacity) capacity *= 2
  while (keys.length > capacity * LOAD_FACTOR) capacity *= 2
  const buckets = Map.groupBy(keys, (key) => {
    const hash = hashOf(key)
    return (hash ^ (hash >>> 16)) & (capacity - 1)
  })
  return [...buckets].sort(([a], [b]) => a - b).flatMap(([, bucket]) => bucket)
}

export function namesInHashOrder(
  names: readonly string[],
  initialCapacity?: number,
): readonly string[] {
  return hashMapOrder(names, javaHash, initialCapacity)
}

export function partitionsInHashOrder<T extends TopicPartition>(
  partitions: readonly T[],
): readonly T[] {
  return hashMapOrder(partitions, partitionHash)
}

/** `hashCode` of Kafka's TopicPartition. */
function partitionHash({ topic, partition }: TopicPartition): number {
  return (Math.imul(31, 31 + partition) + javaHash(topic)) | 0
}

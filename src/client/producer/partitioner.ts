import { present } from '../../base/assert.ts'
import { crc32 } from '#crc'
import type { Random } from '../../ports/random.ts'
import { partitionOfKey } from '../../wire/murmur2.ts'
import type { TopicMetadata } from '../network/metadata.ts'

/**
 * How keys are hashed, in librdkafka's names. `murmur2_random` is what Java's client and kafkajs do.
 * `consistent_random`, the default of librdkafka, uses CRC32 and treats an empty key as no key.
 */
export type PartitionerName = 'murmur2_random' | 'consistent_random'

/** Null if the key does not determine the partition. */
export function hashPartition(
  key: Buffer,
  partitions: number,
  partitioner: PartitionerName = 'murmur2_random',
): number | null {
  if (partitioner === 'murmur2_random') return partitionOfKey(key, partitions)
  return key.length === 0 ? null : crc32(key) % partitions
}

/**
 * Sends records without a key to one partition until its batch is sent, then picks a random
 * partition that has a leader (KIP-480). Adaptive partitioning (KIP-794) is not implemented.
 */
export class StickyPartitioner {
  readonly #random: Random
  readonly #chosen = new Map<string, number>()

  constructor(random: Random) {
    this.#random = random
  }

  partitionFor(topic: TopicMetadata): number {
    const chosen = this.#chosen.get(topic.name)
    const isUsable = chosen !== undefined && (topic.partitions[chosen]?.leader ?? -1) >= 0
    return isUsable ? chosen : this.#choose(topic)
  }

  onBatchClosed(topic: string, partition: number): void {
    if (this.#chosen.get(topic) === partition) this.#chosen.delete(topic)
  }

  #choose(topic: TopicMetadata): number {
    const available = topic.partitions.filter((each) => each.leader >= 0)
    const candidates = available.length > 0 ? available : topic.partitions
    const picked = candidates[this.#random.below(candidates.length)]
    const { partition } = present(picked, `a partition of ${topic.name}`)
    this.#chosen.set(topic.name, partition)
    return partition
  }
}

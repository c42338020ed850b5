import {
  comparePartitions,
  topicPartitionKey,
  type TopicPartition,
} from '../../src/base/topic-partition.ts'

export interface TopicPartitions {
  readonly topic: string
  readonly partitions: readonly number[]
}

/** An immutable set of partitions, sorted by topic and partition number. */
export class PartitionSet {
  static readonly EMPTY = new PartitionSet(new Map())
  readonly #byKey: ReadonlyMap<string, TopicPartition>

  private constructor(byKey: ReadonlyMap<string, TopicPartition>) {
    this.#byKey = byKey
  }

  static of(partitions: Iterable<TopicPartition>): PartitionSet {
    const sorted = [...partitions].sort(comparePartitions)
    return new PartitionSet(
      new Map(
        sorted.map(({ topic, partition }) => [
          topicPartitionKey(topic, partition),
          { topic, partition },
        ]),
      ),
    )
  }

  get size(): number {
    return this.#byKey.size
  }

  has({ topic, partition }: TopicPartition): boolean {
    return this.#byKey.has(topicPartitionKey(topic, partition))
  }

  hasAll(partitions: readonly TopicPartition[]): boolean {
    return partitions.every((partition) => this.has(partition))
  }

  with(added: readonly TopicPartition[]): PartitionSet {
    return this.hasAll(added) ? this : PartitionSet.of([...this.#byKey.values(), ...added])
  }

  without(removed: readonly TopicPartition[]): PartitionSet {
    const excluded = PartitionSet.of(removed)
    return PartitionSet.of([...this].filter((partition) => !excluded.has(partition)))
  }

  [Symbol.iterator](): Iterator<TopicPartition> {
    return this.#byKey.values()
  }

  byTopic(): readonly TopicPartitions[] {
    return groupByTopic(this)
  }
}

/** Preserves the input order of both topics and partitions. */
export function groupByTopic(partitions: Iterable<TopicPartition>): readonly TopicPartitions[] {
  return [...Map.groupBy(partitions, ({ topic }) => topic)].map(([topic, entries]) => ({
    topic,
    partitions: entries.map(({ partition }) => partition),
  }))
}

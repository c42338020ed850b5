import { topicPartitionKey, type TopicPartition } from '../../../src/base/topic-partition.ts'
import type { TopicOffset } from '../../api/plugin-types.ts'

/** A sink task's current and committed offsets for each assigned partition. */
export class SinkOffsets {
  /** All records before these offsets have been delivered to the task. */
  readonly #current = new Map<string, TopicOffset>()
  readonly #committed = new Map<string, TopicOffset>()
  /** The offsets of the batch being delivered. They become current when `put` succeeds. */
  readonly #pending = new Map<string, TopicOffset>()

  get partitions(): readonly TopicPartition[] {
    return [...this.#current.values()].map(({ topic, partition }) => ({ topic, partition }))
  }

  has({ topic, partition }: TopicPartition): boolean {
    return this.#current.has(topicPartitionKey(topic, partition))
  }

  /** Sets a partition's position after an assignment or a seek. */
  setPosition(at: TopicOffset): void {
    const key = topicPartitionKey(at.topic, at.partition)
    this.#current.set(key, at)
    this.#committed.set(key, at)
    this.#pending.delete(key)
  }

  drop({ topic, partition }: TopicPartition): void {
    const key = topicPartitionKey(topic, partition)
    for (const map of [this.#current, this.#committed, this.#pending]) map.delete(key)
  }

  /** `next` is the offset that follows a record in the batch. */
  markPending(topic: string, partition: number, next: number): void {
    this.#pending.set(topicPartitionKey(topic, partition), { topic, partition, offset: next })
  }

  /** Advances the current offsets after a successful `put`. */
  markDelivered(): void {
    for (const [key, offset] of this.#pending) {
      if (this.#current.has(key)) this.#current.set(key, offset)
    }
    this.#pending.clear()
  }

  /** The highest offsets that may be committed for these partitions. */
  currentOf(partitions: readonly TopicPartition[]): readonly TopicOffset[] {
    return partitions.flatMap(({ topic, partition }) => {
      const offset = this.#current.get(topicPartitionKey(topic, partition))
      return offset === undefined ? [] : [offset]
    })
  }

  /** Keeps the offsets that are assigned, already delivered and not yet committed. */
  committable(wanted: readonly TopicOffset[]): readonly TopicOffset[] {
    return wanted.filter(({ topic, partition, offset }) => {
      const key = topicPartitionKey(topic, partition)
      const current = this.#current.get(key)
      if (current === undefined || offset > current.offset) return false
      return this.#committed.get(key)?.offset !== offset
    })
  }

  markCommitted(offsets: readonly TopicOffset[]): void {
    for (const offset of offsets) {
      const key = topicPartitionKey(offset.topic, offset.partition)
      if (this.#current.has(key)) this.#committed.set(key, offset)
    }
  }

  /** Resets the current offsets to the committed ones, and returns them. */
  rewind(): readonly TopicOffset[] {
    this.#pending.clear()
    for (const [key, offset] of this.#committed) this.#current.set(key, offset)
    return [...this.#committed.values()]
  }
}

import type { BrokerId } from '../../src/base/ids.ts'
import { topicPartitionKey } from '../../src/base/topic-partition.ts'
import type { ConfigResource } from './configs-image.ts'
import type { ImageObserver, MetadataImage } from './image.ts'
import type { PartitionState } from './partition-state.ts'
import type { TopicImage } from './topics-image.ts'

/** The changes of one publication. Listeners must apply removals before changed partitions. */
export interface MetadataDelta {
  /** The latest state of new and changed partitions, ordered by their first change. */
  readonly changedPartitions: readonly PartitionState[]
  readonly addedTopics: ReadonlySet<string>
  /** Deleted topics with their last partitions. A new topic may have the same name. */
  readonly removedTopics: readonly TopicImage[]
  /** Brokers that were registered, changed or unregistered. */
  readonly changedBrokers: ReadonlySet<BrokerId>
  readonly changedConfigs: readonly ConfigResource[]
}

/** Collects the changes that an image applies during one publication. */
export class DeltaBuilder implements ImageObserver {
  readonly #addedTopics = new Set<string>()
  readonly #partitions = new Map<string, PartitionState>()
  readonly #removedTopics: TopicImage[] = []
  readonly #brokers = new Set<BrokerId>()
  readonly #configs = new Map<string, ConfigResource>()

  onTopicAdded(name: string): void {
    this.#addedTopics.add(name)
  }

  onPartition(state: PartitionState): void {
    this.#partitions.set(topicPartitionKey(state.topic, state.partition), state)
  }

  onTopicRemoved(topic: TopicImage): void {
    this.#removedTopics.push(topic)
    for (const index of topic.partitions.keys()) {
      this.#partitions.delete(topicPartitionKey(topic.name, index))
    }
  }

  onBroker(id: BrokerId): void {
    this.#brokers.add(id)
  }

  onConfig(resourceType: number, resourceName: string): void {
    this.#configs.set(`${resourceType}:${resourceName}`, { resourceType, resourceName })
  }

  build(): MetadataDelta {
    return {
      changedPartitions: [...this.#partitions.values()],
      addedTopics: this.#addedTopics,
      removedTopics: this.#removedTopics,
      changedBrokers: this.#brokers,
      changedConfigs: [...this.#configs.values()],
    }
  }
}

/**
 * The delta for loading a snapshot. All brokers and configs are reported as changed, so
 * listeners must handle them idempotently.
 */
export function deltaBetween(before: MetadataImage, after: MetadataImage): MetadataDelta {
  const changes = new DeltaBuilder()
  for (const topic of before.topicsById.values()) {
    if (!after.topicsById.has(topic.id)) changes.onTopicRemoved(topic)
  }
  for (const topic of after.topicsById.values()) {
    const known = before.topicsById.get(topic.id)?.partitions
    for (const state of topic.partitions.values()) {
      const isSame = known?.get(state.partition)?.partitionEpoch === state.partitionEpoch
      if (!isSame) changes.onPartition(state)
    }
  }
  for (const image of [before, after]) {
    for (const id of image.brokers.keys()) changes.onBroker(id)
    for (const { resourceType, resourceName } of image.configs.resources()) {
      changes.onConfig(resourceType, resourceName)
    }
  }
  return changes.build()
}

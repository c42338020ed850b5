import type { Uuid } from '../../../src/base/uuid.ts'
import type { ShareGroupStatePartitionMetadataValue } from '../../../src/wire/records/group-coordinator.ts'
import type { TopicPartitions } from '../modern/assignment.ts'

/** Partitions of one topic, with the time when they were recorded. */
export interface TrackedTopic {
  readonly name: string
  readonly partitions: ReadonlySet<number>
  readonly atMs: number
}

export type TrackedPartitions = ReadonlyMap<Uuid, TrackedTopic>

/**
 * Tracks which of a group's share partitions have state in the share coordinator. A partition is
 * not assigned before its state is initialized, and is tracked until that state is deleted.
 */
export interface StatePartitionMetadata {
  /** Initialization has been requested but not confirmed. */
  readonly initializing: TrackedPartitions
  readonly initialized: TrackedPartitions
  /** Names, by ID, of the topics whose state is being deleted. */
  readonly deleting: ReadonlyMap<Uuid, string>
}

export const NO_STATE_PARTITIONS: StatePartitionMetadata = {
  initializing: new Map(),
  initialized: new Map(),
  deleting: new Map(),
}

export function statePartitionsOf(
  value: ShareGroupStatePartitionMetadataValue,
  nowMs: number,
): StatePartitionMetadata {
  const track = (topics: typeof value.initializingTopics): TrackedPartitions =>
    new Map(
      topics.map(({ topicId, topicName, partitions }) => [
        topicId,
        { name: topicName, partitions: new Set(partitions), atMs: nowMs },
      ]),
    )
  return {
    initializing: track(value.initializingTopics),
    initialized: track(value.initializedTopics),
    deleting: new Map(value.deletingTopics.map(({ topicId, topicName }) => [topicId, topicName])),
  }
}

export function statePartitionsValue({
  initializing,
  initialized,
  deleting,
}: StatePartitionMetadata): ShareGroupStatePartitionMetadataValue {
  const infos = (
    topics: TrackedPartitions,
  ): ShareGroupStatePartitionMetadataValue['initializingTopics'] =>
    [...topics].map(([topicId, { name, partitions }]) => ({
      topicId,
      topicName: name,
      partitions: [...partitions].sort((a, b) => a - b),
    }))
  return {
    initializingTopics: infos(initializing),
    initializedTopics: infos(initialized),
    deletingTopics: [...deleting].map(([topicId, topicName]) => ({ topicId, topicName })),
  }
}

/** The union of both maps. A topic's name and timestamp come from `more`. */
export function union(topics: TrackedPartitions, more: TrackedPartitions): TrackedPartitions {
  const all = new Map(topics)
  for (const [topicId, { name, partitions, atMs }] of more) {
    const known = all.get(topicId)?.partitions ?? []
    all.set(topicId, { name, partitions: new Set([...known, ...partitions]), atMs })
  }
  return all
}

/** Removes partitions, and any topic that has none left. */
export function without(
  topics: TrackedPartitions,
  removed: readonly TopicPartitions[],
): TrackedPartitions {
  const left = new Map(topics)
  for (const { topicId, partitions } of removed) {
    const topic = left.get(topicId)
    if (topic === undefined) continue
    const rest = new Set([...topic.partitions].filter((each) => !partitions.includes(each)))
    if (rest.size === 0) left.delete(topicId)
    else left.set(topicId, { ...topic, partitions: rest })
  }
  return left
}

export function withoutTopics<Value>(
  topics: ReadonlyMap<Uuid, Value>,
  removed: Iterable<Uuid>,
): ReadonlyMap<Uuid, Value> {
  const left = new Map(topics)
  for (const topicId of removed) left.delete(topicId)
  return left
}

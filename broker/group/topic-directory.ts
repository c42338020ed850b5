import type { Uuid } from '../../src/base/uuid.ts'
import type { MetadataImage } from '../metadata/image.ts'

export interface KnownTopic {
  readonly id: Uuid
  readonly name: string
  readonly partitionCount: number
  /** The racks of the partition's replicas. Brokers without a rack are omitted. */
  racksOf(partition: number): readonly string[]
}

/** The group coordinator's view of topic metadata. */
export interface TopicDirectory {
  byName(name: string): KnownTopic | null
  byId(id: Uuid): KnownTopic | null
  names(): Iterable<string>
  /** The metadata log offset that this view reflects. */
  version(): number
}

/** A live view of the topics in a metadata image. */
export function topicsOf(image: MetadataImage): TopicDirectory {
  const known = (topic: ReturnType<typeof image.topicsByName.get>): KnownTopic | null => {
    if (topic === undefined) return null
    const { id, name, partitions } = topic
    const racksOf = (partition: number): readonly string[] =>
      (partitions.get(partition)?.replicas ?? []).flatMap(
        (replica) => image.brokers.get(replica)?.rack ?? [],
      )
    return { id, name, partitionCount: partitions.size, racksOf }
  }
  return {
    byName: (name) => known(image.topicsByName.get(name)),
    byId: (id) => known(image.topicsById.get(id)),
    names: () => image.topicsByName.keys(),
    version: () => image.lastOffset,
  }
}

export function hasPartition(topics: TopicDirectory, name: string, partition: number): boolean {
  return partition >= 0 && partition < (topics.byName(name)?.partitionCount ?? 0)
}

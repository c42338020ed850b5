import { topicPartitionKey, type TopicPartition } from '../../../src/base/topic-partition.ts'
import type { ClusterClients } from '../cluster-clients.ts'
import { decodeCheckpoint, type Checkpoint } from '../records.ts'
import { openInternalLog } from './internal-log.ts'
import type { OffsetSyncStore } from './offset-sync-store.ts'

/** A group's committed offset on the source, under the name of the remote topic. */
export type CommittedOffset = Omit<Checkpoint, 'downstreamOffset'>

/** The latest checkpoint of each group and partition. */
export class CheckpointStore {
  readonly #groups = new Map<string, Map<string, Checkpoint>>()

  add(checkpoint: Checkpoint): void {
    const { group, topic, partition } = checkpoint
    const partitions = this.#groups.get(group) ?? new Map<string, Checkpoint>()
    this.#groups.set(group, partitions.set(topicPartitionKey(topic, partition), checkpoint))
  }

  of(group: string): readonly Checkpoint[] {
    return [...(this.#groups.get(group)?.values() ?? [])]
  }

  /**
   * Stores and returns a new checkpoint, or returns null if the last one still holds. A checkpoint
   * moves back only if it would skip records, although a translation can when syncs are dropped.
   */
  advance(
    committed: CommittedOffset,
    source: TopicPartition,
    syncs: OffsetSyncStore,
  ): Checkpoint | null {
    const last = this.#last(committed.group, committed)
    const translated = syncs.translate(source, committed.upstreamOffset)
    const isRewound =
      last !== undefined &&
      (committed.upstreamOffset < last.upstreamOffset || syncs.disproves(source, last))
    if (!isRewound && (translated ?? -1) <= (last?.downstreamOffset ?? -1)) return null
    // If the group is before the oldest sync, only the start of the topic skips nothing.
    const checkpoint = { ...committed, downstreamOffset: translated ?? 0 }
    this.add(checkpoint)
    return checkpoint
  }

  #last(group: string, { topic, partition }: TopicPartition): Checkpoint | undefined {
    return this.#groups.get(group)?.get(topicPartitionKey(topic, partition))
  }
}

/** Reads the latest checkpoints of some groups from the target cluster. */
export async function readCheckpoints(
  target: ClusterClients,
  topic: string,
  groups: ReadonlySet<string>,
): Promise<CheckpointStore> {
  const store = new CheckpointStore()
  const log = await openInternalLog(target, topic, (record) => {
    const checkpoint = decodeCheckpoint(record)
    if (groups.has(checkpoint.group)) store.add(checkpoint)
  })
  await log.stop()
  return store
}

// The offset lookups that the command-line tools and the dashboard use to reset a group.
import { topicPartitionKey, type TopicPartition } from '../../base/topic-partition.ts'
import { OffsetSpec } from '../../base/offset-reset.ts'
import type { AdminRecords } from './admin-records.ts'

/**
 * Returns offsets by `topic-partition`, and rejects with the first error. The offset is -1 for a
 * partition without a record at or after the time.
 */
export async function findOffsets(
  records: AdminRecords,
  partitions: readonly TopicPartition[],
  timestampMs: number,
): Promise<ReadonlyMap<string, number>> {
  const offsets = new Map<string, number>()
  if (partitions.length === 0) return offsets

  const queries = partitions.map(({ topic, partition }) => ({ topic, partition, timestampMs }))
  for (const [key, result] of await records.offsets(queries)) {
    if (result instanceof Error) throw result
    offsets.set(key, result.offset)
  }
  return offsets
}

export async function clampToLog<Item extends TopicPartition & { readonly offset: number }>(
  records: AdminRecords,
  offsets: readonly Item[],
): Promise<readonly Item[]> {
  const first = await findOffsets(records, offsets, OffsetSpec.EARLIEST)
  const end = await findOffsets(records, offsets, OffsetSpec.LATEST)

  return offsets.map((each) => {
    const key = topicPartitionKey(each.topic, each.partition)
    const offset = Math.min(Math.max(each.offset, first.get(key) ?? 0), end.get(key) ?? Infinity)
    return { ...each, offset }
  })
}

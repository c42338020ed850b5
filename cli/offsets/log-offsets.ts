import { topicPartitionKey, type TopicPartition } from '../../src/base/topic-partition.ts'
import { findOffsets } from '../../src/client/admin/log-offsets.ts'
import { OffsetSpec, type Admin } from '../../src/client/index.ts'
import { withJavaClass } from '../groups/group-action.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { findMissingPartitions } from './missing-partitions.ts'

/** By `topic-partition`. */
export type Offsets = ReadonlyMap<string, number>

export function latestOffsets(
  admin: Admin,
  partitions: readonly TopicPartition[],
): Promise<Offsets> {
  return offsetsOf(admin, partitions, OffsetSpec.LATEST)
}

export function earliestOffsets(
  admin: Admin,
  partitions: readonly TopicPartition[],
): Promise<Offsets> {
  return offsetsOf(admin, partitions, OffsetSpec.EARLIEST)
}

/** The first offsets at or after a time. Warns and uses the log end offset if there is none. */
export async function offsetsAt(
  admin: Admin,
  partitions: readonly TopicPartition[],
  timestampMs: number,
  io: ToolIo,
): Promise<Offsets> {
  const found = await offsetsOf(admin, partitions, timestampMs)
  const later = partitions.filter(
    ({ topic, partition }) => (found.get(topicPartitionKey(topic, partition)) ?? -1) < 0,
  )
  for (const { topic, partition } of later) {
    io.out('')
    io.out(
      `Warn: Partition ${partition} from topic ${topic} is empty. Falling back to latest known offset.`,
    )
  }
  return new Map([...found, ...(await latestOffsets(admin, later))])
}

/** Rejects if a topic or partition does not exist. */
export async function checkTopics(
  admin: Admin,
  partitions: readonly TopicPartition[],
): Promise<void> {
  const [missing] = (await findMissingPartitions(admin, partitions)).values()
  if (missing !== undefined) await withJavaClass(Promise.reject(missing))
}

/** The offset is -1 for a partition without a record at or after the time. */
export function offsetsOf(
  admin: Admin,
  partitions: readonly TopicPartition[],
  timestampMs: number,
): Promise<Offsets> {
  return withJavaClass(findOffsets(admin.records, partitions, timestampMs))
}

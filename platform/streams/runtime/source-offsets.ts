// Where a task starts to read: at the committed offset, or as the source's reset policy says.
import { keyOf, type TopicPartition } from '../../../src/base/topic-partition.ts'
import type { OffsetAndMetadata } from '../../../src/client/consumer/group-offsets.ts'
import type { AssignedPartition } from '../../../src/client/consumer/subscription-state.ts'
import { StreamsError } from '../api/errors.ts'
import type { OffsetReset } from '../topology/topology-graph.ts'
import { findSource } from '../topology/topology-plan.ts'
import type { InstanceContext } from './instance-context.ts'
import type { PartitionReader } from './partition-reader.ts'
import { tasksOfAssignment } from './task-specs.ts'

/** Keyed by `topic-partition`. Rejects with `NO_OFFSET` if a policy is `none`. */
export async function findStartOffsets(
  context: InstanceContext,
  reader: PartitionReader,
  partitions: readonly TopicPartition[],
  committed: ReadonlyMap<string, OffsetAndMetadata>,
): Promise<ReadonlyMap<string, OffsetAndMetadata>> {
  const missing = partitions.filter((each) => !committed.has(keyOf(each)))
  const offsets = new Map(committed)
  const groups = Map.groupBy(missing, (each) => resetPolicyOf(context, reader, each))
  const lookups = [...groups].map(async ([policy, group]) => {
    if (policy === 'none') {
      const message = `The group has no committed offset for ${group.map(keyOf).join(', ')}, and the offset reset policy is "none"`
      throw new StreamsError('NO_OFFSET', message)
    }
    const offsetOf = await reader.listOffsets(group, policy)
    for (const each of group) offsets.set(keyOf(each), { ...each, offset: offsetOf(each) })
  })
  await Promise.all(lookups)
  return offsets
}

/** Rejects with `OFFSET_OUT_OF_RANGE` if the policy is `none`. */
export async function resetOutOfRange(
  context: InstanceContext,
  reader: PartitionReader,
  partition: AssignedPartition,
  offset: number,
  truncatedTo?: number,
): Promise<void> {
  const policy = resetPolicyOf(context, reader, partition)
  const problem = `Offset ${offset} of ${keyOf(partition)} is out of range`
  if (policy === 'none') {
    const message = `${problem}, and the offset reset policy is "none"`
    throw new StreamsError('OFFSET_OUT_OF_RANGE', message)
  }
  if (truncatedTo !== undefined) {
    context.reporter.warn(`${keyOf(partition)} was truncated; continuing at offset ${truncatedTo}`)
    return reader.seek(partition, truncatedTo)
  }

  const next = (await reader.listOffsets([partition], policy))(partition)
  context.reporter.warn(`${problem}; continuing at the ${policy} offset, ${next}`)
  reader.seek(partition, next)
}

function resetPolicyOf(
  { plan }: InstanceContext,
  reader: PartitionReader,
  partition: TopicPartition,
): OffsetReset {
  // Any other policy would lose the records that upstream tasks have already written.
  if (plan.repartitionTopics.has(partition.topic)) return 'earliest'
  const [task] = tasksOfAssignment(plan, [partition])
  const own = task && findSource(task.subtopology, partition.topic)?.offsetReset
  return own ?? (reader.cluster.config.string('auto.offset.reset') as OffsetReset)
}

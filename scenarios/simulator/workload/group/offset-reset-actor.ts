import { topicPartitionKey, type TopicPartition } from '../../../../src/base/topic-partition.ts'
import { OffsetSpec, type Admin } from '../../../../src/client/index.ts'
import {
  PROBE_OFFSET,
  type CommitOperation,
  type CommittedOperation,
} from '../../history/operation.ts'
import type { OffsetResetPlan } from '../../plan/workload-plan.ts'
import type { Actor } from '../../run/backend.ts'
import { GroupToolIncarnation, valueOrError, type GroupTool } from './group-tool.ts'
import { beginOperation, outcomeOf } from '../outcome.ts'
import { WorkloadActor, type WorkloadContext } from '../workload-actor.ts'

const TARGETS = ['earliest', 'time', 'offset', 'latest'] as const
const SINCE_MS = 1500

type Target = (typeof TARGETS)[number]
type Offsets = readonly (TopicPartition & { readonly offset: number })[]

/**
 * Resets the offsets of an empty group to each of `TARGETS` in turn, like `consumer-groups
 * --reset-offsets`. Also tries to reset an active group, which must be rejected.
 */
export function createOffsetResetActor(plan: OffsetResetPlan, context: WorkloadContext): Actor {
  return new WorkloadActor(plan.name, context, (incarnation) => {
    let round = 0
    return new GroupToolIncarnation(plan.everyMs, incarnation, async (tool) => {
      await resetInactive(plan, tool, TARGETS[round % TARGETS.length] ?? 'earliest')
      await probeActive(plan, tool, PROBE_OFFSET + round)
      round += 1
    })
  })
}

async function resetInactive(
  { groupId, topic, partitions }: OffsetResetPlan,
  tool: GroupTool,
  target: Target,
): Promise<void> {
  const { admin, context, isGone } = tool
  const { ports } = context
  const wanted = partitions.map((partition) => ({ topic, partition }))
  const timestampMs = Math.floor(ports.clock.wallMs()) - SINCE_MS
  const offsets = await valueOrError(offsetsFor(admin, wanted, target, timestampMs))
  if (offsets instanceof Error || isGone()) return
  // Measured at commit time, because the offset lookup may have been slow.
  const sinceMs = Math.floor(ports.clock.wallMs()) - timestampMs
  const more = { resetTo: target, ...(target === 'time' ? { sinceMs } : {}) }
  if (!(await commit(groupId, offsets, more, tool))) return
  // Read the offsets back, so that the checker can compare them with the commit.
  const requested = wanted.map((each) => {
    const operation: CommittedOperation = { op: 'committed', group: groupId, ...each }
    const key = topicPartitionKey(topic, each.partition)
    return { key, end: beginOperation(context, operation, 'fail') }
  })
  const committed = await valueOrError(admin.groups.offsets(groupId))
  if (isGone()) return
  for (const { key, end } of requested) {
    if (committed instanceof Error) end(committed)
    else end(null, { offset: committed.get(key)?.offset ?? -1 })
  }
}

async function probeActive(
  { activeGroupId, topic, partitions }: OffsetResetPlan,
  tool: GroupTool,
  offset: number,
): Promise<void> {
  const group = await valueOrError(tool.admin.consumerGroups.describe(activeGroupId))
  if (group instanceof Error || group.state !== 'Stable' || tool.isGone()) return
  const offsets = partitions.map((partition) => ({ topic, partition, offset }))
  await commit(activeGroupId, offsets, { expects: 'refused' }, tool)
}

async function commit(
  group: string,
  offsets: Offsets,
  more: Partial<CommitOperation>,
  { admin, context, isGone }: GroupTool,
): Promise<boolean> {
  const common = { op: 'commit', group, member: context.process, generation: -1 } as const
  const ends = offsets.map((each) =>
    beginOperation(context, { ...common, ...each, ...more }, (error) => outcomeOf('commit', error)),
  )
  const result = await valueOrError(admin.groups.alterOffsets(group, offsets))
  if (isGone()) return false
  const error = result instanceof Error ? result : null
  for (const end of ends) end(error)
  return error === null
}

async function offsetsFor(
  admin: Admin,
  partitions: readonly TopicPartition[],
  target: Target,
  timestampMs: number,
): Promise<Offsets> {
  const at = async (time: number): Promise<ReadonlyMap<string, number>> => {
    const queries = partitions.map((each) => ({ ...each, timestampMs: time }))
    const results = await admin.listOffsets(queries)
    return new Map([...results].map(([key, { offset }]) => [key, offset]))
  }
  const first = await at(OffsetSpec.EARLIEST)
  const end = await at(OffsetSpec.LATEST)
  const since = target === 'time' ? await at(timestampMs) : end
  return partitions.map(({ topic, partition }) => {
    const key = topicPartitionKey(topic, partition)
    const from = first.get(key) ?? 0
    const to = end.get(key) ?? 0
    const found = since.get(key) ?? -1
    const offsets: Readonly<Record<Target, number>> = {
      earliest: from,
      latest: to,
      offset: Math.floor((from + to) / 2),
      // If no record is that recent, use the end offset.
      time: found < 0 ? to : found,
    }
    return { topic, partition, offset: offsets[target] }
  })
}

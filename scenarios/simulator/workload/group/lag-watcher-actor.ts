import { topicPartitionKey } from '../../../../src/base/topic-partition.ts'
import type { PartitionLag } from '../../../../src/client/index.ts'
import type { CommittedOperation } from '../../history/operation.ts'
import type { LagWatcherPlan } from '../../plan/workload-plan.ts'
import type { Actor } from '../../run/backend.ts'
import { GroupToolIncarnation, valueOrError, type GroupTool } from './group-tool.ts'
import { beginOperation } from '../outcome.ts'
import { WorkloadActor, type WorkloadContext } from '../workload-actor.ts'

/** Extra rounds after `stop`, because the members stop at the same time and commit once more. */
const FINAL_ROUNDS = 5

/** Polls a group's lag, like `consumer-groups --describe`. */
export function createLagWatcherActor(plan: LagWatcherPlan, context: WorkloadContext): Actor {
  const act = (tool: GroupTool): Promise<void> => poll(plan, tool)
  return new WorkloadActor(
    plan.name,
    context,
    (incarnation) => new GroupToolIncarnation(plan.everyMs, incarnation, act, FINAL_ROUNDS),
  )
}

async function poll(
  { groupId: group, topic, partitions }: LagWatcherPlan,
  { admin, context, isGone }: GroupTool,
): Promise<void> {
  const requested = partitions.map((partition) => {
    const operation: CommittedOperation = { op: 'committed', group, topic, partition }
    return { operation, end: beginOperation(context, operation, 'fail') }
  })
  const result = await valueOrError(admin.consumerGroups.lag(group))
  if (isGone()) return
  for (const { operation, end } of requested) {
    if (result instanceof Error) end(result)
    else end(null, seen(operation, result))
  }
}

function seen(
  operation: CommittedOperation,
  lags: ReadonlyMap<string, PartitionLag>,
): CommittedOperation {
  const found = lags.get(topicPartitionKey(operation.topic, operation.partition))
  if (found === undefined) return { ...operation, offset: -1 }
  const { committed, end, lag } = found
  return {
    ...operation,
    offset: committed?.offset ?? -1,
    ...(end === null ? {} : { end }),
    ...(lag === null ? {} : { lag }),
  }
}

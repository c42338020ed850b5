import { Holdings, type Holding } from '../history/holdings.ts'
import type { OwnershipOperation } from '../history/operation.ts'
import { actorOf } from '../history/process-name.ts'
import { plannedMember } from '../plan/group-members.ts'
import type { GroupPlan } from '../plan/workload-plan.ts'
import { commitsOf } from './commits.ts'
import type { CheckRecorder, HistoryRule } from './history-rule.ts'
import type { HistoryIndex } from './history-index.ts'

/**
 * A static member that returns within its session timeout keeps its assignment and generation. Of
 * two members with the same group.instance.id, the older one is fenced.
 */
export const staticMembers: HistoryRule = {
  invariant: 'static-membership',
  check(history, recorder) {
    const plans = [...history.planInfo.groups.values()].filter(({ isStatic }) => isStatic)
    if (plans.length === 0) return
    checkRestarts(history, recorder)
    for (const plan of plans) {
      if (plan.late?.takesOver === true) checkTakeovers(history, plan, recorder)
    }
  },
}

function checkRestarts(history: HistoryIndex, recorder: CheckRecorder): void {
  const processes = new Map<string, string>()
  const seenMs = lastSeen(history)
  for (const { operation, process, atMs } of history.ownerships) {
    const plan = history.planInfo.groupOf(process)
    if (plan === null || !plan.isStatic || plan.churnEveryMs > 0) continue
    const earlier = processes.get(actorOf(process)) ?? process
    processes.set(actorOf(process), process)
    if (earlier === process) continue
    const lastSeenMs = seenMs.get(earlier) ?? 0
    // The last heartbeat may have been up to a quarter of the session timeout earlier.
    const isInSession = atMs - lastSeenMs < plan.sessionTimeoutMs / 2
    const isQuiet = history.isQuietExcept(
      actorOf(process),
      lastSeenMs - plan.sessionTimeoutMs,
      atMs,
    )
    const before = isInSession && isQuiet ? holdingAt(history, plan, earlier, lastSeenMs) : null
    if (before === null) continue
    recorder.evaluated()
    const problem = differenceOf(before, operation)
    if (problem !== null)
      recorder.violated(atMs, `${process} returned within its session timeout, ${problem}`)
  }
}

/** Returns the member's holding if all members were in the same generation, otherwise null. */
function holdingAt(
  history: HistoryIndex,
  { groupId, members }: GroupPlan,
  process: string,
  atMs: number,
): Holding | null {
  const holdings = new Holdings()
  for (const entry of history.ownerships) {
    if (entry.atMs > atMs) break
    if (entry.operation.group === groupId) holdings.apply(entry.process, entry.operation)
  }
  const holding = holdings.of(process)
  const all = holdings.ofGroup(groupId)
  const isStable =
    all.length === members && all.every(({ generation }) => generation === holding?.generation)
  return isStable ? holding : null
}

function differenceOf(
  before: Holding,
  { generation, topic, partitions }: OwnershipOperation,
): string | null {
  if (generation !== before.generation) {
    return `but the group went from generation ${before.generation} to ${generation}`
  }
  const isSame =
    partitions.length === before.partitions.size &&
    partitions.every((partition) => before.partitions.has(`${topic}-${partition}`))
  return isSame
    ? null
    : `but has ${partitions.join(',')} instead of ${[...before.partitions].join()}`
}

/** Returns the time of each process's last successful operation. */
function lastSeen(history: HistoryIndex): ReadonlyMap<string, number> {
  const seenMs = new Map<string, number>()
  for (const { kind, process, atMs } of history.evidence.entries) {
    if (kind === 'ok') seenMs.set(process, atMs)
  }
  return seenMs
}

/** Once the newer member with an instance ID has its assignment, the older one cannot commit. */
function checkTakeovers(history: HistoryIndex, plan: GroupPlan, recorder: CheckRecorder): void {
  const takenAt = new Map<string, { readonly index: number; readonly by: string }>()
  for (const { operation, process, index } of history.ownerships) {
    if (history.planInfo.groupOf(process) !== plan || operation.op !== 'assigned') continue
    const { instanceId, joinAfterMs } = memberOf(plan, process)
    if (instanceId === null || joinAfterMs === 0 || takenAt.has(instanceId)) continue
    takenAt.set(instanceId, { index, by: process })
  }
  for (const { operation, process, invokedIndex, kind, atMs } of commitsOf(history)) {
    if (history.planInfo.groupOf(process) !== plan || operation.expects !== undefined) continue
    const { instanceId, joinAfterMs } = memberOf(plan, process)
    const taken = takenAt.get(instanceId ?? '')
    if (taken === undefined || joinAfterMs > 0 || invokedIndex < taken.index) continue
    recorder.evaluated()
    if (kind !== 'ok') continue
    recorder.violated(atMs, `${process} committed after ${taken.by} had taken over ${instanceId}`)
  }
}

function memberOf(plan: GroupPlan, process: string): ReturnType<typeof plannedMember> {
  return plannedMember(plan, Number(actorOf(process).slice(plan.name.length + 1)))
}

import type { GroupPlan } from '../plan/workload-plan.ts'
import type { CheckRecorder, HistoryRule } from './history-rule.ts'
import type { HistoryIndex } from './history-index.ts'
import type { Poll } from './indexed-operations.ts'
import type { PartitionHistory } from './partition-history.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'

/**
 * A group that commits after processing receives every record up to its furthest position at least
 * once; `reachedEnd` checks that position. A group that commits before processing records only
 * polls whose commit was acknowledged, and processes no record twice.
 */
export const groupDelivery: HistoryRule = {
  invariant: 'delivery-semantics',
  check(history, recorder) {
    if (!history.isDurable) return
    const polls = pollsByGroup(history)
    for (const [group, plan] of history.planInfo.groups) {
      if (!history.isLasting(plan.topic)) continue
      const groupPolls = polls.get(group) ?? []
      if (plan.commit === 'before-processing') checkAtMostOnce(plan, groupPolls, recorder)
      else checkAtLeastOnce(history, plan, groupPolls, recorder)
    }
  },
}

function pollsByGroup(history: HistoryIndex): ReadonlyMap<string, readonly Poll[]> {
  const polls = new Map<string, Poll[]>()
  for (const poll of history.polls) {
    if (poll.operation.purpose !== 'group' || poll.isRejected) continue
    const group = history.planInfo.groupOf(poll.process)
    if (group === null || group.topic !== poll.operation.topic) continue
    getOrInsert(polls, group.groupId, () => []).push(poll)
  }
  return polls
}

function checkAtLeastOnce(
  history: HistoryIndex,
  plan: GroupPlan,
  polls: readonly Poll[],
  recorder: CheckRecorder,
): void {
  const seen = new Map<number, Set<number>>()
  const reached = new Map<number, number>()
  for (const { operation } of polls) {
    const { partition, records = [] } = operation
    const offsets = getOrInsert(seen, partition, () => new Set())
    for (const { offset } of records) {
      offsets.add(offset)
      reached.set(partition, Math.max(offset, reached.get(partition) ?? -1))
    }
  }
  for (const [partition, offsets] of seen) {
    const log = history.partitions.get(`${plan.topic}-${partition}`)
    if (log === undefined) continue
    if (!history.hasFinalLog(log)) {
      recorder.unknown()
      continue
    }
    checkSeen(history, plan, { log, offsets, reached: reached.get(partition) ?? -1 }, recorder)
  }
}

function checkSeen(
  history: HistoryIndex,
  { groupId, topic }: GroupPlan,
  { log, offsets, reached }: { log: PartitionHistory; offsets: Set<number>; reached: number },
  recorder: CheckRecorder,
): void {
  if (history.planInfo.isCompacted(topic)) return
  const start = history.planInfo.mayExpire(topic) ? log.logStart : 0
  for (const [offset, { value }] of log.finalLog) {
    if (offset > reached || offset < start) continue
    recorder.evaluated()
    if (offsets.has(offset)) continue
    recorder.violated(
      log.polls.at(-1)?.atMs ?? 0,
      `${value} at offset ${offset} of ${log.name} was never delivered to ${groupId}, which reached offset ${reached}`,
    )
  }
}

function checkAtMostOnce(plan: GroupPlan, polls: readonly Poll[], recorder: CheckRecorder): void {
  const processed = new Map<string, string>()
  for (const { operation, process, atMs } of polls) {
    for (const { offset } of operation.records ?? []) {
      const record = `offset ${offset} of ${plan.topic}-${operation.partition}`
      const other = processed.get(record)
      processed.set(record, process)
      recorder.evaluated()
      if (other === undefined) continue
      recorder.violated(
        atMs,
        `${record} was processed by ${other} and again by ${process} of ${plan.groupId}`,
      )
    }
  }
}

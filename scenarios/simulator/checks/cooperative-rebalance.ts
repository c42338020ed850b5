import type { HistoryIndex } from './history-index.ts'
import type { HistoryRule } from './history-rule.ts'

/**
 * In a cooperative group (KIP-429), a partition that stays with its member is not revoked. A
 * partition that moves is revoked in one rebalance and assigned only in the next. Members that
 * leave or are evicted do not take part in that rebalance.
 */
export const cooperativeRebalance: HistoryRule = {
  invariant: 'cooperative-handover',
  check(history, recorder) {
    const owners = assignments(history)
    for (const { operation, process, atMs } of history.ownerships) {
      const { op, group, generation, isLeaving = false } = operation
      if (op !== 'revoked' || isLeaving || generation < 0) continue
      if (!isCooperative(history, group)) continue
      for (const partition of operation.partitions) {
        recorder.evaluated()
        const next = owners.get(`${group} ${generation + 1} ${partition}`)
        if (next === undefined) continue
        const name = `${operation.topic}-${partition}`
        recorder.violated(
          atMs,
          next === process
            ? `${process} revoked ${name} of ${group}, but was assigned it again in generation ${generation + 1}`
            : `${next} was assigned ${name} of ${group} in generation ${generation + 1}, the same rebalance that revoked it from ${process}`,
        )
      }
    }
  },
}

function isCooperative(history: HistoryIndex, group: string): boolean {
  const plan = history.planInfo.groups.get(group)
  return plan?.assignor === 'cooperative-sticky' && (plan.groupProtocol ?? 'classic') === 'classic'
}

/** Returns the owner by group, generation and partition. */
function assignments(history: HistoryIndex): ReadonlyMap<string, string> {
  const owners = new Map<string, string>()
  for (const { operation, process } of history.ownerships) {
    if (operation.op !== 'assigned') continue
    const { group, generation, partitions } = operation
    for (const partition of partitions) owners.set(`${group} ${generation} ${partition}`, process)
  }
  return owners
}

import type { HistoryIndex } from './history-index.ts'
import type { Send } from './indexed-operations.ts'
import type { HistoryRule } from './history-rule.ts'
import { isCommitted, type PartitionHistory } from './partition-history.ts'

/**
 * The newest acknowledged (and, if transactional, committed) record of each key is in the final log
 * at its offset, unless the log has a newer record of that key that may also be committed.
 */
export const compaction: HistoryRule = {
  invariant: 'compaction-keeps-latest',
  check(history, recorder) {
    if (!history.isDurable) return
    for (const partition of history.lastingPartitions()) {
      const { topic, finalLog } = partition
      if (!history.planInfo.isCompacted(topic) || history.planInfo.mayExpire(topic)) continue
      if (!history.hasFinalLog(partition)) {
        recorder.unknown()
        continue
      }
      const kept = newestKept(history, partition)
      for (const { operation, offset, endedMs } of newestAcked(history, partition)) {
        recorder.evaluated(1)
        if (finalLog.get(offset)?.value === operation.value) continue
        if ((kept.get(operation.key) ?? -1) > offset) continue
        recorder.violated(
          endedMs,
          `${operation.value} at offset ${offset} of ${partition.name} is the newest record of key ${operation.key} but was removed by compaction`,
        )
      }
    }
  },
}

function newestAcked(history: HistoryIndex, { sends }: PartitionHistory): Iterable<Send> {
  const newest = new Map<string | null, Send>()
  for (const send of sends) {
    if (!isCommitted(send) || !history.transactions.isCommitted(send)) continue
    const { key } = send.operation
    if (send.offset > (newest.get(key)?.offset ?? -1)) newest.set(key, send)
  }
  return newest.values()
}

/** An aborted record does not supersede older records of its key. */
function newestKept(
  history: HistoryIndex,
  { finalLog, sends }: PartitionHistory,
): ReadonlyMap<string | null, number> {
  const aborted = new Set<string>()
  for (const send of sends) {
    if (history.transactions.of(send)?.outcome === 'aborted') aborted.add(send.operation.value)
  }
  const newest = new Map<string | null, number>()
  for (const [offset, { key, value }] of finalLog) {
    if (!aborted.has(value)) newest.set(key, Math.max(offset, newest.get(key) ?? -1))
  }
  return newest
}

import type { CheckRecorder, HistoryRule } from './history-rule.ts'
import type { HistoryIndex } from './history-index.ts'
import type { Send } from './indexed-operations.ts'
import { isCommitted, type PartitionHistory } from './partition-history.ts'
import { ReadRanges } from './read-ranges.ts'

/**
 * A record acknowledged with acks=all is in the final log at its offset. Even without a final read,
 * every acknowledged record in a range that readers passed must have been read. acks=0 and acks=1
 * give no guarantee that a history can check.
 */
export const durability: HistoryRule = {
  invariant: 'acknowledged-writes-survive',
  check(history, recorder) {
    if (!history.isDurable) return
    for (const partition of history.lastingPartitions()) {
      const acked = expected(history, partition)
      recorder.evaluated(acked.length)
      if (acked.length === 0) continue
      // A read_committed consumer passes over aborted records without reading them.
      const shown = acked.filter((send) => history.transactions.isCommitted(send))
      checkRead(partition, shown, recorder)
      if (history.hasFinalLog(partition)) checkFinal(partition, acked, recorder)
      else recorder.unknown()
    }
  },
}

/** Returns the acknowledged sends that retention and compaction cannot have removed. */
function expected(history: HistoryIndex, partition: PartitionHistory): readonly Send[] {
  const { topic } = partition
  const start = history.planInfo.mayExpire(topic) ? partition.logStart : 0
  const acked = partition.sends.filter((send) => isCommitted(send) && send.offset >= start)
  if (!history.planInfo.isCompacted(topic)) return acked
  const newest = new Map<string | null, number>()
  for (const [offset, { key }] of partition.finalLog) {
    newest.set(key, Math.max(offset, newest.get(key) ?? -1))
  }
  // Compaction removes aborted records on its first pass.
  return acked.filter(
    (send) =>
      history.transactions.isCommitted(send) &&
      send.offset >= (newest.get(send.operation.key) ?? -1),
  )
}

function checkFinal(
  partition: PartitionHistory,
  acked: readonly Send[],
  recorder: CheckRecorder,
): void {
  for (const { operation, offset, endedMs } of acked) {
    const found = partition.finalLog.get(offset)
    if (found?.value === operation.value) continue
    const instead = found === undefined ? 'is missing' : `was replaced by ${found.value}`
    recorder.violated(
      endedMs,
      `${operation.value} was acknowledged at offset ${offset} of ${partition.name} but ${instead}`,
    )
  }
}

function checkRead(
  partition: PartitionHistory,
  acked: readonly Send[],
  recorder: CheckRecorder,
): void {
  const ranges = new ReadRanges(partition.polls)
  for (const { operation, offset, endedMs } of acked) {
    if (!ranges.includes(offset) || ranges.wasRead(offset)) continue
    recorder.violated(
      endedMs,
      `${operation.value} was acknowledged at offset ${offset} of ${partition.name}; readers passed that offset without receiving it`,
    )
  }
}

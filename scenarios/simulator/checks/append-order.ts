import type { CheckRecorder, HistoryRule } from './history-rule.ts'
import type { Send } from './indexed-operations.ts'
import { isCommitted, type PartitionHistory } from './partition-history.ts'

/**
 * Two acknowledged records never share an offset, and a read of that offset returns the record. An
 * offset acknowledged with acks=1 may be reused after a failover.
 */
export const offsetAssignment: HistoryRule = {
  invariant: 'offsets-increase',
  check(history, recorder) {
    if (!history.isDurable) return
    for (const partition of history.lastingPartitions()) checkOffsets(partition, recorder)
  },
}

/**
 * A record sent after another was acknowledged has a higher offset in the partition. A send with an
 * unknown outcome is checked at its offset in the final read, because all of its attempts began
 * after its invocation.
 */
export const realTimeOrder: HistoryRule = {
  invariant: 'real-time-order',
  check(history, recorder) {
    if (!history.isDurable) return
    for (const partition of history.lastingPartitions()) checkOrder(partition, recorder)
  },
}

function checkOffsets(partition: PartitionHistory, recorder: CheckRecorder): void {
  const acked = new Map<number, Send>()
  for (const send of partition.sends) {
    if (!isCommitted(send)) continue
    recorder.evaluated()
    const { value } = send.operation
    const other = acked.get(send.offset)
    acked.set(send.offset, send)
    if (other === undefined || other.operation.value === value) continue
    recorder.violated(
      send.endedMs,
      `${value} and ${other.operation.value} were both acknowledged at offset ${send.offset} of ${partition.name}`,
    )
  }
  for (const { operation, atMs } of partition.polls) {
    for (const { offset, value } of operation.records ?? []) {
      const send = acked.get(offset)
      if (send === undefined) continue
      recorder.evaluated()
      if (send.operation.value === value) continue
      recorder.violated(
        atMs,
        `${send.operation.value} was acknowledged at offset ${offset} of ${partition.name}, but ${value} was read there`,
      )
    }
  }
}

function checkOrder(partition: PartitionHistory, recorder: CheckRecorder): void {
  const acked = partition.sends.filter(isCommitted).sort((a, b) => a.endedIndex - b.endedIndex)
  let next = 0
  let last: Send | undefined
  for (const send of partition.sends) {
    for (; next < acked.length; next += 1) {
      const earlier = acked[next]
      if (earlier === undefined || earlier.endedIndex > send.invokedIndex) break
      if (last === undefined || earlier.offset > last.offset) last = earlier
    }
    if (last === undefined || send.operation.expects !== undefined) continue
    const offset = isCommitted(send)
      ? send.offset
      : partition.finalOffsets.get(send.operation.value)
    if (offset === undefined) continue
    recorder.evaluated()
    if (offset > last.offset) continue
    const { value } = send.operation
    recorder.violated(
      send.endedMs,
      `${value} was sent after ${last.operation.value} was acknowledged at offset ${last.offset} of ${partition.name}, but is at offset ${offset}`,
    )
  }
}

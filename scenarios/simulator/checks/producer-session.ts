import type { SendOperation } from '../history/operation.ts'
import type { CheckRecorder, HistoryRule } from './history-rule.ts'
import type { HistoryIndex } from './history-index.ts'
import type { Send } from './indexed-operations.ts'
import { isCommitted, type PartitionHistory } from './partition-history.ts'

/**
 * A value sent in one producer session is in the log once, and no two producers get the same
 * producer ID. Nothing is guaranteed across sessions. Clients that hide their sessions, such as
 * kafkajs, are excluded because they may send one value in two sessions or to two leaders.
 */
export const noDuplicates: HistoryRule = {
  invariant: 'no-duplicates',
  check(history, recorder) {
    if (history.evidence.budget.holdsQuorum) checkOwners(history, recorder)
    for (const partition of history.lastingPartitions()) {
      checkOnce(history, partition, recorder)
      const isSent = partition.sends.some(({ operation }) => hasKnownSession(operation))
      if (isSent && !history.hasFinalLog(partition)) recorder.unknown()
    }
  },
}

/** A sequence gap is rejected and not appended; a duplicate is not reported as a gap. */
export const noGaps: HistoryRule = {
  invariant: 'sequence-gaps-rejected',
  check(history, recorder) {
    if (!history.isDurable) return
    checkProbes(history, 'gap', 'a sequence far beyond the next one', recorder)
    for (const { kind, operation, endedMs } of history.sends) {
      if (operation.expects !== 'duplicate' || !history.isLasting(operation.topic)) continue
      if (kind === 'info') continue
      recorder.evaluated()
      if (kind === 'ok' || operation.error !== 'OUT_OF_ORDER_SEQUENCE_NUMBER') continue
      const { value, topic, partition } = operation
      recorder.violated(
        endedMs,
        `a retry of ${value} to ${topic}-${partition} was rejected as out of order`,
      )
    }
  },
}

/** A batch with an older producer epoch is rejected and not appended. */
export const epochFencing: HistoryRule = {
  invariant: 'old-producer-epoch-rejected',
  check(history, recorder) {
    if (history.isDurable) checkProbes(history, 'fenced', 'an older producer epoch', recorder)
  },
}

/** The records of a producer session are in the log in send order. */
export const sessionOrder: HistoryRule = {
  invariant: 'producer-order',
  check(history, recorder) {
    if (!history.isDurable) return
    for (const partition of history.lastingPartitions()) {
      checkSessions(history, partition, recorder)
    }
  },
}

function hasKnownSession({ idempotent, producerId }: SendOperation): boolean {
  return idempotent && producerId >= 0
}

function checkOwners(history: HistoryIndex, recorder: CheckRecorder): void {
  const owners = new Map<number, string>()
  for (const { operation, process, invokedMs } of history.sends) {
    // A new owner of a transactional ID inherits its producer ID, with the next epoch.
    if (!hasKnownSession(operation) || operation.transaction !== undefined) continue
    const { producerId } = operation
    const owner = owners.get(producerId)
    if (owner === undefined) owners.set(producerId, process)
    else if (owner !== process) {
      recorder.violated(
        invokedMs,
        `${owner} and ${process} were both assigned producer id ${producerId}`,
      )
    }
  }
}

/** If data may be lost, only the final read counts: a lost record may be appended again. */
function checkOnce(
  history: HistoryIndex,
  partition: PartitionHistory,
  recorder: CheckRecorder,
): void {
  const places = new Map<string, number>()
  for (const { operation, atMs } of partition.polls) {
    if (!history.isDurable && operation.purpose !== 'final') continue
    for (const { offset, value } of operation.records ?? []) {
      const sent = history.sendOf.get(value)?.operation
      if (sent === undefined || !hasKnownSession(sent)) continue
      const known = places.get(value)
      places.set(value, offset)
      recorder.evaluated()
      if (known === undefined || known === offset) continue
      recorder.violated(
        atMs,
        `${value} is in the log twice, at ${known} and at ${offset} of ${partition.name}`,
      )
    }
  }
}

function checkProbes(
  history: HistoryIndex,
  expects: 'gap' | 'fenced',
  what: string,
  recorder: CheckRecorder,
): void {
  const probes = new Map<string, Send>()
  for (const send of history.sends) {
    const { operation, kind, endedMs, offset } = send
    if (operation.expects !== expects || !history.isLasting(operation.topic)) continue
    const { value, topic, partition } = operation
    probes.set(value, send)
    recorder.evaluated()
    if (kind !== 'ok') continue
    recorder.violated(
      endedMs,
      `${value} was sent to ${topic}-${partition} with ${what} and acknowledged at offset ${offset}`,
    )
  }
  if (probes.size === 0) return
  for (const { operation, atMs } of history.polls) {
    for (const { offset, value } of operation.records ?? []) {
      if (!probes.has(value)) continue
      const { topic, partition } = operation
      recorder.violated(
        atMs,
        `${value} was sent with ${what} and read at offset ${offset} of ${topic}-${partition}`,
      )
    }
  }
}

function checkSessions(
  history: HistoryIndex,
  partition: PartitionHistory,
  recorder: CheckRecorder,
): void {
  const isRead = history.hasFinalLog(partition)
  const last = new Map<string, { readonly value: string; readonly offset: number }>()
  for (const send of partition.sends) {
    const { expects, producerId, producerEpoch, value } = send.operation
    if (!hasKnownSession(send.operation) || expects !== undefined) continue
    const acked = isCommitted(send) ? send.offset : undefined
    const offset = partition.finalOffsets.get(value) ?? acked
    if (offset === undefined) continue
    const session = `${producerId}:${producerEpoch}`
    const before = last.get(session)
    if (!isRead) recorder.unknown()
    if (before === undefined || offset > before.offset) last.set(session, { value, offset })
    if (before === undefined) continue
    recorder.evaluated()
    if (offset > before.offset) continue
    recorder.violated(
      send.invokedMs,
      `${value} was sent after ${before.value} in the same session but is at offset ${offset} of ${partition.name}, not after ${before.offset}`,
    )
  }
}

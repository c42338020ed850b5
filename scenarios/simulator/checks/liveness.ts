import type { HistoryIndex } from './history-index.ts'
import type { HistoryRule } from './history-rule.ts'
import type { PartitionHistory } from './partition-history.ts'
import { actorOf } from '../history/process-name.ts'

/** After healing and shutdown, every operation of a live client has completed. */
export const requestsComplete: HistoryRule = {
  invariant: 'requests-complete',
  check(history, recorder) {
    if (!history.evidence.isFinalReadComplete) return recorder.unknown()
    recorder.evaluated(history.sends.length)
    const lastProcesses = lastProcessesOf(history.evidence.entries.map(({ process }) => process))
    for (const { process, operation, atMs } of history.pending) {
      if (lastProcesses.get(actorOf(process)) !== process) continue
      recorder.violated(atMs, `${operation.op} of ${process} never completed`)
    }
  },
}

/** After healing, every group and the last incarnation of every reader has reached the log end. */
export const reachedEnd: HistoryRule = {
  invariant: 'consumers-catch-up',
  check(history, recorder) {
    if (!history.isDurable) return
    if (!history.evidence.isFinalReadComplete) return recorder.unknown()
    const { planInfo } = history
    const reached = furthest(history)
    const check = (
      who: string,
      topic: string,
      partition: number,
      isCommittedOnly: boolean,
    ): void => {
      const log = history.partitions.get(`${topic}-${partition}`)
      if (log === undefined || !history.isLasting(topic)) return
      const end = workloadEnd(history, log, isCommittedOnly)
      if (end === 0) return
      recorder.evaluated()
      const next = reached.get(`${who} ${log.name}`) ?? 0
      if (next >= end) return
      recorder.violated(
        log.polls.at(-1)?.atMs ?? 0,
        `${who} only reached offset ${next} of ${log.name}, which ends at ${end}`,
      )
    }
    for (const { name, topic, partitions, isolation } of planInfo.readers) {
      const isCommittedOnly = isolation === 'read_committed'
      for (const partition of partitions) check(`reader ${name}`, topic, partition, isCommittedOnly)
    }
    for (const { groupId, topic, poison } of planInfo.groups.values()) {
      if (poison === 'block') continue
      for (let at = 0; at < planInfo.partitionsOf(topic); at += 1) {
        check(`group ${groupId}`, topic, at, false)
      }
    }
  },
}

/** Returns the offset after the last workload record; the harness sends more once readers stop. */
function workloadEnd(
  history: HistoryIndex,
  { topic, finalLog, committedOffsets, hasCommittedRead }: PartitionHistory,
  isCommittedOnly: boolean,
): number {
  const isForeign = history.planInfo.foreignTopics.has(topic)
  let end = 0
  for (const [offset, { value }] of finalLog) {
    if (isCommittedOnly && hasCommittedRead && !committedOffsets.has(offset)) continue
    const sender = history.sendOf.get(value)?.process
    const counts = sender === undefined ? isForeign : history.planInfo.isWorkload(sender)
    if (counts) end = Math.max(end, offset + 1)
  }
  return end
}

/** Returns the position of each group and each reader's last incarnation, by partition. */
function furthest(history: HistoryIndex): ReadonlyMap<string, number> {
  const lastProcesses = lastProcessesOf(history.polls.map(({ process }) => process))
  const reached = new Map<string, number>()
  for (const { operation, process, isRejected } of history.polls) {
    const { topic, partition, purpose, position, records = [] } = operation
    if (isRejected || purpose === 'final') continue
    const actor = actorOf(process)
    if (purpose === 'reader' && lastProcesses.get(actor) !== process) continue
    const group = purpose === 'group' ? history.planInfo.groupOf(process)?.groupId : undefined
    const who = group === undefined ? `reader ${actor}` : `group ${group}`
    const key = `${who} ${topic}-${partition}`
    const next = Math.max((records.at(-1)?.offset ?? -1) + 1, position, operation.nextOffset ?? 0)
    reached.set(key, Math.max(next, reached.get(key) ?? 0))
  }
  return reached
}

/** The newest process of each actor. */
function lastProcessesOf(processes: readonly string[]): ReadonlyMap<string, string> {
  const last = new Map<string, string>()
  for (const process of processes) last.set(actorOf(process), process)
  return last
}

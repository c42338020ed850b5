import { Holdings } from '../history/holdings.ts'
import { commitsOf } from './commits.ts'
import type { Finding } from './finding.ts'
import type { HistoryIndex } from './history-index.ts'
import { NEVER } from './never.ts'

/** A partition that a member still had when another was given it. */
interface Doubt {
  readonly process: string
  readonly next: string
  readonly name: string
  /** Places in the history: where the other was given it, and where the first let go or learned that it was out. */
  readonly fromIndex: number
  untilIndex: number
}

/**
 * G1 under KIP-848: a member is given a partition when its owner has let go of it, or was fenced. An owner that does not
 * know yet that it was fenced still has it, which is legal; but then nothing that it sends from then on is accepted.
 */
export function checkReleasedFirst(history: HistoryIndex, finding: Finding): void {
  const doubts = doubtsOf(history, finding)
  if (doubts.length === 0) return
  for (const { operation, process, invokedIndex, kind, atMs } of commitsOf(history)) {
    if (kind !== 'ok' || operation.isMemberEpoch !== true) continue
    const name = `${operation.topic}-${operation.partition}`
    const doubt = doubts.find(
      (each) =>
        each.process === process &&
        each.name === name &&
        each.fromIndex < invokedIndex &&
        invokedIndex < each.untilIndex,
    )
    if (doubt === undefined) continue
    finding.violated(
      atMs,
      `${process} still owned ${name} in ${operation.group} when ${doubt.next} was given it, and could commit`,
    )
  }
}

function doubtsOf(history: HistoryIndex, finding: Finding): readonly Doubt[] {
  const holdings = new Holdings()
  const doubts: Doubt[] = []
  for (const { operation, process, index } of history.ownerships) {
    if (operation.isMemberEpoch !== true) continue
    const before = holdings.of(process)?.partitions
    const { partitions } = holdings.apply(process, operation)
    for (const doubt of doubts) {
      const isOver = doubt.process === process && !partitions.has(doubt.name)
      if (isOver) doubt.untilIndex = Math.min(doubt.untilIndex, index)
    }
    if (operation.op !== 'assigned') continue
    for (const name of partitions) {
      if (before?.has(name) === true) continue
      finding.look()
      for (const other of holdings.ofGroup(operation.group)) {
        if (other.process === process || !other.partitions.has(name)) continue
        const doubt = { process: other.process, next: process, name, fromIndex: index }
        doubts.push({ ...doubt, untilIndex: NEVER })
      }
    }
  }
  return doubts
}

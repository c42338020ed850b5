import { Holdings } from '../history/holdings.ts'
import { commitsOf } from './commits.ts'
import type { Finding } from './finding.ts'
import type { HistoryIndex } from './history-index.ts'
import { NEVER } from './indexed-operations.ts'

/** A partition that one member still held when it was assigned to another. */
interface Doubt {
  readonly process: string
  readonly next: string
  readonly name: string
  /** History indexes of the new assignment and of the old owner's revocation or loss. */
  readonly fromIndex: number
  untilIndex: number
}

/**
 * Under KIP-848, a partition is reassigned only after its owner has revoked it or been fenced. A
 * fenced owner may not know yet, which is allowed as long as none of its later commits succeed.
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
      `${process} still owned ${name} in ${operation.group} when ${doubt.next} was assigned it, and its commit was accepted`,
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

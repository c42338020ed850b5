import { Holdings } from '../history/holdings.ts'
import { commitsOf } from './commits.ts'
import type { CheckRecorder } from './history-rule.ts'
import type { HistoryIndex } from './history-index.ts'
import { NEVER } from './indexed-operations.ts'

/** A partition that one member still held when it was assigned to another. */
interface Overlap {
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
export function checkReleasedFirst(history: HistoryIndex, recorder: CheckRecorder): void {
  const overlaps = findOverlaps(history, recorder)
  if (overlaps.length === 0) return
  for (const { operation, process, invokedIndex, kind, atMs } of commitsOf(history)) {
    if (kind !== 'ok' || operation.isMemberEpoch !== true) continue
    const name = `${operation.topic}-${operation.partition}`
    const overlap = overlaps.find(
      (each) =>
        each.process === process &&
        each.name === name &&
        each.fromIndex < invokedIndex &&
        invokedIndex < each.untilIndex,
    )
    if (overlap === undefined) continue
    recorder.violated(
      atMs,
      `${process} still owned ${name} in ${operation.group} when ${overlap.next} was assigned it, and its commit was accepted`,
    )
  }
}

function findOverlaps(history: HistoryIndex, recorder: CheckRecorder): readonly Overlap[] {
  const holdings = new Holdings()
  const overlaps: Overlap[] = []
  for (const { operation, process, index } of history.ownerships) {
    if (operation.isMemberEpoch !== true) continue
    const before = holdings.of(process)?.partitions
    const { partitions } = holdings.apply(process, operation)
    for (const overlap of overlaps) {
      const isOver = overlap.process === process && !partitions.has(overlap.name)
      if (isOver) overlap.untilIndex = Math.min(overlap.untilIndex, index)
    }
    if (operation.op !== 'assigned') continue
    for (const name of partitions) {
      if (before?.has(name) === true) continue
      recorder.evaluated()
      for (const other of holdings.ofGroup(operation.group)) {
        if (other.process === process || !other.partitions.has(name)) continue
        const overlap = { process: other.process, next: process, name, fromIndex: index }
        overlaps.push({ ...overlap, untilIndex: NEVER })
      }
    }
  }
  return overlaps
}

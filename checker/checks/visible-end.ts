import type { Finding } from './finding.ts'
import type { HistoryRule } from './history-rule.ts'
import type { HistoryIndex } from './history-index.ts'
import { Greatest } from './greatest.ts'

/**
 * The latest offset returned by ListOffsets never decreases in real time, and a reader that only
 * moves forward never gets OFFSET_OUT_OF_RANGE unless records were deleted. A zombie leader
 * responds from stale state, as in Apache Kafka, except to a client that sends the newer leader
 * epoch. Responses to different clients are therefore compared only when there are no zombies.
 */
export const visibleEnd: HistoryRule = {
  invariant: 'R11',
  judge(history, finding) {
    if (!history.isDurable) return
    checkLatest(history, finding)
    checkRanges(history, finding)
  },
}

function checkLatest(history: HistoryIndex, finding: Finding): void {
  const bySource = new Map<string, Greatest>()
  const floors = new Map<number, number>()
  const seenBy = (key: string): Greatest => {
    const seen = bySource.get(key) ?? new Greatest()
    bySource.set(key, seen)
    return seen
  }
  for (const { operation, process, kind, index, of, atMs } of history.others) {
    if (operation.op !== 'list-offsets' || operation.which !== 'latest') continue
    if (!history.isLasting(operation.topic)) continue
    const name = `${operation.topic}-${operation.partition}`
    const own = seenBy(`${process} ${name}`)
    const all = seenBy(name)
    const greatest = history.seesNoZombies(atMs) ? all.value : own.value
    if (kind === 'invoke') floors.set(index, greatest)
    if (kind !== 'ok' || operation.offset === undefined) continue
    const floor = floors.get(of) ?? greatest
    floors.delete(of)
    own.raise(operation.offset)
    all.raise(operation.offset)
    if (floor < 0) continue
    finding.look()
    if (operation.offset >= floor) continue
    finding.violated(
      atMs,
      `the latest offset of ${name} was ${floor} and later ${operation.offset}`,
    )
  }
}

function checkRanges(history: HistoryIndex, finding: Finding): void {
  for (const partition of history.lastingPartitions()) {
    if (history.facts.mayExpire(partition.topic)) continue
    for (const { operation, isRefused, atMs } of partition.polls) {
      // A group member starts at the committed offset, not at a position that it has reached.
      if (operation.isFirst && operation.purpose === 'group') continue
      finding.look()
      if (!isRefused || operation.error !== 'OFFSET_OUT_OF_RANGE') continue
      finding.violated(
        atMs,
        `position ${operation.position} of ${partition.name} was rejected as out of range, although nothing was deleted`,
      )
    }
  }
}

import type { CheckRecorder, HistoryRule } from './history-rule.ts'
import type { HistoryIndex } from './history-index.ts'
import { RunningMax } from './running-max.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'

/**
 * The latest offset returned by ListOffsets never decreases in real time, and a reader that only
 * moves forward never gets OFFSET_OUT_OF_RANGE unless records were deleted. A zombie leader
 * responds from stale state, as in Apache Kafka, except to a client that sends the newer leader
 * epoch. Responses to different clients are therefore compared only when there are no zombies.
 */
export const visibleEnd: HistoryRule = {
  invariant: 'high-watermark-monotonic',
  check(history, recorder) {
    if (!history.isDurable) return
    checkLatest(history, recorder)
    checkRanges(history, recorder)
  },
}

function checkLatest(history: HistoryIndex, recorder: CheckRecorder): void {
  const bySource = new Map<string, RunningMax>()
  const floors = new Map<number, number>()
  const seenBy = (key: string): RunningMax => getOrInsert(bySource, key, () => new RunningMax())
  for (const { operation, process, kind, index, of, atMs } of history.offsetOperations) {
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
    recorder.evaluated()
    if (operation.offset >= floor) continue
    recorder.violated(
      atMs,
      `the latest offset of ${name} was ${floor} and later ${operation.offset}`,
    )
  }
}

function checkRanges(history: HistoryIndex, recorder: CheckRecorder): void {
  for (const partition of history.lastingPartitions()) {
    if (history.planInfo.mayExpire(partition.topic)) continue
    for (const { operation, isRejected, atMs } of partition.polls) {
      // A group member starts at the committed offset, not at a position that it has reached.
      if (operation.isFirst && operation.purpose === 'group') continue
      recorder.evaluated()
      if (!isRejected || operation.error !== 'OFFSET_OUT_OF_RANGE') continue
      recorder.violated(
        atMs,
        `position ${operation.position} of ${partition.name} was rejected as out of range, although nothing was deleted`,
      )
    }
  }
}

import type { CopierPlan } from '../plan/workload-plan.ts'
import type { CheckRecorder, HistoryRule } from './history-rule.ts'
import type { HistoryIndex } from './history-index.ts'
import type { PartitionHistory } from './partition-history.ts'
import type { OffsetInTransaction } from './transaction-index.ts'

/**
 * The offsets and records of a transaction commit together. OffsetFetch never returns the offset of
 * an uncommitted transaction or one older than the last committed, and every committed input record
 * is copied once and in order. A zombie group coordinator may return a stale offset, as in Apache
 * Kafka, so the resulting duplicates are tolerated.
 */
export const exactlyOnce: HistoryRule = {
  invariant: 'exactly-once-processing',
  check(history, recorder) {
    if (!history.isDurable) return
    for (const copier of history.planInfo.copiers) {
      const { topic, into } = copier
      if (!history.keepsAllRecords(topic) || !history.keepsAllRecords(into)) continue
      const misled = checkFetchedOffsets(history, copier, recorder)
      for (const partition of copier.partitions) {
        if (!misled.has(partition)) checkCopies(history, copier, partition, recorder)
      }
    }
  },
}

/** Returns the partitions for which a zombie coordinator gave the copier a stale offset. */
function checkFetchedOffsets(
  history: HistoryIndex,
  { groupId, topic }: CopierPlan,
  recorder: CheckRecorder,
): ReadonlySet<number> {
  const misled = new Set<number>()
  const written = [...history.transactions.byName.values()].flatMap(({ offsets }) =>
    offsets.filter(({ operation }) => operation.group === groupId && operation.topic === topic),
  )
  for (const { operation, kind, of, index, atMs } of history.offsetOperations) {
    if (operation.op !== 'committed' || operation.group !== groupId || kind !== 'ok') continue
    const { partition, offset = -1 } = operation
    const own = written.filter((each) => each.operation.partition === partition)
    recorder.evaluated()
    const where = `the committed offset of ${groupId} for ${topic}-${partition}`
    if (offset >= 0 && !own.some((each) => mayBeSeen(each, offset, index))) {
      recorder.violated(atMs, `${where} is ${offset}, which no committed transaction contains`)
    }
    const newest = Math.max(-1, ...own.filter((each) => isCommittedBefore(each, of)).map(offsetOf))
    if (offset >= newest) continue
    if (!history.seesNoZombies(atMs)) misled.add(partition)
    else recorder.violated(atMs, `${where} is ${offset}, after ${newest} was committed`)
  }
  return misled
}

function offsetOf({ operation }: OffsetInTransaction): number {
  return operation.offset
}

function mayBeSeen({ operation, transaction }: OffsetInTransaction, offset: number, at: number) {
  const { outcome, commitRequestedIndex } = transaction
  return operation.offset === offset && outcome !== 'aborted' && commitRequestedIndex < at
}

/** Whether the commit was acknowledged before the OffsetFetch was invoked. */
function isCommittedBefore({ transaction }: OffsetInTransaction, index: number): boolean {
  return transaction.outcome === 'committed' && transaction.endedIndex < index
}

function checkCopies(
  history: HistoryIndex,
  { topic, into }: CopierPlan,
  partition: number,
  recorder: CheckRecorder,
): void {
  const source = history.partitions.get(`${topic}-${partition}`)
  if (source === undefined) return
  const isRead = history.evidence.isFinalReadComplete && source.hasCommittedRead
  if (!isRead) return recorder.unknown()
  const copies = copiesOf(history, into, `${source.name}@`)
  const last = source.polls.at(-1)?.atMs ?? 0
  let before = -1
  const seen = new Set<number>()
  for (const offset of copies) {
    recorder.evaluated()
    const what = `the record at ${offset} of ${source.name}`
    if (seen.has(offset)) recorder.violated(last, `${what} is in ${into} twice`)
    else if (offset < before)
      recorder.violated(last, `${what} was copied after the record at ${before}`)
    seen.add(offset)
    before = offset
  }
  for (const [offset, { value }] of committedLog(source)) {
    const sender = history.sendOf.get(value)?.process
    if (sender === undefined || !history.planInfo.isWorkload(sender) || seen.has(offset)) continue
    recorder.violated(last, `${value} at ${offset} of ${source.name} is not in ${into}`)
  }
}

/** Returns the source offsets of the copies, in the order of the copies. */
function copiesOf(history: HistoryIndex, into: string, prefix: string): readonly number[] {
  const offsets: number[] = []
  for (const partition of history.partitions.values()) {
    if (partition.topic !== into) continue
    for (const [, { value }] of committedLog(partition)) {
      const place = history.sendOf.get(value)?.operation.copyOf
      if (place?.startsWith(prefix) === true) offsets.push(Number(place.slice(prefix.length)))
    }
  }
  return offsets
}

function committedLog({ finalLog, committedOffsets }: PartitionHistory) {
  return [...finalLog].filter(([offset]) => committedOffsets.has(offset)).sort(([a], [b]) => a - b)
}

import type { HistoryEntry } from '../history/history.ts'
import type { PollOperation } from '../history/operation.ts'
import { indexAt, type Batch } from './batch.ts'
import type { PartitionModel, ReplicaModel, ReplicaObserver } from './partition-model.ts'
import { PartitionTransactions } from './partition-transactions.ts'
import type { ReplicaWatch } from './replica-watch.ts'
import type { StateCheck } from './state-check.ts'

/**
 * Checks each partition's transactions against its committed log:
 * - No record follows a marker of a later epoch, and no marker is older than its transaction.
 * - The last stable offset is the start of the first open transaction or the high watermark, and
 *   never decreases within a leader epoch.
 * - The aborted transaction index matches the log.
 * - A read_committed consumer receives no record of an open or aborted transaction.
 */
export class PartitionDecisionsCheck implements StateCheck, ReplicaObserver {
  readonly #watch: ReplicaWatch
  readonly #transactions = new Map<PartitionModel, PartitionTransactions>()
  readonly #stable = new Map<ReplicaModel, { readonly epoch: number; readonly offset: number }>()
  /** The number of finished transactions at each replica's last comparison. */
  readonly #compared = new Map<ReplicaModel, number>()

  constructor(watch: ReplicaWatch) {
    this.#watch = watch
    watch.observe(this)
  }

  onCommitted(model: PartitionModel, fromIndex: number): void {
    if (model.isUnclean || !this.#watch.state.budget.holdsDurability) return
    let known = this.#transactions.get(model)
    for (let index = fromIndex; index < model.committed.length; index += 1) {
      const batch = model.committed[index]
      if (batch === undefined || (known === undefined && !batch.isTransactional)) continue
      if (known === undefined) this.#transactions.set(model, (known = new PartitionTransactions()))
      if (batch.isTransactional) this.#checkBatch(model, known, batch)
      known.take(batch)
    }
    if (known !== undefined) this.#checkStable(model, known)
  }

  onHistory({ kind, operation }: HistoryEntry): void {
    if (kind !== 'ok' || operation.op !== 'poll' || operation.isolation !== 'read_committed') return
    const models = this.#watch.modelsByKey.get(`${operation.topic}-${operation.partition}`) ?? []
    const [model] = models
    const known = model === undefined ? undefined : this.#transactions.get(model)
    if (model !== undefined && models.length === 1 && known !== undefined) {
      this.#checkPoll(operation, model, known)
    }
  }

  atBarrier(): void {
    this.#compareLists()
  }

  atEnd(): void {
    this.#compareLists()
  }

  #checkBatch(model: PartitionModel, known: PartitionTransactions, batch: Batch): void {
    const { producerId, producerEpoch: epoch, base, isControl } = batch
    const { report } = this.#watch
    report.evaluated('transactions-isolated')
    const where = `${model.key} at ${base}`
    const marked = known.markers.get(producerId) ?? -1
    if (!isControl && epoch < marked) {
      const late = `a record of producer ${producerId} in epoch ${epoch}`
      report.violated(
        'transactions-isolated',
        `${where}: ${late} after the marker of epoch ${marked}`,
      )
    }
    const open = known.open.get(producerId)
    if (open === undefined || epoch >= open.epoch) return
    const what = isControl ? 'a marker' : 'a record'
    report.violated(
      'transactions-isolated',
      `${where}: ${what} of epoch ${epoch} in a transaction of epoch ${open.epoch} of producer ${producerId}`,
    )
  }

  #checkStable(model: PartitionModel, known: PartitionTransactions): void {
    for (const replica of this.#watch.liveReplicas(model)) {
      if (!replica.partition.isLeader) continue
      const { log, leaderEpoch: epoch } = replica.partition
      if (log.highWatermark !== known.endOffset) continue
      const { report } = this.#watch
      const due = Math.max(known.stableOffset, log.logStartOffset)
      const own = log.lastStableOffset
      report.evaluated('last-stable-offset-correct')
      if (own !== due) {
        report.violated(
          'last-stable-offset-correct',
          `${replica.name} has the last stable offset ${own}, expected ${due}`,
        )
      }
      const before = this.#stable.get(replica)
      if (before?.epoch === epoch && own < before.offset) {
        const went = `went from ${before.offset} back to ${own}`
        report.violated(
          'last-stable-offset-correct',
          `the last stable offset of ${replica.name} ${went} in epoch ${epoch}`,
        )
      }
      this.#stable.set(replica, { epoch, offset: own })
    }
  }

  /** Queries the aborted transactions from the offsets at which the result changes. */
  #compareLists(): void {
    for (const [model, known] of this.#transactions) {
      for (const replica of this.#watch.liveReplicas(model)) {
        if (this.#compared.get(replica) === known.ended.length) continue
        this.#compared.set(replica, known.ended.length)
        const newest = known.abortedIn(0, Infinity).slice(-3)
        const places = newest.flatMap(({ firstOffset, lastOffset }) => [firstOffset, lastOffset])
        for (const from of new Set([0, ...places])) this.#compareList(replica, known, from)
      }
    }
  }

  #compareList(replica: ReplicaModel, known: PartitionTransactions, wanted: number): void {
    const { log } = replica.partition
    const from = Math.max(wanted, log.logStartOffset, replica.model.compactedTo)
    // Consumers cannot read above the replica's high watermark.
    const to = Math.min(log.highWatermark, known.endOffset)
    if (from >= to) return
    const { report, state } = this.#watch
    report.evaluated('aborted-index-matches-log')
    const words = (transaction: ListedTransaction): readonly string[] => {
      const firstOffset = firstMet(replica.model, transaction, from)
      if (firstOffset === null || transaction.lastOffset >= to) return []
      return [wordsOf({ ...transaction, firstOffset })]
    }
    const listed = state.withoutDiskFaults(replica.nodeId, () => log.abortedTransactions(from, to))
    const own = listed.flatMap(words).join(', ')
    const due = known.abortedIn(from, to).flatMap(words).join(', ')
    if (own === due) return
    const range = `for [${from}, ${to})`
    report.violated(
      'aborted-index-matches-log',
      `${replica.name} lists aborted transactions [${own}] ${range}, expected [${due}]`,
    )
  }

  #checkPoll(
    { records = [], topic, partition, highWatermark = 0 }: PollOperation,
    { committed }: PartitionModel,
    known: PartitionTransactions,
  ): void {
    if (records.length === 0) return
    const { report } = this.#watch
    report.evaluated('reads-are-stable')
    let index = indexAt(committed, records[0]?.offset ?? 0)
    for (const { offset, value } of records) {
      while ((committed[index]?.end ?? Infinity) <= offset) index += 1
      const batch = committed[index]
      if (batch === undefined || !batch.isTransactional || batch.base > offset) continue
      const ending = known.endingAt(batch.producerId, offset)
      if (ending?.isCommit === true) continue
      // If a leader commits and is replaced in one event, its marker is observed only later.
      if (ending === null && highWatermark > known.endOffset) continue
      const state = ending === null ? 'is open' : 'was aborted'
      const where = `"${value}" at ${offset} of ${topic}-${partition}`
      report.violated(
        'reads-are-stable',
        `${where} was read with read_committed, but its transaction ${state}`,
      )
      return
    }
  }
}

/**
 * The transaction's first offset at or after `from`, or null. A replica that copied a compacted log
 * does not know the earlier offsets.
 */
function firstMet(
  { committed }: PartitionModel,
  { producerId, firstOffset, lastOffset }: ListedTransaction,
  from: number,
): number | null {
  if (firstOffset >= from) return firstOffset
  for (let index = indexAt(committed, from); index < committed.length; index += 1) {
    const batch = committed[index]
    if (batch === undefined || batch.base >= lastOffset) return null
    if (batch.producerId === producerId && !batch.isControl) return Math.max(batch.base, from)
  }
  return null
}

interface ListedTransaction {
  readonly producerId: number
  readonly firstOffset: number
  readonly lastOffset: number
}

function wordsOf(transaction: ListedTransaction): string {
  const { producerId, firstOffset, lastOffset } = transaction
  return `${producerId} from ${firstOffset} to ${lastOffset}`
}

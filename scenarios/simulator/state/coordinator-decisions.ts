import type { TransactionLogValue } from '../../../src/wire/records/transaction-coordinator.ts'
import type { Batch } from './batch.ts'
import type { PartitionModel, ReplicaModel, ReplicaObserver } from './partition-model.ts'
import type { ReplicaWatch } from './replica-watch.ts'
import type { StateCheck } from './state-check.ts'
import {
  partitionsOf,
  stepsFrom,
  TRANSACTIONS_TOPIC,
  type TransactionStep,
} from './transaction-log.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'

/** Indexed by Kafka's state IDs. `BEFORE` lists each state's valid predecessors; -1 is none. */
const STATES = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
]
const BEFORE: readonly (readonly number[])[] = [
  [-1, 0, 4, 5],
  [0, 1, 4, 5],
  [1],
  [0, 1, 4, 5],
  [2],
  [3],
]
const EMPTY = 0
const PREPARE_COMMIT = 2
const PREPARE_ABORT = 3
const COMPLETE_COMMIT = 4
/** The transaction version that bumps the epoch after every transaction (KIP-890). */
const BUMPING = 2

/** A marker's first append. `dataEpoch` is the epoch of its records, or -1 if it had none. */
interface Marker {
  readonly at: number
  readonly isCommit: boolean
  readonly dataEpoch: number
}

/** The latest logged state of a transactional ID. */
interface Known {
  readonly value: TransactionLogValue
  /** When the record was committed. */
  readonly at: number
}

/**
 * Compares the transaction log with the partitions:
 * - State transitions are valid. Markers follow the committed outcome and precede completion.
 * - With transaction protocol 2, a marker's epoch is one higher than that of its records.
 * - After an epoch bump, no partition accepts a record with an older epoch.
 * Events are ordered by a counter of observed appends. The log is read at barriers.
 */
export class CoordinatorDecisionsCheck implements StateCheck, ReplicaObserver {
  readonly #watch: ReplicaWatch
  #now = 0
  /** When each batch was first appended, and when the transaction log was committed. */
  readonly #appended = new Map<Batch, number>()
  readonly #committed = new Map<PartitionModel, { readonly end: number; readonly at: number }[]>()
  /** Keyed by `topic-partition producer epoch`. Protocol 1 and retries can repeat a key. */
  readonly #markers = new Map<string, Marker[]>()
  /** The last append of each producer in each epoch. */
  readonly #writes = new Map<number, Map<number, number>>()
  readonly #fences: { readonly producerId: number; readonly epoch: number; readonly at: number }[] =
    []
  readonly #known = new Map<string, Known>()
  readonly #next = new Map<PartitionModel, number>()

  constructor(watch: ReplicaWatch) {
    this.#watch = watch
    watch.observe(this)
  }

  onAppended(replica: ReplicaModel, fromIndex: number): void {
    const { log, model } = replica
    const isLog = model.topic === TRANSACTIONS_TOPIC
    for (let index = fromIndex; index < log.batches.length; index += 1) {
      const batch = log.batches[index]
      if (batch === undefined || (!isLog && !batch.isTransactional)) continue
      if (this.#appended.has(batch)) continue
      this.#now += 1
      this.#appended.set(batch, this.#now)
      if (batch.isCommit !== null) this.#noteMarker(model, log.batches, index)
    }
  }

  onCommitted(model: PartitionModel): void {
    if (model.topic !== TRANSACTIONS_TOPIC) return this.#noteWrites(model)
    this.#now += 1
    const seen = getOrInsert(this.#committed, model, () => [])
    seen.push({ end: model.committed.at(-1)?.end ?? 0, at: this.#now })
  }

  atBarrier(): void {
    if (!this.#watch.state.budget.holdsDurability) return
    for (const model of this.#committed.keys()) this.#read(model)
    this.#checkFences()
  }

  atEnd(): void {
    this.atBarrier()
  }

  #noteMarker(model: PartitionModel, batches: readonly Batch[], index: number): void {
    const marker = batches[index]
    if (marker === undefined || marker.isCommit === null) return
    const { producerId, producerEpoch, isCommit } = marker
    const key = `${model.key} ${producerId} ${producerEpoch}`
    const markers = getOrInsert(this.#markers, key, () => [])
    markers.push({ at: this.#now, isCommit, dataEpoch: lastEpochBefore(batches, index) })
  }

  /** Only committed writes count, because a stale leader may accept a fenced producer. */
  #noteWrites(model: PartitionModel): void {
    const from = this.#next.get(model) ?? 0
    this.#next.set(model, model.committed.at(-1)?.end ?? from)
    for (let index = model.committed.length - 1; index >= 0; index -= 1) {
      const batch = model.committed[index]
      if (batch === undefined || batch.base < from) return
      if (batch.isTransactional && batch.isCommit === null) this.#noteWrite(batch)
    }
  }

  #noteWrite(batch: Batch): void {
    const { producerId, producerEpoch: epoch } = batch
    const at = this.#appended.get(batch) ?? 0
    const writes = getOrInsert(this.#writes, producerId, () => new Map())
    writes.set(epoch, Math.max(at, writes.get(epoch) ?? 0))
  }

  #read(model: PartitionModel): void {
    if (model.isUnclean) return
    const from = this.#next.get(model) ?? 0
    const end = model.committed.at(-1)?.end ?? 0
    const steps = end > from ? stepsFrom(this.#watch, model, from) : []
    if (steps === null) return
    this.#next.set(model, end)
    for (const step of steps) this.#take(model, step)
  }

  #take(model: PartitionModel, { transactionalId, offset, value }: TransactionStep): void {
    const before = this.#known.get(transactionalId) ?? null
    if (value === null) {
      this.#known.delete(transactionalId)
      return
    }
    const { report } = this.#watch
    const at = this.#committed.get(model)?.find(({ end }) => end > offset)?.at ?? this.#now
    this.#known.set(transactionalId, { value, at })
    // Compaction removes intermediate states, so transitions below it cannot be checked.
    if (offset < model.compactedTo) return
    const state = value.transactionStatus
    const where = `${model.key} at ${offset}: ${transactionalId}`
    report.evaluated('transaction-log-valid')
    const from = before?.value.transactionStatus ?? -1
    if (BEFORE[state]?.includes(from) !== true) {
      const words = [from, state].map((id) => STATES[id] ?? 'nothing')
      report.violated(
        'transaction-log-valid',
        `${where} made an invalid transition from ${words.join(' to ')}`,
      )
    }
    const { producerId, producerEpoch: epoch, clientTransactionVersion } = value
    if (state === EMPTY) this.#fences.push({ producerId, epoch, at })
    const isPrepare = state === PREPARE_COMMIT || state === PREPARE_ABORT
    if (isPrepare && clientTransactionVersion >= BUMPING) this.#checkDecision(where, value, at)
    const appendedAt = this.#appendedAt(model, offset)
    if (state >= COMPLETE_COMMIT && before !== null && appendedAt !== null) {
      this.#checkCompletion(where, before, appendedAt)
    }
  }

  #appendedAt({ committed }: PartitionModel, offset: number): number | null {
    const batch = committed.findLast(({ base, end }) => base <= offset && offset < end)
    return batch === undefined ? null : (this.#appended.get(batch) ?? null)
  }

  /** Protocol 2 uses each epoch once, so a marker of this epoch belongs to this outcome. */
  #checkDecision(where: string, value: TransactionLogValue, at: number): void {
    for (const key of partitionsOf(value)) {
      const [first] = this.#markers.get(`${key} ${value.producerId} ${value.producerEpoch}`) ?? []
      if (first === undefined || first.at > at) continue
      this.#watch.report.violated(
        'transaction-log-valid',
        `${where}: ${key} received its marker before the outcome was committed`,
      )
    }
  }

  #checkCompletion(where: string, { value, at }: Known, appendedAt: number): void {
    const { report } = this.#watch
    const { producerId, producerEpoch, clientTransactionVersion } = value
    const isCommit = value.transactionStatus === PREPARE_COMMIT
    for (const key of partitionsOf(value)) {
      // A deleted or re-created topic needs no marker.
      if (this.#watch.modelsByKey.get(key)?.length !== 1) continue
      const markers = this.#markers.get(`${key} ${producerId} ${producerEpoch}`) ?? []
      const marker = markers.find((each) => each.at > at && each.at < appendedAt)
      report.evaluated('transactions-isolated')
      if (marker === undefined) {
        report.violated(
          'transaction-log-valid',
          `${where} completed before ${key} received its marker`,
        )
      } else if (marker.isCommit !== isCommit) {
        const said = marker.isCommit ? 'a commit' : 'an abort'
        report.violated(
          'transaction-log-valid',
          `${where}: ${key} received ${said} marker, contrary to the prepared outcome`,
        )
      }
      const dataEpoch = marker?.dataEpoch ?? -1
      if (clientTransactionVersion < BUMPING || dataEpoch < 0) continue
      if (dataEpoch === producerEpoch - 1) continue
      const ended = `the marker of epoch ${producerEpoch} ended records of epoch ${dataEpoch}`
      report.violated('transactions-isolated', `${where}: on ${key} ${ended}`)
    }
  }

  #checkFences(): void {
    const { report } = this.#watch
    for (const { producerId, epoch, at } of this.#fences) {
      report.evaluated('zombie-producers-fenced')
      for (const [old, last] of this.#writes.get(producerId) ?? []) {
        if (old >= epoch || last <= at) continue
        const what = `producer ${producerId} wrote in epoch ${old} after being fenced by epoch ${epoch}`
        report.violated('zombie-producers-fenced', what)
      }
    }
  }
}

/** The epoch of the records that a marker ends, or -1 if there are none. */
function lastEpochBefore(batches: readonly Batch[], index: number): number {
  const producerId = batches[index]?.producerId
  for (let at = index - 1; at >= 0; at -= 1) {
    const batch = batches[at]
    if (batch?.producerId !== producerId || batch?.isTransactional !== true) continue
    return batch.isControl ? -1 : batch.producerEpoch
  }
  return -1
}

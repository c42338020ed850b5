import type { Offset, ProducerId } from '../../src/base/ids.ts'
import type { BatchHeader } from '../../src/wire/record-batch.ts'
import type { AbortedTransaction } from './aborted-transactions.ts'
import type { EndMarker } from './end-marker.ts'

interface OngoingAbort {
  readonly transaction: AbortedTransaction
  /** A batch of the transaction was seen, so its marker must survive this round. */
  hasBatches: boolean
}

/**
 * Tracks transactions during a compaction pass (Kafka's CleanedTransactionMetadata). Aborted data
 * is dropped, and a marker can be dropped once its transaction has no batches left. It must see
 * every batch in order.
 */
export class CleanedTransactions {
  /** Aborted transactions that the pass has not reached, ordered by first offset. */
  #pending: AbortedTransaction[] = []
  readonly #aborting = new Map<ProducerId, OngoingAbort>()
  readonly #committing = new Set<ProducerId>()
  readonly #onAbortKept: (transaction: AbortedTransaction) => void

  /** `onAbortKept` is called for each retained abort marker, which needs an index entry. */
  constructor(onAbortKept: (transaction: AbortedTransaction) => void = () => undefined) {
    this.#onAbortKept = onAbortKept
  }

  /** Adds the aborted transactions of the next offset range. */
  add(transactions: readonly AbortedTransaction[]): void {
    const known = new Set(this.#pending.map(({ firstOffset }) => firstOffset))
    const fresh = transactions.filter(({ firstOffset }) => !known.has(firstOffset))
    this.#pending = [...this.#pending, ...fresh].sort((a, b) => a.firstOffset - b.firstOffset)
  }

  /** Returns whether the batch belongs to an aborted transaction. */
  onBatch(header: BatchHeader): boolean {
    this.#beginUpTo(header.lastOffset)
    if (!header.isTransactional) return false
    const aborting = this.#aborting.get(header.producerId)
    if (aborting === undefined) {
      this.#committing.add(header.producerId)
      return false
    }
    aborting.hasBatches = true
    return true
  }

  /** Returns whether the marker's transaction has no batches left. */
  onMarker(header: BatchHeader, marker: EndMarker | null): boolean {
    this.#beginUpTo(header.lastOffset)
    if (header.recordCount === 0) return true
    // Other control records are always kept.
    if (marker === null) return false
    const { producerId } = header
    if (marker.isCommit) return !this.#committing.delete(producerId)
    const aborting = this.#aborting.get(producerId)
    this.#aborting.delete(producerId)
    if (aborting?.hasBatches !== true) return true
    this.#onAbortKept(aborting.transaction)
    return false
  }

  #beginUpTo(offset: Offset): void {
    for (;;) {
      const [first] = this.#pending
      if (first === undefined || first.firstOffset > offset) return
      this.#pending.shift()
      if (this.#aborting.has(first.producerId)) continue
      this.#aborting.set(first.producerId, { transaction: first, hasBatches: false })
    }
  }
}

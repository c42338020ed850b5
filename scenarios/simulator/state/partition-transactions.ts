import type { Batch } from './batch.ts'

/** A transaction on one partition, from its first record to its marker. */
export interface EndedTransaction {
  readonly producerId: number
  readonly firstOffset: number
  /** The offset of the marker. */
  readonly lastOffset: number
  readonly isCommit: boolean
}

export interface OpenTransaction {
  readonly firstOffset: number
  readonly epoch: number
}

/** Replays the transactions of a partition from its committed batches, in order. */
export class PartitionTransactions {
  readonly open = new Map<number, OpenTransaction>()
  /** In marker order. */
  readonly ended: EndedTransaction[] = []
  /** The epoch of the last marker by producer. */
  readonly markers = new Map<number, number>()
  endOffset = 0

  take(batch: Batch): void {
    this.endOffset = batch.end
    const { producerId, base: offset, producerEpoch: epoch, isCommit } = batch
    if (!batch.isTransactional) return
    if (!batch.isControl) {
      if (!this.open.has(producerId)) this.open.set(producerId, { firstOffset: offset, epoch })
      return
    }
    if (isCommit === null) return
    this.markers.set(producerId, epoch)
    const begun = this.open.get(producerId)
    if (begun === undefined) return
    this.open.delete(producerId)
    const { firstOffset } = begun
    this.ended.push({ producerId, firstOffset, lastOffset: offset, isCommit })
  }

  get stableOffset(): number {
    let stable = this.endOffset
    for (const { firstOffset } of this.open.values()) stable = Math.min(stable, firstOffset)
    return stable
  }

  /** Aborted transactions with records in [from, to). */
  abortedIn(from: number, to: number): readonly EndedTransaction[] {
    return this.ended.filter(
      ({ isCommit, firstOffset, lastOffset }) =>
        !isCommit && lastOffset >= from && firstOffset < to,
    )
  }

  /** The finished transaction that contains this producer's record, or null. */
  endingAt(producerId: number, offset: number): EndedTransaction | null {
    const found = this.ended.find(
      (each) =>
        each.producerId === producerId && each.firstOffset <= offset && offset < each.lastOffset,
    )
    return found ?? null
  }
}

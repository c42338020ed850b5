import type { Offset } from '../../src/base/ids.ts'
import { isFinalState, type DeliveryState, type StateBatch } from '../../src/wire/share-state.ts'
import { Delivery } from './delivery.ts'
import { InFlightBatch, type DeliveryRange } from './in-flight-batch.ts'
import { InFlightRecords } from './in-flight-records.ts'

/**
 * The in-flight range of a share partition. Records below `startOffset` are complete, and records
 * above `endOffset` have never been delivered. If nothing is in flight, both are the next offset.
 */
export class ShareWindow {
  readonly records = new InFlightRecords()
  #startOffset: Offset
  #endOffset: Offset
  /** False if no in-flight record is available, which saves a scan. */
  #mayHaveAvailable = true

  /** `batches` is the persisted state from `startOffset` onwards. */
  constructor(startOffset: Offset, batches: readonly StateBatch[] = []) {
    this.#startOffset = startOffset
    this.#endOffset = startOffset
    for (const { firstOffset, lastOffset, deliveryState, deliveryCount } of batches) {
      // A gap holds records that were acquired but never acknowledged, so they are redelivered.
      if (firstOffset > this.#next) this.#put(this.#next, firstOffset - 1, 0, 0)
      this.#put(firstOffset, lastOffset, deliveryState, deliveryCount)
    }
    this.advance()
  }

  get startOffset(): Offset {
    return this.#startOffset
  }

  get endOffset(): Offset {
    return this.#endOffset
  }

  get isEmpty(): boolean {
    return this.records.first === undefined
  }

  /** The count that the lock limit applies to. It includes completed records above the start. */
  get size(): number {
    return this.isEmpty ? 0 : this.#endOffset - this.#startOffset + 1
  }

  /** The number of acknowledged or archived records in the window. */
  get completeCount(): number {
    let count = 0
    for (const { firstOffset, lastOffset, delivery } of this.#ranges()) {
      if (lastOffset < this.#startOffset || !isFinalState(delivery.state)) continue
      count += lastOffset - Math.max(firstOffset, this.#startOffset) + 1
    }
    return count
  }

  /** Records that are available for redelivery come before new records. */
  nextFetchOffset(): Offset {
    if (this.#mayHaveAvailable) {
      for (const { firstOffset, delivery } of this.#ranges()) {
        if (delivery.isAvailable) return firstOffset
      }
      this.#mayHaveAvailable = false
    }
    return this.#next
  }

  /** True if records are available for redelivery or there is room for new ones. */
  canAcquire(maxRecords: number): boolean {
    return this.nextFetchOffset() !== this.#endOffset + 1 || this.size < maxRecords
  }

  noteAvailable(): void {
    this.#mayHaveAvailable = true
  }

  add(batch: InFlightBatch): void {
    this.records.add(batch)
    // Offsets before the first record are not in the log and need no delivery.
    if (this.records.first === batch) this.#startOffset = batch.firstOffset
    this.#endOffset = Math.max(this.#endOffset, batch.lastOffset)
  }

  /** Advances the start offset past completed records. Returns true if it moved. */
  advance(): boolean {
    const before = this.#startOffset
    const { last } = this.records
    if (last === undefined) return false
    const open = this.#firstOpen()
    if (open === null) {
      this.#restart(last.lastOffset + 1)
    } else {
      this.#startOffset = Math.max(before, open)
      this.records.dropBefore(this.#startOffset)
    }
    return this.#startOffset > before
  }

  /** Discards the records below a new log start offset. */
  truncateBefore(logStartOffset: Offset): void {
    if (logStartOffset <= this.#startOffset) return
    this.records.dropBefore(logStartOffset)
    if (this.isEmpty) return this.#restart(logStartOffset)
    this.archive(this.#startOffset, logStartOffset - 1, () => true)
    this.#startOffset = logStartOffset
    this.#mayHaveAvailable = true
  }

  /** Archives the matching records, which are missing from the log or were aborted. */
  archive(from: Offset, to: Offset, matches: (delivery: Delivery) => boolean): void {
    for (const { delivery } of this.records.rangesIn(from, to, matches)) delivery.archive()
  }

  get #next(): Offset {
    return this.isEmpty ? this.#endOffset : this.#endOffset + 1
  }

  #firstOpen(): Offset | null {
    for (const { firstOffset, lastOffset, delivery } of this.#ranges()) {
      if (lastOffset >= this.#startOffset && !delivery.isDone) return firstOffset
    }
    return null
  }

  #restart(offset: Offset): void {
    this.#startOffset = offset
    this.#endOffset = offset
    this.records.dropBefore(Infinity)
  }

  #put(first: Offset, last: Offset, state: number, count: number): void {
    const delivery = new Delivery(state as DeliveryState, count)
    this.records.add(new InFlightBatch(first, last, delivery))
    this.#endOffset = last
  }

  *#ranges(): Iterable<DeliveryRange> {
    for (const batch of this.records.all) yield* batch.ranges()
  }
}

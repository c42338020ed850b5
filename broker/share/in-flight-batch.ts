import { assert, present } from '../../src/base/assert.ts'
import type { Offset } from '../../src/base/ids.ts'
import type { Delivery } from './delivery.ts'

/** A range of records in a batch that have the same delivery state. */
export interface DeliveryRange {
  readonly firstOffset: Offset
  readonly lastOffset: Offset
  readonly delivery: Delivery
}

/** Records that were delivered together. They share one delivery state until the batch is split. */
export class InFlightBatch {
  readonly firstOffset: Offset
  readonly lastOffset: Offset
  /** A single entry, or one per offset after a split. */
  #deliveries: readonly Delivery[]

  constructor(firstOffset: Offset, lastOffset: Offset, delivery: Delivery) {
    assert(firstOffset <= lastOffset, 'A batch must not be empty')
    this.firstOffset = firstOffset
    this.lastOffset = lastOffset
    this.#deliveries = [delivery]
  }

  get size(): number {
    return this.lastOffset - this.firstOffset + 1
  }

  get isSplit(): boolean {
    return this.#deliveries.length > 1
  }

  /** Gives each record its own delivery state. */
  split(): void {
    const { size } = this
    if (this.#deliveries.length === size) return
    const shared = present(this.#deliveries[0], 'the delivery state of a batch')
    this.#deliveries = Array.from({ length: size }, () => shared.copy())
  }

  /** The batch as a single range or, after a split, one range per record. */
  ranges(): readonly DeliveryRange[] {
    const { firstOffset, lastOffset } = this
    if (!this.isSplit) {
      return this.#deliveries.map((delivery) => ({ firstOffset, lastOffset, delivery }))
    }
    return this.#deliveries.map((delivery, index) => {
      const offset = firstOffset + index
      return { firstOffset: offset, lastOffset: offset, delivery }
    })
  }

  /** The matching ranges in [from, to]. Splits a matching batch that only partly overlaps. */
  rangesIn(
    from: Offset,
    to: Offset,
    matches: (delivery: Delivery) => boolean,
  ): readonly DeliveryRange[] {
    const isCovered = from <= this.firstOffset && this.lastOffset <= to
    if (!isCovered && !this.isSplit) {
      if (!this.#deliveries.some(matches) || this.lastOffset < from || to < this.firstOffset) {
        return []
      }
      this.split()
    }
    return this.ranges().filter(
      ({ firstOffset, lastOffset, delivery }) =>
        from <= firstOffset && lastOffset <= to && matches(delivery),
    )
  }
}

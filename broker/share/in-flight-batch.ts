import { assert, present } from '../../src/base/assert.ts'
import type { Offset } from '../../src/base/ids.ts'
import type { Delivery } from './delivery.ts'

/** A range of records in a batch that have the same delivery state. */
export interface BatchPart {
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
    assert(firstOffset <= lastOffset, 'a batch has records')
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
    const whole = present(this.#deliveries[0], 'the fate of a batch')
    this.#deliveries = Array.from({ length: size }, () => whole.copy())
  }

  /** The batch as a single range or, after a split, one range per record. */
  parts(): readonly BatchPart[] {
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
  partsIn(
    from: Offset,
    to: Offset,
    isWanted: (delivery: Delivery) => boolean,
  ): readonly BatchPart[] {
    const isCovered = from <= this.firstOffset && this.lastOffset <= to
    if (!isCovered && !this.isSplit) {
      if (!this.#deliveries.some(isWanted) || this.lastOffset < from || to < this.firstOffset) {
        return []
      }
      this.split()
    }
    return this.parts().filter(
      ({ firstOffset, lastOffset, delivery }) =>
        from <= firstOffset && lastOffset <= to && isWanted(delivery),
    )
  }
}

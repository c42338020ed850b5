import type { Offset } from '../../src/base/ids.ts'
import type { Delivery } from './delivery.ts'
import type { DeliveryRange, InFlightBatch } from './in-flight-batch.ts'

/** In-flight batches, sorted by offset. They never overlap, but the log can leave gaps. */
export class InFlightRecords {
  readonly #batches: InFlightBatch[] = []

  get first(): InFlightBatch | undefined {
    return this.#batches[0]
  }

  get last(): InFlightBatch | undefined {
    return this.#batches.at(-1)
  }

  get all(): readonly InFlightBatch[] {
    return this.#batches
  }

  add(batch: InFlightBatch): void {
    this.#batches.splice(this.#indexFrom(batch.firstOffset), 0, batch)
  }

  /** Batches with an offset in [from, to]. */
  within(from: Offset, to: Offset): readonly InFlightBatch[] {
    const found: InFlightBatch[] = []
    for (let index = this.#indexFrom(from); index < this.#batches.length; index += 1) {
      const batch = this.#batches[index]
      if (batch === undefined || batch.firstOffset > to) break
      found.push(batch)
    }
    return found
  }

  rangesIn(
    from: Offset,
    to: Offset,
    matches: (delivery: Delivery) => boolean = () => true,
  ): readonly DeliveryRange[] {
    return this.within(from, to).flatMap((batch) => batch.rangesIn(from, to, matches))
  }

  /** Removes the batches that end before `offset`. */
  dropBefore(offset: Offset): void {
    this.#batches.splice(0, this.#indexFrom(offset))
  }

  /** The first batch that ends at `offset` or later. */
  #indexFrom(offset: Offset): number {
    let low = 0
    let high = this.#batches.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.#batches[middle]?.lastOffset ?? Infinity) < offset) low = middle + 1
      else high = middle
    }
    return low
  }
}

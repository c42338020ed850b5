import { assert } from '../../src/base/assert.ts'
import type { Offset } from '../../src/base/ids.ts'

interface DeferredResponse {
  /** The response may be sent once this offset is committed. */
  readonly offset: Offset
  readonly commit: () => void
  readonly fail: () => void
}

/**
 * Responses that wait for the records they depend on to be committed, like Kafka's
 * DeferredEventQueue. Offsets never decrease, so responses are sent in request order.
 */
export class DeferredResponses {
  readonly #limit: number
  #queue: DeferredResponse[] = []
  #committedOffset: Offset

  constructor(limit: number, committedOffset: Offset) {
    this.#limit = limit
    this.#committedOffset = committedOffset
  }

  get isFull(): boolean {
    return this.#queue.length >= this.#limit
  }

  /** Calls `commit` once `offset` is committed, or `fail` if the controller resigns first. */
  add(offset: Offset, commit: () => void, fail: () => void): void {
    const last = this.#queue.at(-1)
    assert(last === undefined || last.offset <= offset, 'Responses must be deferred in log order')
    if (last === undefined && offset <= this.#committedOffset) commit()
    else this.#queue.push({ offset, commit, fail })
  }

  onCommitted(offset: Offset): void {
    this.#committedOffset = Math.max(this.#committedOffset, offset)
    // Sending a response may synchronously trigger a request, which must queue behind the rest.
    for (
      let first = this.#queue[0];
      first !== undefined && first.offset <= this.#committedOffset;
      first = this.#queue[0]
    ) {
      this.#queue.shift()
      first.commit()
    }
  }

  failAll(): void {
    const failed = this.#queue
    this.#queue = []
    for (const response of failed) response.fail()
  }
}

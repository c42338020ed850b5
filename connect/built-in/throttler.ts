/** Spreads records evenly over time. */
export class Throttler {
  readonly #recordsPerSecond: number
  readonly #startMs: number
  #count = 0

  /** A negative rate means no limit. */
  constructor(recordsPerSecond: number, nowMs: number) {
    this.#recordsPerSecond = recordsPerSecond
    this.#startMs = nowMs
  }

  /** Returns the delay before the next record, or Infinity if the rate is 0. */
  nextDelayMs(nowMs: number): number {
    if (this.#recordsPerSecond < 0) return 0
    const dueMs = this.#startMs + (this.#count * 1000) / this.#recordsPerSecond
    this.#count += 1
    return this.#recordsPerSecond === 0 ? Infinity : Math.max(0, dueMs - nowMs)
  }
}

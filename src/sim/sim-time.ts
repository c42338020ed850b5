import { assert } from '../base/assert.ts'

const NORMAL_PERMILLE = 1000
/** Converts from permille, and from microseconds to milliseconds. */
const RATE_DIVISOR = 1_000_000

/**
 * A machine's monotonic clock, which runs at its own rate and stays continuous when that changes.
 */
export class SimTime {
  #ratePermille = NORMAL_PERMILLE
  #baseUs = 0
  #baseMonoMs = 0

  get ratePermille(): number {
    return this.#ratePermille
  }

  setRate(ratePermille: number, nowUs: number): void {
    assert(
      ratePermille > 0 && ratePermille < Infinity,
      `invalid clock rate of ${ratePermille} permille`,
    )
    this.#baseMonoMs = this.monoMs(nowUs)
    this.#baseUs = nowUs
    this.#ratePermille = ratePermille
  }

  monoMs(nowUs: number): number {
    return this.#baseMonoMs + ((nowUs - this.#baseUs) * this.#ratePermille) / RATE_DIVISOR
  }

  /** The simulation time, in microseconds, that this clock takes to advance by `ms`. */
  worldUs(ms: number): number {
    return this.#ratePermille === NORMAL_PERMILLE
      ? ms * 1000
      : (ms * RATE_DIVISOR) / this.#ratePermille
  }
}

import { monotonicMs, nextTurn } from './system-timers.ts'

const SLICE_MS = 20

/** Lets a long loop share the event loop: `if (slices.isOver) await slices.next()`. */
export class TimeSlices {
  readonly #sliceMs: number
  #endMs: number

  constructor(sliceMs: number = SLICE_MS) {
    this.#sliceMs = sliceMs
    this.#endMs = monotonicMs() + sliceMs
  }

  get isOver(): boolean {
    return monotonicMs() >= this.#endMs
  }

  async next(): Promise<void> {
    await nextTurn()
    this.#endMs = monotonicMs() + this.#sliceMs
  }
}

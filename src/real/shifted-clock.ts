import type { Clock, Timer } from '../ports/clock.ts'
import { fakeDateOffsetMs } from './system-timers.ts'

/** By how much the wall time of one machine is wrong. May be changed at any time. */
export interface WallShift {
  ms: number
}

/** The clock of a machine whose wall time may be wrong; its timers and its monotonic time are right. */
export class ShiftedClock implements Clock {
  readonly steady: Clock
  readonly #inner: Clock
  readonly #shift: WallShift

  constructor(inner: Clock, shift: WallShift) {
    this.#inner = inner
    this.#shift = shift
    this.steady = inner.steady === inner ? this : new ShiftedClock(inner.steady, shift)
  }

  monoMs(): number {
    return this.#inner.monoMs()
  }

  clientWallMs(): number {
    return this.wallMs() + fakeDateOffsetMs()
  }

  wallMs(): number {
    return this.#inner.wallMs() + this.#shift.ms
  }

  after(delayMs: number, tag: string, fn: () => void): Timer {
    return this.#inner.after(delayMs, tag, fn)
  }

  cancel(timer: Timer): void {
    this.#inner.cancel(timer)
  }
}

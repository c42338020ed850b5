import type { Clock, Timer } from '../../../src/ports/clock.ts'

/** Calls `onExceeded`, once per tick, when a herder tick exceeds its time limit. */
export class TickWatchdog {
  readonly #clock: Clock
  readonly #limitMs: number
  readonly #onExceeded: () => void
  #timer: Timer | null = null

  constructor(clock: Clock, limitMs: number, onExceeded: () => void) {
    this.#clock = clock
    this.#limitMs = limitMs
    this.#onExceeded = onExceeded
  }

  /** Starts or restarts the timer. */
  start(): void {
    this.stop()
    this.#timer = this.#clock.after(this.#limitMs, 'connect.herder.turn-limit', () => {
      this.#timer = null
      this.#onExceeded()
    })
  }

  stop(): void {
    if (this.#timer !== null) this.#clock.cancel(this.#timer)
    this.#timer = null
  }
}

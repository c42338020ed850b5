import type { Clock, Timer } from '../../../src/ports/clock.ts'
import type { Stage } from '../stage.ts'

/** Tracks the herder's current stage, which REST timeout errors report. */
export class StageTracker {
  readonly #clock: Clock
  #stage: Stage

  constructor(clock: Clock) {
    this.#clock = clock
    this.#stage = this.#newStage('awaiting startup')
  }

  get current(): Stage {
    return this.#stage
  }

  /** `description` completes the sentence "The worker is currently ...". */
  async during<T>(description: string, work: () => T | Promise<T>): Promise<T> {
    const stage = this.#newStage(description)
    this.#stage = stage
    try {
      return await work()
    } finally {
      this.#stage = { ...stage, completedMs: this.#clock.wallMs() }
    }
  }

  #newStage(description: string): Stage {
    return { description, startedMs: this.#clock.wallMs(), completedMs: null }
  }
}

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

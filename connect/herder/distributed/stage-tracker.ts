import type { Clock } from '../../../src/ports/clock.ts'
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

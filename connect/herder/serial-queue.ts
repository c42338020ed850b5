import type { Clock } from '../../src/ports/clock.ts'
import { StageTracker, type HerderStage } from './stage.ts'

/** Runs asynchronous operations one at a time, in submission order. */
export class SerialQueue {
  readonly #stages: StageTracker
  #last: Promise<unknown> = Promise.resolve()
  #hasRun = false

  constructor(clock: Clock) {
    this.#stages = new StageTracker(clock)
  }

  get stage(): HerderStage | null {
    return this.#hasRun ? this.#stages.current : null
  }

  /** `description` completes the sentence "The worker is currently ...". */
  run<T>(description: string, work: () => T | Promise<T>): Promise<T> {
    const done = this.#last.then(() => {
      this.#hasRun = true
      return this.#stages.during(description, work)
    })
    this.#last = done.catch(() => undefined)
    return done
  }

  /** Resolves when all operations submitted so far have finished. */
  async idle(): Promise<void> {
    await this.#last
  }
}

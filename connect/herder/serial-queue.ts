import type { Clock } from '../../src/ports/clock.ts'
import type { Stage } from './stage.ts'

/** Runs asynchronous operations one at a time, in submission order. */
export class SerialQueue {
  readonly #clock: Clock
  #last: Promise<unknown> = Promise.resolve()
  #stage: Stage | null = null

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get stage(): Stage | null {
    return this.#stage
  }

  /** `description` completes the sentence "The worker is currently ...". */
  run<T>(description: string, work: () => T | Promise<T>): Promise<T> {
    const done = this.#last.then(async () => {
      const stage: Stage = { description, startedMs: this.#clock.wallMs(), completedMs: null }
      this.#stage = stage
      try {
        return await work()
      } finally {
        this.#stage = { ...stage, completedMs: this.#clock.wallMs() }
      }
    })
    this.#last = done.catch(() => undefined)
    return done
  }

  /** Resolves when all operations submitted so far have finished. */
  async idle(): Promise<void> {
    await this.#last
  }
}

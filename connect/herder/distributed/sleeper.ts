import type { Clock } from '../../../src/ports/clock.ts'

/** An interruptible sleep. */
export class Sleeper {
  readonly #clock: Clock
  #isWoken = false
  #end: (() => void) | null = null

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Ends the current sleep, or skips the next one. */
  wake(): void {
    this.#isWoken = true
    this.#end?.()
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#clock.after(this.#isWoken ? 0 : ms, 'connect.herder.tick', () => end())
      const end = (): void => {
        this.#clock.cancel(timer)
        this.#end = null
        this.#isWoken = false
        resolve()
      }
      this.#end = end
    })
  }
}

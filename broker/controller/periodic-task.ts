import type { Clock, Timer } from '../../src/ports/clock.ts'

export interface PeriodicTaskOptions {
  readonly clock: Clock
  readonly tag: string
  readonly intervalMs: number
  /** Returns true if work remains. */
  readonly run: () => boolean
}

/** The delay after a run that left work unfinished. */
const CONTINUE_AFTER_MS = 10

/** Runs a task at a fixed interval, and sooner if the last run left work unfinished. */
export class PeriodicTask {
  readonly #options: PeriodicTaskOptions
  #timer: Timer | null = null
  #isStopped = false

  constructor(options: PeriodicTaskOptions) {
    this.#options = options
    this.#schedule(options.intervalMs)
  }

  /** May be called from within a run. */
  stop(): void {
    this.#isStopped = true
    if (this.#timer !== null) this.#options.clock.cancel(this.#timer)
    this.#timer = null
  }

  #schedule(delayMs: number): void {
    if (this.#isStopped) return
    const { clock, tag, run, intervalMs } = this.#options
    this.#timer = clock.after(delayMs, tag, () => {
      this.#timer = null
      const hasMore = run()
      this.#schedule(hasMore ? CONTINUE_AFTER_MS : intervalMs)
    })
  }
}

import type { Clock, Timer } from '../../../src/ports/clock.ts'
import { IDLE_CHECK } from '../process/event-loop.ts'

interface Pending {
  readonly dueMs: number
  readonly run: () => void
}

/**
 * The clock of a worker thread. The simulation stands still while the thread's parent blocks in
 * `Atomics.wait`, so this clock can run its timers early, and is then ahead of the node's clock.
 */
export class ThreadClock implements Clock {
  readonly steady = this
  readonly #base: Clock
  readonly #pending = new Map<Timer, Pending>()
  #reachedMs = 0

  constructor(base: Clock) {
    this.#base = base
  }

  /** The timer that is due first. Its `run` does not wait for the simulation. */
  get next(): Pending | undefined {
    return earliest(this.#pending.values())
  }

  monoMs(): number {
    return Math.max(this.#base.monoMs(), this.#reachedMs)
  }

  wallMs(): number {
    return this.#base.wallMs() + Math.floor(this.#aheadMs())
  }

  after(delayMs: number, tag: string, fn: () => void): Timer {
    const dueMs = this.monoMs() + delayMs
    const run = (): void => {
      this.cancel(timer)
      this.#reachedMs = Math.max(this.#reachedMs, dueMs)
      fn()
    }

    const timer = this.#base.after(this.#aheadMs() + delayMs, tag, run)
    // A thread is not idle while its promises cannot run.
    if (tag !== IDLE_CHECK) this.#pending.set(timer, { dueMs, run })
    return timer
  }

  cancel(timer: Timer): void {
    this.#pending.delete(timer)
    this.#base.cancel(timer)
  }

  #aheadMs(): number {
    return this.monoMs() - this.#base.monoMs()
  }
}

export function earliest(timers: Iterable<Pending | undefined>): Pending | undefined {
  let first: Pending | undefined
  for (const timer of timers) {
    if (timer !== undefined && timer.dueMs < (first?.dueMs ?? Infinity)) first = timer
  }
  return first
}

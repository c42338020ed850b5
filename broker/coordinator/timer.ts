import type { Clock, Timer } from '../../src/ports/clock.ts'
import type { CoordinatorResult } from './outcome.ts'

/** A shard operation that has no client. */
export type TimedOperation = () => CoordinatorResult<never>

/** The named timers of one shard. Scheduling an existing name replaces that timer. */
export class ShardTimers {
  readonly #clock: Clock
  readonly #run: (operation: TimedOperation) => void
  readonly #timers = new Map<string, { timer: Timer; operation: TimedOperation }>()

  constructor(clock: Clock, run: (operation: TimedOperation) => void) {
    this.#clock = clock
    this.#run = run
  }

  get size(): number {
    return this.#timers.size
  }

  has(name: string): boolean {
    return this.#timers.has(name)
  }

  schedule(name: string, delayMs: number, operation: TimedOperation): void {
    this.cancel(name)
    const timer = this.#clock.after(delayMs, name, () => {
      if (this.#timers.get(name)?.timer !== timer) return
      this.#timers.delete(name)
      this.#run(operation)
    })
    this.#timers.set(name, { timer, operation })
  }

  /** Makes a timer due now. Does nothing if it is not running. */
  expire(name: string): void {
    const operation = this.#timers.get(name)?.operation
    if (operation !== undefined) this.schedule(name, 0, operation)
  }

  cancel(name: string): void {
    const timer = this.#timers.get(name)?.timer
    if (timer === undefined) return
    this.#timers.delete(name)
    this.#clock.cancel(timer)
  }

  cancelAll(): void {
    for (const { timer } of this.#timers.values()) this.#clock.cancel(timer)
    this.#timers.clear()
  }
}

import type { Clock, Timer } from '../../src/ports/clock.ts'
import type { StepRunner } from './step-runner.ts'

export interface PeriodicTask {
  /** `Number.MAX_SAFE_INTEGER` or more disables the task, like Long.MAX_VALUE in Kafka. */
  readonly everyMs: number
  /** The time until the first run, if that is shorter than `everyMs`. */
  readonly firstMs?: number
  readonly tag: string
  readonly run: () => void
}

/** Runs each task repeatedly, as a step, until closed. */
export class PeriodicTasks {
  readonly #clock: Clock
  readonly #steps: StepRunner
  readonly #timers = new Map<string, Timer>()
  #isClosed = false

  constructor(clock: Clock, steps: StepRunner) {
    this.#clock = clock
    this.#steps = steps
  }

  repeat({ firstMs = Infinity, ...task }: PeriodicTask): void {
    if (this.#isClosed || task.everyMs >= Number.MAX_SAFE_INTEGER) return
    const timer = this.#clock.after(Math.min(firstMs, task.everyMs), task.tag, () => {
      this.#steps.run(task.run)
      this.repeat(task)
    })
    this.#timers.set(task.tag, timer)
  }

  close(): void {
    this.#isClosed = true
    for (const timer of this.#timers.values()) this.#clock.cancel(timer)
    this.#timers.clear()
  }
}

import type { Clock, Timer } from '../../src/ports/clock.ts'
import { WorkBudget, type Sliced } from '../log/work-budget.ts'
import type { StepRunner } from './step-runner.ts'

export interface RequestSlicerOptions {
  readonly clock: Clock
  readonly steps: StepRunner
  readonly sliceBytes: number
}

/**
 * Spreads requests and periodic tasks that cover many partitions over several turns of the event
 * loop. Unlike the jobs of a `LogWorkQueue`, they alternate, so none waits for the end of another.
 */
export class RequestSlicer {
  readonly sliceBytes: number
  readonly #options: RequestSlicerOptions
  readonly #paused = new Map<Sliced<unknown>, WorkBudget>()
  #timer: Timer | null = null
  #isClosed = false

  constructor(options: RequestSlicerOptions) {
    this.#options = options
    this.sliceBytes = options.sliceBytes
  }

  /** Runs the first slice now. Each later slice is a step of its own. */
  run(operation: (budget: WorkBudget) => Sliced<unknown>): void {
    const budget = new WorkBudget(this.sliceBytes)
    this.#resume(operation(budget), budget)
  }

  /** Finishes the paused operations. Later ones run without a pause. */
  close(): void {
    this.#isClosed = true
    if (this.#timer !== null) this.#options.clock.cancel(this.#timer)
    while (this.#paused.size > 0) this.#resumeNext()
  }

  #resume(running: Sliced<unknown>, budget: WorkBudget): void {
    do {
      budget.refill(this.sliceBytes)
      if (running.next().done === true) return
    } while (this.#isClosed)
    this.#paused.set(running, budget)
    this.#schedule()
  }

  #resumeNext(): void {
    const [next] = this.#paused
    if (next === undefined) return
    this.#paused.delete(next[0])
    this.#options.steps.run(() => this.#resume(...next))
  }

  #schedule(): void {
    if (this.#timer !== null || this.#paused.size === 0) return
    this.#timer = this.#options.clock.after(0, 'replica.request-slice', () => {
      this.#timer = null
      try {
        this.#resumeNext()
      } finally {
        this.#schedule()
      }
    })
  }
}

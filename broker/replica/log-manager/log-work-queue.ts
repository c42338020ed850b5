import type { Clock, Timer } from '../../../src/ports/clock.ts'
import { WorkBudget, type Sliced } from '../../log/work-budget.ts'
import type { StepRunner } from '../step-runner.ts'

/** The first slice is larger, so that the 50 partitions of an internal topic need no second one. */
const FIRST_SLICE_FACTOR = 2
/** More jobs start in the next turn, because queueing them has already made this one long. */
const MAX_JOBS_AT_ONCE = 256

export interface LogWorkQueueOptions {
  readonly clock: Clock
  readonly steps: StepRunner
  readonly sliceBytes: number
}

/** A function runs in one piece, and charges its own cost to the budget. */
type Job = Sliced<void> | (() => void)

/**
 * Opens, removes and closes logs in order, one slice per turn of the event loop, so that heartbeats
 * and requests are served in between. Work that fits into the current slice runs synchronously.
 */
export class LogWorkQueue {
  /** Jobs charge their work to this budget, and yield when it is spent. */
  readonly budget: WorkBudget
  readonly #options: LogWorkQueueOptions
  readonly #jobs = new Set<Job>()
  #timer: Timer | null = null
  #isRunning = false

  constructor(options: LogWorkQueueOptions) {
    this.#options = options
    this.budget = new WorkBudget(FIRST_SLICE_FACTOR * options.sliceBytes)
  }

  /** Queues a job without starting it. Call `run` afterwards. */
  add(job: Job): void {
    this.#jobs.add(job)
  }

  /** Drops a job. If it has started, its `finally` blocks run. */
  cancel(job: Sliced<void>): void {
    this.#jobs.delete(job)
    job.return()
  }

  /** Runs jobs until the budget is spent, and schedules the rest. */
  run(isOwnTurn = false): void {
    if (this.#isRunning || this.#timer !== null) return
    const { clock, steps, sliceBytes } = this.#options
    steps.run(() => {
      if (isOwnTurn || this.#jobs.size <= MAX_JOBS_AT_ONCE) this.#runSlice()
      if (this.#jobs.size === 0) return
      this.#timer = clock.after(0, 'replica.log-work', () => {
        this.#timer = null
        this.budget.refill(sliceBytes)
        this.run(true)
      })
    })
  }

  /** Gives the next jobs a full slice, unless jobs are already waiting for one. */
  endTurn(): void {
    if (this.#jobs.size === 0) this.budget.refill(FIRST_SLICE_FACTOR * this.#options.sliceBytes)
  }

  #runSlice(): void {
    this.#isRunning = true
    try {
      for (const job of this.#jobs) {
        if (this.budget.isSpent) return
        if (typeof job === 'function') job()
        else if (job.next().done !== true) return
        this.#jobs.delete(job)
      }
    } finally {
      this.#isRunning = false
    }
  }
}

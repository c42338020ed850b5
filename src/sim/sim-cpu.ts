import type { Lifetime } from '../base/lifetime.ts'
import type { Scheduler } from './scheduler.ts'

/** Describes the scheduler event that has just run. */
export interface StepInfo {
  /** The node whose code ran; null when none did. */
  node: string | null
  /** Whether the event may have resolved promises. */
  mayAwait: boolean
}

/** The cost of each kind of work, in thousandths of `handlerCostUs`. */
export const WORK_PERMILLE = {
  message: 1000,
  timer: 500,
  completion: 500,
} as const

export type Work = keyof typeof WORK_PERMILLE

export interface SimCpuOptions {
  readonly scheduler: Scheduler
  readonly name: string
  /** The virtual CPU time for handling one message. */
  readonly handlerCostUs: number
  readonly step: StepInfo
}

interface Task {
  readonly lifetime: Lifetime
  readonly work: Work
  readonly fn: () => void
}

/**
 * The single CPU of a simulated node. All of the node's code runs through `deliver`: immediately if
 * the node is idle, or later in arrival order if it is busy or paused.
 */
export class SimCpu {
  /** Multiplies the cost of work. A slow node has a factor above 1. */
  costFactor = 1
  /** Whether the node uses promises, which the simulation must let settle after each event. */
  mayAwait = false
  readonly #options: SimCpuOptions
  #isPaused = false
  #busyUntilUs = 0
  #queue: Task[] = []
  #queueHead = 0
  #isWakeSet = false

  constructor(options: SimCpuOptions) {
    this.#options = options
  }

  get isPaused(): boolean {
    return this.#isPaused
  }

  /** The number of queued tasks. */
  get backlog(): number {
    return this.#queue.length - this.#queueHead
  }

  deliver(lifetime: Lifetime, work: Work, fn: () => void): void {
    if (!lifetime.isAlive) return
    if (!this.#isPaused && this.backlog === 0 && this.#isIdle()) {
      this.#run(lifetime, work, fn)
      return
    }
    this.#queue.push({ lifetime, work, fn })
    this.#setWake()
  }

  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    this.#isPaused = false
    this.#setWake()
  }

  /** Discards the queued work of a crashed incarnation. */
  reset(): void {
    this.#isPaused = false
    this.#busyUntilUs = 0
    this.#queue = []
    this.#queueHead = 0
  }

  #isIdle(): boolean {
    return this.#busyUntilUs <= this.#options.scheduler.nowUs
  }

  #run(lifetime: Lifetime, work: Work, fn: () => void): void {
    const { scheduler, name, handlerCostUs, step } = this.#options
    const costUs = handlerCostUs * this.costFactor * (WORK_PERMILLE[work] / 1000)
    this.#busyUntilUs = scheduler.nowUs + costUs
    step.node = name
    step.mayAwait ||= this.mayAwait
    lifetime.run(fn)
  }

  #setWake(): void {
    if (this.#isWakeSet || this.#isPaused || this.backlog === 0) return
    this.#isWakeSet = true
    const { scheduler } = this.#options
    scheduler.after(Math.max(0, this.#busyUntilUs - scheduler.nowUs), 'processor.next', this.#next)
  }

  // Runs one task per scheduler event, so that step listeners see the state after each.
  readonly #next = (): void => {
    this.#isWakeSet = false
    if (this.#isPaused) return
    const task = this.#nextLiveTask()
    if (task !== null && this.#isIdle()) this.#run(task.lifetime, task.work, task.fn)
    this.#setWake()
  }

  #nextLiveTask(): Task | null {
    if (!this.#isIdle()) return null
    for (;;) {
      const task = this.#queue[this.#queueHead]
      if (task === undefined) return null
      this.#queueHead += 1
      if (this.#queueHead === this.#queue.length) {
        this.#queue = []
        this.#queueHead = 0
      }
      if (task.lifetime.isAlive) return task
    }
  }
}

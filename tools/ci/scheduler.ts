import type { Lane, Step } from './pipeline.ts'
import type { Plan } from './plan.ts'
import { formatOutput, formatSummary, readElapsedSeconds, type Result } from './report.ts'

export interface Executor {
  run(step: Step): Promise<Result>
  /** Ends the running steps, and every process that a step has left behind. */
  stop(): Promise<void>
}

/** Runs the stages of a plan. Each step runs at most once, after the steps that it needs. */
export class Scheduler {
  readonly #plan: Plan
  readonly #executor: Executor
  readonly #print: (text: string) => void
  /** Whether each step that a lane has reached passes. */
  readonly #reached = new Map<string, Promise<boolean>>()
  readonly #results: Result[] = []
  #stopping: Promise<void> | null = null

  constructor(plan: Plan, executor: Executor, print: (text: string) => void) {
    this.#plan = plan
    this.#executor = executor
    this.#print = print
  }

  /** Resolves with true only if every step has run and passed. */
  async run(): Promise<boolean> {
    try {
      for (const lanes of this.#plan.stages) {
        await Promise.all(lanes.map((lane) => this.#runLane(lane)))
      }
    } finally {
      await this.stop()
    }

    this.#print(formatSummary(this.#results, this.#plan.omitted))
    return (await Promise.all(this.#reached.values())).every(Boolean)
  }

  /** Interrupts the running steps, and starts no other. */
  stop(): Promise<void> {
    return (this.#stopping ??= this.#executor.stop())
  }

  async #runLane(lane: Lane): Promise<void> {
    for (const name of lane) {
      if (!this.#reached.has(name)) await this.#runOnce(name)
    }
  }

  #runOnce(name: string): Promise<boolean> {
    const passes = this.#reached.get(name) ?? this.#runStep(this.#plan.steps.get(name)!)
    this.#reached.set(name, passes)
    return passes
  }

  async #runStep(step: Step): Promise<boolean> {
    for (const needed of step.needs) {
      if (await this.#runOnce(needed)) continue

      const output = `This step did not run, because ${needed} failed.`
      return this.#stopping === null && this.#record({ step, outcome: 'failed', output })
    }
    if (this.#stopping !== null) return false

    this.#print(`-- ${step.name} started at ${readElapsedSeconds()} s`)
    const result = await this.#executor.run(step)
    const interrupted: Result = { step, outcome: 'interrupted', output: result.output }
    return this.#record(this.#stopping === null ? result : interrupted)
  }

  /** Returns whether the step passed. */
  #record(result: Result): boolean {
    const { step, outcome } = result
    this.#results.push(result)

    if (outcome === 'passed' && step.sharing !== 'last') this.#print(formatOutput(result))
    if (outcome !== 'failed') return outcome === 'passed'

    // The rest of the run can take long, so the output is printed now as well as at the end.
    if (this.#plan.keepsGoing) this.#print(formatOutput(result))
    else void this.stop()

    this.#print(`-- ${step.name} failed at ${readElapsedSeconds()} s`)
    return false
  }
}

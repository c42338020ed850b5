import type { Pipeline, Sharing, Step } from '../../../../tools/ci/pipeline.ts'
import { planRun } from '../../../../tools/ci/plan.ts'
import type { Result } from '../../../../tools/ci/report.ts'
import { Scheduler } from '../../../../tools/ci/scheduler.ts'

function step(name: string, sharing?: Sharing, ...needs: string[]): Step {
  return { name, sharing, needs, command: '' }
}

export const SAMPLE: Pipeline = {
  setup: [step('install'), step('kafka', undefined, 'install'), step('servers')],
  default: {
    setupLanes: [['kafka']],
    steps: [
      step('check', 'paired', 'install'),
      step('test', 'last', 'install'),
      step('test:sim', 'background', 'install'),
      step('test:system', 'timed', 'install'),
      step('conformance', 'paired', 'kafka'),
      step('package:core', 'paired', 'install'),
    ],
  },
  additional: { setupLanes: [['servers']], steps: [step('package:rest', 'paired', 'servers')] },
}

/** A run whose steps end when the test says so. */
export class ManualRun {
  readonly started: string[] = []
  readonly scheduler: Scheduler
  readonly #result: Promise<boolean>
  readonly #running = new Map<string, (outcome: Result['outcome']) => void>()
  readonly #lines: string[] = []

  constructor(args: readonly string[], pipeline = SAMPLE) {
    const plan = planRun(pipeline, args)
    this.scheduler = new Scheduler(plan, this, (text) => this.#lines.push(text))
    this.#result = this.scheduler.run()
  }

  get running(): string[] {
    return [...this.#running.keys()].sort()
  }

  async run(step: Step): Promise<Result> {
    const { promise, resolve } = Promise.withResolvers<Result['outcome']>()
    this.started.push(step.name)
    this.#running.set(step.name, resolve)

    const outcome = await promise
    const output = `output of ${step.name}\n2 passed, 0 failed, 1 skipped\n`
    return { step, outcome, output, seconds: { start: 1, wall: 2, cpu: 3 } }
  }

  async stop(): Promise<void> {
    await this.fail(...this.running)
  }

  pass(...names: readonly string[]): Promise<void> {
    return this.#end(names, 'passed')
  }

  fail(...names: readonly string[]): Promise<void> {
    return this.#end(names, 'failed')
  }

  /** Lets every remaining step pass. */
  async finish(): Promise<{ isPassed: boolean; output: string }> {
    while (this.running.length > 0) await this.pass(...this.running)

    const isPassed = await this.#result
    return { isPassed, output: this.#lines.join('\n') }
  }

  async #end(names: readonly string[], outcome: Result['outcome']): Promise<void> {
    for (const name of names) {
      this.#running.get(name)!(outcome)
      this.#running.delete(name)
    }

    // The scheduler uses only promises, so it has reacted by the next turn of the event loop.
    await new Promise((resolve) => setImmediate(resolve))
  }
}

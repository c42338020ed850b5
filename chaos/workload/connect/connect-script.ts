import type {
  ConnectGroupPlan,
  ConnectorStep,
  WorkerRestart,
} from '../../../checker/plan/workload-plan.ts'
import type { Line } from '../line.ts'

const SETTLED_MS = 1500

/** What a plan has in store for its Connect workers, and how far that has come; they share one. */
export class ConnectScript {
  readonly plan: ConnectGroupPlan
  /** Counts the settings that connectors were given. */
  #editions = 0
  #steps: readonly ConnectorStep[]
  readonly #restarts: Set<WorkerRestart>
  /** The process that is about to carry out a step. */
  #holder: string | null = null
  #misfortune: ConnectGroupPlan['misfortune']
  #beganMs: number | null = null
  #changedMs = -Infinity

  constructor(plan: ConnectGroupPlan) {
    this.plan = plan
    this.#steps = plan.steps ?? []
    this.#restarts = new Set(plan.restarts)
    this.#misfortune = plan.misfortune
  }

  /** The first worker begins: times of the plan count from now. */
  begin(wallMs: number): void {
    this.#beganMs ??= wallMs
  }

  nextEdition(): number {
    this.#editions += 1
    return this.#editions
  }

  /** A connector has other settings now. */
  changed(wallMs: number): void {
    this.#changedMs = wallMs
  }

  /** Tasks had time to begin with the last settings. */
  isSettled(wallMs: number): boolean {
    return wallMs - this.#changedMs >= SETTLED_MS
  }

  isSinkDown(wallMs: number): boolean {
    const { sinkOutage } = this.plan
    if (sinkOutage === undefined) return false
    const sinceMs = wallMs - (this.#beganMs ?? wallMs) - sinkOutage.afterMs
    return sinceMs >= 0 && sinceMs < sinkOutage.forMs
  }

  /** What happens to a source task that has got to this line; it happens once. */
  takeMisfortune({ task, sequence }: Line): 'throw' | 'hang' | null {
    const planned = this.#misfortune
    if (planned === undefined || sequence < planned.line || !task.endsWith('-0')) return null
    this.#misfortune = undefined
    return planned.how
  }

  /** The restart of this worker that is due; each is given once. */
  takeRestart(wallMs: number, worker: number): WorkerRestart | null {
    const sinceMs = wallMs - (this.#beganMs ?? wallMs)
    for (const restart of this.#restarts) {
      if (restart.worker !== worker || restart.afterMs > sinceMs) continue
      this.#restarts.delete(restart)
      return restart
    }
    return null
  }

  /** The step that is due, unless another process has not ended the one before. Who has it calls `endStep`. */
  takeStep(wallMs: number, process: string): ConnectorStep | null {
    const [step, ...rest] = this.#steps
    if (this.#holder !== null || step === undefined) return null
    if (wallMs - (this.#beganMs ?? wallMs) < step.afterMs) return null
    this.#steps = rest
    this.#holder = process
    return step
  }

  /** `left`: it could not be carried out here, and somebody else has to. */
  endStep(left: ConnectorStep | null): void {
    this.#holder = null
    if (left !== null) this.#steps = [left, ...this.#steps]
  }

  /** The process is gone, and its step with it. */
  abandon(process: string): void {
    if (this.#holder === process) this.#holder = null
  }

  get hasSteps(): boolean {
    return this.#steps.length > 0 || this.#holder !== null
  }
}

import type { ConnectGroupPlan, ConnectorStep, WorkerRestart } from '../../plan/workload-plan.ts'
import type { Line } from '../line.ts'

const SETTLED_MS = 1500

/** The planned steps, restarts and failures of a Connect cluster, shared by its workers. */
export class ConnectScript {
  readonly plan: ConnectGroupPlan
  /** The last connector config version handed out. */
  #editions = 0
  #steps: readonly ConnectorStep[]
  readonly #restarts: Set<WorkerRestart>
  #holder: string | null = null
  #plannedFailure: ConnectGroupPlan['misfortune']
  #beganMs: number | null = null
  #changedMs = -Infinity

  constructor(plan: ConnectGroupPlan) {
    this.plan = plan
    this.#steps = plan.steps ?? []
    this.#restarts = new Set(plan.restarts)
    this.#plannedFailure = plan.misfortune
  }

  /** Plan times are relative to the start of the first worker. */
  begin(wallMs: number): void {
    this.#beganMs ??= wallMs
  }

  nextEdition(): number {
    this.#editions += 1
    return this.#editions
  }

  changed(wallMs: number): void {
    this.#changedMs = wallMs
  }

  isSettled(wallMs: number): boolean {
    return wallMs - this.#changedMs >= SETTLED_MS
  }

  isSinkDown(wallMs: number): boolean {
    const { sinkOutage } = this.plan
    if (sinkOutage === undefined) return false
    const sinceMs = wallMs - (this.#beganMs ?? wallMs) - sinkOutage.afterMs
    return sinceMs >= 0 && sinceMs < sinkOutage.forMs
  }

  takePlannedFailure({ task, sequence }: Line): 'throw' | 'hang' | null {
    const planned = this.#plannedFailure
    if (planned === undefined || sequence < planned.line || !task.endsWith('-0')) return null
    this.#plannedFailure = undefined
    return planned.how
  }

  takeRestart(wallMs: number, worker: number): WorkerRestart | null {
    const sinceMs = wallMs - (this.#beganMs ?? wallMs)
    for (const restart of this.#restarts) {
      if (restart.worker !== worker || restart.afterMs > sinceMs) continue
      this.#restarts.delete(restart)
      return restart
    }
    return null
  }

  /** Returns the due step unless another is in progress. The caller must then call `endStep`. */
  takeStep(wallMs: number, process: string): ConnectorStep | null {
    const [step, ...rest] = this.#steps
    if (this.#holder !== null || step === undefined) return null
    if (wallMs - (this.#beganMs ?? wallMs) < step.afterMs) return null
    this.#steps = rest
    this.#holder = process
    return step
  }

  /** `left` is a step that this worker could not execute. It is requeued for another worker. */
  endStep(left: ConnectorStep | null): void {
    this.#holder = null
    if (left !== null) this.#steps = [left, ...this.#steps]
  }

  abandon(process: string): void {
    if (this.#holder === process) this.#holder = null
  }

  get hasSteps(): boolean {
    return this.#steps.length > 0 || this.#holder !== null
  }
}

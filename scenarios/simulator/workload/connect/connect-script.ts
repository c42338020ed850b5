import type { ConnectGroupPlan, ConnectorStep, WorkerRestart } from '../../plan/workload-plan.ts'
import type { Line } from '../line.ts'

const SETTLED_MS = 1500
/**
 * How long stopping workers wait for tasks to get the last config, before `configs-converge` reports
 * them. It covers two rebalances that each wait for a task's shutdown and for a lost worker.
 */
const CONVERGE_MS = 15_000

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
  /** The last accepted config version of each connector. Null once an update's outcome is unknown. */
  readonly #accepted = new Map<string, number | null>()
  /** The config version with which each task last started, by connector. */
  readonly #started = new Map<string, Map<string, number>>()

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

  changed(wallMs: number, connector: string, edition: number): void {
    this.#changedMs = wallMs
    if (this.#accepted.get(connector) !== null) this.#accepted.set(connector, edition)
  }

  mayHaveChanged(connector: string): void {
    this.#accepted.set(connector, null)
  }

  taskStarted(connector: string, task: string, edition: number): void {
    const editions = this.#started.get(connector) ?? new Map<string, number>()
    this.#started.set(connector, editions.set(task, edition))
  }

  /**
   * Returns a connector whose tasks may still be on their way to its last config, or null. Statuses
   * cannot show this: as in Kafka, a task stays RUNNING while it is restarted with a new config.
   */
  reconfiguring(wallMs: number, stoppedMs: number): string | null {
    if (wallMs - Math.max(stoppedMs, this.#changedMs) >= CONVERGE_MS) return null
    for (const [connector, accepted] of this.#accepted) {
      const editions = new Set(this.#started.get(connector)?.values())
      if (accepted !== null) editions.add(accepted)
      if (editions.size > 1) return connector
    }
    return null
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

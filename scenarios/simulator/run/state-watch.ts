import type { NodeView } from '../../../broker/index.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import type { Violation } from '../checks/history-check.ts'
import type { HistoryEntry } from '../history/history.ts'
import type { Invariant } from '../invariants.ts'
import type { StateCheck, StateReport } from '../state/state-check.ts'

const EVENTS_PER_BARRIER = 2000
/** After one of these events, entire logs are checked at the end of the step. */
const BARRIER_EVENTS: ReadonlySet<string> = new Set([
  'partition.leader-changed',
  'quorum.leader-changed',
  'node.restarted',
])

type Hook<Name extends keyof StateCheck> = NonNullable<StateCheck[Name]>

/** Calls the state checks of a run and collects their results. */
export class StateWatch implements StateReport {
  /** Only the first violation of each invariant, since it often recurs on every later event. */
  readonly violations: Violation[] = []
  /** Faults beyond the budget destroyed committed metadata. */
  isMetadataLost = false
  readonly #nowMs: () => number
  readonly #evaluated = new Map<Invariant, { evaluations: number }>()
  /** These three hooks are hot, so only the checks that define them are listed. */
  #afterNode: readonly Hook<'afterNode'>[] = []
  #onEvent: readonly Hook<'onEvent'>[] = []
  #onHistory: readonly Hook<'onHistory'>[] = []
  #checks: readonly StateCheck[] = []
  #stepsLeft = EVENTS_PER_BARRIER
  #isBarrierDue = false

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** The checks report to this watch, so they are created after it. */
  use(checks: readonly StateCheck[]): void {
    this.#checks = checks
    this.#afterNode = checks.flatMap((check) => check.afterNode?.bind(check) ?? [])
    this.#onEvent = checks.flatMap((check) => check.onEvent?.bind(check) ?? [])
    this.#onHistory = checks.flatMap((check) => check.onHistory?.bind(check) ?? [])
  }

  get hasViolation(): boolean {
    return this.violations.length > 0
  }

  get excusesOutage(): boolean {
    return this.#checks.some((check) => check.excusesOutage?.() === true)
  }

  violated(invariant: Invariant, message: string): void {
    if (this.violations.some((known) => known.invariant === invariant)) return
    this.violations.push({ invariant, message, atMs: this.#nowMs() })
  }

  evaluated(invariant: Invariant): void {
    const counted = this.#evaluated.get(invariant)
    if (counted === undefined) this.#evaluated.set(invariant, { evaluations: 1 })
    else counted.evaluations += 1
  }

  metadataLost(): void {
    this.isMetadataLost = true
  }

  /** Evaluations by invariant. */
  counts(): ReadonlyMap<Invariant, number> {
    return new Map(
      [...this.#evaluated].map(([invariant, { evaluations }]) => [invariant, evaluations]),
    )
  }

  /** `view` is the node that ran in the step, or null. */
  afterStep(view: NodeView | null): void {
    if (view !== null) for (const afterNode of this.#afterNode) afterNode(view)
    this.#stepsLeft -= 1
    if (this.#isBarrierDue || this.#stepsLeft <= 0) this.barrier()
  }

  onEvent(event: NodeEvent): void {
    if (BARRIER_EVENTS.has(event.kind)) this.#isBarrierDue = true
    for (const onEvent of this.#onEvent) onEvent(event)
  }

  onHistory(entry: HistoryEntry): void {
    for (const onHistory of this.#onHistory) onHistory(entry)
  }

  onStart(view: NodeView, loss: { readonly lostDisk: boolean; readonly lostTail: boolean }): void {
    for (const check of this.#checks) check.onStart?.(view, loss)
  }

  barrier(): void {
    this.#isBarrierDue = false
    this.#stepsLeft = EVENTS_PER_BARRIER
    for (const check of this.#checks) check.atBarrier?.()
  }

  atEnd(): void {
    for (const check of this.#checks) check.atEnd?.()
  }
}

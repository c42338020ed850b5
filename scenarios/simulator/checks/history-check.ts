import type { HistoryEntry } from '../history/history.ts'
import type { Invariant } from '../invariants.ts'
import type { Plan } from '../plan/plan.ts'
import type { FaultBudget } from '../plan/fault-budget.ts'

export interface HistoryEvidence {
  readonly plan: Plan
  readonly entries: readonly HistoryEntry[]
  readonly budget: FaultBudget
  /** Whether the final read reached every log end. If not, checks for loss return `unknown`. */
  readonly isFinalReadComplete: boolean
  /** Start of the chaos phase, if known. Fault times are relative to it. */
  readonly chaosAtMs?: number
  /** When the cluster became healthy again, if known. No zombies respond after this time. */
  readonly healedAtMs?: number
  /** When group members were stopped. A group cannot make progress after this time. */
  readonly membersStoppedAtMs?: number
}

export interface Violation {
  readonly invariant: Invariant
  readonly message: string
  readonly atMs: number
}

export interface CheckOutcome {
  readonly invariant: Invariant
  readonly verdict: 'valid' | 'invalid' | 'unknown'
  /** Number of evaluations that could have failed. */
  readonly evaluated: number
  readonly violations: readonly Violation[]
}

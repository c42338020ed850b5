import type { CheckOutcome } from '../checks/history-check.ts'
import type { HistoryEntry } from '../history/history.ts'
import type { Fault } from '../plan/fault.ts'
import type { Plan } from '../plan/plan.ts'

export type SimulationVerdict =
  | 'pass'
  /** An invariant was violated. */
  | 'fail'
  /** The cluster did not recover after healing; `reason` says what was still pending. */
  | 'stuck'
  /** The cluster did not recover from faults that exceed its fault tolerance. Not a failure. */
  | 'unavailable'
  /** A check was inconclusive, or the harness itself failed. */
  | 'harness-error'

/** A fault that fired, with its target resolved. */
export interface FiredFault {
  readonly row: Fault
  readonly node: string
  readonly atMs: number
  /** The fault had no effect, for example because the node was already down. */
  readonly isIdle: boolean
}

export interface RunResult {
  readonly plan: Plan
  readonly verdict: SimulationVerdict
  /** The name of the violated invariant, `CRASH` for an exception, or null on a pass. */
  readonly invariant: string | null
  /** Every violated invariant. There is at most one unless `keepGoing` is set. */
  readonly broken: readonly string[]
  readonly reason: string | null
  /** Time of the verdict, relative to the start of the run. */
  readonly atMs: number
  readonly virtualMs: number
  readonly eventsRun: number
  /** Null with real processes. */
  readonly traceHash: string | null
  readonly outcomes: readonly CheckOutcome[]
  /** Evaluations that could have failed, by invariant, over state and history checks. */
  readonly evaluated: Readonly<Record<string, number>>
  /** Hits by probe. */
  readonly probes: Readonly<Record<string, number>>
  readonly fired: readonly FiredFault[]
  readonly history: readonly HistoryEntry[]
  /** Whether the run got as far as reading every partition to its end. */
  readonly isFinalReadComplete: boolean
  /** With real processes: the longest delay of the runner's event loop during faults and healing. */
  readonly longestStallMs?: number
}

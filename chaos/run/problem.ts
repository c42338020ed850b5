import type { InvariantId } from '../../checker/invariants.ts'

/** What a cluster still lacks, and which invariant of liveness asks for it. */
export interface Problem {
  readonly invariant: InvariantId & `L${number}`
  readonly reason: string
  /**
   * Who has it waits for records that were acknowledged, such as the settings, keys and lines of a Connect group, or
   * the epoch by which a coordinator can end a transaction: no failure where the plan may cost some.
   */
  readonly needsRecords?: boolean
}

/** No problem when there is no reason. */
export function problemOf(
  invariant: Problem['invariant'],
  reason: string | null | undefined,
): Problem | null {
  return reason === null || reason === undefined ? null : { invariant, reason }
}

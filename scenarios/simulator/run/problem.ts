import type { LivenessInvariant } from '../invariants.ts'

/** An unmet recovery condition and the liveness invariant that requires it. */
export interface Problem {
  readonly invariant: LivenessInvariant
  readonly reason: string
  /**
   * Recovery depends on acknowledged records, such as Connect's configurations or a transaction's
   * producer epoch. The problem is then not a failure if the plan may lose data.
   */
  readonly needsRecords?: boolean
}

export function problemOf(
  invariant: Problem['invariant'],
  reason: string | null | undefined,
): Problem | null {
  return reason === null || reason === undefined ? null : { invariant, reason }
}

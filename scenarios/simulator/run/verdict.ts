import type { CheckOutcome } from '../checks/history-check.ts'
import type { SimulationVerdict } from './run-result.ts'

export interface Ending {
  readonly verdict: SimulationVerdict
  readonly invariant: string | null
  readonly reason: string | null
  readonly atMs: number
}

/**
 * Combines the history checks with `ending`, which is null if the run completed. A violation takes
 * precedence over a failure to recover. An inconclusive check is a harness error, unless the run
 * ended early for another reason.
 */
export function finalVerdict(
  ending: Ending | null,
  outcomes: readonly CheckOutcome[],
  nowMs: number,
): Ending {
  for (const { verdict, invariant, violations } of outcomes) {
    const first = violations[0]
    if (verdict !== 'invalid') continue
    return {
      verdict: 'fail',
      invariant,
      reason: first?.message ?? null,
      atMs: first?.atMs ?? nowMs,
    }
  }
  if (ending !== null) return ending
  const unknown = outcomes.find(({ verdict }) => verdict === 'unknown')
  if (unknown === undefined) return { verdict: 'pass', invariant: null, reason: null, atMs: nowMs }
  const { invariant } = unknown
  const reason = `the history has too little evidence to check ${invariant}`
  return { verdict: 'harness-error', invariant, reason, atMs: nowMs }
}

// Helpers for the built-in programs' custom checks, which report their evidence even on a pass.
import assert from 'node:assert/strict'
import type { CustomExpectation, Figures, Hook, RunContext } from '../../chaos/index.ts'
import { present } from '../../../src/base/assert.ts'
import { listOf } from './expectation.ts'

/** Each check returns a description of its evidence, or throws. */
export type EvidenceChecks<Evidence> = Readonly<Record<string, (evidence: Evidence) => string>>

/** The expectations and figures of a scenario whose `settle` collects `state.evidence`. */
export function judgedBy<Evidence>(
  checks: EvidenceChecks<Evidence>,
  figuresOf: (evidence: Evidence) => Figures,
): {
  readonly expect: readonly CustomExpectation<{ readonly evidence?: Evidence }>[]
  readonly figures: Hook<{ readonly evidence?: Evidence }, Figures>
} {
  const evidenceOf = ({ state }: RunContext<{ readonly evidence?: Evidence }>): Evidence =>
    present(state.evidence, 'the evidence of the run')
  return {
    expect: Object.entries(checks).map(([name, check]) => ({
      name,
      check: (_, run) => check(evidenceOf(run)),
    })),
    figures: (_, run) => figuresOf(evidenceOf(run)),
  }
}

export function verify(isMet: boolean, detail: string): string {
  assert.ok(isMet, detail)
  return detail
}

/** Fails with a list of the offenders, if there are any. */
export function verifyNone(offenders: readonly string[], detail = ''): string {
  assert.ok(offenders.length === 0, listOf(offenders))
  return detail
}

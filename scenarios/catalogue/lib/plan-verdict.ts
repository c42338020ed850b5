import type { Invariant } from '../../simulator/invariants.ts'
import type { RunResult } from '../../simulator/run/run-result.ts'
import type { Mode } from './evidence.ts'
import type { ExpectationJudgement } from './expectation.ts'
import type { PlanScenario } from './scenario.ts'

export interface JudgedExpectation extends ExpectationJudgement {
  readonly name: string
}

export interface PlanVerdict {
  readonly verdict: 'pass' | 'fail'
  /** The name of the failed invariant or expectation. */
  readonly broken: string | null
  readonly reason: string | null
  /** The run failed because something could not be checked, not because it found a defect. */
  readonly isInconclusive?: true
}

/** `failed-writes-invisible` is exercised only if a send definitely fails, which is rare. */
const RARELY_EXERCISED: ReadonlySet<Invariant> = new Set<Invariant>(['failed-writes-invisible'])
/** The shortest timeout of a real cluster, which is that of a controller election. */
const HARMFUL_STALL_MS = 300

export function verdictOf(
  scenario: PlanScenario,
  result: RunResult,
  expectations: readonly JudgedExpectation[],
  mode: Mode,
): PlanVerdict {
  if (result.verdict !== 'pass') {
    const broken = result.invariant ?? result.verdict
    const isInconclusive = result.verdict === 'harness-error' || undefined

    // A stall can explain a cluster that does not recover, but never a violation.
    const stall = result.verdict === 'fail' ? '' : describeStall(result)
    const reason = (result.reason ?? result.verdict) + stall
    return { verdict: 'fail', broken, reason, isInconclusive }
  }
  const missed = expectations.find(({ isMet }) => isMet === false)
  if (missed !== undefined) {
    return { verdict: 'fail', broken: missed.name, reason: missed.detail + describeStall(result) }
  }
  const idle = scenario.invariants.find(
    (id) => (result.evaluated[id] ?? 0) === 0 && !RARELY_EXERCISED.has(id),
  )
  if (mode === 'sim' && idle !== undefined) {
    const reason = 'the run never exercised this invariant'
    return { verdict: 'fail', broken: idle, reason, isInconclusive: true }
  }
  return { verdict: 'pass', broken: null, reason: null }
}

function describeStall({ longestStallMs = 0 }: RunResult): string {
  if (longestStallMs < HARMFUL_STALL_MS) return ''

  return (
    `. The run stalled for up to ${longestStallMs} ms, which can expire the cluster's timeouts. ` +
    'Repeat it on a less busy machine.'
  )
}

import type { ClusterFaultKind } from '../../../failures/faults/index.ts'
import type { Profile } from '../../simulator/plan/plan.ts'
import type { RunResult, SimulationVerdict } from '../../simulator/run/run-result.ts'

/** How often faults of one kind took effect, and how often they did not apply. */
export interface KindCount {
  readonly fired: number
  readonly idle: number
}

/** The result of one seed, stored as one line of the state file. */
export interface SeedOutcome {
  readonly seed: number
  readonly profile: Profile | null
  readonly verdict: SimulationVerdict
  readonly invariant: string | null
  /** Every violated invariant, if the run continued after the first. */
  readonly broken: readonly string[]
  readonly reason: string | null
  readonly atMs: number
  readonly virtualMs: number
  readonly eventsRun: number
  readonly wallMs: number
  readonly traceHash: string | null
  readonly evaluated: Readonly<Record<string, number>>
  readonly probes: Readonly<Record<string, number>>
  readonly faults: Readonly<Partial<Record<ClusterFaultKind, KindCount>>>
}

const BAD: ReadonlySet<SimulationVerdict> = new Set(['fail', 'stuck', 'harness-error'])

/** `unavailable` is not a failure: the plan destroyed more than can be recovered. */
export function isFailure({ verdict }: Pick<SeedOutcome, 'verdict'>): boolean {
  return BAD.has(verdict)
}

export function outcomeOf(result: RunResult, wallMs: number): SeedOutcome {
  const { plan, verdict, invariant, broken, reason, atMs, virtualMs, eventsRun, traceHash } = result
  const faults: Partial<Record<ClusterFaultKind, { fired: number; idle: number }>> = {}
  for (const { row, isIdle } of result.fired) {
    const count = (faults[row.kind] ??= { fired: 0, idle: 0 })
    if (isIdle) count.idle += 1
    else count.fired += 1
  }
  return {
    seed: plan.seed,
    profile: plan.profile,
    verdict,
    invariant,
    broken,
    reason,
    atMs,
    virtualMs,
    eventsRun,
    wallMs,
    traceHash,
    evaluated: result.evaluated,
    probes: result.probes,
    faults,
  }
}

/** The outcome of a seed whose worker died, hung or threw. */
export function harnessError(seed: number, reason: string, wallMs: number): SeedOutcome {
  return {
    seed,
    profile: null,
    verdict: 'harness-error',
    invariant: null,
    broken: [],
    reason,
    atMs: 0,
    virtualMs: 0,
    eventsRun: 0,
    wallMs,
    traceHash: null,
    evaluated: {},
    probes: {},
    faults: {},
  }
}

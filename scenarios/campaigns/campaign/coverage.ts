import { SEEDED_KINDS } from '../../simulator/swarm/fault-kinds.ts'
import { invariantCode, INVARIANTS, type Invariant } from '../../simulator/invariants.ts'
import type { ClusterFaultKind } from '../../../failures/faults/index.ts'
import type { Profile } from '../../simulator/plan/plan.ts'
import { PROBES, type EventProbe } from '../../simulator/probes/index.ts'
import type { SeedOutcome } from './seed-outcome.ts'

/** The profiles with readers or consumer groups. Share groups have all-records-accepted instead. */
const WITH_CONSUMERS: readonly Profile[] = ['data', 'groups', 'quorum', 'connect', 'transactions']

export interface KindCoverage {
  readonly kind: ClusterFaultKind
  /** Seeds in which it fired. */
  readonly seeds: number
  readonly fired: number
  readonly idle: number
}

export interface CampaignCoverage {
  readonly faults: readonly KindCoverage[]
  /** Hit counts of all known probes. */
  readonly probes: Readonly<Record<string, number>>
  /** Expected in a profile that was run, and not seen in any seed. */
  readonly probesNeverHit: readonly string[]
  /** Evaluations that could have failed, by invariant. */
  readonly evaluated: Readonly<Record<string, number>>
  readonly invariantsNeverEvaluated: readonly Invariant[]
}

/** Summarizes what a campaign exercised, which shows how much a pass proves. */
export function coverageOf(
  outcomes: readonly SeedOutcome[],
  known: readonly EventProbe[] = PROBES,
): CampaignCoverage {
  const profiles = new Set(outcomes.flatMap(({ profile }) => profile ?? []))
  const probes = sum(outcomes.map((outcome) => outcome.probes))
  const evaluated = sum(outcomes.map((outcome) => outcome.evaluated))
  const isExpected = (probe: EventProbe): boolean =>
    probe.profiles.some((name) => profiles.has(name))
  return {
    faults: SEEDED_KINDS.map((kind) => kindCoverage(kind, outcomes)),
    probes: Object.fromEntries(known.map(({ name }) => [name, probes.get(name) ?? 0])),
    probesNeverHit: known
      .filter((probe) => isExpected(probe) && (probes.get(probe.name) ?? 0) === 0)
      .map(({ name }) => name),
    evaluated: Object.fromEntries(
      [...evaluated].toSorted(([a], [b]) => (invariantCode(a) < invariantCode(b) ? -1 : 1)),
    ),
    invariantsNeverEvaluated: expectedInvariants(profiles).filter(
      (id) => (evaluated.get(id) ?? 0) === 0,
    ),
  }
}

/** Returns the invariants that plans of these profiles should exercise. */
export function expectedInvariants(profiles: ReadonlySet<Profile>): readonly Invariant[] {
  const has = (...names: readonly Profile[]): boolean => names.some((name) => profiles.has(name))
  return (Object.keys(INVARIANTS) as Invariant[]).filter((name) => {
    const code = invariantCode(name)
    if (code.startsWith('G')) return has('groups')
    if (code.startsWith('T')) return has('transactions')
    if (code.startsWith('S')) return has('shares')
    if (code.startsWith('V')) return has('voters')
    if (name === 'consumers-catch-up') return has(...WITH_CONSUMERS)
    // For consumer groups, liveness is covered by group-stabilizes instead.
    if (code.startsWith('C') || name === 'groups-and-tasks-run') return has('connect')
    // The quorum profile has too few records to need several producers, readers or segments.
    return code.startsWith('Q') || code.startsWith('L') ? profiles.size > 0 : has('data', 'groups')
  })
}

function kindCoverage(kind: ClusterFaultKind, outcomes: readonly SeedOutcome[]): KindCoverage {
  const counts = outcomes.flatMap(({ faults }) => faults[kind] ?? [])
  return {
    kind,
    seeds: counts.filter(({ fired }) => fired > 0).length,
    fired: counts.reduce((total, { fired }) => total + fired, 0),
    idle: counts.reduce((total, { idle }) => total + idle, 0),
  }
}

function sum(counts: readonly Readonly<Record<string, number>>[]): ReadonlyMap<string, number> {
  const totals = new Map<string, number>()
  for (const each of counts) {
    for (const [name, count] of Object.entries(each)) {
      totals.set(name, (totals.get(name) ?? 0) + count)
    }
  }
  return totals
}

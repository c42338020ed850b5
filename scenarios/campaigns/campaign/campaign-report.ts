import { SEEDED_KINDS } from '../../simulator/swarm/fault-kinds.ts'
import { invariantLabel } from '../../simulator/invariants.ts'
import { faultName } from '../../../failures/faults/index.ts'
import type { EventProbe } from '../../simulator/probes/index.ts'
import type { SimulationVerdict } from '../../simulator/run/run-result.ts'
import { swarmFlags, swarmText, type Swarm } from '../../simulator/swarm/swarm-profile.ts'
import type { CampaignResult } from './campaign.ts'
import { coverageOf, type CampaignCoverage } from './coverage.ts'
import { groupFailures, type FailureGroup } from './failure-groups.ts'
import { isFailure, type SeedOutcome } from './seed-outcome.ts'

/** With at least this many seeds, an invariant that was never evaluated fails the campaign. */
export const SEEDS_FOR_COVERAGE = 200
const VERDICTS: readonly SimulationVerdict[] = [
  'pass',
  'fail',
  'stuck',
  'unavailable',
  'harness-error',
]
const COMMANDS_SHOWN = 20

export interface CampaignReport extends Swarm {
  readonly ending: CampaignResult['ending']
  readonly seeds: number
  readonly verdicts: Readonly<Record<SimulationVerdict, number>>
  readonly groups: readonly FailureGroup[]
  readonly failures: readonly ReportedFailure[]
  readonly coverage: CampaignCoverage
  readonly wallMs: number
  /** Excludes seeds loaded by `--resume`. */
  readonly seedsPerMinute: number
  /** Per worker. */
  readonly virtualSecondsPerSecond: number
  readonly isGood: boolean
}

export interface ReportedFailure extends Pick<
  SeedOutcome,
  'seed' | 'verdict' | 'invariant' | 'reason' | 'atMs'
> {
  readonly replay: string
}

export function reportOf(
  swarm: Swarm,
  result: CampaignResult,
  probes?: readonly EventProbe[],
): CampaignReport {
  const { outcomes, ending, wallMs, ranNow } = result
  const coverage = coverageOf(outcomes, probes)
  const failures = outcomes.filter(isFailure)
  const misses =
    outcomes.length >= SEEDS_FOR_COVERAGE ? coverage.invariantsNeverEvaluated.length : 0
  const busyMs = total(outcomes, (outcome) => outcome.wallMs)
  return {
    ...swarm,
    ending,
    seeds: outcomes.length,
    verdicts: verdictCounts(outcomes),
    groups: groupFailures(outcomes),
    failures: failures.map((outcome) => reportedFailure(outcome, swarm)),
    coverage,
    wallMs: Math.round(wallMs),
    seedsPerMinute: rounded(ranNow, wallMs / 60_000),
    virtualSecondsPerSecond: rounded(
      total(outcomes, (outcome) => outcome.virtualMs),
      busyMs,
    ),
    isGood: ending === 'complete' && failures.length === 0 && misses === 0,
  }
}

function replayCommand(seed: number, swarm: Swarm): string {
  return `npm run sim -- --seed ${seed} ${swarmFlags(swarm).join(' ')}`
}

/** Formats the report. Failures come last so that they stay on screen. */
export function reportLines(report: CampaignReport): readonly string[] {
  const { verdicts, coverage } = report
  const counts = VERDICTS.filter((verdict) => verdicts[verdict] > 0)
  return [
    ...faultLines(coverage),
    ...probeLines(coverage),
    ...invariantLines(report),
    ...failureLines(report),
    `${report.seeds} seeds of ${swarmText(report)}: ${counts.map((verdict) => `${verdicts[verdict]} ${verdict}`).join(', ')}`,
    `${report.seedsPerMinute} seeds per minute, ${report.virtualSecondsPerSecond} virtual seconds per second per worker`,
  ]
}

function faultLines({ faults }: CampaignCoverage): readonly string[] {
  const width = Math.max(...SEEDED_KINDS.map((kind) => faultName(kind).length))
  return [
    'Faults'.padEnd(width) + '   seeds   fired   no-op',
    ...faults.map(
      ({ kind, seeds, fired, idle }) =>
        faultName(kind).padEnd(width) +
        [seeds, fired, idle].map((n) => String(n).padStart(8)).join(''),
    ),
    '',
  ]
}

function probeLines({ probes, probesNeverHit }: CampaignCoverage): readonly string[] {
  const all = Object.values(probes)
  const hit = all.filter((count) => count > 0).length
  return [
    `Probes: ${hit} of ${all.length} hit`,
    ...probesNeverHit.map((name) => `  never hit: ${name}`),
    '',
  ]
}

function invariantLines({ coverage, seeds }: CampaignReport): readonly string[] {
  const { evaluated, invariantsNeverEvaluated } = coverage
  const never = invariantsNeverEvaluated
  const lines = [`Invariants: ${Object.values(evaluated).filter((n) => n > 0).length} evaluated`]
  if (never.length > 0) {
    const weight =
      seeds >= SEEDS_FOR_COVERAGE ? 'this fails the campaign' : 'not a failure with so few seeds'
    lines.push(`  never evaluated (${weight}): ${never.join(', ')}`)
  }
  return [...lines, '']
}

function failureLines({ groups, failures }: CampaignReport): readonly string[] {
  if (groups.length === 0) return []
  const shown = failures.slice(0, COMMANDS_SHOWN)
  return [
    'Failures',
    ...groups.map(
      ({ verdict, invariant, role, sentence, count, seeds }) =>
        `  ${count} x ${invariantLabel(invariant ?? verdict)}${role === 'no node' ? '' : ` on a ${role}`}: ${sentence}  [seeds ${seeds.join(', ')}${count > seeds.length ? ', ...' : ''}]`,
    ),
    'To reproduce them, run:',
    ...shown.map(({ replay }) => `  ${replay}`),
    ...(failures.length > shown.length ? [`  and ${failures.length - shown.length} more`] : []),
    '',
  ]
}

function reportedFailure(outcome: SeedOutcome, swarm: Swarm): ReportedFailure {
  const { seed, verdict, invariant, reason, atMs } = outcome
  return { seed, verdict, invariant, reason, atMs, replay: replayCommand(seed, swarm) }
}

function verdictCounts(
  outcomes: readonly SeedOutcome[],
): Readonly<Record<SimulationVerdict, number>> {
  const counts = { pass: 0, fail: 0, stuck: 0, unavailable: 0, 'harness-error': 0 }
  for (const { verdict } of outcomes) counts[verdict] += 1
  return counts
}

function total(outcomes: readonly SeedOutcome[], of: (outcome: SeedOutcome) => number): number {
  return outcomes.reduce((sum, outcome) => sum + of(outcome), 0)
}

function rounded(amount: number, per: number): number {
  return per === 0 ? 0 : Math.round(amount / per)
}

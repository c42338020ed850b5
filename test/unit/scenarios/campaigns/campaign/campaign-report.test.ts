import { describe, expect, it } from 'vitest'
import type { CampaignResult } from '../../../../../scenarios/campaigns/campaign/campaign.ts'
import {
  reportLines,
  reportOf,
  SEEDS_FOR_COVERAGE,
} from '../../../../../scenarios/campaigns/campaign/campaign-report.ts'
import { expectedInvariants } from '../../../../../scenarios/campaigns/campaign/coverage.ts'
import type { SeedOutcome } from '../../../../../scenarios/campaigns/campaign/seed-outcome.ts'
import type { EventProbe } from '../../../../../scenarios/simulator/probes/index.ts'
import { outcome } from '../../../../support/simulator/fake-seed-runner.ts'

const PROBES: readonly EventProbe[] = (['data', 'groups'] as const).map((profile) => ({
  name: `${profile}.seen`,
  says: 'it was seen',
  kind: `${profile}.seen`,
  profiles: [profile],
  isHit: () => false,
}))
const ALL_EVALUATED = Object.fromEntries(expectedInvariants(new Set(['data'])).map((id) => [id, 3]))

function result(
  outcomes: readonly SeedOutcome[],
  given: Partial<CampaignResult> = {},
): CampaignResult {
  return { outcomes, ending: 'complete', wallMs: 30_000, ranNow: outcomes.length, ...given }
}

describe('reportOf', () => {
  it('counts verdicts, speed, faults and hits', () => {
    const report = reportOf(
      { profile: 'data', size: 'full' },
      result([
        outcome(1, { faults: { crash: { fired: 2, idle: 1 } }, probes: { 'data.seen': 4 } }),
        outcome(2, { faults: { crash: { fired: 0, idle: 3 } }, verdict: 'unavailable' }),
      ]),
      PROBES,
    )
    expect(report).toMatchObject({
      seeds: 2,
      verdicts: { pass: 1, unavailable: 1, fail: 0 },
      seedsPerMinute: 4,
      virtualSecondsPerSecond: 600,
      isGood: true,
    })
    expect(report.coverage.faults.find(({ kind }) => kind === 'crash')).toEqual({
      kind: 'crash',
      seeds: 1,
      fired: 2,
      idle: 4,
    })
    expect(report.coverage.probes).toEqual({ 'data.seen': 4, 'groups.seen': 0 })
    expect(report.coverage.probesNeverHit).toEqual([])
  })

  it('lists the probes that no seed hit, for the profiles that ran', () => {
    const report = reportOf(
      { profile: 'all', size: 'full' },
      result([outcome(1), outcome(2, { profile: 'groups' })]),
      PROBES,
    )
    expect(report.coverage.probesNeverHit).toEqual(['data.seen', 'groups.seen'])
    expect(reportLines(report).join('\n')).toMatch(/never hit: data.seen/)
  })

  it('prints the command that reruns each failed seed', () => {
    const failure = outcome(7, { verdict: 'fail', invariant: 'log-matching', reason: 'b1 differs' })
    const report = reportOf(
      { profile: 'quorum', size: 'full' },
      result([outcome(6), failure]),
      PROBES,
    )
    expect(report.isGood).toBe(false)
    expect(report.failures[0]?.replay).toBe('npm run sim -- --seed 7 --profile quorum')
    const text = reportLines(report).join('\n')
    expect(text).toMatch(/1 x log-matching \(R1\) on a broker: bN differs {2}\[seeds 7\]/)
    expect(text).toContain('npm run sim -- --seed 7 --profile quorum')
    expect(text).toContain('2 seeds of profile quorum: 1 pass, 1 fail')
    const small = reportOf({ profile: 'all', size: 'small' }, result([failure]), PROBES)
    expect(small.failures[0]?.replay).toBe('npm run sim -- --seed 7 --profile all --size small')
    expect(reportLines(small).join('\n')).toContain('1 seeds of profile all (small): 1 fail')
  })

  it('fails a large enough campaign if an invariant was never evaluated', () => {
    const seeds = (count: number, evaluated: Readonly<Record<string, number>>) =>
      result(Array.from({ length: count }, (_, seed) => outcome(seed, { evaluated })))
    const { 'safe-truncation': _, ...others } = ALL_EVALUATED
    const good = reportOf(
      { profile: 'data', size: 'full' },
      seeds(SEEDS_FOR_COVERAGE, ALL_EVALUATED),
      PROBES,
    )
    expect(good.isGood).toBe(true)
    const bad = reportOf(
      { profile: 'data', size: 'full' },
      seeds(SEEDS_FOR_COVERAGE, others),
      PROBES,
    )
    expect(bad).toMatchObject({
      isGood: false,
      coverage: { invariantsNeverEvaluated: ['safe-truncation'] },
    })
    expect(reportLines(bad).join('\n')).toContain(
      'never evaluated (this fails the campaign): safe-truncation',
    )
    expect(
      reportOf({ profile: 'data', size: 'full' }, seeds(SEEDS_FOR_COVERAGE - 1, others), PROBES)
        .isGood,
    ).toBe(true)
  })

  it('fails an incomplete campaign', () => {
    expect(
      reportOf(
        { profile: 'data', size: 'full' },
        result([outcome(1)], { ending: 'interrupted' }),
        PROBES,
      ).isGood,
    ).toBe(false)
  })
})

// A few seeds of the `voters` profile, whose campaign changes a dynamic quorum under faults.
import { expect, it } from 'vitest'
import { expectedInvariants } from '../../../scenarios/campaigns/campaign/coverage.ts'
import { VOTER_PROBES } from '../../../scenarios/simulator/probes/voters.ts'
import { runPlan } from '../../../scenarios/simulator/run/run-plan.ts'
import type { RunResult } from '../../../scenarios/simulator/run/run-result.ts'
import { planOfSeed } from '../../../scenarios/simulator/swarm/plan-of-seed.ts'
import { LONG } from '../../support/tiers/long-tests.ts'

function run(seed: number): RunResult {
  return runPlan(planOfSeed(seed, { profile: 'voters', size: 'full' }))
}

it('changes the voters under faults, with the same trace each time', () => {
  const { verdict, reason, evaluated, traceHash } = run(1)

  expect([verdict, reason]).toEqual(['pass', null])
  expect(evaluated['safe-voter-changes']).toBeGreaterThan(0)
  expect(run(1).traceHash).toBe(traceHash)
})

it('reaches every probe and invariant of the profile within 100 seeds', LONG, () => {
  const results = Array.from({ length: 100 }, (_, index) => run(index + 1))

  const failed = results.filter(({ verdict }) => verdict !== 'pass' && verdict !== 'unavailable')
  expect(failed.map(({ plan, reason }) => `${plan.name}: ${reason}`)).toEqual([])

  const missed = VOTER_PROBES.filter(({ name }) =>
    results.every(({ probes }) => probes[name] === 0),
  )
  expect(missed.map(({ name }) => name)).toEqual([])

  const unevaluated = expectedInvariants(new Set(['voters'])).filter((name) =>
    results.every(({ evaluated }) => (evaluated[name] ?? 0) === 0),
  )
  expect(unevaluated).toEqual([])
})

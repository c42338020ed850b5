// Every scenario that can be simulated meets its expectations with seed 1, and repeats its trace.
import { describe, expect, it } from 'vitest'
import { runPlanScenario, type PlanReport } from '../../scenarios/catalogue/lib/plan-run.ts'
import type { PlanScenario } from '../../scenarios/catalogue/lib/scenario.ts'
import { CORE } from '../support/tiers/core-tests.ts'
import { CHOICE, SIMULATED } from './simulated.ts'

async function run(scenario: PlanScenario, seed = CHOICE.seed): Promise<PlanReport> {
  return (await runPlanScenario(scenario, scenario.plan(seed), { ...CHOICE, seed })).report
}

describe.each(SIMULATED.map((scenario) => [scenario.name, scenario] as const))(
  '%s',
  (_, scenario) => {
    let firstHash: PlanReport['traceHash'] | undefined

    it('meets its expectations', CORE, async () => {
      const report = await run(scenario)
      firstHash = report.traceHash

      expect([report.broken, report.reason]).toEqual([null, null])
      expect(report.verdict).toBe('pass')
      expect(report.expectations.filter(({ isMet }) => isMet !== true)).toEqual([])
      expect(report.timeline.length).toBeGreaterThan(0)
    })

    it('repeats its trace', async () => {
      firstHash ??= (await run(scenario)).traceHash
      const { traceHash } = await run(scenario)

      expect(traceHash).toMatch(/^[0-9a-f]{64}$/)
      expect(traceHash).toBe(firstHash)
    })
  },
)

it.each([
  ['rebalance-basic', 23_922, 'group-stabilizes'],
  ['internal-topic-trouble', 17_973, 'source-offsets-monotonic'],
  ['zombie-consumer', 331_926, 'delivery-semantics'],
  ['at-most-vs-at-least', 708_044, 'delivery-semantics'],
  ['reassign-under-fire', 191_341, 'isr-completeness'],
  ['offset-reset', 967_041, 'stale-commits-rejected'],
  ['soak-swarm', 148_000, 'cluster-recovers'],
])('%s with seed %i exercises %s', CORE, async (name, seed, invariant) => {
  const report = await run(
    SIMULATED.find((each) => each.name === name)!,
    seed,
  )
  expect([report.broken, report.reason]).toEqual([null, null])
  expect(report.invariants[invariant]).toBeGreaterThan(0)
})

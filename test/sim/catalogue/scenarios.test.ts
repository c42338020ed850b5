// Every scenario that can be simulated meets its expectations with seed 1, and repeats its trace.
import { expect, it } from 'vitest'
import { runPlanScenario, type PlanReport } from '../../../scenarios/catalogue/lib/plan-run.ts'
import type { PlanScenario } from '../../../scenarios/catalogue/lib/scenario.ts'
import { CHOICE, SIMULATED } from './simulated.ts'

async function run(scenario: PlanScenario, seed = CHOICE.seed): Promise<PlanReport> {
  return (await runPlanScenario(scenario, scenario.plan(seed), { ...CHOICE, seed })).report
}

it.each(SIMULATED.map((scenario) => [scenario.name, scenario] as const))(
  '%s meets its expectations and repeats its trace',
  async (_name, scenario) => {
    const first = await run(scenario)
    expect([first.broken, first.reason]).toEqual([null, null])
    expect(first.verdict).toBe('pass')
    expect(first.expectations.filter(({ isMet }) => isMet !== true)).toEqual([])
    expect(first.timeline.length).toBeGreaterThan(0)
    const second = await run(scenario)
    expect(second.traceHash).toMatch(/^[0-9a-f]{64}$/)
    expect(second.traceHash).toBe(first.traceHash)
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
])('%s with seed %i exercises %s', async (name, seed, invariant) => {
  const report = await run(
    SIMULATED.find((each) => each.name === name)!,
    seed,
  )
  expect([report.broken, report.reason]).toEqual([null, null])
  expect(report.invariants[invariant]).toBeGreaterThan(0)
})

// On a busy machine, a follower can stall before a leader is paused. The producers' requests in
// flight then fill up with records that the other follower, which may be elected, already has.
import { describe, expect, it } from 'vitest'
import { at, followerOf } from '../../scenarios/catalogue/lib/plan-builders.ts'
import { runPlanScenario } from '../../scenarios/catalogue/lib/plan-run.ts'
import type { PlanScenario } from '../../scenarios/catalogue/lib/scenario.ts'
import { idempotenceAcrossFailover, zombieLeader } from '../../scenarios/catalogue/plans.ts'
import type { Plan } from '../../scenarios/simulator/plan/plan.ts'
import { CORE } from '../support/tiers/core-tests.ts'
import { CHOICE } from './simulated.ts'

function withStall(plan: Plan, follower: number, from: `${number}ms`): Plan {
  const stall = at(from, 'pause', followerOf('t', 0, follower), { until: '2100ms' })
  return { ...plan, faults: [...plan.faults, stall].toSorted((a, b) => a.atMs - b.atMs) }
}

function withLongWarmUp(plan: Plan, ms: number): Plan {
  const faults = plan.faults.map((it) => ({ ...it, atMs: it.atMs + ms, untilMs: it.untilMs! + ms }))
  return { ...plan, faults, chaosMs: plan.chaosMs + ms }
}

async function expectPass(scenario: PlanScenario, plan: Plan): Promise<void> {
  const { report } = await runPlanScenario(scenario, plan, CHOICE)
  expect([report.verdict, report.broken]).toEqual(['pass', null])
}

describe.each([0, 1])('if follower %i stalls until the leader is paused', CORE, (follower) => {
  it('zombie-leader passes', async () => {
    await expectPass(zombieLeader, withStall(zombieLeader.plan(1), follower, '900ms'))
  })

  // A Metadata request delays the Produce requests behind it.
  it('zombie-leader passes when the clients refresh their metadata during the stall', async () => {
    const plan = withStall(zombieLeader.plan(3), follower, '900ms')
    await expectPass(zombieLeader, withLongWarmUp(plan, 3000))
  })

  it('idempotence-across-failover passes', async () => {
    const plan = withStall(idempotenceAcrossFailover.plan(1), follower, '1500ms')
    await expectPass(idempotenceAcrossFailover, plan)
  })
})

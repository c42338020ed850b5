// Only settings that let records expire weaken the checks. The retention check interval does not.
import { describe, expect, it } from 'vitest'
import { PlanInfo } from '../../../../../scenarios/simulator/checks/plan-info.ts'
import { planOfSeed } from '../../../../../scenarios/simulator/swarm/plan-of-seed.ts'

const plan = planOfSeed(2, { profile: 'data', size: 'full' })
const withProperties = (properties: Readonly<Record<string, string>>): PlanInfo =>
  new PlanInfo({ ...plan, faults: [], cluster: { ...plan.cluster, properties } })

describe('PlanFacts', () => {
  it('applies the retention of the broker or of the topic', () => {
    expect(withProperties({ 'log.retention.ms': '1000' }).mayExpire('t')).toBe(true)
    const topics = [{ ...plan.topics[0]!, configs: { 'retention.bytes': '3000' } }]
    const facts = new PlanInfo({ ...plan, topics, faults: [] })
    expect([facts.mayExpire('t'), facts.mayExpire('r')]).toEqual([true, false])
  })

  it('does not mistake the retention check interval for a retention time', () => {
    const facts = withProperties({ 'log.retention.check.interval.ms': '1000' })
    expect(facts.mayExpire('t')).toBe(false)
  })
})

// The stub runner fails by a rule on the plan alone, so the minimal failing plan is known.
import { describe, expect, it } from 'vitest'
import type { Fault } from '../../../../../scenarios/simulator/plan/fault.ts'
import type { Plan } from '../../../../../scenarios/simulator/plan/plan.ts'
import type { RunResult } from '../../../../../scenarios/simulator/run/run-result.ts'
import { shrinkPlan } from '../../../../../scenarios/simulator/shrink/shrink-plan.ts'
import { smallerLists } from '../../../../../scenarios/simulator/shrink/subsets.ts'
import { chaosPlan, producerPlan, runResult } from '../../../../support/simulator/fake-run.ts'

const NOISE: Fault[] = Array.from({ length: 20 }, (_, index) => ({
  atMs: 137 + index * 333,
  kind: index % 2 === 0 ? 'cut' : 'latency',
  target: 'b3',
  untilMs: 400 + index * 333,
}))
const CRASH: Fault = { atMs: 2345, kind: 'crash', target: 'leader(t-0)', untilMs: 4567 }
const PAUSE: Fault = { atMs: 3456, kind: 'pause', target: 'b2', untilMs: 5678 }

const big = chaosPlan({
  faults: [...NOISE, CRASH, PAUSE].toSorted((a, b) => a.atMs - b.atMs),
  workload: [
    producerPlan({ name: 'p1', compression: 'lz4' }),
    producerPlan({ name: 'p2', topic: 'u', probes: true }),
  ],
  topics: [
    { name: 't', partitions: 4, replicationFactor: 3, configs: { 'segment.bytes': '1000' } },
    { name: 'u', partitions: 1, replicationFactor: 1, configs: {} },
  ],
})

/** Fails if the plan has a crash, at least two brokers and p1. Otherwise returns `other`. */
function run(plan: Plan, other: 'pass' | 'fail' = 'pass'): RunResult {
  const hasCrash = plan.faults.some(({ kind }) => kind === 'crash')
  const hasActor = plan.workload.some(({ name }) => name === 'p1')
  const isFailing = hasCrash && hasActor && plan.cluster.brokers >= 2
  return isFailing
    ? runResult(plan, 'fail', 'acknowledged-writes-survive')
    : runResult(plan, other, other === 'fail' ? 'leader-completeness' : null)
}

describe('shrinking', () => {
  it('keeps only the fault, the client and the nodes that cause the failure', async () => {
    const { plan, result, runs } = await shrinkPlan(run(big), { run, maxRuns: 300 })
    expect(result.invariant).toBe('acknowledged-writes-survive')
    expect(plan.faults).toEqual([{ atMs: 2000, kind: 'crash', target: 'leader(t-0)' }])
    expect(plan.workload).toHaveLength(1)
    expect(plan.workload[0]).toMatchObject({ name: 'p1', compression: 'none', batchRecords: 1 })
    expect(plan.topics).toEqual([{ name: 't', partitions: 1, replicationFactor: 1, configs: {} }])
    expect(plan.cluster).toMatchObject({ brokers: 2, controllers: 1 })
    expect(plan.chaosMs).toBeLessThan(big.chaosMs)
    expect(runs).toBeLessThan(200)
  })

  it('replaces symbolic targets with the nodes that they resolved to', async () => {
    const resolved = (plan: Plan): RunResult => {
      const result = run(plan)
      const fired = result.fired.map((fault) =>
        fault.row.target === 'leader(t-0)' ? { ...fault, node: 'b1' } : fault,
      )
      return { ...result, fired }
    }
    const { plan } = await shrinkPlan(resolved(big), { run: resolved, maxRuns: 300 })
    expect(plan.faults.map(({ target }) => target)).toEqual(['b1'])
  })

  it('records a different failure without following it', async () => {
    const other = (plan: Plan): RunResult => run(plan, 'fail')
    const { result, others } = await shrinkPlan(run(big), { run: other, maxRuns: 300 })
    expect(result.invariant).toBe('acknowledged-writes-survive')
    expect([...others.keys()]).toEqual(['fail leader-completeness'])
  })

  it('stops at its limits with the smallest plan so far', async () => {
    const limited = await shrinkPlan(run(big), { run, maxRuns: 3 })
    expect(limited.runs).toBe(3)
    const late = await shrinkPlan(run(big), { run, maxRuns: 300, isOutOfTime: () => true })
    expect(late).toMatchObject({ runs: 0, plan: big })
  })

  it('skips invalid plans', async () => {
    const picky = (plan: Plan): RunResult | null => (plan.cluster.brokers < 3 ? null : run(plan))
    const { plan } = await shrinkPlan(run(big), { run: picky, maxRuns: 300 })
    expect(plan.cluster.brokers).toBe(3)
  })
})

describe('smaller lists', () => {
  it('omits everything, then halves, then single items', () => {
    expect([...smallerLists([1, 2, 3, 4])]).toEqual([
      [],
      [1, 2],
      [3, 4],
      [1, 2, 3],
      [1, 2, 4],
      [1, 3, 4],
      [2, 3, 4],
    ])
    expect([...smallerLists([])]).toEqual([])
    expect([...smallerLists([1])]).toEqual([[]])
  })
})

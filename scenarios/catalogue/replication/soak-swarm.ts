import { budgetOf } from '../../simulator/plan/fault-budget.ts'
import type { Fault } from '../../simulator/plan/fault.ts'
import type { Plan } from '../../simulator/plan/plan.ts'
import { planOfSeed } from '../../simulator/swarm/plan-of-seed.ts'
import { appliedFaults } from '../lib/evidence.ts'
import { shows } from '../lib/expectation.ts'
import { scenario } from '../lib/scenario.ts'

/**
 * The step to the next seed to try when a seed generates an unsuitable plan. It is a prime, because
 * every hundredth seed has the same kind of plan.
 */
const STRIDE = 1_000_003

/** The seed generates the cluster, workload and faults. Every invariant must hold. */
export const soakSwarm = scenario('soak-swarm', {
  section: 'G',
  number: 72,
  summary: 'The seed generates a random cluster, workload and faults (try `--seeds 1..20`)',
  lesson: 'Random schedules find failures that hand-written scenarios miss.',
  modes: ['sim'],
  plan: recoverablePlan,
  expect: [
    shows('faults happen', (evidence) => {
      const count = appliedFaults(evidence).length
      return { isMet: count > 0, detail: `${count} of ${evidence.fired.length} applied` }
    }),
    shows('client operations succeed', ({ history }) => {
      const count = history.filter(({ kind }) => kind === 'ok').length
      return { isMet: count > 0, detail: `${count} operations succeeded` }
    }),
  ],
  invariants: [
    'cluster-recovers',
    'partitions-recover',
    'cluster-goes-idle',
    'one-leader-per-epoch',
    'one-quorum-leader',
  ],
})

/** Skips plans whose faults may all have no effect, and those from which no cluster can recover. */
function recoverablePlan(seed: number): Plan {
  for (let each = seed; ; each += STRIDE) {
    const plan = planOfSeed(each, { profile: 'all', size: 'full' })
    const { holdsDurability, holdsQuorum } = budgetOf(plan)
    if (holdsDurability && holdsQuorum && plan.faults.some(alwaysApplies)) return { ...plan, seed }
  }
}

/** Such a fault is without effect only if an earlier fault has taken down its target. */
function alwaysApplies({ kind, target, atProbe }: Fault): boolean {
  const isTimed = atProbe === undefined && !target.includes('coordinator')
  return isTimed && ['crash', 'power-cut', 'pause', 'shutdown'].includes(kind)
}

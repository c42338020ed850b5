import { assert } from '../../../src/base/assert.ts'
import type { Fault } from '../plan/fault.ts'
import { budgetOf } from '../plan/fault-budget.ts'
import type { Plan } from '../plan/plan.ts'
import { BYTES_BETWEEN_SNAPSHOTS, clusterOfSeed, withCleaner } from './cluster-of-seed.ts'
import { Sampler } from './sampler.ts'
import {
  BOUNDARY_PROBES,
  SNAPSHOT_BOUNDARY_PROBES,
  TRANSACTION_BOUNDARY_PROBES,
} from './boundary-probes.ts'
import { withTaskFailureOnly } from './task-failure.ts'
import { DATA_LOSS_KINDS, enabledKinds, faultsOfSeed } from './faults-of-seed.ts'
import { withLateEndsOnly } from './late-ends.ts'
import { withFollowerFetchLimits } from './follower-fetch-limits.ts'
import { profileOf, type Swarm } from './swarm-profile.ts'
import { withRestartsOnly } from './member-restarts.ts'
import { SIZE_RULES } from './swarm-size.ts'
import { withoutLateRequests } from './late-requests.ts'
import { topicsOfSeed } from './topics-of-seed.ts'
import { voterChangesOfSeed } from './voter-changes-of-seed.ts'
import { withKafkajsTransactions, workloadOfSeed } from './workload-of-seed.ts'

const OVER_BUDGET_PERMILLE = 150
const RESTARTS_ONLY_PERMILLE = 120
const TASK_FAILURE_ONLY_PERMILLE = 60
/** Too few seeds would get that plan by chance for every campaign to evaluate task-isolation. */
const TASK_ISOLATION_EVERY = 100
const LATE_ENDS_ONLY_PERMILLE = 50
const HEAL_LIMIT_MS = 60_000

/**
 * Generates the plan of a seed by swarm testing: it first chooses which features and faults are
 * enabled, then their intensity. Throws `ConfigError` for an unsupported profile.
 */
export function planOfSeed(seed: number, swarm: Swarm): Plan {
  const rule = SIZE_RULES[swarm.size]
  const sampler = Sampler.ofSeed(seed).fork('swarm')
  const isIsolationSeed =
    seed % TASK_ISOLATION_EVERY === 0 && ['all', 'connect'].includes(swarm.profile)
  const profile = isIsolationSeed ? 'connect' : profileOf(swarm.profile, sampler)
  if (profile === 'voters') return voterChangesOfSeed(seed, sampler)

  const isOverBudget = sampler.chance('over budget', OVER_BUDGET_PERMILLE)
  const sampled = clusterOfSeed(sampler.fork('cluster'), profile, rule)
  const enabled = enabledKinds(sampler.fork('kinds'), rule, sampled)
  const topics = topicsOfSeed(sampler.fork('topics'), sampled, {
    hasRecreated: enabled.has('recreate-topic'),
    mayBeUnclean: isOverBudget,
    hasCopies: profile === 'transactions',
    hasDeadLetters: profile === 'connect',
  })
  const workload = workloadOfSeed(sampler.fork('workload'), profile, topics, rule)
  const cluster = withFollowerFetchLimits(withCleaner(sampled, topics), workload)
  const chaosMs = sampler.weighted('chaos', rule.chaosMs)
  const faults = faultsOfSeed(
    sampler.fork('faults'),
    { cluster, topics, workload },
    {
      isOverBudget,
      enabled,
      chaosMs,
      calmPermille: rule.calmPermille,
      firstRoundMs: rule.firstRoundMs,
      probes: [
        ...BOUNDARY_PROBES,
        ...(profile === 'transactions' ? TRANSACTION_BOUNDARY_PROBES : []),
        ...(BYTES_BETWEEN_SNAPSHOTS in cluster.properties ? SNAPSHOT_BOUNDARY_PROBES : []),
      ],
    },
  )
  const plan: Plan = {
    name: `${profile}-${seed}`,
    seed,
    profile,
    cluster,
    topics,
    workload: withKafkajsTransactions(
      sampler.fork('kafkajs'),
      withoutLateRequests(workload, faults, cluster),
    ),
    faults,
    chaosMs,
    healLimitMs: HEAL_LIMIT_MS,
  }
  const isCalm = profile === 'groups' && sampler.chance('restarts only', RESTARTS_ONLY_PERMILLE)
  if (isCalm) return withRestartsOnly(sampler.fork('restarts'), plan)
  const allowed = isOverBudget ? plan : withinBudget(plan)
  if (isIsolationSeed) return withTaskFailureOnly(sampler.fork('task failure'), allowed)
  if (swarm.size === 'small') return allowed
  if (profile === 'transactions' && sampler.chance('late ends only', LATE_ENDS_ONLY_PERMILLE)) {
    return withLateEndsOnly(sampler.fork('late ends'), allowed)
  }
  const isOfOneTask =
    profile === 'connect' && sampler.chance('task failure only', TASK_FAILURE_ONLY_PERMILLE)
  return isOfOneTask ? withTaskFailureOnly(sampler.fork('task failure'), allowed) : allowed
}

/** Removes data-destroying faults, last first, until the plan is within the budget. */
function withinBudget(plan: Plan): Plan {
  const { holdsDurability, holdsQuorum } = budgetOf(plan)
  if (holdsDurability && holdsQuorum) return plan
  const last = plan.faults.findLastIndex(({ kind }: Fault) => DATA_LOSS_KINDS.has(kind))
  assert(last >= 0, `${plan.name} exceeds the fault budget without any corrupting fault`)
  return withinBudget({ ...plan, faults: plan.faults.toSpliced(last, 1) })
}

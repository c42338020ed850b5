import { chaosBeginMs } from '../lib/evidence.ts'
import { shows, sometimes } from '../lib/expectation.ts'
import { ownershipsOf, processesAll, revocationsOf } from '../lib/group-evidence.ts'
import { at, c3, group, producers, topic } from '../lib/plan-builders.ts'
import { scenario, STUCK } from '../lib/scenario.ts'

const PARTITIONS = [0, 1, 2, 3, 4, 5, 6, 7]
/** On real processes, the first member briefly owns every partition while the group forms. */
const FORMED_MS = 2000

/**
 * Members join and are killed in a group with the cooperative-sticky assignor. Only the partitions
 * that move may be revoked, and every record must be processed.
 */
export const cooperative = scenario('cooperative', {
  section: 'E',
  number: 45,
  summary: 'a member joins a cooperative group and another crashes: what need not move stays',
  lesson:
    'First agree on what moves, then move it: all other partitions never notice the rebalance.',
  modes: ['sim', 'real', 'kafka'],
  cluster: c3(),
  topics: [topic('t', { partitions: PARTITIONS.length })],
  workload: [
    producers(2, { partitions: PARTITIONS }),
    group({
      members: 4,
      sessionTimeoutMs: 1000,
      assignor: 'cooperative-sticky',
      late: { members: 1, afterMs: 4000 },
    }),
  ],
  faults: [at('7s', 'client-kill', 'member-2', { until: '10s' })],
  chaos: '14s',
  profile: 'groups',
  expect: [
    sometimes('group.rebalance-for-join'),
    shows('a partition moves', (evidence) => {
      const count = revocationsOf(evidence, 'g')
      return { isMet: count > 0, detail: `${count} were given up` }
    }),
    shows('most partitions stay where they are in every round', (evidence) => {
      const fromMs = chaosBeginMs(evidence) + FORMED_MS
      const rounds = ownershipsOf(evidence, 'g').filter(
        ({ atMs, operation }) => operation.op === 'revoked' && atMs >= fromMs,
      )
      const most = Math.max(
        0,
        ...rounds
          .filter(({ operation }) => operation.isLeaving !== true)
          .map(({ operation }) => operation.partitions.length),
      )
      return { isMet: most <= 2, detail: `a member gave up ${most} at once` }
    }),
    processesAll('member'),
  ],
  invariants: ['G7', 'G1', 'G2', 'G6', 'G9', 'L4'],
  twins: [
    {
      name: 'old subscriptions',
      says: 'the leader is told what members said when they first joined, not what they own by now',
      plant: 'subscription-of-the-first-join',
      seeds: 5,
      mustFail: ['G7', 'G1', 'G6', ...STUCK],
    },
    {
      name: 'an eager assignor',
      says: 'all partitions are given up before every round',
      change: (plan) => ({
        ...plan,
        workload: plan.workload.map((part) =>
          part.kind === 'group' ? { ...part, assignor: 'range' as const } : part,
        ),
      }),
      mustFail: ['most partitions stay where they are in every round'],
    },
  ],
})

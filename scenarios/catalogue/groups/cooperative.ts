import { chaosBeginMs, during } from '../lib/evidence.ts'
import { shows, sometimes } from '../lib/expectation.ts'
import { ownershipsOf, processesAll, revocationsOf } from '../lib/group-evidence.ts'
import { at, changeClients, group, producers, topic } from '../lib/plan-builders.ts'
import { LIVENESS_INVARIANTS, scenario } from '../lib/scenario.ts'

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
  summary: 'A member joins a cooperative group and another is killed; few partitions move',
  lesson: 'A cooperative rebalance revokes only the partitions that change owner.',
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
  // `group-stabilizes` needs three quiet session timeouts after the last two rebalances.
  chaos: '15s',
  profile: 'groups',
  expect: [
    sometimes('group.rebalance-for-join'),
    shows('a partition moves', (evidence) => {
      const count = revocationsOf(evidence, 'g')
      return { isMet: count > 0, detail: `${count} revocations` }
    }),
    shows('most partitions stay where they are in every round', (evidence) => {
      const fromMs = chaosBeginMs(evidence) + FORMED_MS
      const sizes = ownershipsOf(during(evidence, { fromMs, untilMs: Infinity }), 'g')
        .filter(({ operation }) => operation.op === 'revoked' && operation.isLeaving !== true)
        .map(({ operation }) => operation.partitions.length)
      const most = Math.max(0, ...sizes)
      return { isMet: most <= 2, detail: `at most ${most} revoked from a member` }
    }),
    processesAll('member'),
  ],
  invariants: [
    'cooperative-handover',
    'single-owner',
    'generations-increase',
    'delivery-semantics',
    'group-stabilizes',
    'consumers-catch-up',
  ],
  negativeControls: [
    {
      name: 'old subscriptions',
      description:
        'The group leader receives each member’s first subscription, with outdated owned partitions.',
      mutant: 'subscription-of-the-first-join',
      seeds: 5,
      mustFail: [
        'cooperative-handover',
        'single-owner',
        'delivery-semantics',
        ...LIVENESS_INVARIANTS,
      ],
    },
    {
      name: 'an eager assignor',
      description: 'An eager assignor revokes every partition in every rebalance.',
      change: changeClients('group', { assignor: 'range' }),
      mustFail: ['most partitions stay where they are in every round'],
    },
  ],
})

import { shows, sometimes } from '../lib/expectation.ts'
import { consumesAcked, generationsOf, processesAll } from '../lib/group-evidence.ts'
import { at, group, kafkajs, producers, topic } from '../lib/plan-builders.ts'
import { LIVENESS_INVARIANTS, scenario } from '../lib/scenario.ts'

const KAFKAJS = {
  groupId: 'k',
  partitions: [0, 1, 2, 3, 4, 5],
  sessionTimeoutMs: 1500,
  everyMs: 80,
}

/** Members join, leave and are killed. Each partition must have one owner in each generation. */
export const rebalanceBasic = scenario('rebalance-basic', {
  section: 'E',
  number: 43,
  summary: 'Members join, leave and are killed; each generation reassigns the partitions',
  lesson: 'A partition has one owner per generation, and the generation ID fences previous owners.',
  topics: [topic('t', { partitions: 6 })],
  workload: [
    producers(2, { partitions: [0, 1, 2, 3, 4, 5] }),
    group({
      members: 4,
      sessionTimeoutMs: 1000,
      late: { members: 1, afterMs: 3000 },
      churnEveryMs: 1500,
      churnForMs: 2400,
    }),
    kafkajs({ ...KAFKAJS, name: 'kjs-a', members: 2 }),
    kafkajs({ ...KAFKAJS, name: 'kjs-b', members: 1 }),
  ],
  faults: [
    at('3s', 'client-kill', 'kjs-b', { until: '7s' }),
    at('3s', 'client-kill', 'member-2', { until: '5500ms' }),
    at('5s', 'client-kill', 'member-1', { until: '6s' }),
  ],
  // `group-stabilizes` needs three quiet session timeouts after the last restarted member's churn.
  chaos: '13s',
  profile: 'groups',
  expect: [
    sometimes('group.rebalance-for-join'),
    sometimes('group.rebalance-for-leave'),
    sometimes('group.member-expired'),
    shows('several generations', (evidence) => {
      const count = generationsOf(evidence, 'g').length
      return { isMet: count >= 4, detail: `${count}` }
    }),
    processesAll('member'),
    consumesAcked('kjs'),
  ],
  invariants: [
    'single-owner',
    'generations-increase',
    'stale-commits-rejected',
    'delivery-semantics',
    'group-stabilizes',
    'consumers-catch-up',
  ],
  negativeControls: [
    {
      name: 'one assignment for all',
      description: 'Every member receives the first assignment in the leader’s SyncGroup request.',
      mutant: 'assignments-by-place',
      mustFail: ['single-owner', 'delivery-semantics', ...LIVENESS_INVARIANTS],
    },
  ],
})

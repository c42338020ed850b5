import { appliedFaults, entriesOf, type Evidence } from '../lib/evidence.ts'
import { shows, sometimes } from '../lib/expectation.ts'
import { consumesAcked, ownershipsOf, processesAll } from '../lib/group-evidence.ts'
import { at, coordinatorOf, group, kafkajs, producers } from '../lib/plan-builders.ts'
import { LIVENESS_INVARIANTS, scenario } from '../lib/scenario.ts'

/**
 * The group coordinator is killed during a rebalance, and again between commits. Generations must
 * keep increasing, and committed offsets must survive.
 */
export const coordinatorFailover = scenario('coordinator-failover', {
  section: 'E',
  number: 49,
  summary: 'The group coordinator is killed during a rebalance, and its successor between commits',
  lesson: 'All coordinator state is in __consumer_offsets, so a new leader can rebuild it.',
  workload: [
    producers(2),
    group({ commitEveryMs: 100, sessionTimeoutMs: 4000, churnEveryMs: 3000 }),
    group({ name: 'modern', groupId: 'm', groupProtocol: 'consumer', commitEveryMs: 100 }),
    kafkajs({ name: 'kjs', groupId: 'k', members: 2 }),
  ],
  faults: [
    at('2s', 'kill', coordinatorOf('g'), {
      until: '5s',
      atProbe: { name: 'group.rebalance-started', hit: 1 },
    }),
    at('8s', 'kill', coordinatorOf('g'), { until: '11s' }),
    at('9s', 'pause', coordinatorOf('m'), { until: '12s' }),
  ],
  chaos: '14s',
  profile: 'groups',
  expect: [
    sometimes('coordinator.loaded-much'),
    shows('the generation keeps increasing', generationIncreases),
    shows('commits resume after every crash', (evidence) => {
      const crashes = appliedFaults(evidence, 'crash')
      const commits = entriesOf(evidence, 'commit', 'ok')
      const lastMs = commits.findLast(({ operation }) => operation.group === 'g')?.atMs ?? 0
      const resumed = crashes.filter(({ atMs }) => atMs < lastMs)
      return {
        isMet: crashes.length > 0 && resumed.length === crashes.length,
        detail: `after ${resumed.length} of ${crashes.length}`,
      }
    }),
    processesAll('member'),
    processesAll('modern'),
    consumesAcked('kjs'),
  ],
  invariants: [
    'committed-offset-current',
    'group-state-matches-log',
    'generations-increase',
    'stale-commits-rejected',
    'delivery-semantics',
    'consumers-catch-up',
  ],
  negativeControls: [
    {
      name: 'incomplete coordinator load',
      description: 'A new coordinator does not load the records above its high watermark.',
      mutant: 'uncommitted-not-loaded',
      seeds: 5,
      mustFail: [
        'group-state-matches-log',
        'committed-offset-current',
        'generations-increase',
        'delivery-semantics',
        ...LIVENESS_INVARIANTS,
        'CRASH',
      ],
    },
  ],
})

/** Members share generations, so the list omits only consecutive repeats. */
function generationIncreases(evidence: Evidence): { isMet: boolean; detail: string } {
  const generations = ownershipsOf(evidence, 'g')
    .filter(({ operation }) => operation.op === 'assigned')
    .map(({ operation }) => operation.generation)
    .filter((each, index, all) => each !== all[index - 1])
  const isGrowing = generations.every((each, index) => each > (generations[index - 1] ?? -1))
  return { isMet: generations.length > 1 && isGrowing, detail: generations.join(', ') }
}

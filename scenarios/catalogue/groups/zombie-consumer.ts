import { appliedFaults, during, entriesOf, undoneMs, type Evidence } from '../lib/evidence.ts'
import { shows, sometimes } from '../lib/expectation.ts'
import { consumesAcked, ownershipsOf, processedTwice, processesAll } from '../lib/group-evidence.ts'
import { at, group, kafkajs, producers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** The kafkajs members run as separate clients, so that one can be paused. */
const KAFKAJS = { groupId: 'k', members: 1, sessionTimeoutMs: 1500, everyMs: 300 } as const

/**
 * Consumers with uncommitted work are paused past their session timeout. Their partitions must be
 * reassigned, and their late commits must be rejected.
 */
export const zombieConsumer = scenario('zombie-consumer', {
  section: 'E',
  number: 47,
  summary: 'A consumer is paused past its session timeout and then tries to commit',
  lesson:
    'A consumer that misses its session timeout is removed from the group. Its commit is rejected and its records are processed again.',
  workload: [
    producers(2),
    // The first commit is due after at least half the interval, so the paused member has not committed.
    group({ sessionTimeoutMs: 1500, commitEveryMs: 9000 }),
    group({ name: 'modern', groupId: 'm', groupProtocol: 'consumer', commitEveryMs: 700 }),
    kafkajs({ ...KAFKAJS, name: 'kjs-a' }),
    kafkajs({ ...KAFKAJS, name: 'kjs-b' }),
  ],
  faults: [
    at('3s', 'client-pause', 'member-1', { until: '7s' }),
    at('3s', 'client-pause', 'kjs-a', { until: '7s' }),
    at('4s', 'client-pause', 'modern-1', { until: '8s' }),
  ],
  chaos: '12s',
  profile: 'groups',
  expect: [
    sometimes('group.member-expired'),
    shows('the paused consumers lose their partitions', (evidence) => {
      const count = losses(evidence, 'g', 'member-1') + losses(evidence, 'm', 'modern-1')
      return { isMet: count === 2, detail: `${count} of 2` }
    }),
    shows('their stale commits are rejected', (evidence) => {
      const kinds = entriesOf(evidence, 'commit')
        .filter(({ operation }) => operation.expects === 'refused')
        .map(({ kind }) => kind)
      const isMet = kinds.length > 0 && !kinds.includes('ok')
      return { isMet, detail: `${kinds.length} commits: ${[...new Set(kinds)].join(', ')}` }
    }),
    shows('records are processed twice', (evidence) => {
      const count = processedTwice(evidence, 'member').length
      return { isMet: count > 0, detail: `${count}` }
    }),
    processesAll('member'),
    processesAll('modern'),
    consumesAcked('kjs'),
    shows('the other kafkajs consumer takes over', (evidence) => {
      const count = partitionsReadBy(evidence, 'kjs-b-1')
      return { isMet: count === 3, detail: `the other reads ${count} of 3 partitions` }
    }),
  ],
  invariants: [
    'stale-commits-rejected',
    'committed-offset-current',
    'delivery-semantics',
    'single-owner',
    'consumers-catch-up',
  ],
  negativeControls: [
    {
      name: 'any generation may commit',
      description: 'A stale commit is accepted and overwrites the new owner’s offset.',
      mutant: 'stale-generation-accepted',
      seeds: 5,
      mustFail: [
        'stale-commits-rejected',
        'committed-offset-current',
        'delivery-semantics',
        'their stale commits are rejected',
      ],
    },
  ],
})

function losses(evidence: Evidence, groupId: string, member: string): number {
  return ownershipsOf(evidence, groupId).filter(
    ({ process, operation }) => process === member && operation.op === 'lost',
  ).length
}

/** Counts the partitions that `member` reads while the other kafkajs consumer is paused. */
function partitionsReadBy(evidence: Evidence, member: string): number {
  const pause = appliedFaults(evidence).find(({ row }) => row.target === 'kjs-a')
  if (pause === undefined) return 0
  const paused = during(evidence, { fromMs: pause.atMs, untilMs: undoneMs(pause) })
  const polls = entriesOf(paused, 'poll').filter(({ process }) => process === member)
  return new Set(polls.map(({ operation }) => operation.partition)).size
}

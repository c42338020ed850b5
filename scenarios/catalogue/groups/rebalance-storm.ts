import { chaosBeginMs, during, type Evidence } from '../lib/evidence.ts'
import { shows } from '../lib/expectation.ts'
import { generationsOf, processedBy, processesAll, revocationsOf } from '../lib/group-evidence.ts'
import { at, c3, group, producers, topic } from '../lib/plan-builders.ts'
import { scenario, type Figure } from '../lib/scenario.ts'

const KINDS = ['eager', 'cooperative', 'kip848'] as const
const PARTITIONS = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11]
/** Each group has seven members, and one of them joins or leaves every 300 ms. */
const STORM = {
  members: 7,
  churnEveryMs: 2100,
  churnForMs: 13_000,
  processMs: 40,
  sessionTimeoutMs: 1000,
} as const

/**
 * Slow consumers constantly join and leave three groups that use different rebalance protocols.
 * Every group must make progress and process every record. The metrics compare the protocols.
 */
export const rebalanceStorm = scenario('rebalance-storm', {
  section: 'E',
  number: 44,
  summary: 'Members join or leave every 300 ms in eager, cooperative and KIP-848 groups',
  lesson:
    'Eager groups stop for every change, cooperative groups revoke only what moves, and KIP-848 groups have no group-wide barrier.',
  cluster: c3({ 'group.consumer.session.timeout.ms': '1000' }),
  topics: [topic('t', { partitions: PARTITIONS.length })],
  workload: [
    producers(2, { partitions: PARTITIONS, everyMs: 60 }),
    group({ ...STORM, name: 'eager', groupId: 'eager' }),
    group({
      ...STORM,
      name: 'cooperative',
      groupId: 'cooperative',
      assignor: 'cooperative-sticky',
    }),
    group({ ...STORM, name: 'kip848', groupId: 'kip848', groupProtocol: 'consumer' }),
  ],
  faults: [at('5s', 'client-kill', 'eager-1', { until: '6s' })],
  chaos: '18s',
  profile: 'groups',
  expect: [
    ...KINDS.map((name) =>
      shows(`${name} makes progress in the storm`, (evidence) => {
        const count = processedInStorm(evidence, name)
        return { isMet: count > 0, detail: `${count} records` }
      }),
    ),
    shows('many generations', (evidence) => {
      const count = generationsOf(evidence, 'eager').length
      return { isMet: count >= 5, detail: `${count} of the eager group` }
    }),
    ...KINDS.map(processesAll),
  ],
  invariants: [
    'single-owner',
    'stale-commits-rejected',
    'delivery-semantics',
    'group-stabilizes',
    'consumers-catch-up',
    'cluster-goes-idle',
  ],
  figures: KINDS.flatMap(figuresOf),
})

function figuresOf(name: string): readonly Figure[] {
  return [
    {
      name: `${name}: records processed in the storm`,
      value: (evidence) => processedInStorm(evidence, name),
    },
    {
      name: `${name}: partitions taken from a member that stayed`,
      value: (evidence) => revocationsOf(evidence, name),
    },
  ]
}

function processedInStorm(evidence: Evidence, name: string): number {
  const fromMs = chaosBeginMs(evidence)
  return processedBy(during(evidence, { fromMs, untilMs: fromMs + STORM.churnForMs }), name).size
}

import { ackedBy, LOSES_NOTHING, losesAcked, sometimes, within } from '../lib/expectation.ts'
import { at, producers, readers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const RESTART_MS = 6000

/**
 * All nodes lose power. As in Apache Kafka, brokers acknowledge from the page cache, so
 * acknowledged records are lost. The replicas must still converge and accept writes again.
 */
export const powerCutAll = scenario('power-cut-all', {
  section: 'G',
  number: 70,
  summary: 'All nodes lose power together; the replicas converge, but unsynced records are lost',
  lesson: 'Replication does not protect unsynced data when every replica loses power.',
  modes: ['sim'],
  topics: [topic('t', { configs: { 'internal.segment.bytes': '20000' } })],
  workload: [producers(3), readers(1)],
  faults: [
    at('4s', 'power-cut-all', 'all', { until: `${RESTART_MS}ms`, params: { spreadMs: 1000 } }),
  ],
  chaos: '11s',
  expect: [
    sometimes('node.lost-power'),
    sometimes('disk.lost-tail'),
    sometimes('log.segment-recovered'),
    within('6s', ackedBy('t', 0), { after: RESTART_MS }),
    losesAcked(),
  ],
  invariants: [
    'no-phantom-reads',
    'replicas-converge',
    'one-vote-per-epoch',
    'quorum-leader-completeness',
    'cluster-recovers',
    'partitions-recover',
    'requests-complete',
  ],
  negativeControls: [
    {
      name: 'kill -9 of everything',
      description: 'Killing the processes leaves the page cache intact, so nothing is lost.',
      change: { faults: [at('4s', 'kill', 'all', { until: `${RESTART_MS}ms` })] },
      mustFail: ['acknowledged records are lost'],
      mustShow: [LOSES_NOTHING],
    },
  ],
})

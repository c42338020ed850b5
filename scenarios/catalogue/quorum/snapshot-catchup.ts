import { eventsOf } from '../lib/evidence.ts'
import { LOSES_NOTHING, shows, sometimes } from '../lib/expectation.ts'
import { at, cluster, producers, readers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const VOTER = 'c1'
const OBSERVER = 'b4'

/**
 * A controller and a broker are down while the metadata log is snapshotted and its prefix deleted.
 * Both must catch up from a snapshot, although the controller is killed again while fetching it.
 */
export const snapshotCatchup = scenario('snapshot-catchup', {
  section: 'C',
  number: 32,
  summary: 'Nodes that fall behind the start of the metadata log catch up from a snapshot',
  lesson:
    'A snapshot replaces the deleted prefix of the metadata log, so a lagging node loads it first.',
  modes: ['sim', 'real'],
  cluster: cluster({
    brokers: 4,
    controllers: 3,
    properties: {
      'metadata.log.max.record.bytes.between.snapshots': '4000',
      'metadata.max.retention.bytes': '4000',
    },
  }),
  workload: [producers(2), readers(1), { kind: 'admin', name: 'admin', everyMs: 60 }],
  faults: [
    at('1s', 'kill', VOTER, { until: '10s' }),
    at('1s', 'kill', OBSERVER, { until: '12s' }),
    at('10s', 'kill', VOTER, {
      until: '11s',
      atProbe: { name: 'quorum.snapshot-fetching', hit: 1 },
    }),
  ],
  chaos: '18s',
  expect: [
    sometimes('quorum.snapshot-taken'),
    shows('the controller and the broker install a snapshot', (evidence) => {
      const installed = eventsOf(evidence, 'quorum.snapshot-installed')
      const nodes = new Set(installed.map(({ event }) => event.node))
      return { isMet: nodes.size >= 2, detail: `on ${[...nodes].join(' and ') || 'none'}` }
    }),
    LOSES_NOTHING,
  ],
  invariants: [
    'metadata-log-matching',
    'quorum-leader-completeness',
    'metadata-agreement',
    'metadata-watermark-monotonic',
    'cluster-recovers',
    'acknowledged-writes-survive',
  ],
})

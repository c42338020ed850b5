import { chaosSpan } from '../lib/evidence.ts'
import { shows, sometimes } from '../lib/expectation.ts'
import { leaderMoves } from '../lib/partition-events.ts'
import { at, c3, leaderOf, producers, readers, replicaOf, topic } from '../lib/plan-builders.ts'
import { LIVENESS_INVARIANTS, scenario } from '../lib/scenario.ts'

/** Short sessions, so that a leader is replaced before its clients time out. */
const SHORT_SESSIONS = { 'broker.session.timeout.ms': '400', 'broker.heartbeat.interval.ms': '100' }
const MANY = ['many-1', 'many-2', 'many-3']
const FIRST = replicaOf('t', 0, 0)

/**
 * The preferred replica is re-elected while only two producers can reach it. It appends a record
 * from each and is killed, and the previous leader resumes with a longer tail from an older epoch.
 * After the restart, only leader epochs reveal where the logs diverge, and the replica must
 * truncate there. The third replica lags throughout.
 */
export const fastDoubleFailover = scenario('fast-double-failover', {
  section: 'A',
  number: 10,
  summary: 'Leadership moves twice in quick succession; the logs diverge and are repaired',
  lesson:
    'Only leader epochs show where two logs diverge. A follower’s high watermark may be stale.',
  modes: ['sim'],
  cluster: c3(SHORT_SESSIONS),
  topics: [topic('t', { partitions: 1 })],
  workload: [
    producers(MANY.length, { name: 'many', partitions: [0], everyMs: 15 }),
    // Two producers, because the replica may already have one's record and deduplicate it.
    producers(2, { name: 'single', partitions: [0], inFlight: 1, everyMs: 15, batchRecords: 1 }),
    readers(1, { partitions: [0] }),
  ],
  faults: [
    // Moves leadership away from the preferred replica, which then rejoins the ISR.
    at('1s', 'pause', FIRST, { until: '2s' }),
    at('3500ms', 'cut', FIRST, {
      until: '8s',
      params: { peers: ['b1', 'b2', 'b3', ...MANY].join(',') },
    }),
    at('3500ms', 'latency', replicaOf('t', 0, 2), { until: '8s', params: { factor: 30 } }),
    at('4700ms', 'elect-preferred', 'cluster'),
    at('5900ms', 'kill', FIRST, { until: '8s' }),
    // Two more quick failovers, of whichever broker is the leader.
    at('10s', 'pause', leaderOf('t', 0), { until: '10700ms' }),
    at('10650ms', 'pause', leaderOf('t', 0), { until: '11300ms' }),
  ],
  chaos: '13s',
  expect: [
    shows('leadership moves repeatedly', (evidence) => {
      const count = leaderMoves(evidence, 't', chaosSpan(evidence)).length
      return { isMet: count >= 4, detail: `${count} moves` }
    }),
    sometimes('replica.truncated-as-diverging'),
    sometimes('replica.truncated-into-earlier-epoch'),
    sometimes('isr.whole-again'),
  ],
  invariants: [
    'log-matching',
    'safe-truncation',
    'replicas-agree',
    'acknowledged-writes-survive',
    'replicas-converge',
    'partitions-recover',
  ],
  negativeControls: [
    {
      name: 'truncate to the high watermark',
      description:
        'A follower truncates to its high watermark and removes committed records, as before KIP-101.',
      mutant: 'truncate-to-high-watermark',
      seeds: 5,
      mustFail: [
        'safe-truncation',
        'isr-completeness',
        'leader-completeness',
        'log-matching',
        'replicas-agree',
        'acknowledged-writes-survive',
        'CRASH',
      ],
    },
    {
      name: 'one step of truncation',
      description:
        'A follower compares epochs only once and keeps divergent records, as before KIP-279.',
      mutant: 'one-step-truncation',
      seeds: 10,
      mustFail: [
        'offsets-increase',
        'log-matching',
        'replicas-agree',
        'safe-truncation',
        'replicas-converge',
        'CRASH',
      ],
    },
    {
      name: 'truncation by the wrong epoch',
      description:
        'A follower truncates to the leader’s end of an epoch that ends earlier in its own log.',
      mutant: 'cut-at-the-leaders-end-of-another-epoch',
      seeds: 10,
      mustFail: [
        'offsets-increase',
        'log-matching',
        'replicas-agree',
        'safe-truncation',
        'replicas-converge',
        ...LIVENESS_INVARIANTS,
        'CRASH',
      ],
    },
  ],
})

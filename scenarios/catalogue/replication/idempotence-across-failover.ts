import { entriesOf } from '../lib/evidence.ts'
import { leaderChange, NO_DUPLICATES, shows, sometimes, within } from '../lib/expectation.ts'
import { at, leaderOf, producers, readers } from '../lib/plan-builders.ts'
import { LIVENESS_INVARIANTS, scenario } from '../lib/scenario.ts'

/**
 * As in Apache Kafka, producer state loaded from disk has only each producer's last batch. With
 * several requests in flight, a retry of an earlier batch would be rejected as out of order.
 */
const ONE_IN_FLIGHT = { inFlight: 1, everyMs: 25, requestTimeoutMs: 4000 } as const

/**
 * Responses are lost and the leader is killed, so retries reach a broker that must deduplicate them
 * from its log. Also, a paused leader appends records that it later truncates, and is then
 * re-elected. It must accept their retries as new records.
 */
export const idempotenceAcrossFailover = scenario('idempotence-across-failover', {
  section: 'D',
  number: 35,
  summary: 'Retries reach a different leader, which deduplicates them from its log',
  lesson:
    'Sequence numbers are stored in the log, so a new leader can distinguish a duplicate from a gap.',
  workload: [
    // A Metadata request to the paused leader would take the place of the one Produce request.
    producers(2, { ...ONE_IN_FLIGHT, metadataMaxAgeMs: 60_000 }),
    producers(1, { ...ONE_IN_FLIGHT, name: 'prober', probes: true }),
    readers(1),
  ],
  faults: [
    // If a follower is slow, the other producers may be waiting for a replicated batch when the
    // leader is paused. This one then still has a new batch for that leader.
    at('0s', 'client-pause', 'producer-1', { until: '2500ms' }),
    at('1s', 'lost-response', leaderOf('t', 0)),
    // On real processes the pause must also cover a controller election. The network partition
    // starts before the requests to the paused leader time out and are retried.
    at('2s', 'pause', leaderOf('t', 0), { until: '5800ms' }),
    at('5400ms', 'cut', leaderOf('t', 0), { until: '9s', params: { peers: 'clients' } }),
    at('7200ms', 'elect-preferred', 'cluster'),
    at('11s', 'lost-response', leaderOf('t', 1)),
    at('11010ms', 'kill', leaderOf('t', 1), { until: '14s' }),
    at('14s', 'lost-response', leaderOf('t', 2)),
  ],
  chaos: '16s',
  expect: [
    within('4s', leaderChange('t', 0), { after: '2s' }),
    sometimes('produce.repeat-answered'),
    sometimes('replica.truncated'),
    NO_DUPLICATES,
    shows('no retry is rejected as out of order', (evidence) => {
      const rejected = entriesOf(evidence, 'send').filter(
        ({ operation }) =>
          operation.expects !== 'gap' && operation.error === 'OUT_OF_ORDER_SEQUENCE_NUMBER',
      )
      return { isMet: rejected.length === 0, detail: `${rejected.length} times` }
    }),
  ],
  invariants: [
    'no-duplicates',
    'sequence-gaps-rejected',
    'producer-state-matches-log',
    'acknowledged-writes-survive',
    'acknowledged-offset-correct',
    'partitions-recover',
  ],
  negativeControls: [
    {
      name: 'stale producer state',
      description:
        'Producer state survives a truncation, so a retry of a removed batch is dropped as a duplicate.',
      mutant: 'producer-state-kept-over-truncation',
      seeds: 10,
      mustFail: [
        'producer-state-matches-log',
        'no-duplicates',
        'sequence-gaps-rejected',
        'acknowledged-writes-survive',
        'acknowledged-offset-correct',
        ...LIVENESS_INVARIANTS,
        'CRASH',
      ],
    },
    {
      name: 'duplicates rejected as out of order',
      description:
        'A duplicate batch is rejected as out of order instead of acknowledged with its original offset.',
      mutant: 'out-of-order-on-duplicate',
      seeds: 5,
      mustFail: ['sequence-gaps-rejected', 'no-duplicates', 'no retry is rejected as out of order'],
    },
  ],
})

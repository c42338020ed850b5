import type { Fault } from '../../simulator/plan/fault.ts'
import { acksIn, after, faultOverlap, type CompletedSend, type Evidence } from '../lib/evidence.ts'
import { shows, sometimes } from '../lib/expectation.ts'
import { at, cluster, producers, readers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const PARTITIONS = [0, 1, 2, 3, 4]
const MINORITY = ['n1', 'n2', 'left', 'left-reader']
const MAJORITY = ['n3', 'n4', 'n5', 'right', 'right-reader']
/** Time for responses that were in flight when the network was partitioned. */
const IN_FLIGHT_MS = 1000
/** By this time, the majority has fenced the other brokers and elected new leaders. */
const FAILOVER_MS = 3500

/**
 * Two of five nodes are partitioned from the rest, with clients on both sides. Only the majority
 * may acknowledge acks=all writes.
 */
export const splitBrainPrevention = scenario('split-brain-prevention', {
  section: 'A',
  number: 9,
  summary:
    'Five nodes split into two and three, with clients on both sides; only the majority commits',
  lesson: 'Elections need a quorum and commits need the ISR, so the two sides cannot both commit.',
  modes: ['sim', 'real'],
  cluster: cluster({ brokers: 5, controllers: 5, layout: 'combined' }),
  // With three replicas, every partition has at least one on the majority side.
  topics: [topic('t', { partitions: PARTITIONS.length })],
  workload: [
    producers(1, { name: 'left', partitions: PARTITIONS, everyMs: 20 }),
    producers(1, { name: 'right', partitions: PARTITIONS, everyMs: 20 }),
    readers(1, { name: 'left-reader', partitions: PARTITIONS }),
    readers(1, { name: 'right-reader', partitions: PARTITIONS }),
  ],
  faults: MINORITY.map(isolate),
  watch: { topic: 't', partition: 1 },
  chaos: '12s',
  expect: [
    shows('the minority acknowledges no acks=all write', (evidence) => {
      const acked = acksOf(evidence, 'left', IN_FLIGHT_MS)
      return { isMet: acked.length === 0, detail: `${acked.length} acknowledged` }
    }),
    shows('the majority continues to accept writes', (evidence) => {
      const acked = acksOf(evidence, 'right', FAILOVER_MS)
      return { isMet: acked.length > 0, detail: `${acked.length} acknowledged` }
    }),
    sometimes('broker.fenced-for-silence'),
    sometimes('replica.truncated'),
    sometimes('isr.whole-again'),
  ],
  invariants: [
    'one-leader-per-epoch',
    'one-quorum-leader',
    'acknowledged-writes-survive',
    'replicas-converge',
    'cluster-recovers',
    'partitions-recover',
  ],
})

function isolate(name: string): Fault {
  return at('2s', 'cut', name, { until: '9s', params: { peers: MAJORITY.join(',') } })
}

/** The acknowledgements that a client got during the partition, after its first `skippedMs`. */
function acksOf(evidence: Evidence, client: string, skippedMs: number): readonly CompletedSend[] {
  const span = after(faultOverlap(evidence, 'cut'), skippedMs)
  return acksIn(evidence, span, ({ process }) => process.split('/')[0] === client)
}

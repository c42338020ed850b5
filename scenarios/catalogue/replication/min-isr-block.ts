import { acksIn, chaosBeginMs, undoneMs, type Evidence } from '../lib/evidence.ts'
import { ackedBy, shows, showsSend, within } from '../lib/expectation.ts'
import { at, cluster, followerOf, producers, readers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const MIN_ISR_ERRORS = new Set(['NOT_ENOUGH_REPLICAS', 'NOT_ENOUGH_REPLICAS_AFTER_APPEND'])
/** By this time, the sessions of both followers have expired. */
const ALONE_MS = 6000
const RESTART_MS = 9000

/** Two of three replicas are killed. The leader must reject acks=all writes and accept acks=1. */
export const minIsrBlock = scenario('min-isr-block', {
  section: 'A',
  number: 4,
  summary: 'Two followers are down; acks=all writes are rejected and acks=1 writes continue',
  lesson: 'min.insync.replicas trades availability for durability.',
  // With five combined nodes, the quorum survives the loss of two.
  cluster: cluster({ brokers: 5, controllers: 5, layout: 'combined' }),
  topics: [topic('t', { partitions: 1 })],
  workload: [
    producers(2, { partitions: [0], idempotent: false, inFlight: 1 }),
    producers(1, { name: 'careless', partitions: [0], acks: 1, idempotent: false, inFlight: 1 }),
    readers(1, { partitions: [0] }),
  ],
  faults: [
    at('2s', 'kill', followerOf('t', 0, 0), { until: `${RESTART_MS}ms` }),
    at('2100ms', 'kill', followerOf('t', 0, 1), { until: `${RESTART_MS}ms` }),
  ],
  chaos: '13s',
  expect: [
    showsSend('acks=all writes are rejected', ({ operation }) => {
      return operation.acks === -1 && MIN_ISR_ERRORS.has(operation.error ?? '')
    }),
    shows('no acks=all write succeeds with an ISR of one', (evidence) => {
      const count = acksAlone(evidence, -1)
      return { isMet: count === 0, detail: `${count} acknowledged` }
    }),
    shows('acks=1 writes continue', (evidence) => {
      const count = acksAlone(evidence, 1)
      return { isMet: count > 0, detail: `${count} acknowledged` }
    }),
    within('4s', ackedBy('t', 0), { after: RESTART_MS }),
  ],
  invariants: [
    'acks-all-waits',
    'high-watermark-bounded',
    'acknowledged-writes-survive',
    'partitions-recover',
    'requests-complete',
  ],
  negativeControls: [
    {
      name: 'min.insync.replicas=1',
      description: 'The leader acknowledges writes that exist on only one disk.',
      change: { topics: [topic('t', { partitions: 1, minIsr: 1 })] },
      mustFail: ['acks=all writes are rejected', 'no acks=all write succeeds with an ISR of one'],
    },
    {
      name: 'ack-before-hw',
      description: 'The leader responds to acks=all as soon as it has appended the batch.',
      mutant: 'ack-before-hw',
      seeds: 3,
      mustFail: [
        'acks-all-waits',
        'acknowledged-writes-survive',
        'high-watermark-bounded',
        'no acks=all write succeeds with an ISR of one',
      ],
    },
  ],
})

function acksAlone(evidence: Evidence, acks: -1 | 1): number {
  const fromMs = chaosBeginMs(evidence) + ALONE_MS
  const untilMs = Math.min(...evidence.fired.map(undoneMs))
  return acksIn(evidence, { fromMs, untilMs }, ({ operation }) => operation.acks === acks).length
}

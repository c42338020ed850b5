import { acksIn, after, faultOverlap } from '../lib/evidence.ts'
import { isrSize, shows, within } from '../lib/expectation.ts'
import { at, c3, followerOf, producers, readers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const LAG_MS = 1500
/** The leader checks for lagging followers every half of `replica.lag.time.max.ms`. */
const SHRUNK_MS = LAG_MS + LAG_MS / 2

/**
 * A follower cannot reach its leader. It must leave the ISR so that writes continue, and rejoin
 * after it catches up.
 */
export const isrShrink = scenario('isr-shrink', {
  section: 'A',
  number: 3,
  summary: 'A follower falls behind, leaves the ISR, catches up and rejoins',
  lesson: 'acks=all waits for the current ISR, from which lagging followers are removed.',
  cluster: c3({ 'replica.lag.time.max.ms': String(LAG_MS) }),
  topics: [topic('t', { partitions: 1 })],
  workload: [producers(2, { partitions: [0] }), readers(1, { partitions: [0] })],
  // The follower can still reach the controllers, so it is not fenced.
  faults: [at('2s', 'cut', followerOf('t', 0), { until: '8s', params: { peers: 'brokers' } })],
  chaos: '11s',
  expect: [
    within(`${SHRUNK_MS}ms`, isrSize('t', 0, 2)),
    shows('writes continue without the lagging follower', (evidence) => {
      const { length } = acksIn(evidence, after(faultOverlap(evidence, 'cut'), SHRUNK_MS))
      return { isMet: length > 20, detail: `${length} acknowledged while it was cut off` }
    }),
    within('7500ms', isrSize('t', 0, 3)),
  ],
  invariants: [
    'leader-waits-for-isr',
    'high-watermark-bounded',
    'valid-isr-changes',
    'acknowledged-writes-survive',
    'partitions-recover',
  ],
  negativeControls: [
    {
      name: 'replica.lag.time.max.ms=30000',
      description:
        'Writes stall for up to 30 seconds while the leader waits for the lagging follower.',
      change: { cluster: c3({ 'replica.lag.time.max.ms': '30000' }) },
      mustFail: ['writes continue without the lagging follower'],
    },
  ],
})

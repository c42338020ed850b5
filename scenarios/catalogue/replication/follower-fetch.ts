import { chaosBeginMs, during, entriesOf, type Evidence } from '../lib/evidence.ts'
import { shows } from '../lib/expectation.ts'
import { at, c3, producers, readers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const SELECTOR = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'
const CRASH_MS = 4000
const RESTART_MS = 8000

/**
 * Consumers fetch from a follower in their rack (KIP-392). When it is killed, they must switch to
 * the leader without skipping records, and return after its restart.
 */
export const followerFetch = scenario('follower-fetch', {
  section: 'A',
  number: 15,
  summary:
    'Consumers fetch from a follower in their rack, and fall back to the leader when it is killed',
  lesson:
    'Followers serve only committed records, so a consumer can switch replicas at any offset.',
  cluster: { ...c3({ 'replica.selector.class': SELECTOR }), racks: 3 },
  workload: [producers(2), readers(2, { name: 'near', rack: 'r2' }), readers(1, { name: 'plain' })],
  faults: [at(CRASH_MS, 'kill', 'b2', { until: RESTART_MS })],
  chaos: '12s',
  expect: [
    shows('consumers fetch from the follower in their rack', (evidence) => {
      const count = countFetches(evidence, 2, 0, CRASH_MS)
      return { isMet: count > 0, detail: `${count} fetches before the kill` }
    }),
    shows('consumers fetch from leaders while it is down', (evidence) => {
      const count = countFetches(evidence, null, CRASH_MS + 2000, RESTART_MS)
      return { isMet: count > 0, detail: `${count} fetches` }
    }),
    shows('consumers return to the follower', (evidence) => {
      const count = countFetches(evidence, 2, RESTART_MS, Infinity)
      return { isMet: count > 0, detail: `${count} fetches` }
    }),
  ],
  invariants: [
    'reads-are-stable',
    'reads-in-order',
    'acknowledged-writes-survive',
    'consumers-catch-up',
  ],
  negativeControls: [
    {
      name: 'no selector',
      description: 'Without replica.selector.class, every fetch goes to the leader.',
      change: (plan) => ({ cluster: { ...plan.cluster, properties: {} } }),
      mustFail: ['consumers fetch from the follower in their rack'],
    },
  ],
})

/** Counts the fetches of the rack's consumers that a follower served, or with null the leader. */
function countFetches(
  evidence: Evidence,
  follower: number | null,
  fromMs: number,
  untilMs: number,
): number {
  const beganMs = chaosBeginMs(evidence)
  const part = during(evidence, { fromMs: beganMs + fromMs, untilMs: beganMs + untilMs })
  const polls = entriesOf(part, 'poll', 'ok').filter(({ process }) => process.startsWith('near-'))
  return polls.filter(({ operation }) => (operation.follower ?? null) === follower).length
}

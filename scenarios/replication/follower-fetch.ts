import type { Evidence } from '../lib/evidence.ts'
import { shows } from '../lib/expectation.ts'
import { at, c3, producers, readers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'
import { chaosSpan } from '../lib/span.ts'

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
  modes: ['sim', 'real', 'kafka'],
  cluster: { ...c3({ 'replica.selector.class': SELECTOR }), racks: 3 },
  topics: [topic('t')],
  workload: [producers(2), readers(2, { name: 'near', rack: 'r2' }), readers(1, { name: 'plain' })],
  faults: [at(CRASH_MS, 'kill', 'b2', { until: RESTART_MS })],
  chaos: '12s',
  expect: [
    shows('consumers fetch from the follower in their rack', (evidence) => {
      const count = readsOf(evidence, 0, CRASH_MS).filter((follower) => follower === 2).length
      return { isMet: count > 0, detail: `${count} fetches before the kill` }
    }),
    shows('consumers fetch from leaders while it is down', (evidence) => {
      const count = readsOf(evidence, CRASH_MS + 2000, RESTART_MS).filter(
        (each) => each === null,
      ).length
      return { isMet: count > 0, detail: `${count} fetches` }
    }),
    shows('consumers return to the follower', (evidence) => {
      const count = readsOf(evidence, RESTART_MS, Infinity).filter(
        (follower) => follower === 2,
      ).length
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
      change: (plan) => ({ ...plan, cluster: { ...plan.cluster, properties: {} } }),
      mustFail: ['consumers fetch from the follower in their rack'],
    },
  ],
})

/** The follower that served each fetch of the rack's consumers, or null for the leader. */
function readsOf(evidence: Evidence, fromMs: number, untilMs: number): readonly (number | null)[] {
  const { fromMs: beganMs } = chaosSpan(evidence)
  return evidence.history.flatMap(({ atMs, kind, process, operation }) => {
    const isSelected = kind === 'ok' && operation.op === 'poll' && process.startsWith('near-')
    const isInRange = atMs >= beganMs + fromMs && atMs < beganMs + untilMs
    return isSelected && isInRange ? [operation.follower ?? null] : []
  })
}

import { entriesOf, finalValues, type Evidence } from '../lib/evidence.ts'
import { shows, sometimes } from '../lib/expectation.ts'
import { at, leaderOf, producers, readers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/**
 * Connections are reset or stalled with five requests in flight. The log must keep the send order.
 */
export const reorderAttempt = scenario('reorder-attempt', {
  section: 'D',
  number: 34,
  summary: 'Connections fail with five requests in flight; the log keeps the send order',
  lesson: 'Sequence numbers let the broker reject a batch that arrives ahead of an earlier one.',
  modes: ['sim', 'real'],
  topics: [topic('t', { partitions: 1 })],
  workload: [
    producers(3, { partitions: [0], inFlight: 5, everyMs: 15, requestTimeoutMs: 1500 }),
    // Sends deliberate sequence gaps, which a correct client never does.
    producers(1, { name: 'prober', partitions: [0], probes: true }),
    readers(1, { partitions: [0] }),
  ],
  faults: [
    ...[1000, 1400, 1800, 2200, 2600].map((ms) => at(ms, 'reset', leaderOf('t', 0))),
    ...[3200, 3600, 4000].map((ms) => at(ms, 'lost-response', leaderOf('t', 0))),
    at('5s', 'hold', 'producer-1', { until: '7s' }),
    at('8s', 'hold', 'producer-2', { until: '10s' }),
  ],
  chaos: '12s',
  expect: [
    sometimes('produce.repeat-answered'),
    shows('the log has the order of the sends', (evidence) => {
      const count = outOfOrder(evidence)
      return { isMet: count === 0, detail: `${count} records out of order` }
    }),
    shows('everything sent arrives', (evidence) => {
      const open = entriesOf(evidence, 'send').filter(
        ({ kind, operation }) => kind !== 'ok' && operation.expects === undefined,
      ).length
      return { isMet: open === 0, detail: `${open} without an ack` }
    }),
  ],
  invariants: [
    'sequence-gaps-rejected',
    'producer-order',
    'no-duplicates',
    'acknowledged-writes-survive',
    'acknowledged-offset-correct',
    'real-time-order',
  ],
})

/** Values have the form `producer:number`, with increasing numbers. */
function outOfOrder(evidence: Evidence): number {
  const last = new Map<string, number>()
  let count = 0
  for (const value of finalValues(evidence, 't')) {
    const colon = value.lastIndexOf(':')
    const producer = value.slice(0, colon)
    const number = Number(value.slice(colon + 1))
    if (number < (last.get(producer) ?? -1)) count += 1
    last.set(producer, Math.max(number, last.get(producer) ?? -1))
  }
  return count
}

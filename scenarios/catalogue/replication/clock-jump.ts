import { appliedFaults, during, eventsOf, finalValues, firstFaultMs } from '../lib/evidence.ts'
import { acksWithin, LOSES_NOTHING, shows } from '../lib/expectation.ts'
import { at, c3, group, producers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const HOUR_MS = 3_600_000
const SEGMENT_BYTES = '8000'

/**
 * Wall clocks move by an hour, first on single nodes and then on all of them. No session may
 * expire, and no record may be lost.
 */
export const clockJump = scenario('clock-jump', {
  section: 'G',
  number: 71,
  summary: 'Wall clocks jump by an hour and back; no session or record expires',
  lesson:
    'Sessions and timeouts use a monotonic clock. Only record timestamps and retention use the wall clock.',
  modes: ['sim'],
  cluster: c3({ 'log.retention.check.interval.ms': '500' }),
  topics: [topicKeptFor(2 * HOUR_MS)],
  workload: [producers(2), group()],
  faults: [
    at('1s', 'clock-skew', 'b1', { until: '3s', params: { ms: HOUR_MS } }),
    at('2s', 'clock-skew', 'c1', { until: '3500ms', params: { ms: -HOUR_MS } }),
    at('5s', 'clock-jump', 'all', { params: { ms: HOUR_MS } }),
    at('7s', 'clock-jump', 'all', { params: { ms: -HOUR_MS } }),
  ],
  chaos: '10s',
  expect: [
    shows('the clocks jump', (evidence) => {
      const count = appliedFaults(evidence).length
      return { isMet: count > 3, detail: `${count} jumps` }
    }),
    shows('no rebalance', (evidence) => {
      const span = { fromMs: firstFaultMs(evidence) ?? 0, untilMs: Infinity }
      const count = eventsOf(during(evidence, span), 'group.rebalanced').length
      return { isMet: count === 0, detail: `${count} generations after the first jump` }
    }),
    LOSES_NOTHING,
    acksWithin(200),
  ],
  invariants: [
    'acknowledged-writes-survive',
    'group-stabilizes',
    'delivery-semantics',
    'partitions-recover',
  ],
  figures: [{ name: 'in the log', value: (evidence) => finalValues(evidence).length }],
  negativeControls: [
    {
      name: 'retention of half an hour',
      description:
        'Retention uses the wall clock, so a jump beyond retention.ms deletes new records.',
      change: { topics: [topicKeptFor(HOUR_MS / 2)] },
      mustFail: ['no acknowledged record is lost'],
    },
  ],
})

function topicKeptFor(retentionMs: number): ReturnType<typeof topic> {
  return topic('t', {
    configs: { 'retention.ms': String(retentionMs), 'internal.segment.bytes': SEGMENT_BYTES },
  })
}

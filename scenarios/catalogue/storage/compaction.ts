import { entriesOf, finalValues, valuesOf, type Evidence } from '../lib/evidence.ts'
import { shows, sometimes } from '../lib/expectation.ts'
import { at, c3, leaderOf, producers, readers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** Runs the log cleaner several times per second. */
export const EAGER_CLEANER = {
  'log.cleaner.backoff.ms': '200',
  'log.cleaner.min.cleanable.ratio': '0.01',
  'log.initial.task.delay.ms': '500',
  'log.retention.check.interval.ms': '500',
}
export const COMPACTED = { 'cleanup.policy': 'compact', 'internal.segment.bytes': '3000' }

/**
 * A few keys are overwritten repeatedly while the log is compacted, a consumer is paused and the
 * leader is killed. The newest record of each key must keep its offset.
 */
export const compaction = scenario('compaction', {
  section: 'B',
  number: 23,
  summary: 'A few keys are overwritten repeatedly; compaction keeps the newest record of each',
  lesson:
    'Compaction removes records but never changes offsets, so a lagging consumer just skips ahead.',
  cluster: c3(EAGER_CLEANER),
  topics: [topic('t', { partitions: 1, configs: COMPACTED })],
  workload: [
    producers(2, { partitions: [0], keys: 5, valueBytes: 100 }),
    // Each of these keys is written once, so all of these records must remain.
    producers(1, { name: 'once', partitions: [0], keys: 1_000_000, everyMs: 300, batchRecords: 1 }),
    readers(1, { name: 'awake', partitions: [0] }),
    readers(1, { name: 'sleeper', partitions: [0] }),
  ],
  faults: [
    at('1s', 'client-pause', 'sleeper', { until: '9s' }),
    at('4s', 'kill', leaderOf('t', 0), { until: '6s' }),
  ],
  chaos: '12s',
  expect: [
    sometimes('log.segment-compacted'),
    shows('most old values are gone', (evidence) => {
      const [kept, acked] = [finalValues(evidence).length, ackedCount(evidence)]
      return { isMet: kept * 2 < acked, detail: `${kept} of ${acked} are left` }
    }),
    shows('the paused consumer skips compacted records', (evidence) => {
      const [own, all] = [readBy(evidence, 'sleeper'), readBy(evidence, 'awake')]
      return {
        isMet: own > 0 && own < all,
        detail: `${own} records, against ${all} for the other consumer`,
      }
    }),
  ],
  invariants: [
    'compaction-keeps-latest',
    'acknowledged-writes-survive',
    'reads-in-order',
    'no-phantom-reads',
  ],
  figures: [
    { name: 'values written', value: ackedCount },
    { name: 'values left', value: (evidence) => finalValues(evidence).length },
  ],
  negativeControls: [
    {
      name: 'a topic that keeps everything',
      description: 'With cleanup.policy=delete, every value remains.',
      change: { topics: [topic('t', { partitions: 1 })] },
      mustFail: ['most old values are gone'],
    },
    {
      name: 'compaction removes the newest record',
      description: 'The cleaner removes the newest record of a key along with the older ones.',
      mutant: 'compaction-takes-the-newest',
      mustFail: ['compaction-keeps-latest', 'acknowledged-writes-survive'],
    },
  ],
})

function ackedCount(evidence: Evidence): number {
  return entriesOf(evidence, 'send', 'ok').length
}

function readBy(evidence: Evidence, reader: string): number {
  const polls = entriesOf(evidence, 'poll', 'ok')
  return valuesOf(polls.filter(({ process }) => process.startsWith(reader))).length
}

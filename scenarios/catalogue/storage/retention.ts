import { entriesOf, type Evidence } from '../lib/evidence.ts'
import { shows, sometimes, type ScenarioExpectation } from '../lib/expectation.ts'
import { at, c3, producers, readers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const SEGMENT_BYTES = '5000'

/**
 * Topic `t` has size-based retention and `u` has time-based retention. One consumer of each is
 * paused until its position is deleted, and must then get OFFSET_OUT_OF_RANGE.
 */
export const retention = scenario('retention', {
  section: 'B',
  number: 25,
  summary: 'Retention by size and time deletes records that paused consumers have not read',
  lesson:
    'Retention does not wait for consumers. OFFSET_OUT_OF_RANGE tells them that they missed records.',
  cluster: c3({
    'log.retention.check.interval.ms': '500',
    // Shortens Apache Kafka's delay before the first retention check.
    'log.initial.task.delay.ms': '500',
  }),
  topics: [
    topic('t', {
      partitions: 1,
      configs: { 'internal.segment.bytes': SEGMENT_BYTES, 'retention.bytes': '15000' },
    }),
    topic('u', {
      partitions: 1,
      configs: { 'internal.segment.bytes': SEGMENT_BYTES, 'retention.ms': '2000' },
    }),
  ],
  workload: [
    producers(2, { partitions: [0], valueBytes: 200 }),
    producers(1, { name: 'hourly', topic: 'u', partitions: [0], valueBytes: 200, everyMs: 30 }),
    readers(1, { name: 'awake', partitions: [0] }),
    readers(1, { name: 'sleeper', partitions: [0] }),
    readers(1, { name: 'dozer', topic: 'u', partitions: [0] }),
  ],
  faults: [
    at('2s', 'client-pause', 'sleeper', { until: '9s' }),
    at('2s', 'client-pause', 'dozer', { until: '9s' }),
  ],
  chaos: '12s',
  expect: [
    sometimes('log.segments-deleted'),
    sometimes('log.start-raised'),
    fallsOutOfRange('retention.bytes', 'sleeper', 't'),
    fallsOutOfRange('retention.ms', 'dozer', 'u'),
    shows('a consumer that keeps up misses nothing', (evidence) => {
      const gap = gapOf(evidence, 'awake')
      return { isMet: gap === 0, detail: `${gap} records skipped` }
    }),
  ],
  invariants: ['log-start-bounded', 'reads-in-order', 'no-phantom-reads', 'consumers-catch-up'],
  figures: [
    { name: 'records missed (retention.bytes)', value: (evidence) => gapOf(evidence, 'sleeper') },
    { name: 'records missed (retention.ms)', value: (evidence) => gapOf(evidence, 'dozer') },
  ],
  negativeControls: [
    {
      name: 'no limits',
      description: 'Without retention limits, the paused consumers miss nothing.',
      change: { topics: ['t', 'u'].map((name) => topic(name, { partitions: 1 })) },
      mustFail: ['sometimes log.segments-deleted', 'retention.bytes causes OFFSET_OUT_OF_RANGE'],
    },
  ],
})

/** The consumer gets OFFSET_OUT_OF_RANGE and resumes at the new log start offset. */
function fallsOutOfRange(config: string, reader: string, topicName: string): ScenarioExpectation {
  return shows(`${config} causes OFFSET_OUT_OF_RANGE`, (evidence) => {
    const rejected = entriesOf(evidence, 'poll', 'fail').filter(
      ({ process, operation }) =>
        process.startsWith(reader) &&
        operation.topic === topicName &&
        operation.error === 'OFFSET_OUT_OF_RANGE',
    ).length
    const gap = gapOf(evidence, reader)
    return { isMet: rejected > 0 && gap > 0, detail: `${rejected} times, a gap of ${gap} records` }
  })
}

/** The number of offsets that the consumer skipped. */
function gapOf(evidence: Evidence, reader: string): number {
  let gap = 0
  let next: number | null = null
  for (const { process, operation } of entriesOf(evidence, 'poll', 'ok')) {
    if (!process.startsWith(reader)) continue
    const { position, records = [] } = operation
    if (next !== null && position > next) gap += position - next
    next = (records.at(-1)?.offset ?? position - 1) + 1
  }
  return gap
}

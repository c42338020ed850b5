import { finalValues } from '../lib/evidence.ts'
import { leaderChange, judgeLoss, shows, sometimes, within } from '../lib/expectation.ts'
import { at, leaderOf, producers, readers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/**
 * Leaders lose power during appends, which leaves partial batches or holes on disk. Recovery must
 * truncate them without losing an acks=all record. Large, frequent batches make a torn write
 * likely.
 */
export const tornWrite = scenario('torn-write', {
  section: 'B',
  number: 16,
  summary: 'A leader loses power during an append, which leaves a partial batch in its log',
  lesson:
    'Recovery truncates the log at the first invalid batch, and replication restores the rest.',
  modes: ['sim', 'real'],
  topics: [
    topic('t', { configs: { 'internal.segment.bytes': '100000' } }),
    topic('u', { partitions: 1, configs: { 'internal.segment.bytes': '100000' } }),
  ],
  workload: [
    producers(3, { batchRecords: 5, valueBytes: 800, everyMs: 60, keys: 3 }),
    producers(1, {
      name: 'careless',
      topic: 'u',
      partitions: [0],
      acks: 1,
      idempotent: false,
      batchRecords: 5,
      valueBytes: 800,
    }),
    readers(1),
  ],
  faults: [
    at('2s', 'power-cut', leaderOf('t', 0), { until: '4s' }),
    at('14s', 'power-cut', leaderOf('t', 1), { until: '16s' }),
    // Isolates the leader first, so that it restarts with records that its followers lack.
    at('24600ms', 'cut', leaderOf('u', 0), { until: '27500ms', params: { peers: 'brokers' } }),
    at('26s', 'power-cut', leaderOf('u', 0), { until: '28s' }),
  ],
  chaos: '31s',
  expect: [
    within('3s', leaderChange('t', 0)),
    sometimes('disk.lost-tail'),
    sometimes('log.tail-cut'),
    sometimes('log.segment-recovered'),
    sometimes('isr.whole-again'),
    sometimes('replica.truncated'),
    shows('no record acknowledged with acks=all is lost', (evidence) =>
      judgeLoss(evidence, 'none', -1),
    ),
    shows('everything is read at the end', (evidence) => {
      const { length } = finalValues(evidence, 't')
      return { isMet: length > 0, detail: `${length} records` }
    }),
  ],
  invariants: ['corruption-contained', 'replicas-converge', 'safe-truncation'],
})

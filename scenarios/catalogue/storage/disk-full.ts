import { ackedBy, leaderChange, LOSES_NOTHING, sometimes, within } from '../lib/expectation.ts'
import { at, leaderOf, producers, readers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const SPACE_FREED_MS = 8000

/**
 * The leader's only log directory fills up. As in Apache Kafka, the broker shuts down. Its
 * partitions must move without data loss, and it must rejoin when space is available.
 */
export const diskFull = scenario('disk-full', {
  section: 'B',
  number: 19,
  summary: 'A leader’s disk fills up; it shuts down, its partitions move and it rejoins later',
  lesson: 'A broker that cannot write must give up leadership, and a partial append is discarded.',
  modes: ['sim', 'real'],
  workload: [producers(3), readers(1)],
  faults: [
    at('2s', 'disk-full', leaderOf('t', 0), {
      until: `${SPACE_FREED_MS}ms`,
      params: { freeBytes: 700 },
    }),
  ],
  chaos: '11s',
  expect: [
    sometimes('log.append-without-room'),
    sometimes('node.failed'),
    within('4s', leaderChange('t', 0)),
    within('5s', ackedBy('t', 0), { after: '4s' }),
    sometimes('isr.whole-again'),
    LOSES_NOTHING,
  ],
  invariants: [
    'acknowledged-writes-survive',
    'partitions-recover',
    'requests-complete',
    'valid-isr-changes',
  ],
})

import { leaderChange, LOSES_NOTHING, sometimes, within } from '../lib/expectation.ts'
import { at, leaderOf, producers, readers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/**
 * One fsync fails. The kernel may have dropped the dirty pages, so a successful retry proves
 * nothing, and the broker must take the directory offline and stop. Segments are small because the
 * broker syncs only when it rolls a segment.
 */
export const fsyncFails = scenario('fsync-fails', {
  section: 'B',
  number: 20,
  summary: 'One fsync fails on a leader; the broker stops instead of retrying',
  lesson: 'After a failed fsync, the only reliable copy is on another broker.',
  modes: ['sim', 'real'],
  topics: [topic('t', { configs: { 'internal.segment.bytes': '8000' } })],
  workload: [producers(3), readers(1)],
  faults: [at('2s', 'failing-sync', leaderOf('t', 0))],
  chaos: '10s',
  expect: [
    sometimes('log.flush-failed'),
    sometimes('node.failed'),
    within('4s', leaderChange('t', 0)),
    LOSES_NOTHING,
  ],
  invariants: [
    'acknowledged-writes-survive',
    'corruption-contained',
    'replicas-converge',
    'partitions-recover',
    'requests-complete',
  ],
})

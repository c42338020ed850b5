import { ackedBy, leaderChange, losesAcked, sometimes, within } from '../lib/expectation.ts'
import {
  at,
  CONTROLLER,
  leaderOf,
  offsetsWatcher,
  producers,
  readers,
} from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/**
 * The leader of a partition is killed under load, and then the active controller. No acknowledged
 * record may be lost, duplicated or reordered. `real` mode runs failover.scenario.ts instead of this
 * plan.
 */
export const failover = scenario('failover', {
  section: 'A',
  number: 1,
  summary: 'A leader and then the active controller are killed; no acknowledged record is lost',
  lesson: 'With acks=all, the new leader always has every acknowledged record.',
  defaultMode: 'real',
  workload: [producers(4), readers(2), offsetsWatcher()],
  faults: [
    at('2s', 'kill', leaderOf('t', 0), { until: '6s' }),
    at('8s', 'kill', CONTROLLER, { until: '11s' }),
  ],
  chaos: '13s',
  expect: [
    within('2500ms', leaderChange('t', 0)),
    within('4s', ackedBy('t', 0)),
    sometimes('controller.elected'),
    sometimes('isr.whole-again'),
  ],
  invariants: [
    'one-leader-per-epoch',
    'leader-epoch-monotonic',
    'leader-completeness',
    'acknowledged-writes-survive',
    'partitions-recover',
    'requests-complete',
    'consumers-catch-up',
  ],
  negativeControls: [
    {
      name: 'acks=1',
      description: 'With acks=1, a leader that loses power loses acknowledged records.',
      change: (plan) => ({
        workload: [...producers(4, { acks: 1, idempotent: false, everyMs: 10 }), ...readers(2)],
        cluster: {
          ...plan.cluster,
          properties: { 'replica.fetch.backoff.ms': '400' },
          network: { ...plan.cluster.network, minUs: 3000, maxUs: 9000 },
        },
        faults: [at('2s', 'power-cut', leaderOf('t', 0), { until: '6s' })],
      }),
      seeds: 10,
      mustShow: [losesAcked()],
    },
  ],
})

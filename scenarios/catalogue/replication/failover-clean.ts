import { acksWithin, leaderChange, NO_SEND_FAILS, sometimes, within } from '../lib/expectation.ts'
import { at, leaderOf, producers, readers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** A leader performs a controlled shutdown. Leadership must move first, so that no send fails. */
export const failoverClean = scenario('failover-clean', {
  section: 'A',
  number: 2,
  summary: 'A leader shuts down cleanly; leadership moves first and no send fails',
  lesson:
    'A controlled shutdown interrupts writes for milliseconds, but a crash does so for a session timeout.',
  workload: [producers(3), readers(1)],
  faults: [at('2s', 'stop', leaderOf('t', 0), { until: '5s' })],
  chaos: '8s',
  expect: [
    sometimes('broker.shutting-down'),
    sometimes('broker.left'),
    within('500ms', leaderChange('t', 0)),
    NO_SEND_FAILS,
    acksWithin(200),
  ],
  invariants: ['acknowledged-writes-survive', 'one-leader-per-epoch', 'partitions-recover'],
  negativeControls: [
    {
      name: 'kill -9',
      description:
        'Without a controlled shutdown, the partition is unavailable until the session expires.',
      change: { faults: [at('2s', 'kill', leaderOf('t', 0), { until: '5s' })] },
      mustFail: ['sometimes broker.left', 'every ack within 200 ms'],
    },
  ],
})

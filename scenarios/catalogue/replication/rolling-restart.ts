import { NO_SEND_FAILS, sometimes } from '../lib/expectation.ts'
import { keepsIsr } from '../lib/partition-events.ts'
import { at, cluster, producers, readers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** Every node is restarted in turn under load. No send may fail, and no ISR may drop below two. */
export const rollingRestart = scenario('rolling-restart', {
  section: 'A',
  number: 12,
  summary: 'All combined broker and controller nodes restart one at a time; no send fails',
  lesson: 'A rolling restart is invisible to clients if each step waits for the ISR to recover.',
  // With combined nodes, each step restarts both a broker and a controller.
  cluster: cluster({ brokers: 3, controllers: 3, layout: 'combined' }),
  workload: [producers(3), readers(1)],
  faults: [
    at('1s', 'stop', 'n1', { until: '2s' }),
    at('8s', 'stop', 'n2', { until: '9s' }),
    at('15s', 'stop', 'n3', { until: '16s' }),
  ],
  chaos: '19s',
  expect: [
    NO_SEND_FAILS,
    keepsIsr('no ISR below two', 't', 2),
    sometimes('broker.left'),
    sometimes('controller.resigned'),
    sometimes('isr.whole-again'),
  ],
  invariants: [
    'acknowledged-writes-survive',
    'real-time-order',
    'no-duplicates',
    'producer-order',
    'cluster-recovers',
    'partitions-recover',
  ],
  negativeControls: [
    {
      name: 'without waiting',
      description: 'Each node stops before the previous one has recovered.',
      change: {
        faults: [
          at('1s', 'stop', 'n1', { until: '4s' }),
          at('1500ms', 'stop', 'n2', { until: '4500ms' }),
          at('2s', 'stop', 'n3', { until: '5s' }),
        ],
      },
      mustFail: ['no ISR below two', 'no send fails'],
    },
  ],
})

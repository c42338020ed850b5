import { entriesOf } from '../lib/evidence.ts'
import { leaderChange, shows, sometimes, within } from '../lib/expectation.ts'
import { consumesAcked } from '../lib/group-evidence.ts'
import { at, kafkajs, leaderOf, readers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/**
 * Unmodified kafkajs runs on the simulated network and clock. It must consume every acknowledged
 * record despite lost responses and a killed leader.
 */
export const kafkajsInTheBox = scenario('kafkajs-in-the-box', {
  section: 'G',
  number: 73,
  summary: 'Unmodified kafkajs runs deterministically through lost responses and a killed leader',
  lesson: 'With simulated sockets, timers and randomness, a third-party client replays exactly.',
  modes: ['sim'],
  workload: [kafkajs({ name: 'box' }), readers(1)],
  faults: [
    at('2s', 'lost-response', leaderOf('t', 0)),
    at('3s', 'lost-response', leaderOf('t', 1)),
    at('5s', 'kill', leaderOf('t', 0), { until: '8s' }),
    at('9s', 'lost-response', leaderOf('t', 2)),
  ],
  chaos: '12s',
  expect: [
    shows('kafkajs sends and is acknowledged', (evidence) => {
      const acked = entriesOf(evidence, 'send', 'ok')
      return { isMet: acked.length > 50, detail: `${acked.length} acknowledged` }
    }),
    consumesAcked('box'),
    sometimes('group.rebalanced'),
    within('4s', leaderChange('t', 0), { after: '5s' }),
  ],
  invariants: [
    'acknowledged-writes-survive',
    'no-duplicates',
    'reads-are-stable',
    'partitions-recover',
    'requests-complete',
    'consumers-catch-up',
  ],
})

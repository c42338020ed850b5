import { copiesLines } from '../lib/connect-evidence.ts'
import { entriesOf } from '../lib/evidence.ts'
import { shows } from '../lib/expectation.ts'
import { at, connectWorkers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** Connectors are reconfigured while workers are killed. No task may run a partial update. */
export const connectConfigRace = scenario('connect-config-race', {
  section: 'F',
  number: 61,
  summary: 'Connectors are reconfigured every second while workers are killed',
  lesson:
    'Task configurations take effect only with their commit record, so no worker runs a partial update.',
  modes: ['sim', 'real'],
  workload: [connectWorkers({ changeEveryMs: 1000, delayMs: 500 })],
  faults: [
    at('3s', 'client-kill', 'worker-1', { until: '5s' }),
    at('8s', 'client-kill', 'worker-2', { until: '10s' }),
    at('12s', 'client-kill', 'worker-3', { until: '12500ms' }),
  ],
  chaos: '17s',
  profile: 'connect',
  expect: [
    copiesLines(50),
    shows('connector configurations change during the run', (evidence) => {
      const count = entriesOf(evidence, 'connector-changed').length
      return { isMet: count >= 8, detail: `${count} times` }
    }),
  ],
  invariants: [
    'configs-converge',
    'config-read-your-writes',
    'source-records-durable',
    'sink-receives-all',
  ],
})

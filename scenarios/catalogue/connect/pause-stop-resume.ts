import { copiesLines } from '../lib/connect-evidence.ts'
import { entriesOf } from '../lib/evidence.ts'
import { shows } from '../lib/expectation.ts'
import { at, connectWorkers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/**
 * A source is paused, stopped, reset and resumed while a worker is killed. The offset reset must
 * succeed only while the connector is stopped (KIP-875).
 */
export const pauseStopResume = scenario('pause-stop-resume', {
  section: 'F',
  number: 63,
  summary: 'A source is paused, stopped, reset and resumed while a worker is killed',
  lesson:
    'A connector’s offsets can be changed only while it is stopped, and its state survives worker restarts.',
  workload: [
    connectWorkers({
      delayMs: 500,
      steps: [
        { afterMs: 3000, connector: 'source', ask: 'reset-offsets' },
        { afterMs: 4000, connector: 'source', ask: 'pause' },
        { afterMs: 7000, connector: 'source', ask: 'stop' },
        { afterMs: 9000, connector: 'source', ask: 'reset-offsets' },
        { afterMs: 10_000, connector: 'source', ask: 'resume' },
      ],
    }),
  ],
  faults: [at('5s', 'client-kill', 'worker-3', { until: '6s' })],
  chaos: '15s',
  profile: 'connect',
  expect: [
    copiesLines(100),
    shows('offsets are changed when the source is stopped, and not while it runs', (evidence) => {
      const steps = entriesOf(evidence, 'connector-asked').map(({ operation }) => operation)
      const requested = steps.filter(({ ask }) => ask === 'reset-offsets')
      const isMet =
        requested.length === 2 &&
        requested[0]?.error !== undefined &&
        requested[1]?.error === undefined
      return { isMet, detail: requested.map(({ error }) => error ?? 'done').join('; ') }
    }),
    shows('the source restarts from the beginning', (evidence) => {
      const lines = entriesOf(evidence, 'line-sunk')
      const { length } = lines.filter(({ operation }) => operation.sequence === 0)
      return { isMet: length > 3, detail: `a first line arrived ${length} times` }
    }),
  ],
  invariants: ['task-status-correct', 'sink-receives-all'],
})

import { copiesLines, shutsDownCleanly } from '../lib/connect-evidence.ts'
import { entriesOf } from '../lib/evidence.ts'
import { shows } from '../lib/expectation.ts'
import { at, connectWorkers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** Clean restarts after the kills. The last one outlasts the rebalance delay, so tasks must move. */
const RESTARTS = [0, 200, 4000].map((downMs, index) => ({
  worker: index + 1,
  afterMs: 14_000 + index * 1000,
  downMs,
}))

/** Each worker is killed in turn, and then restarted cleanly. Every line must reach the sink. */
export const connectRollingBounce = scenario('connect-rolling-bounce', {
  section: 'F',
  number: 54,
  summary: 'Connect workers are killed and restarted one at a time; every line arrives',
  lesson:
    'A worker that returns within the rebalance delay gets its tasks back and resumes from the stored offsets.',
  workload: [connectWorkers({ delayMs: 3000, restarts: RESTARTS })],
  faults: [
    at('2s', 'client-kill', 'worker-1', { until: '3s' }),
    at('6s', 'client-kill', 'worker-2', { until: '7s' }),
    at('10s', 'client-kill', 'worker-3', { until: '10200ms' }),
  ],
  chaos: '18s',
  profile: 'connect',
  expect: [
    copiesLines(100),
    shutsDownCleanly(3),
    shows('tasks start on restarted workers', (evidence) => {
      const incarnations = new Set(
        entriesOf(evidence, 'task-started').map(({ process }) => process),
      )
      const isMet = ['worker-1/2', 'worker-2/2', 'worker-3/2'].some((each) =>
        incarnations.has(each),
      )
      return { isMet, detail: [...incarnations].join(', ') }
    }),
  ],
  invariants: [
    'source-records-durable',
    'source-offsets-monotonic',
    'sink-receives-all',
    'one-worker-per-task',
    'groups-and-tasks-run',
  ],
})

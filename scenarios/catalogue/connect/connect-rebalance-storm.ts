import {
  copiesLines,
  countSinkLines,
  movesOf,
  shutdownTimes,
  shutsDownCleanly,
} from '../lib/connect-evidence.ts'
import { during, entriesOf } from '../lib/evidence.ts'
import { shows, showsIn } from '../lib/expectation.ts'
import { at, connectWorkers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const WORKERS = 4
/** Restarts every worker in turn. Each stops before the previous one is back. */
const RESTARTS = Array.from({ length: 12 }, (_, index) => ({
  worker: (index % WORKERS) + 1,
  afterMs: 3000 + index * 600,
  downMs: 900,
}))

/**
 * Workers constantly leave and join, one is killed, and connectors are reconfigured. There is no
 * rebalance delay, so tasks move each time. Every line must be copied exactly once.
 */
export const connectRebalanceStorm = scenario('connect-rebalance-storm', {
  section: 'F',
  number: 75,
  summary: 'A Connect worker joins or leaves every 300 ms; each line is copied exactly once',
  lesson: 'A task runs on one worker at a time and resumes from its last committed offset.',
  modes: ['sim', 'real'],
  workload: [
    connectWorkers({
      workers: WORKERS,
      exactlyOnce: true,
      delayMs: 0,
      changeEveryMs: 2500,
      restarts: RESTARTS,
    }),
  ],
  faults: [at('9s', 'client-kill', 'worker-1', { until: '9500ms' })],
  chaos: '14s',
  profile: 'connect',
  expect: [
    shutsDownCleanly(6),
    shows('tasks start in many generations', (evidence) => {
      const starts = entriesOf(evidence, 'task-started')
      const { size } = new Set(starts.map(({ operation }) => operation.generation))
      return {
        isMet: size >= (evidence.mode === 'sim' ? 8 : 4),
        detail: `${size} generations, ${movesOf(evidence).length} task moves`,
      }
    }),
    // On a busy machine, a task may move again before it commits anything.
    showsIn(['sim'], 'lines arrive in the storm', (evidence) => {
      const times = shutdownTimes(evidence)
      const storm = { fromMs: times[1] ?? 0, untilMs: times.at(-1) ?? 0 }
      const count = countSinkLines(during(evidence, storm))
      return { isMet: count > 0, detail: `${count}` }
    }),
    copiesLines(100),
  ],
  invariants: [
    'exactly-once-source',
    'sink-receives-all',
    'one-worker-per-task',
    'configs-converge',
    'groups-and-tasks-run',
  ],
})

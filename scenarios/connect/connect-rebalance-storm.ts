import {
  copiesLines,
  shutsDownCleanly,
  shutdownTimes,
  movesOf,
  countSinkLines,
  taskRunsOf,
} from '../lib/connect-evidence.ts'
import { shows } from '../lib/expectation.ts'
import { at, c3, connectWorkers, topic } from '../lib/plan-builders.ts'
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
  cluster: c3(),
  topics: [topic('t')],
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
      const starts = taskRunsOf(evidence).filter(({ operation }) => operation.op === 'task-started')
      const { size } = new Set(starts.map(({ operation }) => operation.generation))
      return {
        isMet: size >= (evidence.mode === 'sim' ? 8 : 4),
        detail: `${size} generations, ${movesOf(evidence).length} task moves`,
      }
    }),
    shows(
      'lines arrive in the storm',
      (evidence) => {
        const times = shutdownTimes(evidence)
        const [fromMs, untilMs] = [times[1] ?? 0, times.at(-1) ?? 0]
        const history = evidence.history.filter(({ atMs }) => atMs > fromMs && atMs < untilMs)
        const count = countSinkLines({ ...evidence, history })
        return { isMet: count > 0, detail: `${count}` }
      },
      // On a busy machine, a task may move again before it commits anything.
      { modes: ['sim'] },
    ),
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

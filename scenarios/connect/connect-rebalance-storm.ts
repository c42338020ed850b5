import {
  copiesLines,
  leavesInOrder,
  leavingsOf,
  movesOf,
  sunkLines,
  taskRunsOf,
} from '../lib/connect-evidence.ts'
import { shows } from '../lib/expectation.ts'
import { at, c3, connectWorkers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const WORKERS = 4
/** One worker after the other, the leader too; the next goes before the last is back. */
const RESTARTS = Array.from({ length: 12 }, (_, index) => ({
  worker: (index % WORKERS) + 1,
  afterMs: 3000 + index * 600,
  downMs: 900,
}))

/**
 * Scenario 44 of the catalogue, for Connect: workers come and go all the time, one is killed, and settings change
 * meanwhile. No delay holds tasks back for a worker that is gone, so each of these moves some.
 */
export const connectRebalanceStorm = scenario('connect-rebalance-storm', {
  section: 'F',
  number: 75,
  summary: 'a Connect worker comes or goes every 300 ms while settings change: each line once',
  lesson:
    'However often a task moves, it has one worker, and goes on at its last committed offset.',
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
    leavesInOrder(6),
    shows('tasks begin in many generations', (evidence) => {
      const starts = taskRunsOf(evidence).filter(({ operation }) => operation.op === 'task-started')
      const { size } = new Set(starts.map(({ operation }) => operation.generation))
      return {
        isMet: size >= (evidence.mode === 'sim' ? 8 : 4),
        detail: `${size}, and move ${movesOf(evidence).length} times`,
      }
    }),
    shows(
      'lines arrive in the storm',
      (evidence) => {
        const times = leavingsOf(evidence)
        const [fromMs, untilMs] = [times[1] ?? 0, times.at(-1) ?? 0]
        const history = evidence.history.filter(({ atMs }) => atMs > fromMs && atMs < untilMs)
        const count = sunkLines({ ...evidence, history })
        return { isMet: count > 0, detail: `${count}` }
      },
      // On a busy machine a task may have to move on before it has committed anything.
      { modes: ['sim'] },
    ),
    copiesLines(100),
  ],
  invariants: ['C3', 'C4', 'C5', 'C6', 'L5'],
})

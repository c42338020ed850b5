import { copiesLines, movesOf } from '../lib/connect-evidence.ts'
import { shows } from '../lib/expectation.ts'
import { at, connectWorkers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** A worker is paused until its tasks move. Its later writes and status updates must be ignored. */
export const connectZombieWorker = scenario('connect-zombie-worker', {
  section: 'F',
  number: 56,
  summary:
    'A Connect worker is paused past its session timeout and resumes after its tasks have moved',
  lesson: 'The writes of a zombie worker are fenced, and its status updates are ignored.',
  modes: ['sim', 'real'],
  workload: [connectWorkers({ exactlyOnce: true, delayMs: 500 })],
  faults: [at('3s', 'client-pause', 'worker-2', { until: '11s' })],
  chaos: '14s',
  profile: 'connect',
  expect: [
    copiesLines(100),
    shows('the tasks of the paused worker move', (evidence) => {
      const count = movesOf(evidence).length
      return { isMet: count > 0, detail: `${count}` }
    }),
  ],
  invariants: ['exactly-once-source', 'one-worker-per-task', 'task-status-correct'],
})

import { copiesLines, movesOf } from '../lib/connect-evidence.ts'
import { shows } from '../lib/expectation.ts'
import { at, c3, connectWorkers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** A worker is paused until its tasks move. Its later writes and status updates must be ignored. */
export const connectZombieWorker = scenario('connect-zombie-worker', {
  section: 'F',
  number: 56,
  summary: 'a Connect worker sleeps past its session, and wakes up when others have its tasks',
  lesson:
    'A worker cannot know that it was away: what it still writes is fenced, and its statuses count no more.',
  modes: ['sim', 'real'],
  cluster: c3(),
  topics: [topic('t')],
  workload: [connectWorkers({ exactlyOnce: true, delayMs: 500 })],
  faults: [at('3s', 'client-pause', 'worker-2', { until: '11s' })],
  chaos: '14s',
  profile: 'connect',
  expect: [
    copiesLines(100),
    shows('its tasks begin elsewhere while it sleeps', (evidence) => {
      const count = movesOf(evidence).length
      return { isMet: count > 0, detail: `${count}` }
    }),
  ],
  invariants: ['C3', 'C5', 'C7'],
})

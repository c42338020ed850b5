import { changesOf, copiesLines } from '../lib/connect-evidence.ts'
import { shows } from '../lib/expectation.ts'
import { at, c3, connectWorkers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** Two workers, including the leader, are killed. The new leader must keep applying changes. */
export const connectLeaderLoss = scenario('connect-leader-loss', {
  section: 'F',
  number: 62,
  summary: 'Two of three Connect workers, including the leader, are killed during reconfiguration',
  lesson: 'The Connect leader keeps its state in the config topic, so any worker can take over.',
  modes: ['sim', 'real', 'kafka'],
  cluster: c3(),
  topics: [topic('t')],
  workload: [connectWorkers({ changeEveryMs: 2500, delayMs: 500 })],
  faults: [
    at('2500ms', 'client-kill', 'worker-1', { until: '9s' }),
    at('2600ms', 'client-kill', 'worker-2', { until: '10s' }),
  ],
  chaos: '14s',
  profile: 'connect',
  expect: [
    copiesLines(50),
    shows('settings are changed by more than one leader', (evidence) => {
      const count = changesOf(evidence).length
      return { isMet: count >= 3, detail: `${count} changes` }
    }),
  ],
  invariants: ['one-worker-per-task', 'configs-converge', 'groups-and-tasks-run'],
})

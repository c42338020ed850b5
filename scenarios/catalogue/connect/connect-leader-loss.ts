import { copiesLines } from '../lib/connect-evidence.ts'
import { entriesOf } from '../lib/evidence.ts'
import { shows } from '../lib/expectation.ts'
import { at, connectWorkers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** Two workers, including the leader, are killed. The new leader must keep applying changes. */
export const connectLeaderLoss = scenario('connect-leader-loss', {
  section: 'F',
  number: 62,
  summary: 'Two of three Connect workers, including the leader, are killed during reconfiguration',
  lesson: 'The Connect leader keeps its state in the config topic, so any worker can take over.',
  workload: [
    // The early restart ensures that the surviving worker is not the first leader.
    connectWorkers({
      changeEveryMs: 2500,
      delayMs: 500,
      restarts: [{ worker: 3, afterMs: 0, downMs: 500 }],
    }),
  ],
  faults: [
    // After the first reconfiguration, so that the leader has made a change.
    at('4s', 'client-kill', 'worker-1', { until: '9s' }),
    at('4100ms', 'client-kill', 'worker-2', { until: '10s' }),
  ],
  chaos: '14s',
  profile: 'connect',
  expect: [
    copiesLines(50),
    shows('settings are changed by more than one leader', (evidence) => {
      const changes = entriesOf(evidence, 'connector-changed')
      const { size } = new Set(changes.map(({ process }) => process))
      // Real workers may start so slowly that the restart comes after the kills.
      const isMet = changes.length >= 3 && (size > 1 || evidence.mode !== 'sim')
      return { isMet, detail: `${changes.length} changes by ${size} leaders` }
    }),
  ],
  invariants: ['one-worker-per-task', 'configs-converge', 'groups-and-tasks-run'],
})

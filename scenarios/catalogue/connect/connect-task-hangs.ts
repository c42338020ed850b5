import { copiesLines } from '../lib/connect-evidence.ts'
import { entriesOf } from '../lib/evidence.ts'
import { shows } from '../lib/expectation.ts'
import { connectWorkers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/**
 * A source task hangs in `poll`. Other tasks must keep running, and a reconfiguration must replace
 * the hung task.
 */
export const connectTaskHangs = scenario('connect-task-hangs', {
  section: 'F',
  number: 58,
  summary: 'A source task hangs in poll; the others keep running and the worker abandons it',
  lesson:
    'After task.shutdown.graceful.timeout.ms, the worker abandons a task and ignores its output.',
  modes: ['sim', 'real'],
  workload: [
    // With two workers, the hung task always shares its worker with other source tasks.
    // `task-isolation` needs 1 s without a reconfiguration before the hang and 2.5 s after it.
    connectWorkers({
      workers: 2,
      tasks: 6,
      misfortune: { line: 60, how: 'hang' },
      changeEveryMs: 7000,
    }),
  ],
  chaos: '14s',
  profile: 'connect',
  expect: [
    copiesLines(100),
    shows('the hung task is replaced', (evidence) => {
      const beyond = entriesOf(evidence, 'line-sunk').some(
        ({ operation }) => operation.task === 'worker-source-0' && operation.sequence > 80,
      )
      return { isMet: beyond, detail: beyond ? 'it made progress again' : 'it made no progress' }
    }),
  ],
  invariants: ['source-records-durable', 'sink-receives-all', 'configs-converge', 'task-isolation'],
})

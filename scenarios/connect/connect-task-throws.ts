import { copiesLines } from '../lib/connect-evidence.ts'
import { entriesOf } from '../lib/evidence.ts'
import { shows } from '../lib/expectation.ts'
import { connectWorkers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const TASK_FAILS = shows('a task has failed and is started again', (evidence) => {
  const { length } = entriesOf(evidence, 'task-failed')
  return { isMet: length > 0, detail: `${length}` }
})

/** A source task throws. It must be reported as FAILED without affecting the other tasks. */
export const connectTaskThrows = scenario('connect-task-throws', {
  section: 'F',
  number: 57,
  summary: 'One of six source tasks throws and becomes FAILED; the others keep running',
  lesson: 'Kafka Connect never restarts a failed task automatically, so monitor task status.',
  // With two workers, the failing task always shares its worker with other source tasks.
  workload: [connectWorkers({ workers: 2, tasks: 6, misfortune: { line: 60, how: 'throw' } })],
  chaos: '8s',
  profile: 'connect',
  expect: [copiesLines(100), TASK_FAILS],
  invariants: [
    'source-records-durable',
    'sink-receives-all',
    'task-status-correct',
    'task-isolation',
  ],
  negativeControls: [
    {
      name: 'no isolation',
      description: 'A failing task stalls the other tasks on its worker.',
      mutant: 'failure-holds-up-the-others',
      mustFail: ['task-isolation'],
    },
  ],
})

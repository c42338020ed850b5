import { copiesLines, failuresOf } from '../lib/connect-evidence.ts'
import { c3, connectWorkers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** A source task throws. It must be reported as FAILED without affecting the other tasks. */
export const connectTaskThrows = scenario('connect-task-throws', {
  section: 'F',
  number: 57,
  summary: 'One of six source tasks throws and becomes FAILED; the others keep running',
  lesson: 'Kafka Connect never restarts a failed task automatically, so monitor task status.',
  modes: ['sim', 'real', 'kafka'],
  cluster: c3(),
  topics: [topic('t')],
  // With two workers, the failing task always shares its worker with other source tasks.
  workload: [connectWorkers({ workers: 2, tasks: 6, misfortune: { line: 60, how: 'throw' } })],
  chaos: '8s',
  profile: 'connect',
  expect: [copiesLines(100), failuresOf(1)],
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

import { copiesLines } from '../lib/connect-evidence.ts'
import { entriesOf } from '../lib/evidence.ts'
import { shows } from '../lib/expectation.ts'
import { connectWorkers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const TASK_FAILS = shows('a task has failed and is started again', (evidence) => {
  const [thrown] = entriesOf(evidence, 'task-misfortune')
  if (thrown === undefined) return { isMet: false, detail: 'no task threw' }
  const { task } = thrown.operation
  // The operator records the FAILED status after its restart request, so the start may come first.
  const count = (op: 'task-failed' | 'task-started'): number =>
    entriesOf(evidence, op).filter(
      ({ index, operation }) => index > thrown.index && operation.task === task,
    ).length
  const [failures, starts] = [count('task-failed'), count('task-started')]
  return {
    isMet: failures > 0 && starts > 0,
    detail: `${task} had ${failures} failures and ${starts} restarts`,
  }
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

import type { RunState } from '../../common/run-state.ts'
import type { ManagedTask } from '../managed-task.ts'
import type { RunningConnector } from '../running-connector.ts'
import { metricsOf, type Metric } from '../../api/metric.ts'

const WORKER = 'connect-worker-metrics'
const STATES: readonly RunState[] = ['RUNNING', 'PAUSED', 'FAILED', 'UNASSIGNED', 'RESTARTING']

type Kind = 'connector' | 'task'

export class WorkerMetrics {
  readonly #starts = {
    connector: { succeeded: 0, failed: 0 },
    task: { succeeded: 0, failed: 0 },
  }

  /** Counts the outcome of a connector's or task's first start. */
  started(kind: Kind, isRunning: boolean): void {
    this.#starts[kind][isRunning ? 'succeeded' : 'failed'] += 1
  }

  all(
    connectors: ReadonlyMap<string, RunningConnector>,
    tasks: readonly ManagedTask[],
  ): readonly Metric[] {
    return [
      ...metricsOf(
        WORKER,
        {},
        {
          'connector-count': connectors.size,
          'task-count': tasks.length,
          ...this.#startsOf('connector'),
          ...this.#startsOf('task'),
        },
      ),
      ...[...connectors].flatMap(([name, connector]) => connectorMetrics(name, connector, tasks)),
      ...tasks.flatMap((task) => task.metrics()),
    ]
  }

  #startsOf(kind: Kind): Readonly<Record<string, number>> {
    const { succeeded, failed } = this.#starts[kind]
    const attempts = succeeded + failed
    return {
      [`${kind}-startup-attempts-total`]: attempts,
      [`${kind}-startup-success-total`]: succeeded,
      [`${kind}-startup-success-percentage`]: attempts === 0 ? 0 : succeeded / attempts,
      [`${kind}-startup-failure-total`]: failed,
      [`${kind}-startup-failure-percentage`]: attempts === 0 ? 0 : failed / attempts,
    }
  }
}

function connectorMetrics(
  name: string,
  { state, config }: RunningConnector,
  tasks: readonly ManagedTask[],
): readonly Metric[] {
  const tags = { connector: name }
  const mine = tasks.filter(({ id }) => id.connector === name)
  const counts = STATES.map((each) => {
    const count = mine.filter((task) => task.state === each).length
    return [`connector-${each.toLowerCase()}-task-count`, count] as const
  })
  return [
    ...metricsOf(WORKER, tags, {
      'connector-total-task-count': mine.length,
      ...Object.fromEntries(counts),
      'connector-destroyed-task-count': 0,
    }),
    ...metricsOf('connector-metrics', tags, {
      status: state.toLowerCase(),
      'connector-type': config?.plugin.kind ?? 'unknown',
      'connector-class': config?.plugin.className ?? '',
      'connector-version': config?.plugin.version ?? '',
    }),
  ]
}

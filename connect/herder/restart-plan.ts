import type { ConnectorReport, InstanceReport } from './herder.ts'
import type { RestartRequest } from '../store/config-state.ts'

/** The instances that a restart request applies to (KIP-745). */
export interface RestartPlan {
  readonly restartsConnector: boolean
  readonly tasks: readonly number[]
  /** The response, which shows RESTARTING for each of those instances. */
  readonly report: ConnectorReport
}

export function restartPlan(request: RestartRequest, report: ConnectorReport): RestartPlan {
  const { onlyFailed, includeTasks } = request
  const shouldRestart = ({ state }: InstanceReport): boolean => !onlyFailed || state === 'FAILED'
  const restartsConnector = shouldRestart(report.connector)
  const tasks = report.tasks.filter((task) => includeTasks && shouldRestart(task))
  return {
    restartsConnector,
    tasks: tasks.map(({ task }) => task),
    report: {
      ...report,
      connector: restartsConnector ? restarting(report.connector) : report.connector,
      tasks: report.tasks.map((task) => (tasks.includes(task) ? restarting(task) : task)),
    },
  }
}

function restarting<R extends InstanceReport>(instance: R): R {
  return { ...instance, state: 'RESTARTING' }
}

import type { ConnectorReport, InstanceReport } from './herder.ts'
import type { RestartRequest } from '../store/config-store.ts'

/** What a restart request means for a connector as it is (KIP-745). */
export interface RestartPlan {
  readonly restartsConnector: boolean
  /** Their numbers. */
  readonly tasks: readonly number[]
  /** With RESTARTING where something will be restarted: the answer to the request. */
  readonly report: ConnectorReport
}

export function restartPlan(request: RestartRequest, report: ConnectorReport): RestartPlan {
  const { onlyFailed, includeTasks } = request
  const isMeant = ({ state }: InstanceReport): boolean => !onlyFailed || state === 'FAILED'
  const restartsConnector = isMeant(report.connector)
  const tasks = report.tasks.filter((task) => includeTasks && isMeant(task))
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

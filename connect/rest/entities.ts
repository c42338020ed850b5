import type {
  ConnectorInfo,
  ConnectorReport,
  InstanceReport,
  TaskReport,
} from '../herder/herder.ts'

export function infoJson({ name, properties, tasks, type }: ConnectorInfo): object {
  return { name, config: properties, tasks, type }
}

/** Java's ConnectorStateInfo. */
export function reportJson({ name, connector, tasks, type }: ConnectorReport): object {
  return { name, connector: instanceJson(connector), tasks: tasks.map(taskReportJson), type }
}

export function taskReportJson(report: TaskReport): object {
  return { id: report.task, ...instanceJson(report) }
}

function instanceJson({ state, workerId, version, trace }: InstanceReport): object {
  const more = trace === null || trace === '' ? {} : { trace }
  return { state, worker_id: workerId, version, ...more }
}

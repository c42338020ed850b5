import { taskName, type TaskId } from '../../common/task-id.ts'
import type { ConfigState } from '../../store/config-state.ts'

/** A set of connectors and tasks (Java's ConnectorsAndTasks). */
export interface Work {
  readonly connectors: readonly string[]
  readonly tasks: readonly TaskId[]
}

export const NO_WORK: Work = { connectors: [], tasks: [] }

export function withoutWork(work: Work, ...others: readonly Work[]): Work {
  const connectors = new Set(others.flatMap((other) => other.connectors))
  const tasks = new Set(others.flatMap((other) => other.tasks.map(taskName)))
  return {
    connectors: work.connectors.filter((name) => !connectors.has(name)),
    tasks: work.tasks.filter((id) => !tasks.has(taskName(id))),
  }
}

/** Returns the union, in order of first occurrence. */
export function mergeWork(...all: readonly Work[]): Work {
  const connectors = new Set(all.flatMap((work) => work.connectors))
  const tasks = new Map(all.flatMap((work) => work.tasks.map((id) => [taskName(id), id] as const)))
  return { connectors: [...connectors], tasks: [...tasks.values()] }
}

export function commonWork(work: Work, other: Work): Work {
  return withoutWork(work, withoutWork(work, other))
}

export function isNoWork({ connectors, tasks }: Work): boolean {
  return connectors.length === 0 && tasks.length === 0
}

/** All configured connectors and tasks, sorted by connector name and task number. */
export function configuredWork({ connectors }: ConfigState): Work {
  const names = [...connectors.keys()].toSorted()
  return {
    connectors: names,
    tasks: names.flatMap((connector) =>
      (connectors.get(connector)?.taskConfigs ?? []).map((_, task) => ({ connector, task })),
    ),
  }
}

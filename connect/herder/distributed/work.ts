import { taskName, type TaskId } from '../../common/task-id.ts'

/** Connectors and tasks, by name and id: what a worker has, is given or gives up. */
export interface Work {
  readonly connectors: readonly string[]
  readonly tasks: readonly TaskId[]
}

export const NO_WORK: Work = { connectors: [], tasks: [] }

/** Everything of `work` that is not in any of the others. */
export function withoutWork(work: Work, ...others: readonly Work[]): Work {
  const connectors = new Set(others.flatMap((other) => other.connectors))
  const tasks = new Set(others.flatMap((other) => other.tasks.map(taskName)))
  return {
    connectors: work.connectors.filter((name) => !connectors.has(name)),
    tasks: work.tasks.filter((id) => !tasks.has(taskName(id))),
  }
}

/** All of them once, in the order of their first place. */
export function joinedWork(...all: readonly Work[]): Work {
  const connectors = new Set(all.flatMap((work) => work.connectors))
  const tasks = new Map(all.flatMap((work) => work.tasks.map((id) => [taskName(id), id] as const)))
  return { connectors: [...connectors], tasks: [...tasks.values()] }
}

/** What is in both. */
export function commonWork(work: Work, other: Work): Work {
  return withoutWork(work, withoutWork(work, other))
}

export function isNoWork({ connectors, tasks }: Work): boolean {
  return connectors.length === 0 && tasks.length === 0
}

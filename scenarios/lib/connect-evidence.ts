import type {
  ConnectorChangeOperation,
  ConnectorStepOperation,
  TaskRunOperation,
} from '../../simulator/history/operation.ts'
import { finalValues, type Evidence } from './evidence.ts'
import { shows, type Expectation } from './expectation.ts'

/** A Connect task started or stopped on a worker. */
export interface TaskRun {
  readonly atMs: number
  readonly process: string
  readonly operation: TaskRunOperation
}

export function taskRunsOf({ history }: Evidence): readonly TaskRun[] {
  return history.flatMap(({ atMs, process, operation }) =>
    operation.op === 'task-started' || operation.op === 'task-stopped'
      ? [{ atMs, process, operation }]
      : [],
  )
}

export function changesOf({ history }: Evidence): readonly ConnectorChangeOperation[] {
  return history.flatMap(({ operation }) =>
    operation.op === 'connector-changed' ? [operation] : [],
  )
}

/** The number of distinct lines that reached the sink. */
export function countSinkLines({ history }: Evidence, op = 'line-sunk'): number {
  const lines = new Set<string>()
  for (const { operation } of history) {
    if (operation.op === op && 'sequence' in operation && 'task' in operation) {
      lines.add(`${operation.task}#${operation.sequence}`)
    }
  }
  return lines.size
}

/** Guards against a Connect scenario that passes because nothing was copied. */
export function copiesLines(minimum: number): Expectation {
  return shows(`at least ${minimum} lines reach the sink`, (evidence) => {
    const count = countSinkLines(evidence)
    return { isMet: count >= minimum, detail: `${count}` }
  })
}

/** The times at which workers shut down cleanly for a planned restart. */
export function shutdownTimes({ events }: Evidence): readonly number[] {
  return events.flatMap(({ atMs, event }) => (event.kind === 'workload.worker-left' ? [atMs] : []))
}

export function shutsDownCleanly(minimum: number): Expectation {
  return shows(`workers shut down cleanly at least ${minimum} times`, (evidence) => {
    const { length } = shutdownTimes(evidence)
    return { isMet: length >= minimum, detail: `${length}` }
  })
}

/** Tasks that started on a different worker than before. */
export function movesOf(
  evidence: Evidence,
): readonly { readonly task: string; readonly atMs: number }[] {
  const owners = new Map<string, string>()
  const moves: { task: string; atMs: number }[] = []
  for (const { atMs, process, operation } of taskRunsOf(evidence)) {
    if (operation.op !== 'task-started') continue
    const before = owners.get(operation.task)
    owners.set(operation.task, process)
    if (before !== undefined && before !== process) moves.push({ task: operation.task, atMs })
  }
  return moves
}

/** The operator requests in the history. */
export function stepsOf({ history }: Evidence): readonly ConnectorStepOperation[] {
  return history.flatMap(({ operation }) => (operation.op === 'connector-asked' ? [operation] : []))
}

/** The longest time without a line at the sink, in milliseconds. */
export function longestSinkGapMs({ history }: Evidence): number {
  const times = history.flatMap(({ atMs, operation }) =>
    operation.op === 'line-sunk' ? [atMs] : [],
  )
  return Math.max(0, ...times.slice(1).map((atMs, index) => atMs - (times[index] ?? atMs)))
}

export function failuresOf(minimum: number): Expectation {
  return shows(`a task has failed and is started again`, ({ history }) => {
    const count = history.filter(({ operation }) => operation.op === 'task-failed').length
    return { isMet: count >= minimum, detail: `${count}` }
  })
}

/** Counts duplicate lines as a read_uncommitted consumer sees them. */
export const duplicateLines = {
  name: 'lines in the log more than once, aborted ones included',
  value: (evidence: Evidence): number => countDuplicates(evidence),
}

export const COPIES_TWICE: Expectation = shows('lines are copied twice', (evidence) => {
  const count = countDuplicates(evidence)
  return { isMet: count > 0, detail: `${count}` }
})

function countDuplicates(evidence: Evidence): number {
  const values = finalValues(evidence, 't')
  return values.length - new Set(values).size
}

import { entriesOf, eventsOf, type Evidence } from './evidence.ts'
import { shows, type ScenarioExpectation } from './expectation.ts'

/** The number of distinct lines that reached the sink. */
export function countSinkLines(
  evidence: Evidence,
  op: 'line-sunk' | 'line-refused' = 'line-sunk',
): number {
  const lines = entriesOf(evidence, op).map(({ operation }) => operation)
  return new Set(lines.map(({ task, sequence }) => `${task}#${sequence}`)).size
}

/** Guards against a Connect scenario that passes because nothing was copied. */
export function copiesLines(minimum: number): ScenarioExpectation {
  return shows(`at least ${minimum} lines reach the sink`, (evidence) => {
    const count = countSinkLines(evidence)
    return { isMet: count >= minimum, detail: `${count}` }
  })
}

/** The times at which workers shut down cleanly for a planned restart. */
export function shutdownTimes(evidence: Evidence): readonly number[] {
  return eventsOf(evidence, 'workload.worker-left').map(({ atMs }) => atMs)
}

export function shutsDownCleanly(minimum: number): ScenarioExpectation {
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
  for (const { atMs, process, operation } of entriesOf(evidence, 'task-started')) {
    const before = owners.get(operation.task)
    owners.set(operation.task, process)
    if (before !== undefined && before !== process) moves.push({ task: operation.task, atMs })
  }
  return moves
}

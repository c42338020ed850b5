import type { TopicPartition } from '../../src/base/topic-partition.ts'
import { namesInHashOrder } from '../../src/base/java-hash-map.ts'
import type { TextColumn } from '../columns.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { printGroupError } from './group-action.ts'
import type { GroupKind } from './group-names.ts'

export const PARTITION_COLUMNS: readonly TextColumn<TopicPartition>[] = [
  { title: 'TOPIC', minWidth: 15, cell: ({ topic }) => topic },
  { title: 'PARTITION', width: 10, cell: ({ partition }) => partition },
]

export function groupColumn(groupId: string): TextColumn<unknown> {
  return { title: 'GROUP', minWidth: 15, cell: () => groupId }
}

/** Prints an empty line first. */
export function printTable(lines: readonly string[], io: ToolIo): void {
  for (const line of ['', ...lines]) io.out(line)
}

/** Formats partitions as `a:0,1;b:0`, or returns null if there are none. */
export function assignmentText(partitions: readonly TopicPartition[]): string | null {
  if (partitions.length === 0) return null
  const topics = Map.groupBy(partitions, ({ topic }) => topic)
  return [...topics]
    .map(([topic, items]) => {
      const ids = items.map(({ partition }) => partition).sort((a, b) => a - b)
      return `${topic}:${ids.join(',')}`
    })
    .sort()
    .join(';')
}

/** `outcomes` maps each group ID to its error message, or to null if it was deleted. */
export function printDeletion(
  kind: GroupKind,
  outcomes: ReadonlyMap<string, string | null>,
  io: ToolIo,
): void {
  const ids = namesInHashOrder([...outcomes.keys()])
  const failed = ids.filter((id) => (outcomes.get(id) ?? null) !== null)
  const deleted = ids
    .filter((id) => !failed.includes(id))
    .map((id) => `'${id}'`)
    .join(', ')
  if (failed.length === 0) {
    io.out(`Deletion of requested ${kind} groups (${deleted}) was successful.`)
    return
  }
  printGroupError(`Deletion of some ${kind} groups failed:`, io)
  for (const id of failed) {
    io.out(`* Group '${id}' could not be deleted due to: ${outcomes.get(id)}`)
  }
  if (deleted === '') return
  io.out('')
  io.out(
    `These ${kind} groups were deleted successfully: ${deleted}${kind === 'streams' ? '.' : ''}`,
  )
}

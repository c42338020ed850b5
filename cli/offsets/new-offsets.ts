import type { TopicPartition } from '../../src/base/topic-partition.ts'
import { table, widthOf } from '../columns.ts'
import { partitionsInHashOrder } from '../../src/base/java-hash-map.ts'
import type { ToolIo } from '../kafka-tool.ts'

export interface NewOffset extends TopicPartition {
  readonly offset: number
}

/** A group's new offsets, in the order that Kafka's tools print them. */
export interface GroupReset {
  readonly groupId: string
  readonly offsets: readonly NewOffset[]
}

export function groupReset(groupId: string, offsets: readonly NewOffset[]): GroupReset {
  return { groupId, offsets: partitionsInHashOrder(offsets) }
}

export function printNewOffsets(resets: readonly GroupReset[], io: ToolIo): void {
  io.out('')
  if (resets.length === 0) return

  // A group without new offsets has no row, but its ID still widens the column.
  const groupIds = resets.map(({ groupId }) => groupId)
  const rows = resets.flatMap(({ groupId, offsets }) => offsets.map((row) => ({ ...row, groupId })))
  const lines = table(rows, [
    { title: 'GROUP', width: widthOf(15, groupIds), cell: ({ groupId }) => groupId },
    { title: 'TOPIC', minWidth: 15, cell: ({ topic }) => topic },
    { title: 'PARTITION', width: 10, cell: ({ partition }) => partition },
    { title: 'NEW-OFFSET', cell: ({ offset }) => offset },
  ])
  for (const line of lines) io.out(line)
}

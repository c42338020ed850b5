import type { TopicPartition } from '../../src/base/topic-partition.ts'
import { columns, widthOf } from '../columns.ts'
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
  const topics = resets.flatMap(({ offsets }) => offsets.map(({ topic }) => topic))
  const groups = resets.map(({ groupId }) => groupId)
  const widths = [widthOf(15, groups), widthOf(15, topics), 10]
  io.out('')
  if (resets.length === 0) return
  io.out(columns(widths, ['GROUP', 'TOPIC', 'PARTITION', 'NEW-OFFSET']))
  for (const { groupId, offsets } of resets) {
    for (const { topic, partition, offset } of offsets) {
      io.out(columns(widths, [groupId, topic, partition, offset]))
    }
  }
}

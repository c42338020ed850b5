// A reading is a snapshot of the groups' committed offsets and of the outputs during a run.
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import type { RecordPosition } from '../report.ts'

/**
 * The groups are read first, then the outputs, and the input last. An output that precedes a commit
 * is therefore in the reading, and an input beyond `ends` was written after all of its outputs.
 */
export interface Reading {
  readonly kind: 'reading'
  readonly atMs: number
  readonly groups: readonly GroupReading[]
  /** The last record that the application wrote to each partition of an intermediate topic. */
  readonly tails: readonly RecordPosition[]
  /** By route, the highest input offset whose outputs have arrived. */
  readonly reached: ReadonlyMap<string, number>
  /** By input partition, the offset after its last input. */
  readonly ends: ReadonlyMap<number, number>
  readonly inputs: number
}

export interface GroupReading {
  readonly groupId: string
  readonly protocolType: string
  readonly state: string
  readonly members: readonly MemberReading[]
  /** The topics that it has offsets or assignments for. */
  readonly topics: readonly string[]
  /** The committed offsets, by `topicPartitionKey`. */
  readonly offsets: ReadonlyMap<string, number>
}

export interface MemberReading {
  readonly memberId: string
  readonly clientId: string
  readonly partitions: readonly Omit<RecordPosition, 'offset'>[]
}

/**
 * The groups that consume a topic. A group that all members have left counts only if no other does,
 * because an application may use a new group ID in each process.
 */
export function groupsOf(groups: readonly GroupReading[], topic: string): readonly GroupReading[] {
  const all = groups.filter(({ topics }) => topics.includes(topic))
  const active = all.filter(({ state, protocolType }) => state !== 'Empty' || protocolType === '')
  return active.length > 0 ? active : all
}

export function hasCommitted(group: GroupReading, record: RecordPosition): boolean {
  return record.offset < (group.offsets.get(topicPartitionKey(record.topic, record.partition)) ?? 0)
}

import type { Uuid } from '../../../src/base/uuid.ts'

/** Partitions by topic ID. Topics without partitions are omitted. */
export type Assignment = ReadonlyMap<Uuid, ReadonlySet<number>>

/** The form used in requests, responses and records. */
export interface TopicPartitions {
  readonly topicId: Uuid
  readonly partitions: readonly number[]
}

export const NO_ASSIGNMENT: Assignment = new Map()

export interface ModernAssignorMember {
  readonly memberId: string
  readonly instanceId: string | null
  readonly rackId: string | null
  /** The subscribed topics that exist. */
  readonly topicIds: ReadonlySet<Uuid>
  /** The member's previous target assignment. */
  readonly assignment: Assignment
}

export interface GroupSpec {
  readonly members: readonly ModernAssignorMember[]
  /** All members subscribe to the same topics. */
  readonly isHomogeneous: boolean
  partitionCount(topicId: Uuid): number
  /** False for a share partition whose state is not initialized yet. */
  isAssignable(topicId: Uuid, partition: number): boolean
}

/** A server-side assignor, as named in group.consumer.assignors. */
export interface Assignor {
  readonly name: string
  /** Members that are missing from the result get no partitions. */
  assign(spec: GroupSpec): ReadonlyMap<string, Assignment>
}

export function assignmentOf(topics: readonly TopicPartitions[]): Assignment {
  return new Map(topics.map(({ topicId, partitions }) => [topicId, new Set(partitions)]))
}

/** Partitions in ascending order. */
export function topicPartitionsOf(
  assignment: ReadonlyMap<Uuid, ReadonlySet<number> | ReadonlyMap<number, unknown>>,
): { topicId: Uuid; partitions: number[] }[] {
  return [...assignment].map(([topicId, partitions]) => ({
    topicId,
    partitions: [...partitions.keys()].sort((a, b) => a - b),
  }))
}

export function isSameAssignment(a: Assignment, b: Assignment): boolean {
  if (a === b) return true
  if (a.size !== b.size) return false
  for (const [topicId, partitions] of a) {
    const others = b.get(topicId)
    if (others === undefined || !isSameSet(partitions, others)) return false
  }
  return true
}

export function isSameSet<Value>(a: ReadonlySet<Value>, b: ReadonlySet<Value>): boolean {
  if (a === b) return true
  if (a.size !== b.size) return false
  for (const value of a) if (!b.has(value)) return false
  return true
}

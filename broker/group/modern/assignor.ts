import type { Uuid } from '../../../src/base/uuid.ts'
import type { Assignment } from './assignment.ts'

export interface AssignorMember {
  readonly memberId: string
  readonly instanceId: string | null
  readonly rackId: string | null
  /** The subscribed topics that exist. */
  readonly topicIds: ReadonlySet<Uuid>
  /** The member's previous target assignment. */
  readonly assignment: Assignment
}

export interface GroupSpec {
  readonly members: readonly AssignorMember[]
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

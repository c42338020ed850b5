import type { Uuid } from '../../../src/base/uuid.ts'
import type { ClassicMemberMetadata } from '../../../src/wire/records/group-coordinator.ts'
import { isSameSet, type Assignment } from '../modern/assignment.ts'
import type { ModernMember } from '../modern/modern-group.ts'
import { JOIN_EPOCH } from '../modern/heartbeat-fields.ts'

/** Partitions by topic ID, each with the assignment epoch at which the member got it. */
export type OwnedPartitions = ReadonlyMap<Uuid, ReadonlyMap<number, number>>

export const NOTHING_OWNED: OwnedPartitions = new Map()

/** An immutable member of a consumer group. */
export interface ConsumerMember extends ModernMember {
  readonly instanceId: string | null
  readonly subscribedTopicNames: ReadonlySet<string>
  readonly rebalanceTimeoutMs: number
  /** Both null and '' mean no regex. The record stores the value that the member sent. */
  readonly subscribedTopicRegex: string | null
  readonly serverAssignor: string | null
  readonly assigned: OwnedPartitions
  /** Partitions pending revocation, which the member still owns. */
  readonly revoking: OwnedPartitions
  /** Set if the member uses the classic protocol. */
  readonly classic: ClassicMemberMetadata | null
}

/** The topics that a regex matched when it was last resolved. */
export interface ResolvedRegex {
  readonly topics: ReadonlySet<string>
  /** The metadata offset at that time. */
  readonly version: number
  readonly timestampMs: number
}

export function newMember(memberId: string): ConsumerMember {
  return {
    memberId,
    memberEpoch: JOIN_EPOCH,
    previousMemberEpoch: -1,
    state: 'stable',
    instanceId: null,
    rackId: null,
    clientId: '',
    clientHost: '',
    rebalanceTimeoutMs: -1,
    subscribedTopicNames: new Set(),
    subscribedTopicRegex: '',
    serverAssignor: null,
    assigned: NOTHING_OWNED,
    revoking: NOTHING_OWNED,
    classic: null,
  }
}

export function regexOf(member: ConsumerMember | undefined): string | null {
  const regex = member?.subscribedTopicRegex ?? ''
  return regex === '' ? null : regex
}

/** Compares the fields of the member metadata record. */
export function hasSameMetadata(a: ConsumerMember, b: ConsumerMember): boolean {
  return (
    a.memberId === b.memberId &&
    a.instanceId === b.instanceId &&
    a.rackId === b.rackId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    a.rebalanceTimeoutMs === b.rebalanceTimeoutMs &&
    a.subscribedTopicRegex === b.subscribedTopicRegex &&
    a.serverAssignor === b.serverAssignor &&
    isSameSet(a.subscribedTopicNames, b.subscribedTopicNames) &&
    isSameClassic(a.classic, b.classic)
  )
}

export function isSameOwned(a: OwnedPartitions, b: OwnedPartitions): boolean {
  if (a === b) return true
  if (a.size !== b.size) return false
  for (const [topicId, partitions] of a) {
    const others = b.get(topicId)
    if (others === undefined || others.size !== partitions.size) return false
    for (const [partition, epoch] of partitions) if (others.get(partition) !== epoch) return false
  }
  return true
}

/** Tags every partition with the assignment epoch `epoch`. */
export function ownedSince(assignment: Assignment, epoch: number): OwnedPartitions {
  return new Map(
    [...assignment].map(([topicId, partitions]) => [
      topicId,
      new Map([...partitions].map((partition) => [partition, epoch])),
    ]),
  )
}

function isSameClassic(a: ClassicMemberMetadata | null, b: ClassicMemberMetadata | null): boolean {
  if (a === null || b === null) return a === b
  return (
    a.sessionTimeoutMs === b.sessionTimeoutMs &&
    a.supportedProtocols.length === b.supportedProtocols.length &&
    a.supportedProtocols.every(({ name, metadata }, index) => {
      const other = b.supportedProtocols[index]
      return other?.name === name && other.metadata.equals(metadata)
    })
  )
}

import {
  streamsGroupCurrentMemberAssignmentKey,
  streamsGroupCurrentMemberAssignmentValue,
  streamsGroupMemberMetadataKey,
  streamsGroupMemberMetadataValue,
  streamsGroupMetadataKey,
  streamsGroupMetadataValue,
  streamsGroupTargetAssignmentMemberKey,
  streamsGroupTargetAssignmentMemberValue,
  streamsGroupTargetAssignmentMetadataKey,
  streamsGroupTargetAssignmentMetadataValue,
  streamsGroupTopologyKey,
  streamsGroupTopologyValue,
} from '../../../src/wire/records/group-coordinator.ts'
import type { CoordinatorRecord } from '../../coordinator/outcome.ts'
import type { MemberState } from '../modern/modern-group.ts'
import { recordOf } from '../records.ts'
import type { StreamsMember } from './streams-member.ts'
import { taskLists, type Tasks } from './tasks.ts'

export const GROUP = { key: streamsGroupMetadataKey, value: streamsGroupMetadataValue }
export const TOPOLOGY = { key: streamsGroupTopologyKey, value: streamsGroupTopologyValue }
export const MEMBER = { key: streamsGroupMemberMetadataKey, value: streamsGroupMemberMetadataValue }
export const TARGET = {
  key: streamsGroupTargetAssignmentMetadataKey,
  value: streamsGroupTargetAssignmentMetadataValue,
}
export const TARGET_MEMBER = {
  key: streamsGroupTargetAssignmentMemberKey,
  value: streamsGroupTargetAssignmentMemberValue,
}
export const CURRENT = {
  key: streamsGroupCurrentMemberAssignmentKey,
  value: streamsGroupCurrentMemberAssignmentValue,
}

/** The stored codes of member states, which differ from those of consumer groups. */
export const MEMBER_STATES: ReadonlyMap<MemberState, number> = new Map([
  ['stable', 1],
  ['unrevoked', 2],
  ['unreleased', 3],
  ['unknown', 127],
])

/** The keys of the assignment configs in the group record. */
export const STANDBY_REPLICAS_KEY = 'num.standby.replicas'
export const RACK_AWARE_TAGS_KEY = 'rack.aware.assignment.tags'

/** The inputs of the assignor besides the members. A change to any of them bumps the group epoch. */
export interface AssignmentBasis {
  readonly metadataHash: bigint
  /** The topology epoch if the topology is ready, or else -1. */
  readonly validatedTopologyEpoch: number
  /** Null in records from before Kafka 4.2. */
  readonly standbyReplicas: number | null
  /** Separated by commas. As in Kafka, the assignor does not use them yet. */
  readonly rackAwareTags: string
}

export function groupEpochRecord(
  groupId: string,
  epoch: number,
  { metadataHash, validatedTopologyEpoch, standbyReplicas, rackAwareTags }: AssignmentBasis,
): CoordinatorRecord {
  const lastAssignmentConfigs =
    standbyReplicas === null ? [] : [{ key: STANDBY_REPLICAS_KEY, value: String(standbyReplicas) }]
  if (rackAwareTags !== '') {
    lastAssignmentConfigs.push({ key: RACK_AWARE_TAGS_KEY, value: rackAwareTags })
  }
  const value = { epoch, metadataHash, validatedTopologyEpoch, lastAssignmentConfigs }
  return recordOf(GROUP, { groupId }, value)
}

export function currentRecord(groupId: string, member: StreamsMember): CoordinatorRecord {
  const { memberId, memberEpoch, previousMemberEpoch, state } = member
  const revoking = taskLists(member.revoking)
  const value = {
    memberEpoch,
    previousMemberEpoch,
    state: MEMBER_STATES.get(state),
    ...taskLists(member.assigned),
    activeTasksPendingRevocation: revoking.activeTasks,
    standbyTasksPendingRevocation: revoking.standbyTasks,
    warmupTasksPendingRevocation: revoking.warmupTasks,
  }
  return recordOf(CURRENT, { groupId, memberId }, value)
}

/** Moves a restarted static member's state from the old member ID to the new one. */
export function replacementRecords(
  groupId: string,
  replacedId: string,
  member: StreamsMember,
  target: Tasks,
): CoordinatorRecord[] {
  const key = { groupId, memberId: member.memberId }
  return [
    ...memberTombstones(groupId, replacedId),
    recordOf(MEMBER, key, member),
    recordOf(TARGET_MEMBER, key, taskLists(target)),
    currentRecord(groupId, member),
  ]
}

/** Kafka's replay requires this order. */
export function memberTombstones(groupId: string, memberId: string): CoordinatorRecord[] {
  return [CURRENT, TARGET_MEMBER, MEMBER].map((schemas) =>
    recordOf<{ groupId: string; memberId: string }, unknown>(schemas, { groupId, memberId }, null),
  )
}

/** Deletes a group that has no members. Kafka's replay requires this order. */
export function groupTombstones(groupId: string): CoordinatorRecord[] {
  return [TARGET, GROUP, TOPOLOGY].map((schemas) =>
    recordOf<{ groupId: string }, unknown>(schemas, { groupId }, null),
  )
}

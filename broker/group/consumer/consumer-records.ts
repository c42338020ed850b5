import {
  consumerGroupCurrentMemberAssignmentKey,
  consumerGroupCurrentMemberAssignmentValue,
  consumerGroupMemberMetadataKey,
  consumerGroupMemberMetadataValue,
  consumerGroupMetadataKey,
  consumerGroupMetadataValue,
  consumerGroupPartitionMetadataKey,
  consumerGroupPartitionMetadataValue,
  consumerGroupRegularExpressionKey,
  consumerGroupRegularExpressionValue,
  consumerGroupTargetAssignmentMemberKey,
  consumerGroupTargetAssignmentMemberValue,
  consumerGroupTargetAssignmentMetadataKey,
  consumerGroupTargetAssignmentMetadataValue,
  type ConsumerGroupCurrentMemberAssignmentValueTopicPartitions,
} from '../../../src/wire/records/group-coordinator.ts'
import type { CoordinatorRecord } from '../../coordinator/outcome.ts'
import { topicPartitionsOf, type Assignment } from '../modern/assignment.ts'
import type { MemberState } from '../modern/modern-group.ts'
import { recordOf } from '../records.ts'
import type { ConsumerMember, OwnedPartitions, ResolvedRegex } from './consumer-member.ts'

export const GROUP = { key: consumerGroupMetadataKey, value: consumerGroupMetadataValue }
export const MEMBER = {
  key: consumerGroupMemberMetadataKey,
  value: consumerGroupMemberMetadataValue,
}
export const TARGET = {
  key: consumerGroupTargetAssignmentMetadataKey,
  value: consumerGroupTargetAssignmentMetadataValue,
}
export const TARGET_MEMBER = {
  key: consumerGroupTargetAssignmentMemberKey,
  value: consumerGroupTargetAssignmentMemberValue,
}
export const CURRENT = {
  key: consumerGroupCurrentMemberAssignmentKey,
  value: consumerGroupCurrentMemberAssignmentValue,
}
export const REGEX = {
  key: consumerGroupRegularExpressionKey,
  value: consumerGroupRegularExpressionValue,
}
/** Written by Kafka before 4.1, which replaced it with a hash in the group record. */
export const OLD_METADATA = {
  key: consumerGroupPartitionMetadataKey,
  value: consumerGroupPartitionMetadataValue,
}

/** The stored codes of member states. Any other code is read as `unknown`. */
export const MEMBER_STATES: ReadonlyMap<MemberState, number> = new Map([
  ['stable', 0],
  ['unrevoked', 1],
  ['unreleased', 2],
  ['unknown', 127],
])

export function groupEpochRecord(
  groupId: string,
  epoch: number,
  metadataHash: bigint,
): CoordinatorRecord {
  return recordOf(GROUP, { groupId }, { epoch, metadataHash })
}

export function memberRecord(groupId: string, member: ConsumerMember): CoordinatorRecord {
  const { memberId, subscribedTopicNames, classic } = member
  return recordOf(
    MEMBER,
    { groupId, memberId },
    {
      instanceId: member.instanceId,
      rackId: member.rackId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      subscribedTopicNames: [...subscribedTopicNames].sort(),
      subscribedTopicRegex: member.subscribedTopicRegex,
      rebalanceTimeoutMs: member.rebalanceTimeoutMs,
      serverAssignor: member.serverAssignor,
      classicMemberMetadata: classic,
    },
  )
}

export function targetRecord(
  groupId: string,
  assignmentEpoch: number,
  assignmentTimestamp: number,
): CoordinatorRecord {
  return recordOf(TARGET, { groupId }, { assignmentEpoch, assignmentTimestamp })
}

export function targetMemberRecord(
  groupId: string,
  memberId: string,
  assignment: Assignment,
): CoordinatorRecord {
  const topicPartitions = topicPartitionsOf(assignment)
  return recordOf(TARGET_MEMBER, { groupId, memberId }, { topicPartitions })
}

export function currentRecord(groupId: string, member: ConsumerMember): CoordinatorRecord {
  const { memberId, memberEpoch, previousMemberEpoch, state, assigned, revoking } = member
  return recordOf(
    CURRENT,
    { groupId, memberId },
    {
      memberEpoch,
      previousMemberEpoch,
      state: MEMBER_STATES.get(state),
      assignedPartitions: withEpochs(assigned),
      partitionsPendingRevocation: withEpochs(revoking),
    },
  )
}

export function regexRecord(
  groupId: string,
  regularExpression: string,
  { topics, version, timestampMs }: ResolvedRegex,
): CoordinatorRecord {
  const value = { topics: [...topics].sort(), version, timestamp: timestampMs }
  return recordOf(REGEX, { groupId, regularExpression }, value)
}

export function regexTombstone(groupId: string, regularExpression: string): CoordinatorRecord {
  return recordOf(REGEX, { groupId, regularExpression }, null)
}

export function oldMetadataTombstone(groupId: string): CoordinatorRecord {
  return recordOf(OLD_METADATA, { groupId }, null)
}

/** Kafka's replay requires this order. */
export function memberTombstones(groupId: string, memberId: string): readonly CoordinatorRecord[] {
  const key = { groupId, memberId }
  return [
    recordOf(CURRENT, key, null),
    recordOf(TARGET_MEMBER, key, null),
    recordOf(MEMBER, key, null),
  ]
}

/** Kafka's replay requires this order. */
export function consumerGroupTombstones(
  groupId: string,
  memberIds: readonly string[],
  regexes: readonly string[],
): readonly CoordinatorRecord[] {
  return [
    ...memberIds.map((memberId) => recordOf(CURRENT, { groupId, memberId }, null)),
    ...memberIds.map((memberId) => recordOf(TARGET_MEMBER, { groupId, memberId }, null)),
    recordOf(TARGET, { groupId }, null),
    ...memberIds.map((memberId) => recordOf(MEMBER, { groupId, memberId }, null)),
    ...regexes.map((regex) => regexTombstone(groupId, regex)),
    oldMetadataTombstone(groupId),
    recordOf(GROUP, { groupId }, null),
  ]
}

function withEpochs(
  owned: OwnedPartitions,
): ConsumerGroupCurrentMemberAssignmentValueTopicPartitions[] {
  return topicPartitionsOf(owned).map(({ topicId, partitions }) => ({
    topicId,
    partitions,
    assignmentEpochs: partitions.map((partition) => owned.get(topicId)?.get(partition) ?? 0),
  }))
}

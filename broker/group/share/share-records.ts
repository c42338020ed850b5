import {
  shareGroupCurrentMemberAssignmentKey,
  shareGroupCurrentMemberAssignmentValue,
  shareGroupMemberMetadataKey,
  shareGroupMemberMetadataValue,
  shareGroupMetadataKey,
  shareGroupMetadataValue,
  shareGroupStatePartitionMetadataKey,
  shareGroupStatePartitionMetadataValue,
  shareGroupTargetAssignmentMemberKey,
  shareGroupTargetAssignmentMemberValue,
  shareGroupTargetAssignmentMetadataKey,
  shareGroupTargetAssignmentMetadataValue,
} from '../../../src/wire/records/group-coordinator.ts'

/** The group epoch and metadata hash. */
export const GROUP_EPOCH = { key: shareGroupMetadataKey, value: shareGroupMetadataValue } as const
/** Client and subscription of a member. */
export const MEMBER = {
  key: shareGroupMemberMetadataKey,
  value: shareGroupMemberMetadataValue,
} as const
export const TARGET_EPOCH = {
  key: shareGroupTargetAssignmentMetadataKey,
  value: shareGroupTargetAssignmentMetadataValue,
} as const
/** A member's target assignment. */
export const TARGET = {
  key: shareGroupTargetAssignmentMemberKey,
  value: shareGroupTargetAssignmentMemberValue,
} as const
/** A member's current assignment and epoch. */
export const CURRENT = {
  key: shareGroupCurrentMemberAssignmentKey,
  value: shareGroupCurrentMemberAssignmentValue,
} as const
export const STATE_PARTITIONS = {
  key: shareGroupStatePartitionMetadataKey,
  value: shareGroupStatePartitionMetadataValue,
} as const

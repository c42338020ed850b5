import type { CoordinatorRecord } from '../../coordinator/outcome.ts'
import type { TopicPartitions } from '../modern/assignment.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { newMember, type ConsumerMember, type OwnedPartitions } from './consumer-member.ts'
import {
  currentRecord,
  memberRecord,
  memberTombstones,
  targetMemberRecord,
} from './consumer-records.ts'
import { fencedEpoch, GroupError, unknownMember } from '../modern/group-error.ts'
import { JOIN_EPOCH, STATIC_LEAVE_EPOCH } from '../modern/heartbeat-fields.ts'
import { staticMemberOf, unreleasedInstance } from '../modern/static-members.ts'

export interface HeartbeatSender {
  readonly memberId: string
  readonly instanceId: string | null
  /** Null for the classic protocol, whose JoinGroup has no epoch. */
  readonly epoch: number | null
  readonly owned: readonly TopicPartitions[] | null
  /** If true, an unknown member is created. */
  readonly isJoining: boolean
}

/** Looks up the member that sent a request, or creates it if it is joining. */
export function senderOf(
  group: ConsumerGroup,
  sender: HeartbeatSender,
  records: CoordinatorRecord[],
): ConsumerMember | GroupError {
  const { memberId, instanceId, isJoining } = sender
  if (instanceId !== null) return staticSenderOf(group, instanceId, sender, records)
  const member = group.members.get(memberId)
  if (member !== undefined) return validateEpoch(member, sender) ?? member
  return isJoining ? newMember(memberId) : unknownMember(group, memberId)
}

function staticSenderOf(
  group: ConsumerGroup,
  instanceId: string,
  sender: HeartbeatSender,
  records: CoordinatorRecord[],
): ConsumerMember | GroupError {
  const { memberId, isJoining } = sender
  if (!isJoining) {
    const member = staticMemberOf(group, instanceId, memberId)
    return member instanceof GroupError ? member : (validateEpoch(member, sender) ?? member)
  }
  const before = group.staticMember(instanceId)
  if (before === undefined) return group.members.get(memberId) ?? newMember(memberId)
  const isReleased = before.memberEpoch === STATIC_LEAVE_EPOCH || before.classic !== null
  if (sender.epoch !== null && !isReleased) return unreleasedInstance(before, instanceId, memberId)
  const member = { ...before, memberId, memberEpoch: JOIN_EPOCH, previousMemberEpoch: JOIN_EPOCH }
  records.push(...replacementRecords(group, before, member))
  return member
}

/** Moves a restarted static member's state from the old member ID to the new one. */
function replacementRecords(
  group: ConsumerGroup,
  before: ConsumerMember,
  member: ConsumerMember,
): readonly CoordinatorRecord[] {
  const { groupId } = group
  return [
    ...memberTombstones(groupId, before.memberId),
    memberRecord(groupId, member),
    targetMemberRecord(groupId, member.memberId, group.targetOf(before.memberId)),
    currentRecord(groupId, member),
  ]
}

/**
 * The epoch must be current. Because a response can be lost, the previous epoch is also accepted if
 * the member owns only partitions that are assigned to it.
 */
function validateEpoch(
  { memberEpoch, previousMemberEpoch, assigned }: ConsumerMember,
  { epoch, owned }: HeartbeatSender,
): GroupError | null {
  if (epoch === null || epoch === JOIN_EPOCH || epoch === memberEpoch) return null
  if (epoch === previousMemberEpoch && epoch < memberEpoch && isWithin(owned, assigned)) return null
  return fencedEpoch('consumer', epoch, memberEpoch)
}

function isWithin(owned: readonly TopicPartitions[] | null, assigned: OwnedPartitions): boolean {
  if (owned === null) return false
  return owned.every(({ topicId, partitions }) => {
    const own = assigned.get(topicId)
    return own !== undefined && partitions.every((partition) => own.has(partition))
  })
}

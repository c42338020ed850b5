import type { CoordinatorRecord } from '../../coordinator/outcome.ts'
import type { Group, GroupKind } from '../group.ts'
import { copyProtocols } from '../member.ts'
import { assignmentOf } from '../modern/assignment.ts'
import { memberStateOf } from '../modern/modern-group.ts'
import { ReplayedGroups } from '../modern/replayed-groups.ts'
import { replayOf } from '../records.ts'
import { ConsumerGroup } from './consumer-group.ts'
import {
  newMember,
  NOTHING_OWNED,
  type ConsumerMember,
  type OwnedPartitions,
} from './consumer-member.ts'
import {
  CURRENT,
  GROUP,
  MEMBER,
  MEMBER_STATES,
  OLD_METADATA,
  REGEX,
  TARGET,
  TARGET_MEMBER,
} from './consumer-records.ts'
import { LEAVE_EPOCH } from '../modern/heartbeat-fields.ts'

/** Replay functions for consumer group records. Tombstones for missing entries are ignored. */
export function consumerReplays(
  all: Map<string, Group>,
  onDeleted: (groupId: string) => void,
): GroupKind['replays'] {
  const groups = new ReplayedGroups(all, ConsumerGroup)
  return new Map<number, (record: CoordinatorRecord) => void>([
    replayOf(GROUP, ({ groupId }, value) => {
      if (value === null) {
        if (groups.drop(groupId)) onDeleted(groupId)
        return
      }
      const group = groups.getOrCreate(groupId)
      group.groupEpoch = value.epoch
      group.metadataHash = value.metadataHash
    }),
    replayOf(MEMBER, ({ groupId, memberId }, value) => {
      if (value === null) return groups.find(groupId)?.dropMember(memberId)
      const group = groups.getOrCreate(groupId)
      const { subscribedTopicNames, classicMemberMetadata, ...metadata } = value
      group.putMember({
        ...(group.members.get(memberId) ?? newMember(memberId)),
        ...metadata,
        subscribedTopicNames: new Set(subscribedTopicNames),
        classic: classicMemberMetadata && copyClassic(classicMemberMetadata),
      })
    }),
    replayOf(TARGET, ({ groupId }, value) => {
      if (value === null) groups.find(groupId)?.dropTargetEpoch()
      else
        groups.getOrCreate(groupId).putTargetEpoch(value.assignmentEpoch, value.assignmentTimestamp)
    }),
    replayOf(TARGET_MEMBER, ({ groupId, memberId }, value) => {
      if (value === null) groups.find(groupId)?.dropTarget(memberId)
      else groups.getOrCreate(groupId).putTarget(memberId, assignmentOf(value.topicPartitions))
    }),
    replayOf(CURRENT, ({ groupId, memberId }, value) => {
      const group = value === null ? groups.find(groupId) : groups.getOrCreate(groupId)
      const member = group?.members.get(memberId)
      if (value === null) {
        if (member !== undefined) group?.putMember({ ...member, ...CLEARED_ASSIGNMENT })
        return
      }
      const { memberEpoch, previousMemberEpoch, state } = value
      group?.putMember({
        ...(member ?? newMember(memberId)),
        memberEpoch,
        previousMemberEpoch,
        state: memberStateOf(MEMBER_STATES, state),
        assigned: ownedOf(value.assignedPartitions, memberEpoch),
        revoking: ownedOf(value.partitionsPendingRevocation, memberEpoch),
      })
    }),
    replayOf(REGEX, ({ groupId, regularExpression }, value) => {
      if (value === null) return groups.find(groupId)?.dropRegex(regularExpression)
      const { topics, version, timestamp } = value
      const resolved = { topics: new Set(topics), version, timestampMs: timestamp }
      groups.getOrCreate(groupId).putRegex(regularExpression, resolved)
    }),
    replayOf(OLD_METADATA, ({ groupId }, value) => {
      const group = value === null ? groups.find(groupId) : groups.getOrCreate(groupId)
      if (group !== null) group.hasOldMetadataRecord = value !== null
    }),
  ])
}

const CLEARED_ASSIGNMENT: Partial<ConsumerMember> = {
  memberEpoch: LEAVE_EPOCH,
  previousMemberEpoch: LEAVE_EPOCH,
  assigned: NOTHING_OWNED,
  revoking: NOTHING_OWNED,
}

/** Records before 4.3 have no assignment epochs, so the member epoch is used (at least 0). */
function ownedOf(
  topics: readonly {
    readonly topicId: string
    readonly partitions: readonly number[]
    readonly assignmentEpochs: readonly number[] | null
  }[],
  memberEpoch: number,
): OwnedPartitions {
  return new Map(
    topics.map(({ topicId, partitions, assignmentEpochs }) => {
      const hasEpochs = assignmentEpochs?.length === partitions.length
      const epochOf = (index: number): number =>
        (hasEpochs ? assignmentEpochs[index] : undefined) ?? Math.max(memberEpoch, 0)
      return [topicId, new Map(partitions.map((partition, index) => [partition, epochOf(index)]))]
    }),
  )
}

function copyClassic(classic: NonNullable<ConsumerMember['classic']>): ConsumerMember['classic'] {
  const { sessionTimeoutMs, supportedProtocols } = classic
  return { sessionTimeoutMs, supportedProtocols: [...copyProtocols(supportedProtocols)] }
}

import { assert } from '../../../src/base/assert.ts'
import type { CoordinatorRecord } from '../../coordinator/outcome.ts'
import { ClassicGroup } from '../classic-group.ts'
import type { Group, GroupKind } from '../group.ts'
import { copyProtocols } from '../member.ts'
import { assignmentOf } from '../modern/assignment.ts'
import type { MemberState } from '../modern/modern-group.ts'
import { replayOf } from '../records.ts'
import { ConsumerGroup } from './consumer-group.ts'
import {
  LEAVE_EPOCH,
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

/** Replay functions for consumer group records. Tombstones for missing entries are ignored. */
export function consumerReplays(
  groups: Map<string, Group>,
  onDeleted: (groupId: string) => void,
): GroupKind['replays'] {
  const find = (groupId: string): ConsumerGroup | null => {
    const group = groups.get(groupId)
    return group instanceof ConsumerGroup ? group : null
  }
  const getOrCreate = (groupId: string): ConsumerGroup =>
    find(groupId) ?? createGroup(groups, groupId)
  return new Map<number, (record: CoordinatorRecord) => void>([
    replayOf(GROUP, ({ groupId }, value) => {
      if (value === null) {
        if (dropGroup(groups, find(groupId))) onDeleted(groupId)
        return
      }
      const group = getOrCreate(groupId)
      group.groupEpoch = value.epoch
      group.metadataHash = value.metadataHash
    }),
    replayOf(MEMBER, ({ groupId, memberId }, value) => {
      if (value === null) return find(groupId)?.dropMember(memberId)
      const group = getOrCreate(groupId)
      const { subscribedTopicNames, classicMemberMetadata, ...metadata } = value
      group.putMember({
        ...(group.members.get(memberId) ?? newMember(memberId)),
        ...metadata,
        subscribedTopicNames: new Set(subscribedTopicNames),
        classic: classicMemberMetadata && copyClassic(classicMemberMetadata),
      })
    }),
    replayOf(TARGET, ({ groupId }, value) => {
      if (value === null) find(groupId)?.dropTargetEpoch()
      else getOrCreate(groupId).putTargetEpoch(value.assignmentEpoch, value.assignmentTimestamp)
    }),
    replayOf(TARGET_MEMBER, ({ groupId, memberId }, value) => {
      if (value === null) find(groupId)?.dropTarget(memberId)
      else getOrCreate(groupId).putTarget(memberId, assignmentOf(value.topicPartitions))
    }),
    replayOf(CURRENT, ({ groupId, memberId }, value) => {
      const group = value === null ? find(groupId) : getOrCreate(groupId)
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
        state: memberStateOf(state),
        assigned: ownedOf(value.assignedPartitions, memberEpoch),
        revoking: ownedOf(value.partitionsPendingRevocation, memberEpoch),
      })
    }),
    replayOf(REGEX, ({ groupId, regularExpression }, value) => {
      if (value === null) return find(groupId)?.dropRegex(regularExpression)
      const { topics, version, timestamp } = value
      const resolved = { topics: new Set(topics), version, timestampMs: timestamp }
      getOrCreate(groupId).putRegex(regularExpression, resolved)
    }),
    replayOf(OLD_METADATA, ({ groupId }, value) => {
      const group = value === null ? find(groupId) : getOrCreate(groupId)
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

/** May replace a simple classic group, which earlier offset records in the log created. */
function createGroup(groups: Map<string, Group>, groupId: string): ConsumerGroup {
  const before = groups.get(groupId)
  const mayReplace = before === undefined || (before instanceof ClassicGroup && before.isSimple)
  assert(mayReplace, `Group ${groupId} already exists as a ${before?.type} group`)
  const group = new ConsumerGroup(groupId)
  groups.set(groupId, group)
  return group
}

function dropGroup(groups: Map<string, Group>, group: ConsumerGroup | null): boolean {
  if (group === null) return false
  assert(group.isEmpty, `Deleted group ${group.groupId} still has members`)
  return groups.delete(group.groupId)
}

function memberStateOf(value: number): MemberState {
  for (const [state, code] of MEMBER_STATES) if (code === value) return state
  return 'unknown'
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

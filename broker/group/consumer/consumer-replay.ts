import { assert } from '../../../src/base/assert.ts'
import type { CoordinatorRecord } from '../../coordinator/outcome.ts'
import { ClassicGroup } from '../classic-group.ts'
import type { Group, GroupKind } from '../group.ts'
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
  const found = (groupId: string): ConsumerGroup | null => {
    const group = groups.get(groupId)
    return group instanceof ConsumerGroup ? group : null
  }
  const made = (groupId: string): ConsumerGroup => found(groupId) ?? makeGroup(groups, groupId)
  return new Map<number, (record: CoordinatorRecord) => void>([
    replayOf(GROUP, ({ groupId }, value) => {
      if (value === null) {
        if (dropGroup(groups, found(groupId))) onDeleted(groupId)
        return
      }
      const group = made(groupId)
      group.groupEpoch = value.epoch
      group.metadataHash = value.metadataHash
    }),
    replayOf(MEMBER, ({ groupId, memberId }, value) => {
      if (value === null) return found(groupId)?.dropMember(memberId)
      const group = made(groupId)
      const { subscribedTopicNames, classicMemberMetadata, ...metadata } = value
      group.putMember({
        ...(group.members.get(memberId) ?? newMember(memberId)),
        ...metadata,
        subscribedTopicNames: new Set(subscribedTopicNames),
        classic: classicMemberMetadata && ownedClassic(classicMemberMetadata),
      })
    }),
    replayOf(TARGET, ({ groupId }, value) => {
      if (value === null) found(groupId)?.dropTargetEpoch()
      else made(groupId).putTargetEpoch(value.assignmentEpoch, value.assignmentTimestamp)
    }),
    replayOf(TARGET_MEMBER, ({ groupId, memberId }, value) => {
      if (value === null) found(groupId)?.dropTarget(memberId)
      else made(groupId).putTarget(memberId, assignmentOf(value.topicPartitions))
    }),
    replayOf(CURRENT, ({ groupId, memberId }, value) => {
      const group = value === null ? found(groupId) : made(groupId)
      const member = group?.members.get(memberId)
      if (value === null) {
        if (member !== undefined) group?.putMember({ ...member, ...GONE })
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
      if (value === null) return found(groupId)?.dropRegex(regularExpression)
      const { topics, version, timestamp } = value
      const resolved = { topics: new Set(topics), version, timestampMs: timestamp }
      made(groupId).putRegex(regularExpression, resolved)
    }),
    replayOf(OLD_METADATA, ({ groupId }, value) => {
      const group = value === null ? found(groupId) : made(groupId)
      if (group !== null) group.hasOldMetadataRecord = value !== null
    }),
  ])
}

const GONE: Partial<ConsumerMember> = {
  memberEpoch: LEAVE_EPOCH,
  previousMemberEpoch: LEAVE_EPOCH,
  assigned: NOTHING_OWNED,
  revoking: NOTHING_OWNED,
}

/** May replace a simple classic group, which earlier offset records in the log created. */
function makeGroup(groups: Map<string, Group>, groupId: string): ConsumerGroup {
  const before = groups.get(groupId)
  const mayReplace = before === undefined || (before instanceof ClassicGroup && before.isSimple)
  assert(mayReplace, `group ${groupId} was a ${before?.type} group and is not deleted`)
  const group = new ConsumerGroup(groupId)
  groups.set(groupId, group)
  return group
}

function dropGroup(groups: Map<string, Group>, group: ConsumerGroup | null): boolean {
  if (group === null) return false
  assert(group.isEmpty, `group ${group.groupId} is deleted and still has members`)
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
      const isWhole = assignmentEpochs?.length === partitions.length
      const epochOf = (index: number): number =>
        (isWhole ? assignmentEpochs[index] : undefined) ?? Math.max(memberEpoch, 0)
      return [topicId, new Map(partitions.map((partition, index) => [partition, epochOf(index)]))]
    }),
  )
}

/** Copies the metadata, so that a member does not retain its record's batch. */
function ownedClassic({
  sessionTimeoutMs,
  supportedProtocols,
}: NonNullable<ConsumerMember['classic']>): ConsumerMember['classic'] {
  return {
    sessionTimeoutMs,
    supportedProtocols: supportedProtocols.map(({ name, metadata }) => ({
      name,
      metadata: Buffer.from(metadata),
    })),
  }
}

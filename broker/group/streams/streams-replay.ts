import type { StreamsGroupCurrentMemberAssignmentValue } from '../../../src/wire/records/group-coordinator.ts'
import type { CoordinatorRecord } from '../../coordinator/outcome.ts'
import type { GroupKind } from '../group.ts'
import { LEAVE_EPOCH } from '../modern/heartbeat-fields.ts'
import { memberStateOf } from '../modern/modern-group.ts'
import type { ReplayedGroups } from '../modern/replayed-groups.ts'
import { replayOf } from '../records.ts'
import type { StreamsGroup } from './streams-group.ts'
import { newMember, type StreamsMember } from './streams-member.ts'
import {
  CURRENT,
  GROUP,
  MEMBER,
  MEMBER_STATES,
  RACK_AWARE_TAGS_KEY,
  STANDBY_REPLICAS_KEY,
  TARGET,
  TARGET_MEMBER,
  TOPOLOGY,
} from './streams-records.ts'
import { NO_TASKS, readTasks } from './tasks.ts'

const CLEARED_ASSIGNMENT: Partial<StreamsMember> = {
  memberEpoch: LEAVE_EPOCH,
  previousMemberEpoch: LEAVE_EPOCH,
  assigned: NO_TASKS,
  revoking: NO_TASKS,
}

/** Replay functions for streams group records. Tombstones for missing entries are ignored. */
export function streamsReplays(
  groups: ReplayedGroups<StreamsGroup>,
  onDeleted: (groupId: string) => void,
): GroupKind['replays'] {
  const change = (groupId: string, memberId: string, fields: Partial<StreamsMember>): void => {
    const group = groups.getOrCreate(groupId)
    group.putMember({ ...(group.members.get(memberId) ?? newMember(memberId)), ...fields })
  }
  return new Map<number, (record: CoordinatorRecord) => void>([
    replayOf(GROUP, ({ groupId }, value) => {
      if (value === null) return groups.drop(groupId) ? onDeleted(groupId) : undefined
      const group = groups.getOrCreate(groupId)
      const configs = new Map(value.lastAssignmentConfigs?.map((each) => [each.key, each.value]))
      const standby = configs.get(STANDBY_REPLICAS_KEY)
      group.groupEpoch = value.epoch
      group.metadataHash = value.metadataHash
      group.validatedTopologyEpoch = value.validatedTopologyEpoch
      group.standbyReplicas = standby === undefined ? null : Number(standby)
      group.rackAwareTags = configs.get(RACK_AWARE_TAGS_KEY) ?? ''
    }),
    replayOf(TOPOLOGY, ({ groupId }, value) => {
      const group = value === null ? groups.find(groupId) : groups.getOrCreate(groupId)
      group?.putTopology(value)
    }),
    replayOf(MEMBER, ({ groupId, memberId }, value) => {
      if (value === null) groups.find(groupId)?.dropMember(memberId)
      else change(groupId, memberId, value)
    }),
    replayOf(TARGET, ({ groupId }, value) => {
      if (value === null) return groups.find(groupId)?.dropTargetEpoch()
      groups.getOrCreate(groupId).putTargetEpoch(value.assignmentEpoch, value.assignmentTimestamp)
    }),
    replayOf(TARGET_MEMBER, ({ groupId, memberId }, value) => {
      if (value === null) groups.find(groupId)?.dropTarget(memberId)
      else groups.getOrCreate(groupId).putTarget(memberId, readTasks(value))
    }),
    replayOf(CURRENT, ({ groupId, memberId }, value) => {
      if (value !== null) change(groupId, memberId, currentAssignmentOf(value))
      else if (groups.find(groupId)?.members.has(memberId) === true) {
        change(groupId, memberId, CLEARED_ASSIGNMENT)
      }
    }),
  ])
}

function currentAssignmentOf(
  value: StreamsGroupCurrentMemberAssignmentValue,
): Partial<StreamsMember> {
  const { memberEpoch, previousMemberEpoch } = value
  const revoking = {
    activeTasks: value.activeTasksPendingRevocation,
    standbyTasks: value.standbyTasksPendingRevocation,
    warmupTasks: value.warmupTasksPendingRevocation,
  }
  return {
    memberEpoch,
    previousMemberEpoch,
    state: memberStateOf(MEMBER_STATES, value.state),
    assigned: readTasks(value, memberEpoch),
    revoking: readTasks(revoking, memberEpoch),
  }
}

import type { StreamsGroupMemberMetadataValue } from '../../../src/wire/records/group-coordinator.ts'
import { JOIN_EPOCH, STATIC_LEAVE_EPOCH } from '../modern/heartbeat-fields.ts'
import type { ModernMember } from '../modern/modern-group.ts'
import { NO_TASKS, tasksOf, type TaskOffset, type Tasks } from './tasks.ts'

/**
 * An immutable member of a streams group, which is one stream thread. The threads of an application
 * instance share a process ID. `clientTags` is sorted by key.
 */
export interface StreamsMember extends ModernMember, Readonly<StreamsGroupMemberMetadataValue> {
  readonly assigned: Tasks
  /** Tasks pending revocation, which the member still owns. */
  readonly revoking: Tasks
}

/** The changelog positions and end offsets that a member last reported. */
export interface ReportedOffsets {
  readonly taskOffsets: readonly TaskOffset[]
  readonly taskEndOffsets: readonly TaskOffset[]
}

export const NO_OFFSETS: ReportedOffsets = { taskOffsets: [], taskEndOffsets: [] }

export function newMember(memberId: string): StreamsMember {
  return {
    memberId,
    memberEpoch: JOIN_EPOCH,
    previousMemberEpoch: JOIN_EPOCH,
    state: 'stable',
    instanceId: null,
    rackId: null,
    clientId: '',
    clientHost: '',
    rebalanceTimeoutMs: -1,
    topologyEpoch: -1,
    processId: '',
    userEndpoint: null,
    clientTags: [],
    assigned: NO_TASKS,
    revoking: NO_TASKS,
  }
}

/** A static member keeps its tasks while it restarts. Its successor can commit them at any epoch. */
export function afterTemporaryLeave(member: StreamsMember): StreamsMember {
  const assigned = tasksOf([...member.assigned.values()].map((task) => ({ ...task, epoch: 0 })))
  return { ...member, memberEpoch: STATIC_LEAVE_EPOCH, assigned, revoking: NO_TASKS }
}

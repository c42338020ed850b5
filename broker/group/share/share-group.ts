import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { CoordinatorRecord } from '../../coordinator/outcome.ts'
import type { Assignment } from '../modern/assignment.ts'
import {
  assignmentText,
  ModernGroup,
  PARTITION_TARGETS,
  type ModernMember,
} from '../modern/modern-group.ts'
import { recordOf } from '../records.ts'
import {
  statePartitionsValue,
  NO_STATE_PARTITIONS,
  type StatePartitionMetadata,
} from './state-partition-metadata.ts'
import {
  STATE_PARTITIONS,
  CURRENT,
  GROUP_EPOCH,
  MEMBER,
  TARGET,
  TARGET_EPOCH,
} from './share-records.ts'

/** Partitions are shared, so a member reaches its target assignment without revocation. */
export interface ShareMember extends ModernMember {
  readonly subscribedTopicNames: ReadonlySet<string>
  readonly assigned: Assignment
}

const NO_EPOCH = -1

/** A group whose members share partitions, with each record delivered to one member (KIP-932). */
export class ShareGroup extends ModernGroup<ShareMember> {
  readonly type = 'share'
  readonly protocolType = 'share'
  statePartitions: StatePartitionMetadata = NO_STATE_PARTITIONS

  constructor(groupId: string) {
    super(groupId, PARTITION_TARGETS)
  }

  get state(): string {
    return this.isEmpty ? 'Empty' : 'Stable'
  }

  isSubscribedTo(topic: string): boolean {
    return [...this.members.values()].some((member) => member.subscribedTopicNames.has(topic))
  }

  /** Share groups store no offsets in `__consumer_offsets`. */
  validateOffsetCommit(): ErrorCode {
    return ErrorCode.GROUP_ID_NOT_FOUND
  }

  validateOffsetFetch(): ErrorCode {
    return ErrorCode.GROUP_ID_NOT_FOUND
  }

  validateOffsetDelete(): ErrorCode {
    return ErrorCode.GROUP_ID_NOT_FOUND
  }

  expiryBase(): null {
    return null
  }

  tombstones(): readonly CoordinatorRecord[] {
    const { groupId } = this
    const ids = [...this.members.keys()]
    return [
      ...ids.map((memberId) => recordOf(CURRENT, { groupId, memberId }, null)),
      ...ids.map((memberId) => recordOf(TARGET, { groupId, memberId }, null)),
      recordOf(TARGET_EPOCH, { groupId }, null),
      ...ids.map((memberId) => recordOf(MEMBER, { groupId, memberId }, null)),
      recordOf(STATE_PARTITIONS, { groupId }, null),
      recordOf(GROUP_EPOCH, { groupId }, null),
    ]
  }

  override dump(): readonly string[] {
    const statePartitions = JSON.stringify(statePartitionsValue(this.statePartitions))
    return [...super.dump(), `begun ${JSON.stringify(this.groupId)} ${statePartitions}`]
  }

  protected memberText(member: ShareMember): string {
    const { memberEpoch, previousMemberEpoch, state, rackId, clientId, clientHost } = member
    const names = [...member.subscribedTopicNames].toSorted()
    const client = JSON.stringify([rackId, clientId, clientHost, names])
    return `${memberEpoch}/${previousMemberEpoch} ${state} ${client} ${assignmentText(member.assigned)}`
  }
}

export function newMember(memberId: string): ShareMember {
  return {
    memberId,
    memberEpoch: 0,
    previousMemberEpoch: NO_EPOCH,
    state: 'stable',
    rackId: null,
    clientId: '',
    clientHost: '',
    subscribedTopicNames: new Set(),
    assigned: new Map(),
  }
}

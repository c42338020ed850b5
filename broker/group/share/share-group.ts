import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { CoordinatorRecord } from '../../coordinator/outcome.ts'
import type { Assignment } from '../modern/assignment.ts'
import { assignmentText, ModernGroup, type ModernMember } from '../modern/modern-group.ts'
import { recordOf } from '../records.ts'
import { begunTopicsValue, NOTHING_BEGUN, type BegunTopics } from './begun-topics.ts'
import {
  BEGUN_TOPICS,
  CURRENT,
  GROUP_EPOCH,
  MEMBER,
  TARGET,
  TARGET_EPOCH,
} from './share-records.ts'

/** Partitions are shared, so a member reaches its target assignment without revocation. */
export interface ShareMember extends ModernMember {
  readonly assigned: Assignment
}

const NO_EPOCH = -1

/** A group whose members share partitions, with each record delivered to one member (KIP-932). */
export class ShareGroup extends ModernGroup<ShareMember> {
  readonly type = 'share'
  readonly protocolType = 'share'
  begun: BegunTopics = NOTHING_BEGUN

  get state(): string {
    return this.isEmpty ? 'Empty' : 'Stable'
  }

  isSubscribedTo(topic: string): boolean {
    return [...this.members.values()].some((member) => member.subscribedTopicNames.has(topic))
  }

  /** Share groups store no offsets in `__consumer_offsets`. */
  refusalOfCommit(): ErrorCode {
    return ErrorCode.GROUP_ID_NOT_FOUND
  }

  refusalOfFetch(): ErrorCode {
    return ErrorCode.GROUP_ID_NOT_FOUND
  }

  refusalOfOffsetDelete(): ErrorCode {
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
      recordOf(BEGUN_TOPICS, { groupId }, null),
      recordOf(GROUP_EPOCH, { groupId }, null),
    ]
  }

  override dump(): readonly string[] {
    const begun = JSON.stringify(begunTopicsValue(this.begun))
    return [...super.dump(), `begun ${JSON.stringify(this.groupId)} ${begun}`]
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

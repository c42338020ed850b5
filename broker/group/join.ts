import { assert, unreachable } from '../../src/base/assert.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { Random } from '../../src/ports/random.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { JoinGroupRequest, JoinGroupResponse } from '../../src/wire/messages/11-join-group.ts'
import {
  NO_OUTCOME,
  type CoordinatorRecord,
  type CoordinatorResult,
  type Reply,
} from '../coordinator/outcome.ts'
import type { ClassicGroup } from './classic-group.ts'
import type { GroupConfig } from './group-config.ts'
import { Member, copyProtocols, memberIdFor, type MemberProtocol } from './member.ts'
import {
  joinedMembers,
  joinErrorWith,
  joinResponse,
  NEW_MEMBER_JOIN_TIMEOUT_MS,
  type Rebalance,
} from './rebalance.ts'
import { groupMetadataRecord } from './records.ts'

/** First version in which a new member must rejoin with its assigned ID (KIP-394). */
const MEMBER_ID_REQUIRED_VERSION = 4
/** First version that tells a returning static leader to skip the assignment (KIP-814). */
const SKIP_ASSIGNMENT_VERSION = 9
const NO_MEMBER_ID = ''

export interface Join {
  readonly version: number
  readonly clientId: string
  readonly clientHost: string
  readonly request: JoinGroupRequest
}

export interface JoinHandlerOptions {
  readonly config: GroupConfig
  readonly clock: Clock
  readonly random: Random
  readonly rebalance: Rebalance
  readonly findGroup: (groupId: string) => ClassicGroup | null
}

interface JoinStep {
  readonly group: ClassicGroup
  readonly join: Join
  readonly reply: Reply<JoinGroupResponse>
}

/** Handles JoinGroup for new, rejoining and restarted static members of classic groups. */
export class JoinHandler {
  readonly #options: JoinHandlerOptions

  constructor(options: JoinHandlerOptions) {
    this.#options = options
  }

  /** `before` holds the tombstones of an empty group of another type that this join replaces. */
  handle(
    join: Join,
    reply: Reply<JoinGroupResponse>,
    before: readonly CoordinatorRecord[] = [],
  ): CoordinatorResult<JoinGroupResponse> {
    const { request } = join
    const group = this.#options.findGroup(request.groupId)
    if (group !== null) return this.#handleFor({ group, join, reply })
    if (request.memberId !== NO_MEMBER_ID) return reject(reply, ErrorCode.UNKNOWN_MEMBER_ID)
    if (request.protocolType === '' || request.protocols.length === 0) {
      return reject(reply, ErrorCode.INCONSISTENT_GROUP_PROTOCOL)
    }
    return this.#createGroup(join, reply, before)
  }

  /** Creates the group by replaying its record, as loading would, and then adds the member. */
  #createGroup(
    join: Join,
    reply: Reply<JoinGroupResponse>,
    before: readonly CoordinatorRecord[],
  ): CoordinatorResult<JoinGroupResponse> {
    const { groupId } = join.request
    const currentStateTimestamp = this.#options.clock.wallMs()
    return {
      records: [
        ...before,
        groupMetadataRecord(groupId, { protocol: null, leader: null, currentStateTimestamp }),
      ],
      onAppended: () => {
        const group = this.#options.findGroup(groupId)
        assert(group !== null, `Replay did not create group ${groupId}`)
        const { records } = this.#handleFor({ group, join, reply })
        assert(records.length === 0, 'Joining an empty group must not write records')
      },
      onAppendFailed: (error) => reply.fail(error),
    }
  }

  #handleFor(step: JoinStep): CoordinatorResult<JoinGroupResponse> {
    const { group, join, reply } = step
    const { memberId, protocolType, protocols } = join.request
    if (!this.#acceptsMember(group, memberId)) {
      this.#options.rebalance.cancelSession(group.groupId, memberId)
      group.remove(memberId)
      reply.send(joinErrorWith(ErrorCode.GROUP_MAX_SIZE_REACHED, NO_MEMBER_ID))
      return NO_OUTCOME
    }
    if (!group.supports(protocolType, protocols)) {
      return reject(reply, ErrorCode.INCONSISTENT_GROUP_PROTOCOL)
    }
    return memberId === NO_MEMBER_ID ? this.#joinNew(step) : this.#joinKnown(step)
  }

  /**
   * During the join phase only rejoined members count, so an oversized group loses the members that
   * rejoin last.
   */
  #acceptsMember(group: ClassicGroup, memberId: string): boolean {
    const { maxSize } = this.#options.config
    switch (group.state) {
      case 'Empty':
      case 'Dead':
        return true
      case 'PreparingRebalance':
        return group.awaitingJoin.has(memberId) || group.awaitingJoin.size < maxSize
      case 'CompletingRebalance':
      case 'Stable':
        return group.members.has(memberId) || group.members.size < maxSize
      default:
        return unreachable(group.state)
    }
  }

  #joinNew(step: JoinStep): CoordinatorResult<JoinGroupResponse> {
    const { group, join, reply } = step
    const { groupInstanceId, sessionTimeoutMs } = join.request
    const newMemberId = memberIdFor(groupInstanceId ?? join.clientId, this.#options.random)
    if (groupInstanceId !== null) {
      const oldMemberId = group.staticMembers.get(groupInstanceId)
      return oldMemberId === undefined
        ? this.#add(step, newMemberId)
        : this.#replace(step, oldMemberId, newMemberId)
    }
    if (join.version < MEMBER_ID_REQUIRED_VERSION) return this.#add(step, newMemberId)
    group.pendingMembers.add(newMemberId)
    this.#options.rebalance.expectMember(group.groupId, newMemberId, sessionTimeoutMs)
    reply.send(joinErrorWith(ErrorCode.MEMBER_ID_REQUIRED, newMemberId))
    return NO_OUTCOME
  }

  #joinKnown(step: JoinStep): CoordinatorResult<JoinGroupResponse> {
    const { group, join, reply } = step
    const { memberId, groupInstanceId, protocols } = join.request
    if (group.pendingMembers.has(memberId) && groupInstanceId === null) {
      return this.#add(step, memberId)
    }
    const error = group.validateMember(memberId, groupInstanceId)
    this.#options.rebalance.emitRejection(group.groupId, 'join', error)
    if (error !== ErrorCode.NONE) return reject(reply, error)
    const member = group.member(memberId)
    switch (group.state) {
      case 'PreparingRebalance':
        return this.#rejoin(step, member, `${memberId} joined again`)
      case 'CompletingRebalance':
        // The request is a retry, so the first response may have been lost.
        if (!member.hasProtocols(protocols)) break
        reply.send(joinResponse(group, memberId))
        return NO_OUTCOME
      case 'Stable':
        // A leader rejoins to force a rebalance, for example because topics have changed.
        if (group.isLeader(memberId) || !member.hasProtocols(protocols)) break
        reply.send(joinResponse(group, memberId))
        return NO_OUTCOME
      case 'Empty':
      case 'Dead':
        return reject(reply, ErrorCode.UNKNOWN_MEMBER_ID)
    }
    const isLeader = group.isLeader(memberId)
    return this.#rejoin(step, member, `${isLeader ? 'leader ' : ''}${memberId} joined again`)
  }

  #add({ group, join, reply }: JoinStep, memberId: string): CoordinatorResult<never> {
    const { request, clientId, clientHost } = join
    const member = new Member({
      memberId,
      groupInstanceId: request.groupInstanceId,
      clientId,
      clientHost,
      rebalanceTimeoutMs: request.rebalanceTimeoutMs,
      sessionTimeoutMs: request.sessionTimeoutMs,
      protocols: copyProtocols(request.protocols),
    })
    member.isNew = true
    if (group.members.size === 0) group.protocolType = request.protocolType
    if (group.state === 'PreparingRebalance' && group.previousState === 'Empty') {
      group.hasNewMember = true
    }
    group.add(member)
    group.awaitingJoin.set(memberId, reply)
    this.#options.rebalance.keepAlive(group, member, NEW_MEMBER_JOIN_TIMEOUT_MS)
    return this.#options.rebalance.prepareOrComplete(group, `${memberId} joined`)
  }

  #rejoin(
    { group, join, reply }: JoinStep,
    member: Member,
    reason: string,
  ): CoordinatorResult<never> {
    this.#update(group, member, join)
    this.#park(group, member, reply)
    return this.#options.rebalance.prepareOrComplete(group, reason)
  }

  #update(group: ClassicGroup, member: Member, { request }: Join): void {
    group.setProtocols(member, copyProtocols(request.protocols))
    member.rebalanceTimeoutMs = request.rebalanceTimeoutMs
    member.sessionTimeoutMs = request.sessionTimeoutMs
  }

  /** A member's second JoinGroup replaces the first, which its client has abandoned. */
  #park(group: ClassicGroup, { memberId }: Member, reply: Reply<JoinGroupResponse>): void {
    group.awaitingJoin.get(memberId)?.fail(ErrorCode.REBALANCE_IN_PROGRESS)
    group.awaitingJoin.set(memberId, reply)
  }

  /** Replaces a static member that restarted and so has no member ID. */
  #replace(
    step: JoinStep,
    oldMemberId: string,
    newMemberId: string,
  ): CoordinatorResult<JoinGroupResponse> {
    const { group, join, reply } = step
    const { rebalance } = this.#options
    const protocols = copyProtocols(join.request.protocols)
    rebalance.emitReplaced(group.groupId, oldMemberId)
    if (group.state === 'Stable') {
      const next = group.protocolWith(oldMemberId, protocols)
      if (next === group.protocolName) {
        return this.#replaceWithoutRebalance(step, oldMemberId, newMemberId, protocols)
      }
    }
    rebalance.cancelSession(group.groupId, oldMemberId)
    const member = group.replaceStaticMember(oldMemberId, newMemberId)
    this.#update(group, member, join)
    this.#park(group, member, reply)
    rebalance.keepAlive(group, member)
    // The leader may be assigning partitions to the old ID, so the join phase restarts.
    return rebalance.prepareOrComplete(group, `static member ${newMemberId} came back`)
  }

  /** Moves the assignment to the new member ID and persists it, without a rebalance. */
  #replaceWithoutRebalance(
    { group, join, reply }: JoinStep,
    oldMemberId: string,
    newMemberId: string,
    protocols: readonly MemberProtocol[],
  ): CoordinatorResult<JoinGroupResponse> {
    const { rebalance } = this.#options
    const { request } = join
    const oldLeader = group.leaderId
    const leader = oldLeader === oldMemberId ? newMemberId : oldLeader
    const own = protocols.find(({ name }) => name === group.protocolName)
    const value = group.toValue({ leader }, ({ memberId }) =>
      memberId === oldMemberId
        ? {
            memberId: newMemberId,
            rebalanceTimeout: request.rebalanceTimeoutMs,
            sessionTimeout: request.sessionTimeoutMs,
            subscription: own?.metadata,
          }
        : {},
    )
    return {
      records: [groupMetadataRecord(group.groupId, value)],
      onAppended: () => {
        const member = group.member(newMemberId)
        group.setProtocols(member, protocols)
        rebalance.cancelSession(group.groupId, oldMemberId)
        rebalance.keepAlive(group, member)
        reply.send(replacedResponse(group, newMemberId, oldLeader, join.version))
      },
      onAppendFailed: (error) => reply.fail(error),
    }
  }
}

/**
 * The response to a restarted static member. Before v9 it carries the old leader ID, so that a
 * returning leader acts as a follower and does not compute an assignment.
 */
function replacedResponse(
  group: ClassicGroup,
  memberId: string,
  oldLeader: string | null,
  version: number,
): JoinGroupResponse {
  const isLeader = group.isLeader(memberId)
  if (version < SKIP_ASSIGNMENT_VERSION) {
    return { ...joinResponse(group, memberId), leader: oldLeader ?? '', members: [] }
  }
  return {
    ...joinResponse(group, memberId),
    skipAssignment: isLeader,
    members: isLeader ? joinedMembers(group) : [],
  }
}

function reject(reply: Reply<JoinGroupResponse>, error: ErrorCode): CoordinatorResult<never> {
  reply.fail(error)
  return NO_OUTCOME
}

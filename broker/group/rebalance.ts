import { assert } from '../../src/base/assert.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { EventSink } from '../../src/ports/events.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type {
  JoinGroupResponse,
  JoinGroupResponseMember,
} from '../../src/wire/messages/11-join-group.ts'
import type { SyncGroupResponse } from '../../src/wire/messages/14-sync-group.ts'
import { NO_OUTCOME, type CoordinatorResult } from '../coordinator/outcome.ts'
import type { ShardTimers } from '../coordinator/timer.ts'
import type { ClassicGroup } from './classic-group.ts'
import type { GroupConfig } from './group-config.ts'
import type { Member } from './member.ts'
import { groupMetadataRecord } from './records.ts'

/** Maximum wait for a new member's first JoinGroup. Kafka does not make it configurable. */
export const NEW_MEMBER_JOIN_TIMEOUT_MS = 5 * 60_000
const NO_MEMBER_ID = ''
const NO_BYTES = Buffer.alloc(0)

export interface RebalanceOptions {
  readonly config: GroupConfig
  readonly clock: Clock
  readonly events: EventSink
  readonly timers: ShardTimers
  /** Null if the group has been deleted. */
  readonly findGroup: (groupId: string) => ClassicGroup | null
}

/**
 * Drives classic group rebalances: their start, their timeouts, and member expiry. Follows Kafka's
 * GroupMetadataManager.
 */
export class Rebalance {
  readonly #options: RebalanceOptions

  constructor(options: RebalanceOptions) {
    this.#options = options
  }

  /** Emits an event for a rejected request, unless the code is NONE. */
  emitRejection(groupId: string, request: string, errorCode: ErrorCode): void {
    if (errorCode === ErrorCode.NONE) return
    const fields = { group: groupId, request, errorCode }
    this.#options.events.emit('group.request-refused', fields)
  }

  emitReplaced(groupId: string, member: string): void {
    this.#options.events.emit('group.static-member-replaced', { group: groupId, member })
  }

  /** Starts a rebalance, or completes the current join phase if every member has joined. */
  prepareOrComplete(group: ClassicGroup, reason: string): CoordinatorResult<never> {
    return group.canRebalance ? this.prepare(group, reason) : this.completeIfAllJoined(group)
  }

  /** Starts the join phase. An empty group waits for the initial rebalance delay. */
  prepare(group: ClassicGroup, reason: string): CoordinatorResult<never> {
    const { config, clock, events, timers } = this.#options
    if (group.state === 'CompletingRebalance') {
      this.resetAssignments(group, ErrorCode.REBALANCE_IN_PROGRESS)
    }
    group.pendingSyncs.clear()
    timers.cancel(syncTimer(group.groupId))
    const isInitial = group.state === 'Empty'
    const { groupId, generation } = group
    group.transitionTo('PreparingRebalance', clock.wallMs())
    events.emit('group.rebalance-started', { group: groupId, generation, reason })
    if (!isInitial) return this.#completeOrWait(group)
    const delayMs = config.initialRebalanceDelayMs
    this.#waitForFirstMembers(groupId, delayMs, Math.max(group.rebalanceTimeoutMs - delayMs, 0))
    return NO_OUTCOME
  }

  /** Ends the join phase if every member has joined, except during the initial rebalance delay. */
  completeIfAllJoined(group: ClassicGroup): CoordinatorResult<never> {
    const isInitial = group.previousState === 'Empty'
    if (group.state !== 'PreparingRebalance' || isInitial || !group.haveAllJoined) return NO_OUTCOME
    return this.#completeJoins(group)
  }

  /** Starts or completes a rebalance after a member was removed. */
  afterRemoval(group: ClassicGroup, reason: string): CoordinatorResult<never> {
    if (group.state === 'Stable' || group.state === 'CompletingRebalance') {
      return this.prepareOrComplete(group, reason)
    }
    return group.state === 'PreparingRebalance' && group.haveAllJoined
      ? this.#completeJoins(group)
      : NO_OUTCOME
  }

  /** Restarts the member's session timer. */
  keepAlive(group: ClassicGroup, member: Member, timeoutMs = member.sessionTimeoutMs): void {
    this.expectMember(group.groupId, member.memberId, timeoutMs)
  }

  /** Restarts the session timer of a member ID, which may still be pending. */
  expectMember(groupId: string, memberId: string, timeoutMs: number): void {
    const { timers } = this.#options
    timers.schedule(sessionTimer(groupId, memberId), timeoutMs, () =>
      this.#expireMember(groupId, memberId),
    )
  }

  cancelSession(groupId: string, memberId: string): void {
    this.#options.timers.cancel(sessionTimer(groupId, memberId))
  }

  /** Removes a member and fails its pending requests, so that a live client rejoins. */
  removeMember(group: ClassicGroup, memberId: string): void {
    this.cancelSession(group.groupId, memberId)
    group.awaitingJoin.get(memberId)?.send(joinErrorWith(ErrorCode.UNKNOWN_MEMBER_ID, NO_MEMBER_ID))
    group.awaitingSync.get(memberId)?.fail(ErrorCode.UNKNOWN_MEMBER_ID)
    group.remove(memberId)
    this.#endSyncPhaseIfAllSynced(group)
  }

  noteSync(group: ClassicGroup, memberId: string): void {
    group.pendingSyncs.delete(memberId)
    this.#endSyncPhaseIfAllSynced(group)
  }

  /** Completes every pending SyncGroup request with that member's assignment. */
  sendAssignments(group: ClassicGroup): void {
    for (const [memberId, reply] of group.awaitingSync) {
      reply.send(syncResponse(group, group.member(memberId).assignment))
      this.keepAlive(group, group.member(memberId))
    }
    group.awaitingSync.clear()
  }

  /** Clears the assignments and fails pending SyncGroup requests, so that the members rejoin. */
  resetAssignments(group: ClassicGroup, error: ErrorCode): void {
    assert(group.state === 'CompletingRebalance', 'Assignments are reset only in the sync phase')
    for (const member of group.members.values()) member.clearAssignment()
    for (const [memberId, reply] of group.awaitingSync) {
      reply.fail(error)
      this.keepAlive(group, group.member(memberId))
    }
    group.awaitingSync.clear()
  }

  /** Timers are not persistent, so every member gets a full session timeout after loading. */
  onLoaded(groups: Iterable<ClassicGroup>): CoordinatorResult<never> {
    for (const group of groups) {
      for (const member of group.members.values()) this.keepAlive(group, member)
      if (group.members.size > this.#options.config.maxSize) {
        this.prepare(group, 'the loaded group is larger than group.max.size')
      }
    }
    return NO_OUTCOME
  }

  /**
   * Fails pending requests and cancels the timers of a group that was converted to another type.
   */
  endGroup(group: ClassicGroup, error: ErrorCode): void {
    for (const reply of group.awaitingJoin.values()) reply.fail(error)
    for (const reply of group.awaitingSync.values()) reply.fail(error)
    group.awaitingJoin.clear()
    group.awaitingSync.clear()
    this.#options.timers.cancel(joinTimer(group.groupId))
    this.#options.timers.cancel(syncTimer(group.groupId))
  }

  #completeOrWait(group: ClassicGroup): CoordinatorResult<never> {
    if (group.haveAllJoined) return this.#completeJoins(group)
    this.#completeAfter(group)
    return NO_OUTCOME
  }

  #completeAfter({ groupId, rebalanceTimeoutMs }: ClassicGroup): void {
    this.#options.timers.schedule(joinTimer(groupId), rebalanceTimeoutMs, () => {
      const group = this.#options.findGroup(groupId)
      return group === null ? NO_OUTCOME : this.#completeJoins(group)
    })
  }

  /** Extends the initial delay while new members keep joining, by at most `remainingMs`. */
  #waitForFirstMembers(groupId: string, delayMs: number, remainingMs: number): void {
    const { config, timers, findGroup } = this.#options
    timers.schedule(joinTimer(groupId), delayMs, () => {
      const group = findGroup(groupId)
      if (group === null) return NO_OUTCOME
      if (!group.hasNewMember || remainingMs === 0) return this.#completeJoins(group)
      group.hasNewMember = false
      const nextDelayMs = Math.min(config.initialRebalanceDelayMs, remainingMs)
      this.#waitForFirstMembers(groupId, nextDelayMs, Math.max(remainingMs - delayMs, 0))
      return NO_OUTCOME
    })
  }

  /** Ends the join phase: removes dynamic members that did not rejoin, and starts a generation. */
  #completeJoins(group: ClassicGroup): CoordinatorResult<never> {
    if (group.state !== 'PreparingRebalance') return NO_OUTCOME
    this.#options.timers.cancel(joinTimer(group.groupId))
    for (const member of group.members.values()) {
      if (member.isStatic || group.awaitingJoin.has(member.memberId)) continue
      this.removeMember(group, member.memberId)
    }
    if (group.members.size === 0) return this.#becomeEmpty(group)
    if (!group.electJoinedLeader()) {
      // Only static members remain and none has rejoined. They stay until their sessions expire.
      this.#completeAfter(group)
      return NO_OUTCOME
    }
    this.#beginGeneration(group)
    return NO_OUTCOME
  }

  #beginGeneration(group: ClassicGroup): void {
    group.beginGeneration(this.#options.clock.wallMs())
    group.hasNewMember = false
    for (const member of group.members.values()) {
      const { memberId } = member
      group.awaitingJoin.get(memberId)?.send(joinResponse(group, memberId))
      this.keepAlive(group, member)
      member.isNew = false
      group.pendingSyncs.add(memberId)
    }
    group.awaitingJoin.clear()
    if (!this.#options.config.rules.hasSyncDeadline) return

    const { groupId, generation, rebalanceTimeoutMs } = group
    this.#options.timers.schedule(syncTimer(groupId), rebalanceTimeoutMs, () =>
      this.#expirePendingSyncs(groupId, generation),
    )
  }

  /** Persists the empty group, so that its generation is not reused. */
  #becomeEmpty(group: ClassicGroup): CoordinatorResult<never> {
    group.hasNewMember = false
    const value = {
      protocolType: group.protocolType ?? '',
      generation: group.generation + 1,
      protocol: null,
      leader: null,
      currentStateTimestamp: this.#options.clock.wallMs(),
      members: [],
    }
    return {
      records: [groupMetadataRecord(group.groupId, value)],
      // This is safe: a new coordinator would load the older generation, whose members expire.
      onAppendFailed: () => group.apply(value),
    }
  }

  #expireMember(groupId: string, memberId: string): CoordinatorResult<never> {
    const group = this.#options.findGroup(groupId)
    if (group === null) return NO_OUTCOME
    const reason = `session of ${memberId} expired`
    if (group.pendingMembers.has(memberId)) {
      group.remove(memberId)
      return group.state === 'PreparingRebalance' && group.haveAllJoined
        ? this.#completeJoins(group)
        : NO_OUTCOME
    }
    const member = group.members.get(memberId)
    if (member === undefined || isWaiting(group, member)) return NO_OUTCOME
    this.#options.events.emit('group.member-expired', {
      group: groupId,
      member: memberId,
      ...(member.groupInstanceId !== null && { isStatic: true }),
    })
    this.removeMember(group, memberId)
    return this.afterRemoval(group, reason)
  }

  #expirePendingSyncs(groupId: string, generation: number): CoordinatorResult<never> {
    const group = this.#options.findGroup(groupId)
    if (group === null || group.generation !== generation) return NO_OUTCOME
    const isSyncPhase = group.state === 'CompletingRebalance' || group.state === 'Stable'
    if (!isSyncPhase || group.pendingSyncs.size === 0) return NO_OUTCOME
    const late = [...group.pendingSyncs]
    this.#options.events.emit('group.sync-missing', { group: groupId, members: late })
    for (const memberId of late) this.removeMember(group, memberId)
    return this.prepare(group, `no SyncGroup from ${late.join(', ')}`)
  }

  #endSyncPhaseIfAllSynced(group: ClassicGroup): void {
    if (group.pendingSyncs.size === 0) this.#options.timers.cancel(syncTimer(group.groupId))
  }
}

/** Only the leader's response lists the members. */
export function joinResponse(group: ClassicGroup, memberId: string): JoinGroupResponse {
  return {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    generationId: group.generation,
    protocolType: group.protocolType,
    protocolName: group.protocolName,
    leader: group.leaderId ?? '',
    skipAssignment: false,
    memberId,
    members: group.isLeader(memberId) ? joinedMembers(group) : [],
  }
}

export function joinErrorWith(error: ErrorCode, memberId: string): JoinGroupResponse {
  return {
    throttleTimeMs: 0,
    errorCode: error,
    generationId: -1,
    protocolType: null,
    protocolName: null,
    leader: '',
    skipAssignment: false,
    memberId,
    members: [],
  }
}

export function joinedMembers(group: ClassicGroup): JoinGroupResponseMember[] {
  const protocolName = group.protocolName ?? ''
  return [...group.members.values()].map((member) => ({
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    metadata: member.metadata(protocolName),
  }))
}

export function syncResponse(group: ClassicGroup, assignment: Buffer): SyncGroupResponse {
  return {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    protocolType: group.protocolType,
    protocolName: group.protocolName,
    assignment,
  }
}

export function syncError(error: ErrorCode): SyncGroupResponse {
  return {
    throttleTimeMs: 0,
    errorCode: error,
    protocolType: null,
    protocolName: null,
    assignment: NO_BYTES,
  }
}

/** A member with a pending join or sync needs no heartbeat, unless it is new. */
function isWaiting(group: ClassicGroup, { memberId, isNew }: Member): boolean {
  return !isNew && (group.awaitingJoin.has(memberId) || group.awaitingSync.has(memberId))
}

/** Consumer and streams groups use the same name. */
export function sessionTimer(groupId: string, memberId: string): string {
  return `group-session ${groupId} ${memberId}`
}

function joinTimer(groupId: string): string {
  return `group-join ${groupId}`
}

function syncTimer(groupId: string): string {
  return `group-sync ${groupId}`
}

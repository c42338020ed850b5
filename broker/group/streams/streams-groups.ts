import type { StreamsGroupHeartbeatRequest } from '../../../src/wire/messages/88-streams-group-heartbeat.ts'
import { NO_OUTCOME, type CoordinatorResult } from '../../coordinator/outcome.ts'
import { ClassicGroup } from '../classic-group.ts'
import type { GroupKind, ShardContext } from '../group.ts'
import { GroupError, groupNotFound } from '../modern/group-error.ts'
import { GroupEvents } from '../modern/group-events.ts'
import { JOIN_EPOCH, STATIC_LEAVE_EPOCH } from '../modern/heartbeat-fields.ts'
import { MemberTimers, type MemberDeadline } from '../modern/member-timers.ts'
import { ReplayedGroups } from '../modern/replayed-groups.ts'
import { recordOf } from '../records.ts'
import { notAStreamsGroup, StreamsGroup } from './streams-group.ts'
import {
  computeTaskTarget,
  findMember,
  HeartbeatStep,
  type StreamsHeartbeat,
  type StreamsHeartbeatResult,
} from './streams-heartbeat.ts'
import { afterTemporaryLeave, type StreamsMember } from './streams-member.ts'
import { currentRecord, groupEpochRecord, memberTombstones, TARGET } from './streams-records.ts'
import { streamsReplays } from './streams-replay.ts'
import { noteDescriptionRequest } from './topology-description.ts'

type HeartbeatOutcome = CoordinatorResult<StreamsHeartbeatResult>

/** Manages the streams groups (KIP-1071) of one shard. */
export class StreamsGroups implements GroupKind {
  readonly replays: GroupKind['replays']
  readonly #context: ShardContext
  readonly #groups: ReplayedGroups<StreamsGroup>
  readonly #events: GroupEvents
  readonly #timers: MemberTimers

  constructor(context: ShardContext) {
    this.#context = context
    this.#groups = new ReplayedGroups(context.groups, StreamsGroup)
    this.#events = new GroupEvents(context, 'streams')
    this.#timers = new MemberTimers(context.timers, (groupId, memberId, deadline) =>
      this.#expire(groupId, memberId, deadline),
    )
    this.replays = streamsReplays(this.#groups, (groupId) => {
      context.timers.cancel(initialDelayTimer(groupId))
      this.#events.emitDeleted(groupId)
    })
  }

  /** Every member gets its full timeouts after loading. */
  onLoaded(): CoordinatorResult<never> {
    this.#events.onLoaded()
    for (const group of this.#context.groups.values()) {
      if (!(group instanceof StreamsGroup)) continue
      for (const member of group.members.values()) {
        this.#restartTimers(group.groupId, member, member.state === 'unrevoked')
      }
    }
    return NO_OUTCOME
  }

  heartbeat(heartbeat: StreamsHeartbeat): HeartbeatOutcome {
    const { request } = heartbeat
    const group = this.#groupFor(request)
    const outcome =
      group instanceof GroupError
        ? group
        : request.memberEpoch < JOIN_EPOCH
          ? this.#leave(group, request)
          : this.#heartbeat(group, heartbeat)
    if (!(outcome instanceof GroupError)) return this.#events.withState(request.groupId, outcome)
    this.#events.emitRejectedHeartbeat(request.groupId, outcome)
    return { records: [], response: { response: outcome } }
  }

  /** A join creates the group, and may replace an empty classic group, whose offsets are kept. */
  #groupFor({ groupId, memberEpoch }: StreamsGroupHeartbeatRequest): StreamsGroup | GroupError {
    const group = this.#context.groups.get(groupId)
    if (group instanceof StreamsGroup) return group
    const isFree = group === undefined || (group instanceof ClassicGroup && group.isEmpty)
    if (isFree && memberEpoch === JOIN_EPOCH) return new StreamsGroup(groupId)
    if (group !== undefined || memberEpoch < JOIN_EPOCH) return notAStreamsGroup(groupId, group)
    return groupNotFound(`Streams group ${groupId} not found.`)
  }

  #heartbeat(group: StreamsGroup, heartbeat: StreamsHeartbeat): HeartbeatOutcome | GroupError {
    const { clock, groups, timers, settingOf } = this.#context
    const { groupId } = group
    // The delay lets the other instances of a starting application join before tasks are assigned.
    const timer = initialDelayTimer(groupId)
    const delayMs = group.isEmpty ? settingOf(groupId, 'streams.initial.rebalance.delay.ms') : 0
    const step = new HeartbeatStep(this.#context, group, heartbeat)
    const accepted = step.run(delayMs > 0 || timers.has(timer))
    if (accepted instanceof GroupError) return accepted
    const before = groups.get(groupId)
    const replaced = before instanceof ClassicGroup ? before.tombstones() : []
    return {
      records: [...replaced, ...step.records],
      response: accepted.result,
      onAppended: () => {
        this.#restartTimers(groupId, accepted.member, accepted.startsRevocation)
        if (accepted.result.response.topologyDescriptionRequired === true) {
          // Replay has replaced a new group.
          noteDescriptionRequest(this.#groups.getOrCreate(groupId), clock.monoMs())
        }
        if (delayMs === 0 || timers.has(timer)) return
        timers.schedule(timer, delayMs, () => this.#assignAfterDelay(groupId))
      },
    }
  }

  #leave(
    group: StreamsGroup,
    request: StreamsGroupHeartbeatRequest,
  ): HeartbeatOutcome | GroupError {
    const { memberId, memberEpoch, instanceId, shutdownApplication } = request
    // A member that has already been removed can still stop the others.
    if (shutdownApplication && !group.isEmpty) group.shutdownRequester ??= memberId
    const member = findMember(group, memberId, instanceId)
    if (member instanceof GroupError) return member

    const response = { response: { memberId, memberEpoch } }
    if (memberEpoch !== STATIC_LEAVE_EPOCH) return { ...this.#remove(group, memberId), response }
    return {
      records: [currentRecord(group.groupId, afterTemporaryLeave(member))],
      response,
      // The member has nothing left to revoke. It stays until its session expires.
      onAppended: () => this.#timers.cancel(group.groupId, memberId, 'rebalance'),
    }
  }

  /** Bumps the group epoch, so that the member's tasks are reassigned. */
  #remove(group: StreamsGroup, memberId: string): CoordinatorResult<never> {
    const { groupId } = group
    const epoch = group.groupEpoch + 1
    const isSettled = group.members.size === 1 && this.#context.config.rules.settlesEmptyGroups
    const target = { assignmentEpoch: epoch, assignmentTimestamp: 0 }
    return {
      records: [
        ...memberTombstones(groupId, memberId),
        groupEpochRecord(groupId, epoch, group),
        ...(isSettled ? [recordOf(TARGET, { groupId }, target)] : []),
      ],
      onAppended: () => this.#timers.cancelAll(groupId, memberId),
    }
  }

  #expire(groupId: string, memberId: string, deadline: MemberDeadline): CoordinatorResult<never> {
    const group = this.#groups.find(groupId)
    if (group?.members.has(memberId) !== true) return NO_OUTCOME
    const fields = { group: groupId, member: memberId, reason: deadline }
    this.#context.events.emit('group.member-expired', fields)
    const onAppendFailed = (): void => this.#timers.retryExpiry(groupId, memberId, deadline)
    return this.#events.withState<never>(groupId, {
      ...this.#remove(group, memberId),
      onAppendFailed,
    })
  }

  #restartTimers(groupId: string, member: StreamsMember, startsRevocation: boolean): void {
    const { memberId, rebalanceTimeoutMs, state } = member
    const sessionTimeoutMs = this.#context.settingOf(groupId, 'streams.session.timeout.ms')
    this.#timers.schedule(groupId, memberId, 'session', sessionTimeoutMs)
    if (startsRevocation) this.#timers.schedule(groupId, memberId, 'rebalance', rebalanceTimeoutMs)
    else if (state !== 'unrevoked') this.#timers.cancel(groupId, memberId, 'rebalance')
  }

  /** If this cannot assign the tasks yet, a later heartbeat does. */
  #assignAfterDelay(groupId: string): CoordinatorResult<never> {
    const { clock, settingOf } = this.#context
    const group = this.#groups.find(groupId)
    if (group === null || group.isEmpty) return NO_OUTCOME
    const { configured, groupEpoch: epoch } = group
    const nowMs = clock.wallMs()
    const isDue = group.isAssignmentDue(nowMs, settingOf(groupId, 'streams.assignment.interval.ms'))
    if (!isDue || configured?.metadataHash !== group.metadataHash) return NO_OUTCOME
    const members = group.members.values()
    const standbyReplicas = group.standbyReplicas ?? 0
    const inputs = { members, configured, standbyReplicas, epoch, nowMs }
    const { records } = computeTaskTarget(this.#context, group, inputs)
    return this.#events.withState<never>(groupId, { records })
  }
}

function initialDelayTimer(groupId: string): string {
  return `streams-initial-delay ${groupId}`
}

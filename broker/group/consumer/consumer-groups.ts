import { randomUuid } from '../../../src/base/uuid.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../../src/wire/messages/68-consumer-group-heartbeat.ts'
import type { Input } from '../../../src/wire/schema.ts'
import {
  NO_OUTCOME,
  type CoordinatorRecord,
  type CoordinatorResult,
} from '../../coordinator/outcome.ts'
import { ClassicGroup } from '../classic-group.ts'
import type { GroupKind, ShardContext } from '../group.ts'
import { topicPartitionsOf } from '../modern/assignment.ts'
import type { Rebalance } from '../rebalance.ts'
import { ConsumerGroup } from './consumer-group.ts'
import {
  isSameOwned,
  NOTHING_OWNED,
  type ConsumerMember,
  type OwnedPartitions,
} from './consumer-member.ts'
import { currentRecord } from './consumer-records.ts'
import { consumerReplays } from './consumer-replay.ts'
import { ClassicMembers } from './classic-members.ts'
import { ConsumerTimers } from './consumer-timers.ts'
import { MemberRemover } from './member-remover.ts'
import { validateUpgrade, toConsumerGroup, fullGroupRecords } from './migration.ts'
import { staticMemberOf } from '../modern/static-members.ts'
import { senderOf } from './member-lookup.ts'
import { MemberUpdater } from './member-update.ts'
import { GroupError, groupIsFull, groupNotFound, unknownMember } from '../modern/group-error.ts'
import { RegexResolver, type TopicFilter } from './regex-resolver.ts'
import { JOIN_EPOCH, LEAVE_EPOCH, STATIC_LEAVE_EPOCH } from '../modern/heartbeat-fields.ts'
import { GroupEvents } from '../modern/group-events.ts'
import type { MemberDeadline } from '../modern/member-timers.ts'

export interface ConsumerHeartbeat {
  readonly clientId: string
  readonly clientHost: string
  /** Default: every topic. */
  readonly mayDescribe?: TopicFilter
  readonly request: ConsumerGroupHeartbeatRequest
}

type HeartbeatResponse = Input<ConsumerGroupHeartbeatResponse>

/** Manages the consumer groups (KIP-848) of one shard. */
export class ConsumerGroups implements GroupKind {
  readonly replays: GroupKind['replays']
  readonly classic: ClassicMembers
  readonly #context: ShardContext
  readonly #timers: ConsumerTimers
  readonly #regexes: RegexResolver
  readonly #updater: MemberUpdater
  readonly #remover: MemberRemover
  readonly #rebalance: Rebalance
  readonly #events: GroupEvents

  constructor(context: ShardContext, rebalance: Rebalance) {
    this.#context = context
    this.#rebalance = rebalance
    this.#events = new GroupEvents(context, 'consumer')
    this.#timers = new ConsumerTimers(context.timers, context.settingOf, (groupId, memberId, why) =>
      this.#expire(groupId, memberId, why),
    )
    this.#regexes = new RegexResolver(context)
    this.#updater = new MemberUpdater(context, this.#regexes, this.#timers)
    const dependencies = { rebalance, timers: this.#timers, regexes: this.#regexes }
    this.#remover = new MemberRemover(context, dependencies)
    this.classic = new ClassicMembers(context, {
      timers: this.#timers,
      updater: this.#updater,
      remover: this.#remover,
      newMemberId: () => this.#newMemberId(),
    })
    this.replays = consumerReplays(context.groups, (groupId) => this.#events.emitDeleted(groupId))
  }

  onLoaded(): CoordinatorResult<never> {
    this.#events.onLoaded()
    this.#regexes.onNewTopics()
    for (const group of this.#context.groups.values()) {
      if (!(group instanceof ConsumerGroup)) continue
      for (const member of group.members.values()) {
        this.#timers.restartSession(group.groupId, member)
        if (member.state === 'unrevoked') this.#timers.expectRevocation(group.groupId, member)
      }
    }
    return NO_OUTCOME
  }

  onNewTopics(): void {
    this.#regexes.onNewTopics()
  }

  heartbeat(heartbeat: ConsumerHeartbeat): CoordinatorResult<HeartbeatResponse> {
    const { groupId, memberEpoch } = heartbeat.request
    const before = this.#context.groups.get(groupId)
    const isLeaving = memberEpoch === LEAVE_EPOCH || memberEpoch === STATIC_LEAVE_EPOCH
    const outcome = isLeaving ? this.#leave(heartbeat.request) : this.#heartbeat(heartbeat)
    if (!(outcome instanceof GroupError)) {
      const isUpgrade = before instanceof ClassicGroup && !isLeaving
      const onAppended = (): void => (isUpgrade ? this.#afterUpgrade(before) : undefined)
      return this.withStateEvent(groupId, { onAppended, ...outcome })
    }
    const { errorCode, errorMessage } = outcome
    this.#events.emitRejectedHeartbeat(groupId, outcome)
    return { records: [], response: { errorCode, errorMessage } }
  }

  /** Adds a step to the outcome that emits the group's new state after the append. */
  withStateEvent<Result>(
    groupId: string,
    outcome: CoordinatorResult<Result>,
  ): CoordinatorResult<Result> {
    return this.#events.withState(groupId, outcome)
  }

  #heartbeat({
    request,
    clientId,
    clientHost,
    mayDescribe = () => true,
  }: ConsumerHeartbeat): CoordinatorResult<HeartbeatResponse> | GroupError {
    const { groupId, memberEpoch, instanceId, topicPartitions: owned } = request
    const records: CoordinatorRecord[] = []
    const isJoining = memberEpoch === JOIN_EPOCH
    const group = this.#groupFor(groupId, isJoining, records)
    if (group instanceof GroupError) return group
    const { config } = this.#context
    if (!group.hasRoomFor(request.memberId, instanceId, config)) {
      return groupIsFull('consumer', config.consumerMaxSize)
    }
    const memberId = request.memberId === '' ? this.#newMemberId() : request.memberId
    const sender = { memberId, instanceId, epoch: memberEpoch, owned, isJoining }
    const before = senderOf(group, sender, records)
    if (before instanceof GroupError) return before
    const requested = { ...subscribedMember(before, request), clientId, clientHost, classic: null }
    const update = { group, before, member: requested, owned, records, mayDescribe }
    const subscribed = this.#updater.subscribe(update, false)
    if (subscribed instanceof GroupError) return subscribed
    const member = this.#updater.assign(update, subscribed)
    if (member instanceof GroupError) return member
    this.#timers.restartSession(groupId, member)
    const isAssigned =
      isJoining || isFullRequest(request) || !isSameOwned(before.assigned, member.assigned)
    const response = {
      memberId,
      memberEpoch: member.memberEpoch,
      heartbeatIntervalMs: this.#context.settingOf(groupId, 'consumer.heartbeat.interval.ms'),
      assignment: isAssigned ? responseAssignment(member.assigned) : null,
    }
    return { records, response }
  }

  /** Looks up the group. A join creates it, replacing or upgrading a classic group if needed. */
  #groupFor(
    groupId: string,
    isJoining: boolean,
    records: CoordinatorRecord[],
  ): ConsumerGroup | GroupError {
    const group = this.#context.groups.get(groupId)
    if (group instanceof ConsumerGroup) return group
    if (group === undefined && !isJoining) {
      return groupNotFound(`Consumer group ${groupId} not found.`)
    }
    if (group === undefined) return new ConsumerGroup(groupId)
    if (!isJoining || !(group instanceof ClassicGroup)) {
      return groupNotFound(`Group ${groupId} is not a consumer group.`)
    }
    return group.isEmpty ? replaceEmptyGroup(group, records) : this.#upgrade(group, records)
  }

  /** Converts a non-empty classic group to a consumer group (online upgrade). */
  #upgrade(group: ClassicGroup, records: CoordinatorRecord[]): ConsumerGroup | GroupError {
    const sizeError = validateUpgrade(group, this.#context.config)
    if (sizeError !== null) return sizeError
    const next = toConsumerGroup(group, this.#context)
    if (next instanceof GroupError) return next
    records.push(...group.tombstones(), ...fullGroupRecords(next))
    return next
  }

  /** Restarts the members' sessions, and tells members with a pending join or sync to rejoin. */
  #afterUpgrade(before: ClassicGroup): void {
    this.#rebalance.endGroup(before, ErrorCode.REBALANCE_IN_PROGRESS)
    const group = this.#context.groups.get(before.groupId)
    if (!(group instanceof ConsumerGroup)) return
    for (const member of group.members.values()) {
      if (member.classic !== null) this.#timers.restartSession(group.groupId, member)
    }
  }

  #leave(
    request: ConsumerGroupHeartbeatRequest,
  ): CoordinatorResult<HeartbeatResponse> | GroupError {
    const { groupId, memberId, memberEpoch, instanceId } = request
    const group = this.#context.groups.get(groupId)
    if (group === undefined) return groupNotFound(`Group ${groupId} not found.`)
    if (!(group instanceof ConsumerGroup)) {
      return groupNotFound(`Group ${groupId} is not a consumer group.`)
    }
    const member =
      instanceId === null
        ? (group.members.get(memberId) ?? unknownMember(group, memberId))
        : staticMemberOf(group, instanceId, memberId)
    if (member instanceof GroupError) return member
    const response = { memberId, memberEpoch }
    if (instanceId === null || memberEpoch !== STATIC_LEAVE_EPOCH) {
      return { ...this.#remover.remove(group, [member]), response }
    }
    return { records: [currentRecord(groupId, afterTemporaryLeave(member))], response }
  }

  /** Removes a member that missed a deadline. */
  #expire(groupId: string, memberId: string, deadline: MemberDeadline): CoordinatorResult<never> {
    const group = this.#context.groups.get(groupId)
    const member = group instanceof ConsumerGroup ? group.members.get(memberId) : undefined
    if (!(group instanceof ConsumerGroup) || member === undefined) return NO_OUTCOME
    if (deadline === 'rebalance' && member.state !== 'unrevoked') return NO_OUTCOME
    this.#context.events.emit('group.member-expired', {
      group: groupId,
      member: memberId,
      reason: deadline,
      ...(member.instanceId !== null && { isStatic: true }),
    })
    return {
      ...this.withStateEvent(groupId, this.#remover.remove(group, [member])),
      onAppendFailed: () => this.#timers.retryExpiry(groupId, memberId, deadline),
    }
  }

  /** Only v0 clients need a generated ID. The format is Kafka's. */
  #newMemberId(): string {
    return randomUuid((count) => this.#context.random.bytes(count))
  }
}

/** Replaces an empty classic group. Its offsets are kept. */
function replaceEmptyGroup(group: ClassicGroup, records: CoordinatorRecord[]): ConsumerGroup {
  records.push(...group.tombstones())
  return new ConsumerGroup(group.groupId)
}

/** Fields that the request omits keep their previous values. */
function subscribedMember(
  before: ConsumerMember,
  request: ConsumerGroupHeartbeatRequest,
): ConsumerMember {
  const names = request.subscribedTopicNames
  return {
    ...before,
    instanceId: request.instanceId ?? before.instanceId,
    rackId: request.rackId ?? before.rackId,
    rebalanceTimeoutMs:
      request.rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : request.rebalanceTimeoutMs,
    serverAssignor: request.serverAssignor ?? before.serverAssignor,
    subscribedTopicNames: names === null ? before.subscribedTopicNames : new Set(names),
    subscribedTopicRegex: request.subscribedTopicRegex ?? before.subscribedTopicRegex,
  }
}

/** A member sends every field when it joins or has lost a response, and needs its assignment. */
function isFullRequest(request: ConsumerGroupHeartbeatRequest): boolean {
  const { rebalanceTimeoutMs, subscribedTopicNames, subscribedTopicRegex } = request
  const isSubscribed = subscribedTopicNames !== null || subscribedTopicRegex !== null
  return rebalanceTimeoutMs !== -1 && isSubscribed && request.topicPartitions !== null
}

/**
 * A static member that left temporarily keeps its partitions. Their assignment epochs are reset to
 * 0, so that they are valid for the member that replaces it.
 */
function afterTemporaryLeave(member: ConsumerMember): ConsumerMember {
  const assigned = [...member.assigned].map(
    ([topicId, partitions]) =>
      [topicId, new Map([...partitions.keys()].map((partition) => [partition, 0]))] as const,
  )
  return {
    ...member,
    memberEpoch: STATIC_LEAVE_EPOCH,
    assigned: new Map(assigned),
    revoking: NOTHING_OWNED,
  }
}

function responseAssignment(assigned: OwnedPartitions): HeartbeatResponse['assignment'] {
  return { topicPartitions: topicPartitionsOf(assigned) }
}

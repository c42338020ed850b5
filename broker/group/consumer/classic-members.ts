import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { JoinGroupResponse } from '../../../src/wire/messages/11-join-group.ts'
import type { HeartbeatRequest } from '../../../src/wire/messages/12-heartbeat.ts'
import type { MemberIdentity, MemberResponse } from '../../../src/wire/messages/13-leave-group.ts'
import type {
  SyncGroupRequest,
  SyncGroupResponse,
} from '../../../src/wire/messages/14-sync-group.ts'
import type { CoordinatorRecord, CoordinatorResult } from '../../coordinator/outcome.ts'
import { writeAssignment } from '../embedded-protocol.ts'
import { readSubscription } from '../../../src/wire/embedded-protocol.ts'
import type { ShardContext } from '../group.ts'
import type { Join } from '../join.ts'
import { joinErrorWith } from '../rebalance.ts'
import { copyProtocols } from '../member.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerMember } from './consumer-member.ts'
import type { ConsumerTimers } from './consumer-timers.ts'
import type { MemberRemover } from './member-remover.ts'
import { staticMemberOf } from '../modern/static-members.ts'
import { senderOf } from './member-lookup.ts'
import type { MemberUpdate, MemberUpdater, Subscribed } from './member-update.ts'
import { mayDowngrade } from './migration.ts'
import { GroupError, unknownMember } from '../modern/group-error.ts'

/** First version in which a new member must rejoin with its assigned ID (KIP-394). */
const MEMBER_ID_REQUIRED_VERSION = 4
const CONSUMER = 'consumer'

export interface ClassicMembersDependencies {
  readonly timers: ConsumerTimers
  readonly updater: MemberUpdater
  readonly remover: MemberRemover
  readonly newMemberId: () => string
}

/**
 * Serves classic-protocol members of a consumer group (KIP-848). JoinGroup acts as a full
 * heartbeat, SyncGroup returns the assignment, and Heartbeat tells the member when to rejoin.
 */
export class ClassicMembers {
  readonly #context: ShardContext
  readonly #dependencies: ClassicMembersDependencies

  constructor(context: ShardContext, dependencies: ClassicMembersDependencies) {
    this.#context = context
    this.#dependencies = dependencies
  }

  join(group: ConsumerGroup, join: Join): CoordinatorResult<JoinGroupResponse> {
    const outcome = this.#join(group, join)
    if (!(outcome instanceof GroupError)) return outcome
    return { records: [], response: joinErrorWith(outcome.errorCode, '') }
  }

  sync(group: ConsumerGroup, request: SyncGroupRequest): ErrorCode | SyncGroupResponse {
    const { memberId, protocolType, protocolName } = request
    const member = classicMemberOf(group, request)
    if (member instanceof GroupError) return member.errorCode
    const [own] = member.classic.supportedProtocols
    if (own === undefined || (protocolType ?? CONSUMER) !== CONSUMER) {
      return ErrorCode.INCONSISTENT_GROUP_PROTOCOL
    }
    if ((protocolName ?? own.name) !== own.name) return ErrorCode.INCONSISTENT_GROUP_PROTOCOL
    const { timers } = this.#dependencies
    // A member that is revoking partitions has already rejoined, and finishes revoking first.
    if (group.assignmentEpoch > member.memberEpoch && member.state !== 'unrevoked') {
      timers.expectJoin(group.groupId, member)
      return ErrorCode.REBALANCE_IN_PROGRESS
    }
    timers.cancel(group.groupId, memberId, 'sync')
    timers.restartSession(group.groupId, member)
    return {
      throttleTimeMs: 0,
      errorCode: ErrorCode.NONE,
      protocolType,
      protocolName,
      assignment: writeAssignment(member.assigned, this.#context.topics, own.metadata),
    }
  }

  heartbeat(group: ConsumerGroup, request: HeartbeatRequest): ErrorCode {
    const member = classicMemberOf(group, request)
    if (member instanceof GroupError) return member.errorCode
    const { timers } = this.#dependencies
    timers.restartSession(group.groupId, member)
    const isBehind = member.memberEpoch < group.assignmentEpoch
    const mayHaveMore = member.state === 'unreleased' && !group.hasUnreleasedPartitions(member)
    if (!isBehind && member.state !== 'unrevoked' && !mayHaveMore) return ErrorCode.NONE
    timers.expectJoin(group.groupId, member)
    return ErrorCode.REBALANCE_IN_PROGRESS
  }

  /** Returns one result per member. Consumer-protocol members can be removed this way too. */
  leave(
    group: ConsumerGroup,
    leaving: readonly MemberIdentity[],
  ): CoordinatorResult<MemberResponse[]> {
    const members = new Set<ConsumerMember>()
    const response = leaving.map(({ memberId, groupInstanceId }) => {
      const member = leavingMemberOf(group, memberId, groupInstanceId)
      const exists = !(member instanceof GroupError)
      if (exists) members.add(member)
      return { memberId, groupInstanceId, errorCode: exists ? ErrorCode.NONE : member.errorCode }
    })
    return { ...this.#dependencies.remover.remove(group, [...members]), response }
  }

  #join(group: ConsumerGroup, join: Join): CoordinatorResult<JoinGroupResponse> | GroupError {
    const { request, version } = join
    const { groupInstanceId, protocolType, protocols } = request
    const { config, topics } = this.#context
    const isNew = request.memberId === ''
    const memberId = isNew ? this.#dependencies.newMemberId() : request.memberId
    if (config.consumerMigrationPolicy === 'disabled') return inconsistent()
    if (!group.hasRoomFor(memberId, groupInstanceId, config)) {
      return new GroupError(ErrorCode.GROUP_MAX_SIZE_REACHED, '')
    }
    if (protocolType !== CONSUMER || !group.supportsClassic(protocols)) return inconsistent()
    if (isNew && groupInstanceId === null && version >= MEMBER_ID_REQUIRED_VERSION) {
      return { records: [], response: joinErrorWith(ErrorCode.MEMBER_ID_REQUIRED, memberId) }
    }
    const subscription = readSubscription(protocols[0]?.metadata ?? Buffer.alloc(0))
    if (subscription === null) {
      const isRejected = config.rules.rejectsMalformedSubscriptions
      return isRejected ? inconsistent() : new GroupError(ErrorCode.UNKNOWN_SERVER_ERROR, '')
    }
    const records: CoordinatorRecord[] = []
    const isJoining = groupInstanceId === null || isNew
    const sender = { memberId, instanceId: groupInstanceId, epoch: null, owned: null, isJoining }
    const before = senderOf(group, sender, records)
    if (before instanceof GroupError) return before
    const owned = subscription.ownedPartitions.flatMap(({ topic, partitions }) => {
      const known = topics.byName(topic)
      return known === null ? [] : [{ topicId: known.id, partitions }]
    })
    const member: ConsumerMember = {
      ...before,
      instanceId: groupInstanceId ?? before.instanceId,
      rackId:
        subscription.rackId === null || subscription.rackId === ''
          ? before.rackId
          : subscription.rackId,
      rebalanceTimeoutMs: request.rebalanceTimeoutMs,
      subscribedTopicNames: new Set(subscription.topics),
      subscribedTopicRegex: '',
      clientId: join.clientId,
      clientHost: join.clientHost,
      classic: {
        sessionTimeoutMs: request.sessionTimeoutMs,
        supportedProtocols: [...copyProtocols(protocols)],
      },
    }
    const update = { group, before, member, owned, records }
    const subscribed = this.#dependencies.updater.subscribe(update, true)
    if (subscribed instanceof GroupError) return subscribed
    return this.#isLastConsumer(group, groupInstanceId)
      ? this.#joinDowngrading(update, subscribed)
      : this.#joinConsumerGroup(update, subscribed)
  }

  #joinConsumerGroup(
    update: MemberUpdate,
    subscribed: Subscribed,
  ): CoordinatorResult<JoinGroupResponse> | GroupError {
    const { group, records } = update
    const member = this.#dependencies.updater.assign(update, subscribed)
    if (member instanceof GroupError) return member
    const { timers } = this.#dependencies
    return {
      records,
      response: joinSuccess(member),
      onAppended: () => {
        timers.restartSession(group.groupId, member)
        timers.expectSync(group.groupId, member)
      },
    }
  }

  /** The last consumer-protocol member, a static one, has rejoined with the classic protocol. */
  #joinDowngrading(
    update: MemberUpdate,
    { groupEpoch, hasChanged }: Subscribed,
  ): CoordinatorResult<JoinGroupResponse> | GroupError {
    const { group, records } = update
    const replaced = group.staticMember(update.member.instanceId)
    const target = group.targetOf(replaced?.memberId ?? '')
    const isStale = group.assignmentEpoch < groupEpoch
    const member = isStale
      ? update.member
      : this.#dependencies.updater.reconcile(update, group.assignmentEpoch, target, hasChanged)
    if (member instanceof GroupError) return member
    const staying = [...group.membersWith(member)].map((each) => ({
      member: each,
      target: each === member ? target : group.targetOf(each.memberId),
    }))
    const ids = staying.map((each) => each.member.memberId)
    const reason = isStale ? 'its assignment is stale' : null
    const downgraded = this.#dependencies.remover.downgrade(group, staying, ids, reason)
    return {
      ...downgraded,
      records: [...records, ...downgraded.records],
      response: joinSuccess(member),
    }
  }

  #isLastConsumer(group: ConsumerGroup, instanceId: string | null): boolean {
    const replaced = group.staticMember(instanceId)
    if (replaced === undefined || replaced.classic !== null) return false
    const others = [...group.members.values()].filter((member) => member !== replaced)
    const { config } = this.#context
    // The replacement member counts too.
    return mayDowngrade([...others, { ...replaced, classic: NO_PROTOCOLS }], config)
  }
}

const NO_PROTOCOLS: ConsumerMember['classic'] = { sessionTimeoutMs: 0, supportedProtocols: [] }

type ClassicMember = ConsumerMember & { readonly classic: NonNullable<ConsumerMember['classic']> }

/** Looks up the sender, which must use the classic protocol and have the current epoch. */
function classicMemberOf(
  group: ConsumerGroup,
  request: Pick<HeartbeatRequest, 'memberId' | 'groupInstanceId' | 'generationId'>,
): ClassicMember | GroupError {
  const { memberId, groupInstanceId, generationId } = request
  const member =
    groupInstanceId === null
      ? (group.members.get(memberId) ?? unknownMember(group, memberId))
      : staticMemberOf(group, groupInstanceId, memberId)
  if (member instanceof GroupError) return member
  const { classic } = member
  if (classic === null) return unknownMember(group, memberId)
  return generationId === member.memberEpoch
    ? { ...member, classic }
    : new GroupError(ErrorCode.ILLEGAL_GENERATION, '')
}

/** An admin client can remove a static member without knowing its member ID. */
function leavingMemberOf(
  group: ConsumerGroup,
  memberId: string,
  instanceId: string | null,
): ConsumerMember | GroupError {
  if (instanceId === null) return group.members.get(memberId) ?? unknownMember(group, memberId)
  if (memberId !== '') return staticMemberOf(group, instanceId, memberId)
  return group.staticMember(instanceId) ?? unknownMember(group, instanceId)
}

function inconsistent(): GroupError {
  return new GroupError(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, '')
}

/** The response names no leader, because the coordinator computes the assignment. */
function joinSuccess({ memberId, memberEpoch, classic }: ConsumerMember): JoinGroupResponse {
  return {
    ...joinErrorWith(ErrorCode.NONE, memberId),
    generationId: memberEpoch,
    protocolType: CONSUMER,
    protocolName: classic?.supportedProtocols[0]?.name ?? null,
  }
}

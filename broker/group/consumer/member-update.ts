import { present } from '../../../src/base/assert.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { CoordinatorRecord } from '../../coordinator/outcome.ts'
import { rangeAssignor } from '../assignors/range-assignor.ts'
import { uniformAssignor } from '../assignors/uniform-assignor.ts'
import type { ShardContext } from '../group.ts'
import {
  isSameSet,
  type Assignment,
  type Assignor,
  type TopicPartitions,
} from '../modern/assignment.ts'
import { changedTargets, computeTarget, idsOf } from '../modern/target-assignment.ts'
import { topicsOfMembers, type ConsumerGroup } from './consumer-group.ts'
import { hasSameMetadata, isSameOwned, regexOf, type ConsumerMember } from './consumer-member.ts'
import {
  currentRecord,
  groupEpochRecord,
  memberRecord,
  oldMetadataTombstone,
  targetMemberRecord,
  targetRecord,
} from './consumer-records.ts'
import type { ConsumerTimers } from './consumer-timers.ts'
import { reconcile } from './reconcile.ts'
import { GroupError } from '../modern/group-error.ts'
import type { RegexResolver, TopicFilter } from './regex-resolver.ts'
import { isReconciledTo, isSameProgress } from '../modern/modern-group.ts'

const ASSIGNORS: readonly Assignor[] = [uniformAssignor, rangeAssignor]

export interface MemberUpdate {
  readonly group: ConsumerGroup
  /** The member before the request, or a new member. */
  readonly before: ConsumerMember
  /** The member with the request's changes applied. */
  readonly member: ConsumerMember
  /** Null if the request omits the owned partitions. */
  readonly owned: readonly TopicPartitions[] | null
  readonly records: CoordinatorRecord[]
  /** Absent for a classic member, which does not trigger the resolution of regexes. */
  readonly mayDescribe?: TopicFilter
}

export interface Subscribed {
  readonly groupEpoch: number
  /** If true, partitions of unsubscribed topics are revoked immediately. */
  readonly hasChanged: boolean
}

/** Turns a member's request into subscription, target assignment and current assignment records. */
export class MemberUpdater {
  readonly #context: ShardContext
  readonly #regexes: RegexResolver
  readonly #timers: ConsumerTimers

  constructor(context: ShardContext, regexes: RegexResolver, timers: ConsumerTimers) {
    this.#context = context
    this.#regexes = regexes
    this.#timers = timers
  }

  /** Records the subscription, and bumps the group epoch if it or the topic metadata changed. */
  subscribe(update: MemberUpdate, isClassic: boolean): Subscribed | GroupError {
    const { group, before, member, records } = update
    if (!hasSameMetadata(before, member)) records.push(memberRecord(group.groupId, member))
    const namesChanged = !isSameSet(before.subscribedTopicNames, member.subscribedTopicNames)
    const regex = this.#regexes.update(group, before, member, records, update.mayDescribe)
    if (regex instanceof GroupError) return regex
    const hasChanged = namesChanged || regex !== 'same'
    // An unresolved regex bumps the epoch later, when it is resolved.
    const isBumped =
      namesChanged ||
      regex === 'resolved' ||
      (isClassic ? regex !== 'same' : this.#changesAssignor(update))
    const groupEpoch =
      isBumped || group.needsRefresh ? this.#bump(update, isBumped) : group.groupEpoch
    return { groupEpoch, hasChanged }
  }

  /** Recomputes the target assignment if it is stale and due, then reconciles the member. */
  assign(
    update: MemberUpdate,
    { groupEpoch, hasChanged }: Subscribed,
  ): ConsumerMember | GroupError {
    const { group, member } = update
    const isDue = group.assignmentEpoch < groupEpoch && this.#mayAssign(group)
    if (!isDue)
      return this.reconcile(update, group.assignmentEpoch, targetOf(group, member), hasChanged)
    const target = this.#computeTarget(update, groupEpoch)
    const own = present(target.get(member.memberId), `a target for ${member.memberId}`)
    return this.reconcile(update, groupEpoch, own, hasChanged)
  }

  reconcile(
    { group, member, owned, records }: MemberUpdate,
    targetEpoch: number,
    target: Assignment,
    hasSubscriptionChanged: boolean,
  ): ConsumerMember | GroupError {
    if (!hasSubscriptionChanged && isReconciledTo(member, targetEpoch)) return member
    const subscribed = idsOf(topicsOfMembers([member], group.regexes), this.#context.topics)
    const next = reconcile(member, {
      targetEpoch,
      target,
      subscribed,
      hasSubscriptionChanged,
      owned,
      isOwned: (topicId, partition) => group.isOwned(topicId, partition),
    })
    if (next === null) {
      return new GroupError(
        ErrorCode.FENCED_MEMBER_EPOCH,
        'The consumer group member is in a unknown state. The member must abandon all its partitions and rejoin.',
      )
    }
    if (isSamePosition(member, next)) return next
    records.push(currentRecord(group.groupId, next))
    if (next.classic === null) this.#timeRevocation(group.groupId, next)
    return next
  }

  #changesAssignor({ group, before, member }: MemberUpdate): boolean {
    const { rules, consumerAssignors: names } = this.#context.config
    if (!rules.rebalancesOnAssignorChange) return false
    if (before.serverAssignor === member.serverAssignor) return false

    const current = preferredAssignor(group.members.values(), names)
    return preferredAssignor(group.membersWith(member), names) !== current
  }

  /** Only for consumer-protocol members. Classic members have join and sync timers instead. */
  #timeRevocation(groupId: string, member: ConsumerMember): void {
    if (member.state === 'unrevoked') this.#timers.expectRevocation(groupId, member)
    else this.#timers.cancel(groupId, member.memberId, 'rebalance')
  }

  /** Refreshes the metadata hash. Returns the group epoch, bumped if forced or the hash changed. */
  #bump({ group, member, records }: MemberUpdate, mustBump: boolean): number {
    const topics = topicsOfMembers(group.membersWith(member), group.regexes)
    const hash = this.#context.hashes.groupHash(topics)
    const isBumped = mustBump || hash !== group.metadataHash
    const groupEpoch = group.groupEpoch + (isBumped ? 1 : 0)
    if (isBumped) records.push(groupEpochRecord(group.groupId, groupEpoch, hash))
    group.refreshed(groupEpoch)
    if (group.hasOldMetadataRecord) records.push(oldMetadataTombstone(group.groupId))
    return groupEpoch
  }

  #mayAssign(group: ConsumerGroup): boolean {
    const { settingOf, clock } = this.#context
    const intervalMs = settingOf(group.groupId, 'consumer.assignment.interval.ms')
    return group.isAssignmentDue(clock.wallMs(), intervalMs)
  }

  #computeTarget(
    { group, member, records }: MemberUpdate,
    groupEpoch: number,
  ): ReadonlyMap<string, Assignment> {
    const { topics, clock, config } = this.#context
    const members = [...group.membersWith(member)]
    const assignor = preferredAssignor(members, config.consumerAssignors)
    const target = computeTarget(
      assignor,
      members.map((each) => ({
        memberId: each.memberId,
        instanceId: each.instanceId,
        rackId: each.rackId,
        topicNames:
          regexOf(each) === null
            ? each.subscribedTopicNames
            : topicsOfMembers([each], group.regexes),
        assignment: targetOf(group, each),
      })),
      topics,
    )
    for (const [memberId, assignment] of changedTargets(group.target, target)) {
      records.push(targetMemberRecord(group.groupId, memberId, assignment))
    }
    records.push(targetRecord(group.groupId, groupEpoch, clock.wallMs()))
    return target
  }
}

/** A static member that rejoins under a new ID inherits the old ID's target assignment. */
function targetOf(group: ConsumerGroup, member: ConsumerMember): Assignment {
  const known = group.staticMember(member.instanceId)?.memberId
  return group.targetOf(known ?? member.memberId)
}

/** The assignor that most members request (`uniform` on a tie), or else the first of `names`. */
export function preferredAssignor(
  members: Iterable<ConsumerMember>,
  names: readonly string[],
): Assignor {
  const votes = new Map<string, number>()
  for (const { serverAssignor } of members) {
    if (serverAssignor !== null) votes.set(serverAssignor, (votes.get(serverAssignor) ?? 0) + 1)
  }
  const ranked = ASSIGNORS.filter(({ name }) => votes.has(name)).sort(
    (a, b) => (votes.get(b.name) ?? 0) - (votes.get(a.name) ?? 0),
  )
  const fallback = ASSIGNORS.find(({ name }) => name === names[0])
  return ranked[0] ?? fallback ?? uniformAssignor
}

function isSamePosition(a: ConsumerMember, b: ConsumerMember): boolean {
  return (
    isSameProgress(a, b) &&
    isSameOwned(a.assigned, b.assigned) &&
    isSameOwned(a.revoking, b.revoking)
  )
}

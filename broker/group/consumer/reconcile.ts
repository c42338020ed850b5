import type { Uuid } from '../../../src/base/uuid.ts'
import type { Assignment, TopicPartitions } from '../modern/assignment.ts'
import { type ConsumerMember, type OwnedPartitions } from './consumer-member.ts'

export interface Reconciliation {
  readonly targetEpoch: number
  readonly target: Assignment
  /** IDs of the topics that the member subscribes to. */
  readonly subscribed: ReadonlySet<Uuid>
  /** If true, partitions of unsubscribed topics are revoked immediately. */
  readonly hasSubscriptionChanged: boolean
  /** The partitions that the member reports owning; null if the request omits them. */
  readonly owned: readonly TopicPartitions[] | null
  /** True if any member owns the partition or is still revoking it. */
  isOwned(topicId: Uuid, partition: number): boolean
}

/**
 * Moves a member one step towards its target assignment, like Kafka's CurrentAssignmentBuilder.
 *
 *      stable, unreleased -> unrevoked    keeps its epoch until it has revoked partitions
 *      unrevoked -> stable, unreleased    advances to the target epoch
 *      unreleased                         waits for partitions that other members still own
 *
 * Returns null if a member in an unknown state must rejoin without partitions.
 */
export function reconcile(member: ConsumerMember, to: Reconciliation): ConsumerMember | null {
  switch (member.state) {
    case 'stable':
      if (member.memberEpoch !== to.targetEpoch) return nextStep(member, member.memberEpoch, to)
      return to.hasSubscriptionChanged ? withoutUnsubscribed(member, to) : member
    case 'unrevoked':
      if (!ownsAnyOf(member.revoking, to.owned)) return nextStep(member, member.memberEpoch, to)
      return to.hasSubscriptionChanged ? withoutUnsubscribed(member, to) : member
    case 'unreleased':
      return nextStep(member, member.memberEpoch, to)
    case 'unknown':
      if (to.owned === null || to.owned.length > 0) return null
      return nextStep(member, to.targetEpoch, to)
  }
}

/** Revokes the partitions outside the target. If there are none, assigns the free ones in it. */
function nextStep(
  member: ConsumerMember,
  currentEpoch: number,
  to: Reconciliation,
): ConsumerMember {
  const kept = new Map<Uuid, Map<number, number>>()
  const revoking = new Map<Uuid, ReadonlyMap<number, number>>()
  const free: [Uuid, number][] = []
  let isWaiting = false
  for (const topicId of new Set([...to.target.keys(), ...member.assigned.keys()])) {
    const own = member.assigned.get(topicId) ?? new Map<number, number>()
    const wanted = to.subscribed.has(topicId) ? to.target.get(topicId) : undefined
    const staying = new Map([...own].filter(([partition]) => wanted?.has(partition) === true))
    const leaving = new Map([...own].filter(([partition]) => !staying.has(partition)))
    if (staying.size > 0) kept.set(topicId, staying)
    if (leaving.size > 0) revoking.set(topicId, leaving)
    for (const partition of wanted ?? []) {
      if (staying.has(partition)) continue
      // A partition that this member has just revoked is free for it.
      const isOwn = member.revoking.get(topicId)?.has(partition) === true
      if (to.isOwned(topicId, partition) && !isOwn) isWaiting = true
      else free.push([topicId, partition])
    }
  }
  if (revoking.size > 0 && ownsAnyOf(revoking, to.owned)) {
    return { ...atEpoch(member, currentEpoch), state: 'unrevoked', assigned: kept, revoking }
  }
  for (const [topicId, partition] of free) {
    const partitions = kept.get(topicId) ?? new Map<number, number>()
    kept.set(topicId, partitions.set(partition, to.targetEpoch))
  }
  return {
    ...atEpoch(member, to.targetEpoch),
    state: isWaiting ? 'unreleased' : 'stable',
    assigned: kept,
    revoking: new Map(),
  }
}

/** Revokes the partitions of unsubscribed topics, regardless of the target. */
function withoutUnsubscribed(member: ConsumerMember, to: Reconciliation): ConsumerMember {
  const unwanted = [...member.assigned].filter(([topicId]) => !to.subscribed.has(topicId))
  if (unwanted.length === 0) return member
  const assigned = new Map(member.assigned)
  const revoking = new Map(member.revoking)
  for (const [topicId, partitions] of unwanted) {
    assigned.delete(topicId)
    revoking.set(topicId, new Map([...(revoking.get(topicId) ?? []), ...partitions]))
  }
  const next = { ...atEpoch(member, member.memberEpoch), assigned }
  return ownsAnyOf(revoking, to.owned) ? { ...next, state: 'unrevoked', revoking } : next
}

/** Keeps the previous epoch, because the response with the new one may be lost. */
function atEpoch(member: ConsumerMember, memberEpoch: number): ConsumerMember {
  return { ...member, memberEpoch, previousMemberEpoch: member.memberEpoch }
}

/** A member that omits its owned partitions is assumed to own them all. */
function ownsAnyOf(partitions: OwnedPartitions, owned: readonly TopicPartitions[] | null): boolean {
  if (owned === null) return true
  return owned.some((topic) => {
    const candidates = partitions.get(topic.topicId)
    return topic.partitions.some((partition) => candidates?.has(partition) === true)
  })
}

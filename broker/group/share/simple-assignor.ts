import type { Uuid } from '../../../src/base/uuid.ts'
import type { Assignment, Assignor, ModernAssignorMember, GroupSpec } from '../modern/assignment.ts'

interface TopicPartition {
  readonly topicId: Uuid
  readonly partition: number
}

type Shares = Map<string, Map<Uuid, Set<number>>>

/**
 * The share group assignor. Each partition gets enough members to keep every member busy, and
 * members keep their partitions where the balance allows. With heterogeneous subscriptions, each
 * topic is assigned separately.
 */
export const SIMPLE_ASSIGNOR: Assignor = {
  name: 'simple',
  assign(spec): ReadonlyMap<string, Assignment> {
    const shares: Shares = new Map()
    const topicIds = new Set(spec.members.flatMap((member) => [...member.topicIds]))
    if (spec.isHomogeneous) {
      const partitions = [...topicIds].flatMap((topicId) => assignable(spec, topicId))
      distribute(spec.members, partitions, shares)
      return shares
    }
    for (const topicId of topicIds) {
      const members = spec.members.filter((member) => member.topicIds.has(topicId))
      distribute(members, assignable(spec, topicId), shares)
    }
    return shares
  },
}

function assignable(spec: GroupSpec, topicId: Uuid): TopicPartition[] {
  return Array.from({ length: spec.partitionCount(topicId) }, (_, partition) => ({
    topicId,
    partition,
  })).filter(({ partition }) => spec.isAssignable(topicId, partition))
}

function distribute(
  members: readonly ModernAssignorMember[],
  partitions: readonly TopicPartition[],
  shares: Shares,
): void {
  if (members.length === 0 || partitions.length === 0) return
  const holdersEach = Math.ceil(members.length / partitions.length)
  const perMember = (holdersEach * partitions.length) / members.length
  const capacity = new Map(
    members.map(({ memberId }, index) => [
      memberId,
      Math.ceil(perMember * (index + 1)) - Math.ceil(perMember * index),
    ]),
  )
  const holders = partitions.map(() => new Set<string>())
  const assignTo = (memberId: string, index: number): void => {
    const { topicId, partition } = partitions[index] ?? { topicId: '', partition: -1 }
    holders[index]?.add(memberId)
    capacity.set(memberId, (capacity.get(memberId) ?? 0) - 1)
    const share = shares.get(memberId) ?? new Map<Uuid, Set<number>>()
    shares.set(memberId, share)
    const ofTopic = share.get(topicId) ?? new Set()
    share.set(topicId, ofTopic.add(partition))
  }
  for (const { memberId, assignment } of members) {
    for (const [index, { topicId, partition }] of partitions.entries()) {
      const isHeld = assignment.get(topicId)?.has(partition) === true
      const isFair = (capacity.get(memberId) ?? 0) > 0 && (holders[index]?.size ?? 0) < holdersEach
      if (isHeld && isFair) assignTo(memberId, index)
    }
  }
  let next = 0
  for (const [index, held] of holders.entries()) {
    for (let tried = 0; tried < members.length && held.size < holdersEach; tried += 1) {
      const memberId = members[next]?.memberId ?? ''
      next = (next + 1) % members.length
      if (held.has(memberId) || (capacity.get(memberId) ?? 0) <= 0) continue
      assignTo(memberId, index)
      tried = -1
    }
  }
}

import type { Uuid } from '../../../src/base/uuid.ts'
import type { Assignment, Assignor, ModernAssignorMember, GroupSpec } from '../modern/assignment.ts'

/** The progress of one topic's assignment. */
interface TopicRanges {
  readonly partitionCount: number
  /** Partitions that every subscriber gets; the first `extra` ones get one more. */
  readonly quota: number
  extra: number
  next: number
}

/**
 * The `range` assignor. Each topic is split into one range per subscriber, ordered by instance ID
 * and member ID, so topics with equal partition counts are co-partitioned.
 */
export const rangeAssignor: Assignor = {
  name: 'range',
  assign(spec) {
    const members = spec.members.toSorted(compareMembers)
    const rangesByTopic = planRanges(spec)
    return new Map(members.map((member) => [member.memberId, assignRanges(member, rangesByTopic)]))
  },
}

function planRanges(spec: GroupSpec): ReadonlyMap<Uuid, TopicRanges> {
  const subscribers = new Map<Uuid, number>()
  for (const { topicIds } of spec.members) {
    for (const topicId of topicIds) subscribers.set(topicId, (subscribers.get(topicId) ?? 0) + 1)
  }
  const rangesByTopic = [...subscribers].map(([topicId, count]) => {
    const total = spec.partitionCount(topicId)
    const ranges = { partitionCount: total, quota: Math.floor(total / count), extra: total % count }
    return [topicId, { ...ranges, next: 0 }] as const
  })
  return new Map(rangesByTopic)
}

function assignRanges(
  { topicIds }: ModernAssignorMember,
  rangesByTopic: ReadonlyMap<Uuid, TopicRanges>,
): Assignment {
  const assignment = new Map<Uuid, Set<number>>()
  for (const topicId of topicIds) {
    const ranges = rangesByTopic.get(topicId)
    if (ranges === undefined) continue
    const start = ranges.next
    ranges.next = Math.min(start + ranges.quota + (ranges.extra > 0 ? 1 : 0), ranges.partitionCount)
    if (ranges.extra > 0) ranges.extra -= 1
    const count = ranges.next - start
    const range = Array.from({ length: count }, (_, index) => start + index)
    if (count > 0) assignment.set(topicId, new Set(range))
  }
  return assignment
}

/** Static members come first. */
function compareMembers(a: ModernAssignorMember, b: ModernAssignorMember): number {
  if (a.instanceId !== null && b.instanceId !== null) return compare(a.instanceId, b.instanceId)
  if (a.instanceId !== null) return -1
  return b.instanceId === null ? compare(a.memberId, b.memberId) : 1
}

function compare(a: string, b: string): number {
  return a < b ? -1 : Number(a > b)
}

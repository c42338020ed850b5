import type { Uuid } from '../../../src/base/uuid.ts'
import type { Assignment } from '../modern/assignment.ts'
import type { Assignor, AssignorMember, GroupSpec } from '../modern/assignor.ts'

/** The progress of one topic's assignment. */
interface Deal {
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
    const deals = dealsOf(spec)
    return new Map(members.map((member) => [member.memberId, assignRanges(member, deals)]))
  },
}

function dealsOf(spec: GroupSpec): ReadonlyMap<Uuid, Deal> {
  const subscribers = new Map<Uuid, number>()
  for (const { topicIds } of spec.members) {
    for (const topicId of topicIds) subscribers.set(topicId, (subscribers.get(topicId) ?? 0) + 1)
  }
  const deals = [...subscribers].map(([topicId, count]) => {
    const total = spec.partitionCount(topicId)
    const deal = { partitionCount: total, quota: Math.floor(total / count), extra: total % count }
    return [topicId, { ...deal, next: 0 }] as const
  })
  return new Map(deals)
}

function assignRanges({ topicIds }: AssignorMember, deals: ReadonlyMap<Uuid, Deal>): Assignment {
  const assignment = new Map<Uuid, Set<number>>()
  for (const topicId of topicIds) {
    const deal = deals.get(topicId)
    if (deal === undefined) continue
    const start = deal.next
    deal.next = Math.min(start + deal.quota + (deal.extra > 0 ? 1 : 0), deal.partitionCount)
    if (deal.extra > 0) deal.extra -= 1
    const count = deal.next - start
    const range = Array.from({ length: count }, (_, index) => start + index)
    if (count > 0) assignment.set(topicId, new Set(range))
  }
  return assignment
}

/** Static members come first. */
function compareMembers(a: AssignorMember, b: AssignorMember): number {
  if (a.instanceId !== null && b.instanceId !== null) return compare(a.instanceId, b.instanceId)
  if (a.instanceId !== null) return -1
  return b.instanceId === null ? compare(a.memberId, b.memberId) : 1
}

function compare(a: string, b: string): number {
  return a < b ? -1 : Number(a > b)
}

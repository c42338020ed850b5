import type { Uuid } from '../../../src/base/uuid.ts'
import type { Assignment, Assignor, ModernAssignorMember, GroupSpec } from '../modern/assignment.ts'
import { assignHeterogeneous } from './heterogeneous-assignment.ts'

/**
 * The `uniform` assignor. It balances partition counts and moves as few partitions as possible,
 * without co-partitioning.
 */
export const uniformAssignor: Assignor = {
  name: 'uniform',
  assign: (spec) => (spec.isHomogeneous ? assignHomogeneous(spec) : assignHeterogeneous(spec)),
}

interface MemberQuota {
  readonly member: ModernAssignorMember
  readonly assignment: Map<Uuid, Set<number>>
  /** The number of partitions that the member still needs. */
  missing: number
}

/** Gives every member the quota, and the remainder to as many members, one partition each. */
function assignHomogeneous(spec: GroupSpec): ReadonlyMap<string, Assignment> {
  const { members } = spec
  const topicIds = members[0]?.topicIds ?? new Set<Uuid>()
  const unassigned = unassignedOf(spec, topicIds)
  let total = 0
  for (const topicId of topicIds) total += spec.partitionCount(topicId)
  const quota = Math.floor(total / members.length)
  let extra = total % members.length
  const quotas = members.map((member, index): MemberQuota => {
    const most = quota + (extra > 0 ? 1 : 0)
    const assignment = keptOf(member, topicIds, most, unassigned)
    let missing = most - sizeOf(assignment)
    // A member that does not already own an extra partition passes it to a later member, unless
    // every remaining member must take one.
    const skipsExtra = extra > 0 && missing > 0 && members.length - index > extra
    if (skipsExtra) missing -= 1
    else if (extra > 0) extra -= 1
    return { member, assignment, missing }
  })
  let next = 0
  for (const { assignment, missing } of quotas) {
    for (const [topicId, partition] of unassigned.slice(next, next + missing)) {
      assignment.set(topicId, (assignment.get(topicId) ?? new Set<number>()).add(partition))
    }
    next += missing
  }
  return new Map(quotas.map(({ member, assignment }) => [member.memberId, assignment]))
}

function unassignedOf(spec: GroupSpec, topicIds: ReadonlySet<Uuid>): [Uuid, number][] {
  const taken = new Map<Uuid, Set<number>>([...topicIds].map((topicId) => [topicId, new Set()]))
  for (const { assignment } of spec.members) {
    for (const [topicId, partitions] of assignment) {
      for (const partition of partitions) taken.get(topicId)?.add(partition)
    }
  }
  return [...taken].flatMap(([topicId, partitions]) =>
    Array.from({ length: spec.partitionCount(topicId) }, (_, partition) => partition)
      .filter((partition) => !partitions.has(partition))
      .map((partition): [Uuid, number] => [topicId, partition]),
  )
}

/** Returns the partitions that a member keeps, and adds those beyond `most` to `unassigned`. */
function keptOf(
  { assignment }: ModernAssignorMember,
  topicIds: ReadonlySet<Uuid>,
  most: number,
  unassigned: [Uuid, number][],
): Map<Uuid, Set<number>> {
  const kept = new Map<Uuid, Set<number>>()
  let left = most
  for (const [topicId, partitions] of assignment) {
    if (!topicIds.has(topicId)) continue
    const staying = [...partitions].slice(0, left)
    for (const partition of [...partitions].slice(left)) unassigned.push([topicId, partition])
    left -= staying.length
    if (staying.length > 0) kept.set(topicId, new Set(staying))
  }
  return kept
}

function sizeOf(assignment: Assignment): number {
  let size = 0
  for (const partitions of assignment.values()) size += partitions.size
  return size
}

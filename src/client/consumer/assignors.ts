import { present } from '../../base/assert.ts'
import { ConfigError } from '../../base/errors.ts'
import type { TopicPartition } from '../../base/topic-partition.ts'

export interface AssignorMember {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly topics: readonly string[]
}

export type Assignment = ReadonlyMap<string, readonly TopicPartition[]>

/** A client-side assignor. Every member appears in the result, even with no partitions. */
export interface Assignor {
  /** The protocol name in JoinGroup. */
  readonly name: string
  /** Ignores topics that are missing from `partitionCounts`. */
  assign(
    partitionCounts: ReadonlyMap<string, number>,
    members: readonly AssignorMember[],
  ): Assignment
}

/** Java's RangeAssignor, without rack awareness. */
export const rangeAssignor: Assignor = {
  name: 'range',
  assign(partitionCounts, members) {
    const result = emptyAssignment(members)
    for (const topic of topicsOf(members)) {
      const count = partitionCounts.get(topic) ?? 0
      const subscribers = sortMembers(members.filter((member) => member.topics.includes(topic)))
      const each = Math.floor(count / subscribers.length)
      const extra = count % subscribers.length
      let next = 0
      for (const [index, subscriber] of subscribers.entries()) {
        const share = each + (index < extra ? 1 : 0)
        const own = present(result.get(subscriber.memberId), subscriber.memberId)
        for (const end = next + share; next < end; next += 1) own.push({ topic, partition: next })
      }
    }
    return result
  },
}

/** Java's RoundRobinAssignor. */
export const roundRobinAssignor: Assignor = {
  name: 'roundrobin',
  assign(partitionCounts, members) {
    const result = emptyAssignment(members)
    const sorted = sortMembers(members)
    let turn = 0
    for (const topic of topicsOf(members)) {
      for (let partition = 0; partition < (partitionCounts.get(topic) ?? 0); partition += 1) {
        let subscriber = present(sorted[turn % sorted.length], 'a member')
        while (!subscriber.topics.includes(topic)) {
          turn += 1
          subscriber = present(sorted[turn % sorted.length], 'a member')
        }
        present(result.get(subscriber.memberId), subscriber.memberId).push({ topic, partition })
        turn += 1
      }
    }
    return result
  },
}

const BY_NAME: Readonly<Record<string, Assignor>> = {
  range: rangeAssignor,
  roundrobin: roundRobinAssignor,
  RangeAssignor: rangeAssignor,
  RoundRobinAssignor: roundRobinAssignor,
}

/**
 * Resolves `partition.assignment.strategy` by Java class name or short name. Skips unsupported
 * assignors, and throws `ConfigError` if none remains.
 */
export function assignorsOf(names: readonly string[]): readonly Assignor[] {
  const found = names
    .map((name) => BY_NAME[name.replace('org.apache.kafka.clients.consumer.', '')])
    .filter((assignor) => assignor !== undefined)
  if (found.length > 0) return [...new Set(found)]
  throw new ConfigError(
    `partition.assignment.strategy is ${names.join(', ')}, expected range or roundrobin`,
  )
}

function emptyAssignment(members: readonly AssignorMember[]): Map<string, TopicPartition[]> {
  return new Map(members.map((member) => [member.memberId, []]))
}

function topicsOf(members: readonly AssignorMember[]): readonly string[] {
  return [...new Set(members.flatMap((member) => member.topics))].sort()
}

/** Sorts static members first, by instance ID, and the others by member ID, as in Java. */
function sortMembers(members: readonly AssignorMember[]): readonly AssignorMember[] {
  return [...members].sort((a, b) => {
    if (a.groupInstanceId !== null && b.groupInstanceId !== null) {
      return compare(a.groupInstanceId, b.groupInstanceId)
    }
    if (a.groupInstanceId !== null) return -1
    if (b.groupInstanceId !== null) return 1
    return compare(a.memberId, b.memberId)
  })
}

function compare(a: string, b: string): number {
  if (a === b) return 0
  return a < b ? -1 : 1
}

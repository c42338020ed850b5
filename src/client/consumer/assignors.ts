import { present } from '../../base/assert.ts'
import { ConfigError } from '../../base/errors.ts'
import { topicPartitionKey, type TopicPartition } from '../../base/topic-partition.ts'

export interface AssignorMember {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly topics: readonly string[]
  /** The partitions that a cooperative member still owns from `generation`. */
  readonly ownedPartitions?: readonly TopicPartition[]
  readonly generation?: number
}

export type AssignmentByMember = ReadonlyMap<string, readonly TopicPartition[]>

/** A client-side assignor. Every member appears in the result, even with no partitions. */
export interface Assignor {
  /** The protocol name in JoinGroup. */
  readonly name: string
  /** Whether members keep their partitions while they rejoin (KIP-429). */
  readonly isCooperative?: true
  /** Ignores topics that are missing from `partitionCounts`. */
  assign(
    partitionCounts: ReadonlyMap<string, number>,
    members: readonly AssignorMember[],
  ): AssignmentByMember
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

/**
 * Balances the partitions and leaves them with their owners where possible. A partition that moves
 * stays unassigned for one rebalance, so that its owner can revoke it first. This is the contract of
 * Java's CooperativeStickyAssignor (KIP-429), which may choose other partitions to move.
 */
export const cooperativeStickyAssignor: Assignor = {
  name: 'cooperative-sticky',
  isCooperative: true,
  assign(partitionCounts, members) {
    const owners = ownersOf(members)
    const shares = sortMembers(members).map((member): Share => ({ member, partitions: [] }))
    const unowned: TopicPartition[] = []
    for (const topic of topicsOf(members)) {
      for (let partition = 0; partition < (partitionCounts.get(topic) ?? 0); partition += 1) {
        const owner = owners.get(topicPartitionKey(topic, partition))
        const share = shares.find(({ member }) => member === owner && member.topics.includes(topic))
        const list = share?.partitions ?? unowned
        list.push({ topic, partition })
      }
    }
    for (const each of unowned) smallestShare(shares, each.topic).partitions.push(each)
    while (moveOnePartition(shares));
    return new Map(
      shares.map(({ member, partitions }) => [
        member.memberId,
        partitions.filter(
          ({ topic, partition }) =>
            (owners.get(topicPartitionKey(topic, partition)) ?? member) === member,
        ),
      ]),
    )
  },
}

interface Share {
  readonly member: AssignorMember
  readonly partitions: TopicPartition[]
}

/** If two members claim a partition, the newer generation wins. In a tie, neither owns it. */
function ownersOf(members: readonly AssignorMember[]): ReadonlyMap<string, AssignorMember> {
  const owners = new Map<string, AssignorMember>()
  const generations = new Map<string, number>()
  for (const member of members) {
    const { ownedPartitions = [], generation = -1 } = member
    for (const { topic, partition } of ownedPartitions) {
      const key = topicPartitionKey(topic, partition)
      const newest = generations.get(key) ?? -Infinity
      if (generation > newest) owners.set(key, member)
      else if (generation === newest) owners.delete(key)
      generations.set(key, Math.max(generation, newest))
    }
  }
  return owners
}

function smallestShare(shares: readonly Share[], topic: string): Share {
  return shares
    .filter(({ member }) => member.topics.includes(topic))
    .reduce((a, b) => (b.partitions.length < a.partitions.length ? b : a))
}

/** Takes from the largest share that has a partition to spare. Returns false if there is none. */
function moveOnePartition(shares: readonly Share[]): boolean {
  const largestFirst = shares.toSorted((a, b) => b.partitions.length - a.partitions.length)
  for (const { partitions } of largestFirst) {
    for (let index = partitions.length - 1; index >= 0; index -= 1) {
      const target = smallestShare(shares, present(partitions[index], 'a partition').topic)
      if (target.partitions.length + 1 >= partitions.length) continue
      target.partitions.push(...partitions.splice(index, 1))
      return true
    }
  }
  return false
}

const BY_NAME: Readonly<Record<string, Assignor>> = {
  range: rangeAssignor,
  roundrobin: roundRobinAssignor,
  'cooperative-sticky': cooperativeStickyAssignor,
  RangeAssignor: rangeAssignor,
  RoundRobinAssignor: roundRobinAssignor,
  CooperativeStickyAssignor: cooperativeStickyAssignor,
}

/**
 * Resolves `partition.assignment.strategy` by Java class name or short name. Skips unsupported
 * assignors, and throws `ConfigError` if none remains. A list with an eager assignor, such as the
 * default, yields only its eager assignors.
 */
export function assignorsOf(names: readonly string[]): readonly Assignor[] {
  const found = names
    .map((name) => BY_NAME[name.replace('org.apache.kafka.clients.consumer.', '')])
    .filter((assignor) => assignor !== undefined)
  const eager = found.filter(({ isCooperative }) => isCooperative !== true)
  if (found.length > 0) return [...new Set(eager.length > 0 ? eager : found)]
  throw new ConfigError(
    `partition.assignment.strategy is ${names.join(', ')}, expected range, roundrobin or cooperative-sticky`,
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

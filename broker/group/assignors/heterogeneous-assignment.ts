import type { Uuid } from '../../../src/base/uuid.ts'
import type { Assignment, GroupSpec } from '../modern/assignment.ts'

/** Overlapping subscriptions can converge slowly. Each round roughly halves the imbalance. */
const MAX_ROUNDS = 16

interface Load {
  readonly memberId: string
  readonly assignment: Map<Uuid, Set<number>>
  count: number
}

interface Topic {
  readonly id: Uuid
  readonly partitionCount: number
  readonly subscribers: readonly Load[]
}

/**
 * The `uniform` assignor for heterogeneous subscriptions. Members keep their partitions, unassigned
 * partitions go to the least loaded subscriber, and then each topic's partitions move from the most
 * to the least loaded subscribers until the balance stops improving.
 */
export function assignHeterogeneous(spec: GroupSpec): ReadonlyMap<string, Assignment> {
  const loads = spec.members.map(({ memberId, topicIds, assignment }): Load => {
    const kept = [...assignment].filter(([topicId]) => topicIds.has(topicId))
    const count = kept.reduce((sum, [, partitions]) => sum + partitions.size, 0)
    return { memberId, assignment: new Map(kept.map(([id, set]) => [id, new Set(set)])), count }
  })
  const topics = topicsOf(spec, loads)
  for (const topic of topics) {
    const taken = new Set(
      topic.subscribers.flatMap((load) => [...(load.assignment.get(topic.id) ?? [])]),
    )
    for (let partition = 0; partition < topic.partitionCount; partition += 1) {
      if (!taken.has(partition)) assignPartition(leastLoaded(topic), topic.id, partition)
    }
  }
  balance(topics)
  return new Map(loads.map(({ memberId, assignment }) => [memberId, assignment]))
}

/** Sorts topics by partitions per subscriber, descending, so the hardest to place come first. */
function topicsOf(spec: GroupSpec, loads: readonly Load[]): readonly Topic[] {
  const subscribers = new Map<Uuid, Load[]>()
  for (const [index, { topicIds }] of spec.members.entries()) {
    const load = loads[index]
    for (const topicId of topicIds) {
      if (load !== undefined) subscribers.set(topicId, [...(subscribers.get(topicId) ?? []), load])
    }
  }
  const topics = [...subscribers].map(([id, own]) => ({
    id,
    partitionCount: spec.partitionCount(id),
    subscribers: own,
  }))
  const weight = (topic: Topic): number => topic.partitionCount / topic.subscribers.length
  return topics.sort(
    (a, b) =>
      weight(b) - weight(a) ||
      a.subscribers.length - b.subscribers.length ||
      (a.id < b.id ? -1 : 1),
  )
}

function balance(topics: readonly Topic[]): void {
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    const moved = topics.map(balanceTopic)
    if (!moved.includes(true)) return
  }
}

/** Moves partitions of one topic between its subscribers; true when any moved. */
function balanceTopic(topic: Topic): boolean {
  let hasMoved = false
  for (let left = topic.partitionCount; left > 0; left -= 1) {
    const source = mostLoadedOwner(topic)
    const destination = leastLoaded(topic)
    if (source === null || source.count - destination.count < 2) return hasMoved
    const partitions = source.assignment.get(topic.id) ?? new Set<number>()
    const partition = Math.max(...partitions)
    partitions.delete(partition)
    if (partitions.size === 0) source.assignment.delete(topic.id)
    source.count -= 1
    assignPartition(destination, topic.id, partition)
    hasMoved = true
  }
  return hasMoved
}

function assignPartition(load: Load, topicId: Uuid, partition: number): void {
  const partitions = load.assignment.get(topicId) ?? new Set<number>()
  load.assignment.set(topicId, partitions.add(partition))
  load.count += 1
}

/** Ties go to the first subscriber. */
function leastLoaded({ subscribers }: Topic): Load {
  return subscribers.reduce((least, load) => (load.count < least.count ? load : least))
}

/** The most loaded subscriber that owns a partition of this topic. Ties go to the last. */
function mostLoadedOwner({ id, subscribers }: Topic): Load | null {
  let most: Load | null = null
  for (const load of subscribers) {
    if (load.assignment.has(id) && load.count >= (most?.count ?? 0)) most = load
  }
  return most
}

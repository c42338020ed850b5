import { TopologyError } from '../api/errors.ts'
import { matchesTopic, type SourceNode } from '../topology/topology-graph.ts'
import type { Subtopology, TopologyPlan } from '../topology/topology-plan.ts'

/** The partition counts that a topology needs, given those of its source topics. */
export interface TopicLayout {
  /** The source and repartition topics of each sub-topology, with their partition counts. */
  readonly inputs: ReadonlyMap<Subtopology, ReadonlyMap<string, number>>
  /** Omits the topics that depend only on a pattern without matches. */
  readonly internalTopics: ReadonlyMap<string, number>
}

/** The topics that the topology reads by name, and that the user must create. */
export function namedSourceTopics(plan: TopologyPlan): readonly string[] {
  return allSources(plan)
    .flatMap(({ topics }) => topics)
    .filter((topic) => !plan.repartitionTopics.has(topic))
}

export function internalTopicNames(plan: TopologyPlan): readonly string[] {
  return [...plan.repartitionTopics.keys(), ...plan.subtopologies.flatMap(changelogTopics)]
}

export function hasPatternSource(plan: TopologyPlan): boolean {
  return allSources(plan).some(({ pattern }) => pattern !== null)
}

/** The candidates that a pattern source reads. A pattern never matches the topology's own topics. */
export function matchPatterns(
  plan: TopologyPlan,
  candidates: Iterable<string>,
): ReadonlyMap<string, SourceNode> {
  const patterns = allSources(plan).filter(({ pattern }) => pattern !== null)
  const own = new Set([...namedSourceTopics(plan), ...internalTopicNames(plan)])
  const matches = new Map<string, SourceNode>()
  for (const topic of candidates) {
    if (own.has(topic)) continue
    const [source, other] = patterns.filter((each) => matchesTopic(each, topic))
    if (source === undefined) continue
    if (other !== undefined) {
      throw new TopologyError(
        `Topic "${topic}" matches the patterns of both "${source.name}" and "${other.name}"; a topic can have only one source`,
      )
    }
    matches.set(topic, source)
  }
  return matches
}

/** `existing` has the partition counts of the cluster's topics. Throws `TopologyError`. */
export function layOutTopics(
  plan: TopologyPlan,
  existing: ReadonlyMap<string, number>,
): TopicLayout {
  const matches = [...matchPatterns(plan, existing.keys())]
  const topicsOf = (sources: readonly SourceNode[]): readonly string[] => [
    ...sources.flatMap(({ topics }) => topics),
    ...matches.filter(([, source]) => sources.includes(source)).map(([topic]) => topic),
  ]
  const counts = new Map(existing)
  for (const [topic, fixed] of plan.repartitionTopics) counts.set(topic, fixed ?? 0)
  const countOf = (topic: string): number => counts.get(topic) ?? 0
  const taskCount = ({ sources }: Subtopology): number =>
    Math.max(0, ...topicsOf(sources).map(countOf))
  const isFlexible = (topic: string): boolean => plan.repartitionTopics.get(topic) === null

  // A repartition topic gets as many partitions as its widest writer has tasks.
  for (let isChanged = true; isChanged;) {
    isChanged = false
    for (const writer of plan.subtopologies) {
      for (const topic of writer.sinkTopics.filter(isFlexible)) {
        isChanged ||= taskCount(writer) > countOf(topic)
        counts.set(topic, Math.max(countOf(topic), taskCount(writer)))
      }
    }
  }
  for (const group of mergeOverlapping(plan.copartitionGroups.map(topicsOf))) {
    const fixed = group.filter((topic) => !isFlexible(topic))
    checkCopartitioned(fixed, countOf)
    const count = Math.max(0, ...(fixed.length > 0 ? fixed : group).map(countOf))
    for (const topic of group) counts.set(topic, count)
  }

  const internal = [
    ...[...plan.repartitionTopics.keys()].map((topic) => [topic, countOf(topic)] as const),
    ...plan.subtopologies.flatMap((part) =>
      changelogTopics(part).map((topic) => [topic, taskCount(part)] as const),
    ),
  ]
  const inputsOf = ({ sources }: Subtopology): ReadonlyMap<string, number> =>
    new Map(topicsOf(sources).map((topic) => [topic, countOf(topic)]))
  return {
    inputs: new Map(plan.subtopologies.map((part) => [part, inputsOf(part)])),
    internalTopics: new Map(internal.filter(([, count]) => count > 0)),
  }
}

function checkCopartitioned(topics: readonly string[], countOf: (topic: string) => number): void {
  if (new Set(topics.map(countOf)).size <= 1) return
  const counts = topics
    .toSorted()
    .map((topic) => `"${topic}" has ${describePartitionCount(countOf(topic))}`)
  throw new TopologyError(
    `Joined topics must be co-partitioned, but ${counts.join(' and ')}; ` +
      'give them the same number of partitions, or call repartition() on a stream before the join',
  )
}

export function describePartitionCount(count: number): string {
  return count === 1 ? '1 partition' : `${count} partitions`
}

/** A topic in two joins ties the partition counts of both together. */
function mergeOverlapping(groups: readonly (readonly string[])[]): readonly (readonly string[])[] {
  let merged: (readonly string[])[] = []
  for (const group of groups) {
    const overlapping = merged.filter((each) => each.some((topic) => group.includes(topic)))
    merged = merged.filter((each) => !overlapping.includes(each))
    merged.push([...new Set([...overlapping.flat(), ...group])])
  }
  return merged
}

function changelogTopics({ stores }: Subtopology): readonly string[] {
  return stores.filter(({ isLogged }) => isLogged).map(({ changelogTopic }) => changelogTopic)
}

function allSources({ subtopologies, global }: TopologyPlan): readonly SourceNode[] {
  return [...subtopologies.flatMap(({ sources }) => sources), ...(global?.sources ?? [])]
}

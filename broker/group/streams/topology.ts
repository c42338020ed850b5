import type {
  StreamsGroupTopologyValue,
  StreamsGroupTopologyValueTopicInfo,
  Subtopology as SubtopologyValue,
} from '../../../src/wire/records/group-coordinator.ts'

/** The topics of an application's subtopologies. Requests and records have the same structure. */
export type Topology = StreamsGroupTopologyValue
export type Subtopology = SubtopologyValue
/** A repartition or changelog topic. A partition count or replication factor of 0 is undefined. */
export type TopologyTopic = StreamsGroupTopologyValueTopicInfo

/** The topics that a subtopology's tasks consume. */
export function inputTopicsOf(subtopology: {
  readonly sourceTopics: readonly string[]
  readonly repartitionSourceTopics: readonly TopologyTopic[]
}): readonly string[] {
  return [...subtopology.sourceTopics, ...namesOf(subtopology.repartitionSourceTopics)]
}

/** The topics that must exist before tasks can be assigned. */
export function requiredTopicsOf({ subtopologies }: Topology): ReadonlySet<string> {
  return new Set(
    subtopologies.flatMap((each) => [
      ...inputTopicsOf(each),
      ...namesOf(each.stateChangelogTopics),
    ]),
  )
}

/** Every topic that the subtopologies of a request or a response name. */
export function namedTopicsOf(
  subtopologies: readonly {
    readonly sourceTopics?: readonly string[]
    readonly repartitionSinkTopics?: readonly string[]
    readonly repartitionSourceTopics?: readonly { readonly name?: string }[]
    readonly stateChangelogTopics?: readonly { readonly name?: string }[]
  }[],
): readonly string[] {
  const names = subtopologies.flatMap((each) => [
    ...(each.sourceTopics ?? []),
    ...(each.repartitionSinkTopics ?? []),
    ...namesOf(each.repartitionSourceTopics ?? []),
    ...namesOf(each.stateChangelogTopics ?? []),
  ])
  return [...new Set(names)]
}

export function sortedSubtopologies({ subtopologies }: Topology): readonly Subtopology[] {
  return subtopologies.toSorted((a, b) => (a.subtopologyId < b.subtopologyId ? -1 : 1))
}

/** The order of the subtopologies is irrelevant. */
export function isSameTopology(a: Topology, b: Topology): boolean {
  const text = (topology: Topology): string => JSON.stringify(sortedSubtopologies(topology))
  return a.epoch === b.epoch && text(a) === text(b)
}

function namesOf(topics: readonly { readonly name?: string }[]): readonly string[] {
  return topics.map(({ name = '' }) => name)
}

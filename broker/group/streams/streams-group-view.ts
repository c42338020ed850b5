import type { EndpointToPartitions } from '../../../src/wire/messages/88-streams-group-heartbeat.ts'
import type {
  DescribedGroup,
  Subtopology as DescribedSubtopology,
} from '../../../src/wire/messages/89-streams-group-describe.ts'
import type { Input } from '../../../src/wire/schema.ts'
import { DescriptionStatus } from '../../../src/wire/topology-description.ts'
import type { Group } from '../group.ts'
import { STICKY_ASSIGNOR } from '../group-config.ts'
import type { TopicDirectory } from '../topic-directory.ts'
import type { ConfiguredTopology } from './configured-topology.ts'
import { notAStreamsGroup, StreamsGroup } from './streams-group.ts'
import type { StreamsMember } from './streams-member.ts'
import { taskLists, type TaskIds } from './tasks.ts'
import {
  inputTopicsOf,
  sortedSubtopologies,
  type TopologyTopic,
  type Subtopology,
} from './topology.ts'

/** Builds the StreamsGroupDescribe result. Partition counts are set once the topology is ready. */
export function describeStreamsGroup(
  groupId: string,
  group: Group | undefined,
  includesDescription: boolean,
): Input<DescribedGroup> {
  if (!(group instanceof StreamsGroup)) {
    const { errorCode, errorMessage } = notAStreamsGroup(groupId, group)
    return { groupId, errorCode, errorMessage }
  }
  const { state, groupEpoch, assignmentEpoch, topology, configured, description } = group
  const ready = configured?.problem === null ? configured.subtopologies : null
  return {
    groupId,
    groupState: state,
    groupEpoch,
    assignmentEpoch,
    topology: topology && {
      epoch: topology.epoch,
      subtopologies: (ready ?? sortedSubtopologies(topology)).map(describeSubtopology),
    },
    members: [...group.members.values()].map((member) => ({
      ...member,
      ...group.offsets.get(member.memberId),
      assignment: taskLists(member.assigned),
      targetAssignment: taskLists(group.targetOf(member.memberId)),
    })),
    assignorName: STICKY_ASSIGNOR,
    ...(includesDescription && {
      topologyDescription: description,
      topologyDescriptionStatus:
        description === null ? DescriptionStatus.NOT_STORED : DescriptionStatus.AVAILABLE,
    }),
  }
}

/**
 * Lists the partitions that each member with an `application.server` hosts, so that clients can
 * route interactive queries. `updated` replaces the group's version of that member.
 */
export function describeEndpoints(
  group: StreamsGroup,
  updated: StreamsMember,
  { subtopologies }: ConfiguredTopology,
  topics: TopicDirectory,
): Input<EndpointToPartitions>[] {
  const inputs = new Map(subtopologies.map((each) => [each.subtopologyId, inputTopicsOf(each)]))
  const partitionsOf = ({ subtopologyId, partitions }: TaskIds) =>
    [...new Set(inputs.get(subtopologyId))].flatMap((topic) => {
      // An input topic can have fewer partitions than its subtopology has tasks.
      const count = topics.byName(topic)?.partitionCount ?? 0
      const existing = partitions.filter((partition) => partition < count)
      return existing.length === 0 ? [] : { topic, partitions: existing }
    })
  return group.membersWith(updated).flatMap(({ userEndpoint, assigned }) => {
    if (userEndpoint === null) return []
    const { activeTasks, standbyTasks } = taskLists(assigned)
    return {
      userEndpoint,
      activePartitions: activeTasks.flatMap(partitionsOf),
      standbyPartitions: standbyTasks.flatMap(partitionsOf),
    }
  })
}

function describeSubtopology(subtopology: Subtopology): Input<DescribedSubtopology> {
  return {
    subtopologyId: subtopology.subtopologyId,
    sourceTopics: subtopology.sourceTopics.toSorted(),
    repartitionSinkTopics: subtopology.repartitionSinkTopics.toSorted(),
    repartitionSourceTopics: subtopology.repartitionSourceTopics.toSorted(byName),
    stateChangelogTopics: subtopology.stateChangelogTopics.toSorted(byName),
  }
}

function byName(a: TopologyTopic, b: TopologyTopic): number {
  return a.name < b.name ? -1 : 1
}

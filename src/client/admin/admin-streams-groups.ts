import type { TopicPartition } from '../../base/topic-partition.ts'
import {
  streamsGroupDescribeApi,
  type Assignment,
  type Subtopology,
  type TopologyDescription,
} from '../../wire/messages/89-streams-group-describe.ts'
import { DescriptionStatus } from '../../wire/topology-description.ts'
import { AdminOperations } from './admin-channel.ts'
import type {
  ConsumerGroupDescription,
  ConsumerMemberDescription,
} from './admin-consumer-groups.ts'
import { AdminTopics } from './admin-topics.ts'

/** A member's active, standby and warm-up tasks, as partitions by subtopology. */
export type StreamsAssignment = Assignment

/** A stream thread. `partitions` and `targetPartitions` are the inputs of its active tasks. */
export interface StreamsMemberDescription extends ConsumerMemberDescription {
  /** Shared by the threads of one application instance. */
  readonly processId: string
  /** The instance's `application.server`, or null if it has none. */
  readonly endpoint: { readonly host: string; readonly port: number } | null
  readonly tasks: StreamsAssignment
  readonly targetTasks: StreamsAssignment
}

export interface StreamsGroupDescription extends ConsumerGroupDescription {
  readonly topologyEpoch: number
  /** The partition counts of internal topics are 0 until the coordinator has decided them. */
  readonly subtopologies: readonly Subtopology[]
  readonly members: readonly StreamsMemberDescription[]
}

/** The result of the broker's topology description plugin (KIP-1331). */
export type StoredTopology =
  | { readonly status: 'available'; readonly description: TopologyDescription }
  | { readonly status: 'not-stored' | 'error' }

/**
 * Describes streams groups (KIP-1071). They store offsets like consumer groups, so `admin.groups`
 * lists, alters and deletes their offsets, and deletes the groups.
 */
export class AdminStreamsGroups extends AdminOperations {
  /**
   * Rejects with GROUP_ID_NOT_FOUND if the group is not a streams group, and with
   * UNSUPPORTED_VERSION if the cluster does not have streams groups enabled.
   */
  async describe(groupId: string): Promise<StreamsGroupDescription> {
    const { group, coordinator } = await this.channel.describeGroup(groupId, {
      what: `describe streams group "${groupId}"`,
      api: streamsGroupDescribeApi,
      body: () => ({ groupIds: [groupId] }),
    })
    const subtopologies = group.topology?.subtopologies ?? []
    const inputs = await this.#inputPartitions(group.members.length > 0 ? subtopologies : [])
    const partitionsOf = ({ activeTasks }: Assignment): readonly TopicPartition[] =>
      activeTasks.flatMap(({ subtopologyId, partitions }) =>
        (inputs.get(subtopologyId) ?? []).filter(({ partition }) => partitions.includes(partition)),
      )
    return {
      groupId,
      state: group.groupState,
      assignor: group.assignorName ?? '',
      coordinator,
      epoch: group.groupEpoch,
      assignmentEpoch: group.assignmentEpoch,
      topologyEpoch: group.topology?.epoch ?? -1,
      subtopologies,
      members: group.members.map((member) => ({
        memberId: member.memberId,
        processId: member.processId,
        groupInstanceId: member.instanceId,
        endpoint: member.userEndpoint,
        clientId: member.clientId,
        clientHost: member.clientHost,
        epoch: member.memberEpoch,
        isUpgraded: !member.isClassic,
        tasks: member.assignment,
        targetTasks: member.targetAssignment,
        partitions: partitionsOf(member.assignment),
        targetPartitions: partitionsOf(member.targetAssignment),
      })),
    }
  }

  /** Reads the processors of the group's topology. A broker before Kafka 4.4 stores none. */
  async topology(groupId: string): Promise<StoredTopology> {
    const { group } = await this.channel.describeGroup(groupId, {
      what: `describe the topology of streams group "${groupId}"`,
      api: streamsGroupDescribeApi,
      body: (version) => ({ groupIds: [groupId], includeTopologyDescription: version >= 1 }),
    })
    const { topologyDescription: description, topologyDescriptionStatus: status } = group
    if (description !== null) return { status: 'available', description }
    return { status: status === DescriptionStatus.ERROR ? 'error' : 'not-stored' }
  }

  /** The existing partitions of each subtopology's inputs, which can differ in size. */
  async #inputPartitions(
    subtopologies: readonly Subtopology[],
  ): Promise<ReadonlyMap<string, readonly TopicPartition[]>> {
    const inputsOf = ({ sourceTopics, repartitionSourceTopics }: Subtopology): string[] => [
      ...sourceTopics,
      ...repartitionSourceTopics.map(({ name }) => name),
    ]
    const names = [...new Set(subtopologies.flatMap(inputsOf))]
    if (names.length === 0) return new Map()
    const all = (await new AdminTopics(this.channel).describeByMetadata(names)).flatMap(
      ({ name: topic, partitions }) => partitions.map(({ partition }) => ({ topic, partition })),
    )
    return new Map(
      subtopologies.map((each) => {
        const own = new Set(inputsOf(each))
        return [each.subtopologyId, all.filter(({ topic }) => own.has(topic))]
      }),
    )
  }
}

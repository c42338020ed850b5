import type { Offset } from '../../base/ids.ts'
import { topicPartitionKey, type TopicPartition } from '../../base/topic-partition.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import { describeGroupsApi } from '../../wire/messages/15-describe-groups.ts'
import {
  consumerGroupDescribeApi,
  type ConsumerGroupDescribeResponse,
} from '../../wire/messages/69-consumer-group-describe.ts'
import { AdminOperations } from './admin-channel.ts'
import { AdminGroups } from './admin-groups.ts'
import { AdminRecords } from './admin-records.ts'
import { AdminTopics } from './admin-topics.ts'
import { decodeAssignment } from '../consumer/consumer-protocol.ts'
import type { OffsetAndMetadata } from '../consumer/group-offsets.ts'
import { isUnsupportedVersion, KafkaError } from '../kafka-error.ts'
import type { ClusterNode } from '../network/metadata.ts'
import { OffsetSpec } from '../../base/offset-reset.ts'

/** A member's protocol in ConsumerGroupDescribe. Older brokers report -1 (unknown). */
const MemberType = { CLASSIC: 0, CONSUMER: 1 } as const

export interface ConsumerMemberDescription {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly partitions: readonly TopicPartition[]
  /** The target assignment. Null in a classic group, which has no reconciliation. */
  readonly targetPartitions: readonly TopicPartition[] | null
  readonly epoch: number | null
  /** Whether the member uses the consumer protocol (KIP-848). Null if unknown. */
  readonly isUpgraded: boolean | null
}

export interface ConsumerGroupDescription {
  readonly groupId: string
  readonly state: string
  readonly assignor: string
  readonly coordinator: ClusterNode
  readonly members: readonly ConsumerMemberDescription[]
  /** The group epoch. Null in a classic group, as is `assignmentEpoch`. */
  readonly epoch: number | null
  readonly assignmentEpoch: number | null
}

export interface PartitionLag extends TopicPartition {
  /** Null if the group has no committed offset. */
  readonly committed: OffsetAndMetadata | null
  /** The high watermark. Null while the partition has no leader. */
  readonly end: Offset | null
  readonly lag: number | null
}

type WireGroup = ConsumerGroupDescribeResponse['groups'][number]
type WireAssignment = WireGroup['members'][number]['assignment']

/** Describes consumer groups that use either the classic or the consumer protocol. */
export class AdminConsumerGroups extends AdminOperations {
  /**
   * Returns the lag, in offsets and keyed by `topic-partition`, of every partition that has a
   * committed offset or is listed in `more`.
   */
  async lag(
    groupId: string,
    more: readonly TopicPartition[] = [],
  ): Promise<ReadonlyMap<string, PartitionLag>> {
    const committed = await new AdminGroups(this.channel).offsets(groupId)
    const partitions = new Map<string, TopicPartition>(committed)
    for (const each of more) partitions.set(topicPartitionKey(each.topic, each.partition), each)
    // Fetch the end offsets last, so that a concurrent commit cannot make the lag negative.
    const ends = await this.#endOffsets([...partitions.values()])
    return new Map(
      [...partitions].map(([key, { topic, partition }]) => {
        const offset = committed.get(key) ?? null
        const end = ends.get(key) ?? null
        const lag = offset === null || end === null ? null : end - offset.offset
        return [key, { topic, partition, committed: offset, end, lag }]
      }),
    )
  }

  /** Omits partitions that have no leader. */
  async #endOffsets(partitions: readonly TopicPartition[]): Promise<ReadonlyMap<string, Offset>> {
    if (partitions.length === 0) return new Map()
    const names = [...new Set(partitions.map(({ topic }) => topic))]
    const withLeader = new Set<string>()
    for (const topic of await new AdminTopics(this.channel).describeByMetadata(names)) {
      for (const { partition, leader } of topic.partitions) {
        if (leader >= 0) withLeader.add(topicPartitionKey(topic.name, partition))
      }
    }
    const queries = partitions
      .filter(({ topic, partition }) => withLeader.has(topicPartitionKey(topic, partition)))
      .map(({ topic, partition }) => ({ topic, partition, timestampMs: OffsetSpec.LATEST }))
    const ends = new Map<string, Offset>()
    if (queries.length === 0) return ends
    for (const [key, result] of await new AdminRecords(this.channel).offsets(queries)) {
      if (result instanceof Error) throw result
      ends.set(key, result.offset)
    }
    return ends
  }

  /**
   * Tries ConsumerGroupDescribe (KIP-848), then DescribeGroups. Rejects with GROUP_ID_NOT_FOUND if
   * the group is not a consumer group.
   */
  async describe(groupId: string): Promise<ConsumerGroupDescription> {
    try {
      return await this.#describeConsumerGroup(groupId)
    } catch (error) {
      const mayBeClassic =
        error instanceof KafkaError &&
        (isUnsupportedVersion(error) || error.errorCode === ErrorCode.GROUP_ID_NOT_FOUND)
      if (!mayBeClassic) throw error
      return this.#describeClassicGroup(groupId, error)
    }
  }

  async #describeConsumerGroup(groupId: string): Promise<ConsumerGroupDescription> {
    const { group, coordinator } = await this.channel.describeGroup(groupId, {
      what: `describe consumer group "${groupId}"`,
      api: consumerGroupDescribeApi,
      body: () => ({ groupIds: [groupId], includeAuthorizedOperations: false }),
    })
    return {
      groupId,
      state: group.groupState,
      assignor: group.assignorName,
      coordinator,
      epoch: group.groupEpoch,
      assignmentEpoch: group.assignmentEpoch,
      members: group.members.map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.instanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        partitions: partitionsOf(member.assignment),
        targetPartitions: partitionsOf(member.targetAssignment),
        epoch: member.memberEpoch,
        isUpgraded: isUpgraded(member.memberType),
      })),
    }
  }

  /** If the group does not exist, ConsumerGroupDescribe's error has the better message. */
  async #describeClassicGroup(
    groupId: string,
    firstFailure: Error,
  ): Promise<ConsumerGroupDescription> {
    const { group, coordinator } = await this.channel.describeGroup(groupId, {
      what: `describe group "${groupId}"`,
      api: describeGroupsApi,
      body: () => ({ groups: [groupId] }),
      check: ({ groups: [first] }, source) => {
        const error = source?.check(first?.errorCode ?? 0, first?.errorMessage) ?? null
        const isMissing = error?.errorCode === ErrorCode.GROUP_ID_NOT_FOUND
        return isMissing && !isUnsupportedVersion(firstFailure) ? firstFailure : error
      },
    })
    if (group.protocolType !== '' && group.protocolType !== 'consumer') {
      const message = `GroupId ${groupId} is not a consumer group (${group.protocolType}).`
      throw new KafkaError(ErrorCode.GROUP_ID_NOT_FOUND, message)
    }
    return {
      groupId,
      state: group.groupState,
      assignor: group.protocolData,
      coordinator,
      epoch: null,
      assignmentEpoch: null,
      members: group.members.map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        partitions: decodeAssignment(member.memberAssignment),
        targetPartitions: null,
        epoch: null,
        isUpgraded: null,
      })),
    }
  }
}

function isUpgraded(memberType: number): boolean | null {
  if (memberType === MemberType.CONSUMER) return true
  return memberType === MemberType.CLASSIC ? false : null
}

export function partitionsOf({ topicPartitions }: WireAssignment): readonly TopicPartition[] {
  return topicPartitions.flatMap(({ topicName, partitions }) =>
    partitions.map((partition) => ({ topic: topicName, partition })),
  )
}

import { hasErrorCode } from '../../base/errors.ts'
import type { Offset } from '../../base/ids.ts'
import { topicPartitionKey, type TopicPartition } from '../../base/topic-partition.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import { offsetFetchApi } from '../../wire/messages/09-offset-fetch.ts'
import { leaveGroupApi } from '../../wire/messages/13-leave-group.ts'
import { describeGroupsApi } from '../../wire/messages/15-describe-groups.ts'
import { listGroupsApi } from '../../wire/messages/16-list-groups.ts'
import { deleteGroupsApi } from '../../wire/messages/42-delete-groups.ts'
import { offsetDeleteApi } from '../../wire/messages/47-offset-delete.ts'
import { consumerGroupHeartbeatApi } from '../../wire/messages/68-consumer-group-heartbeat.ts'
import { AdminOperations } from './admin-channel.ts'
import { requestTopics } from '../by-topic.ts'
import { decodeAssignment } from '../consumer/consumer-protocol.ts'
import { Coordinator, CoordinatorType } from '../network/coordinator.ts'
import { GroupOffsets, type OffsetAndMetadata } from '../consumer/group-offsets.ts'
import { errorsByPartition, firstError, isRetriableError, type KafkaError } from '../kafka-error.ts'
import { asPromise, withRetries } from '../retry.ts'

/** OffsetFetch takes a list of groups from v8, and topic IDs from v10. */
const FIRST_VERSION_WITH_GROUPS = 8
const LAST_VERSION_WITH_NAMES = 9
/** LeaveGroup takes a list of members from v3. */
const FIRST_VERSION_WITH_MEMBERS = 3
const LEAVE_EPOCH = -1
const UNKNOWN_MEMBER = ['UNKNOWN_MEMBER_ID', 'GROUP_ID_NOT_FOUND'] as const

export interface GroupListing {
  readonly groupId: string
  readonly protocolType: string
  /** Empty if the broker is too old to report it. */
  readonly state: string
  readonly type: string
}

export interface GroupMemberDescription {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  /** The assigned partitions. Empty unless the protocol type is `consumer`. */
  readonly partitions: readonly TopicPartition[]
  readonly metadata: Buffer
  readonly assignment: Buffer
}

export interface GroupDescription {
  readonly groupId: string
  readonly state: string
  readonly protocolType: string
  readonly protocol: string
  readonly members: readonly GroupMemberDescription[]
}

/** Manages groups and their committed offsets. */
export class AdminGroups extends AdminOperations {
  /** Lists the groups on all brokers, sorted by group ID. */
  async list(): Promise<readonly GroupListing[]> {
    const responses = await this.channel.requestAll({
      what: 'list groups',
      api: listGroupsApi,
      body: () => ({}),
      check: (response) => firstError([response]),
    })
    return responses
      .flatMap(({ body }) => body.groups)
      .map((group) => ({
        groupId: group.groupId,
        protocolType: group.protocolType,
        state: group.groupState,
        type: group.groupType,
      }))
      .sort((a, b) => (a.groupId < b.groupId ? -1 : 1))
  }

  /** An unknown group has the state `Dead`, as it did before DescribeGroups v6. */
  async describe(groupId: string): Promise<GroupDescription> {
    const { group } = await this.channel.describeGroup(groupId, {
      what: `describe group "${groupId}"`,
      api: describeGroupsApi,
      body: () => ({ groups: [groupId] }),
      check: (response, coordinator) => {
        const code = response.groups[0]?.errorCode ?? ErrorCode.NONE
        if (code === ErrorCode.GROUP_ID_NOT_FOUND) return null
        return coordinator?.check(code, response.groups[0]?.errorMessage) ?? null
      },
    })
    return {
      groupId,
      state: group.errorCode === ErrorCode.GROUP_ID_NOT_FOUND ? 'Dead' : group.groupState,
      protocolType: group.protocolType,
      protocol: group.protocolData,
      members: group.members.map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        partitions:
          group.protocolType === 'consumer' ? decodeAssignment(member.memberAssignment) : [],
        metadata: member.memberMetadata,
        assignment: member.memberAssignment,
      })),
    }
  }

  /** Deletes a group and its offsets. Rejects with NON_EMPTY_GROUP while it has members. */
  async delete(groupId: string): Promise<void> {
    await this.channel.request({
      what: `delete group "${groupId}"`,
      to: { group: groupId },
      api: deleteGroupsApi,
      body: () => ({ groupsNames: [groupId] }),
      check: (response, coordinator) => {
        const [result] = response.results
        return coordinator?.check(result?.errorCode ?? 0, result?.errorMessage) ?? null
      },
    })
  }

  /** Removes a member from its group. Succeeds if the member has already left. */
  async removeMember(groupId: string, memberId: string, reason: string): Promise<void> {
    try {
      await this.channel.request({
        what: `remove member "${memberId}" of group "${groupId}"`,
        to: { group: groupId },
        api: leaveGroupApi,
        body: (version) =>
          version >= FIRST_VERSION_WITH_MEMBERS
            ? { groupId, members: [{ memberId, reason }] }
            : { groupId, memberId },
        check: (response, coordinator) => {
          const code = response.errorCode || (response.members[0]?.errorCode ?? ErrorCode.NONE)
          return coordinator?.check(code) ?? null
        },
      })
    } catch (error) {
      if (!hasErrorCode(error, ...UNKNOWN_MEMBER)) throw error
      await this.#leaveConsumerGroup(groupId, memberId)
    }
  }

  /** LeaveGroup does not apply to members that use the consumer protocol (KIP-848). */
  async #leaveConsumerGroup(groupId: string, memberId: string): Promise<void> {
    try {
      await this.channel.request({
        what: `end membership of "${memberId}" in group "${groupId}"`,
        to: { group: groupId },
        api: consumerGroupHeartbeatApi,
        body: () => ({ groupId, memberId, memberEpoch: LEAVE_EPOCH }),
        check: (response, coordinator) => coordinator?.check(response.errorCode) ?? null,
      })
    } catch (error) {
      if (!hasErrorCode(error, ...UNKNOWN_MEMBER, 'UNSUPPORTED_VERSION')) throw error
    }
  }

  /** Returns all committed offsets of a group, keyed by `topic-partition`. */
  async offsets(groupId: string): Promise<ReadonlyMap<string, OffsetAndMetadata>> {
    const { body, version } = await this.channel.request({
      what: `fetch offsets of group "${groupId}"`,
      to: { group: groupId },
      api: offsetFetchApi,
      limits: { min: 2, max: LAST_VERSION_WITH_NAMES },
      body: (chosen) =>
        chosen >= FIRST_VERSION_WITH_GROUPS
          ? { groups: [{ groupId, topics: null }] }
          : { groupId, topics: null },
      check: (response, coordinator) => {
        const code = response.groups[0]?.errorCode ?? response.errorCode
        return coordinator?.check(code) ?? null
      },
    })
    const group = version >= FIRST_VERSION_WITH_GROUPS ? body.groups[0] : body
    const offsets = new Map<string, OffsetAndMetadata>()
    for (const { name: topic, partitions } of group?.topics ?? []) {
      for (const each of partitions) {
        if (each.committedOffset < 0) continue
        offsets.set(topicPartitionKey(topic, each.partitionIndex), {
          topic,
          partition: each.partitionIndex,
          offset: Number(each.committedOffset),
          leaderEpoch: each.committedLeaderEpoch,
          metadata: each.metadata,
        })
      }
    }
    return offsets
  }

  /** Sets committed offsets. The group must have no members. */
  async alterOffsets(
    groupId: string,
    offsets: readonly (TopicPartition & { readonly offset: Offset })[],
  ): Promise<void> {
    const { cluster } = this.channel
    const coordinator = new Coordinator(cluster, CoordinatorType.GROUP, groupId)
    const identity = { generation: -1, memberId: '', groupInstanceId: null }
    await asPromise<true>((done) =>
      withRetries<true>({
        what: `alter offsets of group "${groupId}"`,
        ...cluster.retryDefaults,
        timeoutMs: this.channel.timeoutMs,
        // Java's admin client does not retry an unknown partition either.
        isRetriable: (error) =>
          !hasErrorCode(error, 'UNKNOWN_TOPIC_OR_PARTITION') && isRetriableError(error),
        done,
        attempt: (finishAttempt) =>
          new GroupOffsets(cluster, coordinator).commit(offsets, identity, (error) =>
            finishAttempt(error, error === null ? true : null),
          ),
      }),
    )
  }

  /**
   * Deletes committed offsets and rejects with the first error. The error is
   * GROUP_SUBSCRIBED_TO_TOPIC if a member subscribes to the topic.
   */
  async deleteOffsets(groupId: string, partitions: readonly TopicPartition[]): Promise<void> {
    const outcomes = await this.deleteEachOffset(groupId, partitions)
    for (const error of outcomes.values()) if (error !== null) throw error
  }

  /** Like `deleteOffsets`, but returns an error or null for each `topic-partition`. */
  async deleteEachOffset(
    groupId: string,
    partitions: readonly TopicPartition[],
  ): Promise<ReadonlyMap<string, KafkaError | null>> {
    const { body } = await this.channel.request({
      what: `delete offsets of group "${groupId}"`,
      to: { group: groupId },
      api: offsetDeleteApi,
      body: () => ({
        groupId,
        topics: requestTopics(partitions, ({ partition }) => ({ partitionIndex: partition })),
      }),
      check: (response, coordinator) => coordinator?.check(response.errorCode) ?? null,
    })
    return errorsByPartition(body.topics)
  }
}

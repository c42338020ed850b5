import type {
  Assignment as DescribedAssignment,
  DescribedGroup,
  Member as DescribedMember,
} from '../../../src/wire/messages/69-consumer-group-describe.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { Input } from '../../../src/wire/schema.ts'
import type { Group } from '../group.ts'
import { topicPartitionsOf } from '../modern/assignment.ts'
import type { TopicDirectory } from '../topic-directory.ts'
import { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerMember, OwnedPartitions } from './consumer-member.ts'
import { preferredAssignor } from './member-update.ts'

const CLASSIC_MEMBER = 0
const CONSUMER_MEMBER = 1

/** Builds the ConsumerGroupDescribe result. Deleted topics are omitted. */
export function describeConsumerGroup(
  groupId: string,
  group: Group | undefined,
  topics: TopicDirectory,
  assignors: readonly string[],
): Input<DescribedGroup> {
  if (!(group instanceof ConsumerGroup)) {
    const why = group === undefined ? 'not found' : 'is not a consumer group'
    return {
      groupId,
      errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
      errorMessage: `Group ${groupId} ${why}.`,
    }
  }
  const members = [...group.members.values()]
  return {
    groupId,
    groupState: group.state,
    groupEpoch: group.groupEpoch,
    assignmentEpoch: group.assignmentEpoch,
    assignorName: preferredAssignor(members, assignors).name,
    members: members.map((member) => describeMember(group, member, topics)),
  }
}

function describeMember(
  group: ConsumerGroup,
  member: ConsumerMember,
  topics: TopicDirectory,
): Input<DescribedMember> {
  return {
    memberId: member.memberId,
    instanceId: member.instanceId,
    rackId: member.rackId,
    memberEpoch: member.memberEpoch,
    clientId: member.clientId,
    clientHost: member.clientHost,
    subscribedTopicNames: [...member.subscribedTopicNames],
    subscribedTopicRegex: member.subscribedTopicRegex,
    // A member still owns the partitions that it is revoking.
    assignment: describeAssignment(withRevoking(member), topics),
    targetAssignment: describeAssignment(group.targetOf(member.memberId), topics),
    memberType: member.classic === null ? CONSUMER_MEMBER : CLASSIC_MEMBER,
  }
}

function withRevoking({ assigned, revoking }: ConsumerMember): OwnedPartitions {
  const all = new Map(assigned)
  for (const [topicId, partitions] of revoking) {
    all.set(topicId, new Map([...(all.get(topicId) ?? []), ...partitions]))
  }
  return all
}

function describeAssignment(
  assignment: Parameters<typeof topicPartitionsOf>[0],
  topics: TopicDirectory,
): Input<DescribedAssignment> {
  return {
    topicPartitions: topicPartitionsOf(assignment).flatMap(({ topicId, partitions }) => {
      const topic = topics.byId(topicId)
      return topic === null ? [] : [{ topicId, topicName: topic.name, partitions }]
    }),
  }
}

// The rules of the APIs that join, list, describe and delete groups.
import { CLUSTER_RESOURCE, type OperationName } from '../../../src/base/acl.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type {
  SyncGroupRequest,
  SyncGroupResponse,
} from '../../../src/wire/messages/14-sync-group.ts'
import type {
  ListGroupsRequest,
  ListGroupsResponse,
} from '../../../src/wire/messages/16-list-groups.ts'
import { namedTopicsOf } from '../../group/streams/topology.ts'
import type { Authorization, RequestContext } from '../request-context.ts'
import { allows, authorize, DENIED } from './access.ts'
import { denialResponse } from './denial-response.ts'
import { allOf, filtering, onGroup, perEntry, unlessInvalid } from './rules.ts'

interface Subscribing {
  groupId: string
  subscribedTopicNames: string[] | null
}

interface Assignment {
  readonly topicPartitions?: readonly { readonly topicName?: string }[]
}

interface DescribedGroup {
  readonly groupId?: string
  readonly members?: readonly { assignment?: Assignment; targetAssignment?: Assignment }[]
}

function denyGroup(operation: OperationName) {
  return (context: RequestContext, groupId: string) =>
    authorize(context, operation, 'GROUP', groupId) ? null : { groupId, errorCode: DENIED.GROUP }
}

/** For the heartbeats of consumer groups and share groups. */
export function heartbeatRule<Req extends Subscribing, Res>(): Authorization<Req, Res> {
  return allOf<Req, Res>(onGroup('READ'), {
    needs: 'DESCRIBE on each subscribed topic',
    guard: (call) => {
      const { context, request, respond, next } = call
      const names = request.subscribedTopicNames ?? []
      const denied = names.filter((name) => !authorize(context, 'DESCRIBE', 'TOPIC', name))
      if (denied.length === 0) next(request, respond)
      else respond(denialResponse(call, DENIED.TOPIC, 'DESCRIBE'))
    },
  })
}

/** First SyncGroup version that must name the protocol (KIP-559). */
const SYNC_PROTOCOL_VERSION = 5

export const syncGroupRule = unlessInvalid<SyncGroupRequest, SyncGroupResponse>(
  ({ protocolType, protocolName }, version) =>
    version >= SYNC_PROTOCOL_VERSION && (protocolType === null || protocolName === null)
      ? ErrorCode.INCONSISTENT_GROUP_PROTOCOL
      : null,
  onGroup('READ'),
)

const description = {
  needs: 'DESCRIBE on each group',
  to: 'groups',
  order: 'first',
  deny: denyGroup('DESCRIBE'),
} as const

export const describeGroupsRule = perEntry('DescribeGroups', { ...description, from: 'groups' })

export const deleteGroupsRule = perEntry('DeleteGroups', {
  needs: 'DELETE on each group',
  from: 'groupsNames',
  to: 'results',
  deny: denyGroup('DELETE'),
  combine: (denied) => [...new Map(denied.map((each) => [each.groupId, each])).values()],
})

export const listGroupsRule = filtering<ListGroupsRequest, ListGroupsResponse>(
  'DESCRIBE on the cluster to see all groups, or on each group that is listed',
  (context, response) => {
    if (allows(context, 'DESCRIBE', 'CLUSTER', CLUSTER_RESOURCE)) return response
    const groups = response.groups?.filter(({ groupId = '' }) =>
      allows(context, 'DESCRIBE', 'GROUP', groupId),
    )
    return { ...response, groups }
  },
)

const ASSIGNED_TOPICS = 'DESCRIBE on each assigned topic'

/** An assignment would reveal the names of topics. */
function hideAssignments<Group extends DescribedGroup>(
  context: RequestContext,
  { groups = [] }: { readonly groups?: readonly Group[] },
) {
  const mayDescribe = ({ members = [] }: Group): boolean =>
    members
      .flatMap(({ assignment, targetAssignment }) => [assignment, targetAssignment])
      .flatMap((assignment) => assignment?.topicPartitions ?? [])
      .every(({ topicName = '' }) => authorize(context, 'DESCRIBE', 'TOPIC', topicName))
  const errorMessage =
    'The group has described topic(s) that the client is not authorized to describe.'
  return {
    groups: groups.map((group) =>
      mayDescribe(group)
        ? group
        : { groupId: group.groupId, errorCode: DENIED.TOPIC, errorMessage },
    ),
  }
}

export const consumerGroupDescribeRule = allOf(
  perEntry('ConsumerGroupDescribe', { ...description, from: 'groupIds' }),
  filtering(ASSIGNED_TOPICS, (context, response) => hideAssignments(context, response)),
)

export const shareGroupDescribeRule = allOf(
  perEntry('ShareGroupDescribe', { ...description, from: 'groupIds' }),
  filtering(ASSIGNED_TOPICS, (context, response) => hideAssignments(context, response)),
)

export const streamsGroupDescribeRule = allOf(
  perEntry('StreamsGroupDescribe', { ...description, from: 'groupIds' }),
  filtering('DESCRIBE on each topic of the topology', (context, { groups = [] }) => ({
    groups: groups.map((group) => {
      const names = namedTopicsOf(group.topology?.subtopologies ?? [])
      if (names.every((name) => authorize(context, 'DESCRIBE', 'TOPIC', name))) return group
      const errorMessage =
        'The described group uses topics that the client is not authorized to describe.'
      return { groupId: group.groupId, errorCode: DENIED.TOPIC, errorMessage }
    }),
  })),
)

import { ErrorCode, errorMessage } from '../../../src/wire/error-codes.ts'
import type {
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse,
} from '../../../src/wire/messages/76-share-group-heartbeat.ts'
import type {
  DescribedGroup,
  ShareGroupDescribeRequest,
  ShareGroupDescribeResponse,
} from '../../../src/wire/messages/77-share-group-describe.ts'
import type { Input } from '../../../src/wire/schema.ts'
import { gather } from '../../coordinator/gather.ts'
import type { ShardRequest } from '../../coordinator/shard-host.ts'
import type { GroupSetting } from '../group-config.ts'
import { topicPartitionsOf, type TopicPartitions } from '../modern/assignment.ts'
import type { TopicDirectory } from '../topic-directory.ts'
import type { ShareGroup, ShareMember } from './share-group.ts'
import type { ShareGroups } from './share-groups.ts'
import { errorOf, type HeartbeatResult, type Initialization } from './share-heartbeat.ts'
import { requestAll, type ShareStates } from './share-states-port.ts'
import { SIMPLE_ASSIGNOR } from './simple-assignor.ts'

type Respond<Response> = (response: Input<Response>) => void

interface ShardWithShares {
  /** The groups of every type. */
  readonly groups: ReadonlyMap<string, unknown>
  readonly shares: ShareGroups
}

export interface ShareGroupRequestsOptions {
  readonly settingOf: GroupSetting
  readonly topics: TopicDirectory
  readonly states: ShareStates
  /** Runs a request on the group's shard. */
  readonly request: <Res>(groupId: string, request: ShardRequest<ShardWithShares, Res>) => void
}

/** Handles ShareGroupHeartbeat and ShareGroupDescribe. */
export class ShareGroupRequests {
  readonly #options: ShareGroupRequestsOptions

  constructor(options: ShareGroupRequestsOptions) {
    this.#options = options
  }

  heartbeat(
    client: { readonly clientId: string; readonly clientHost: string },
    request: ShareGroupHeartbeatRequest,
    respond: Respond<ShareGroupHeartbeatResponse>,
  ): void {
    const { groupId, memberId } = request
    const problem = validateHeartbeat(request)
    if (problem !== null) {
      respond({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage: problem })
      return
    }
    this.#options.request<HeartbeatResult>(groupId, {
      run: (shard) => shard.shares.heartbeat({ ...request, ...client }),
      onError: (error) => errorOf(error),
      respond: (response) => {
        const { error, memberEpoch, assignment, toInitialize: toBegin } = response
        if (error !== null) return respond(error)
        const heartbeatIntervalMs =
          memberEpoch < 0 ? 0 : this.#options.settingOf(groupId, 'share.heartbeat.interval.ms')
        respond({
          memberId,
          memberEpoch,
          heartbeatIntervalMs,
          assignment: assignment === null ? null : { topicPartitions: assignment },
        })
        if (toBegin !== null) this.#initialize(groupId, toBegin)
      },
    })
  }

  describe(
    { groupIds }: ShareGroupDescribeRequest,
    respond: Respond<ShareGroupDescribeResponse>,
  ): void {
    const put = gather<Input<DescribedGroup>>(groupIds.length, (groups) => respond({ groups }))
    for (const [index, groupId] of groupIds.entries()) {
      this.#options.request<Input<DescribedGroup>>(groupId, {
        run: (shard) => {
          const group = shard.shares.find(groupId)
          const response =
            group === null
              ? undescribed(groupId, shard.groups.has(groupId))
              : this.#described(group)
          return { records: [], response }
        },
        onError: (errorCode) => ({ groupId, errorCode, errorMessage: errorMessage(errorCode) }),
        respond: (described) => put(index, described),
      })
    }
  }

  /** Initializes share partition state. A later heartbeat assigns the partitions. */
  #initialize(groupId: string, { groupEpoch: stateEpoch, topics }: Initialization): void {
    const wanted = topics.flatMap(({ topicId, partitions, startOffset }) =>
      partitions.map((partition) => ({
        topicId,
        partition,
        fields: { stateEpoch, startOffset },
      })),
    )
    requestAll(this.#options.states, 'initialize', groupId, wanted, (results) => {
      const isInitialized = results.every(({ errorCode }) => errorCode === ErrorCode.NONE)
      this.completeInitialization(groupId, topics, isInitialized, () => undefined)
    })
  }

  /** Records the result of initializing share partitions. */
  completeInitialization(
    groupId: string,
    topics: readonly TopicPartitions[],
    isInitialized: boolean,
    done: () => void,
  ): void {
    this.#options.request<null>(groupId, {
      run: (shard) => shard.shares.states.completeInitialization(groupId, topics, isInitialized),
      // A later heartbeat retries the initialization.
      onError: () => null,
      respond: done,
    })
  }

  #described(group: ShareGroup): Input<DescribedGroup> {
    const { groupId, state, groupEpoch, assignmentEpoch, members } = group
    return {
      groupId,
      groupState: state,
      groupEpoch,
      assignmentEpoch,
      assignorName: SIMPLE_ASSIGNOR.name,
      members: [...members.values()].map((member) => this.#describedMember(member)),
    }
  }

  #describedMember(member: ShareMember): NonNullable<Input<DescribedGroup>['members']>[number] {
    const { memberId, rackId, memberEpoch, clientId, clientHost, assigned } = member
    const topicPartitions = topicPartitionsOf(assigned).flatMap(({ topicId, partitions }) => {
      const topic = this.#options.topics.byId(topicId)
      return topic === null ? [] : [{ topicId, topicName: topic.name, partitions }]
    })
    return {
      memberId,
      rackId,
      memberEpoch,
      clientId,
      clientHost,
      subscribedTopicNames: [...member.subscribedTopicNames],
      assignment: { topicPartitions },
    }
  }
}

function validateHeartbeat(request: ShareGroupHeartbeatRequest): string | null {
  const { memberId, groupId, rackId, memberEpoch, subscribedTopicNames } = request
  if (memberId === '') return "MemberId can't be empty."
  if (groupId === '') return "GroupId can't be empty."
  if (rackId === '') return "RackId can't be empty."
  if (memberEpoch < -1) return 'MemberEpoch is invalid.'
  const isUnsubscribed = subscribedTopicNames === null || subscribedTopicNames.length === 0
  return memberEpoch === 0 && isUnsubscribed
    ? 'SubscribedTopicNames must be set in first request.'
    : null
}

function undescribed(groupId: string, isOtherType: boolean): Input<DescribedGroup> {
  const errorCode = ErrorCode.GROUP_ID_NOT_FOUND
  const problem = isOtherType ? 'is not a share group' : 'not found'
  return { groupId, errorCode, errorMessage: `Group ${groupId} ${problem}.` }
}

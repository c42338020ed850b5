import { ErrorCode, errorMessage } from '../../src/wire/error-codes.ts'
import type {
  DescribedGroup,
  DescribeGroupsRequest,
  DescribeGroupsResponse,
} from '../../src/wire/messages/15-describe-groups.ts'
import type {
  ListedGroup,
  ListGroupsRequest,
  ListGroupsResponse,
} from '../../src/wire/messages/16-list-groups.ts'
import type {
  ConsumerGroupDescribeRequest,
  ConsumerGroupDescribeResponse,
  DescribedGroup as DescribedConsumerGroup,
} from '../../src/wire/messages/69-consumer-group-describe.ts'
import type { DescribedGroup as DescribedStreamsGroup } from '../../src/wire/messages/89-streams-group-describe.ts'
import type { RequestOf, ResponseOf } from '../../src/wire/request.ts'
import type { Input } from '../../src/wire/schema.ts'
import { coordinatorError } from '../coordinator/log-port.ts'
import { Coordinator } from '../coordinator/coordinator.ts'
import type { TransactionEnd } from '../coordinator/outcome.ts'
import type { CoordinatorPorts } from '../coordinator/runtime.ts'
import type { ShardRequest } from '../coordinator/shard-host.ts'
import { gather } from '../coordinator/gather.ts'
import { describeConsumerGroup } from './consumer/consumer-group-view.ts'
import type { ConsumerHeartbeat } from './consumer/consumer-groups.ts'
import { validateHeartbeat } from './consumer/heartbeat-request.ts'
import type { Group } from './group.ts'
import type { GroupConfig, GroupListSetting, GroupSetting } from './group-config.ts'
import { GroupShard, type TopicChanges } from './group-shard.ts'
import { describeGroup, describeUnknown, listGroups, undescribed } from './group-views.ts'
import {
  mergeFetchResponses,
  splitCommit,
  splitDelete,
  splitFetch,
  splitTransactionalCommit,
  type GroupFetch,
} from './offset-requests.ts'
import type { CommitResult } from './offsets.ts'
import { TopicHashes } from './modern/topic-hash.ts'
import { joinErrorWith, syncError } from './rebalance.ts'
import { ShareGroupRequests } from './share/share-group-requests.ts'
import { ShareOffsetRequests } from './share/share-offset-requests.ts'
import type { ShareStates } from './share/share-states-port.ts'
import { describeStreamsGroup } from './streams/streams-group-view.ts'
import type { StreamsHeartbeat, StreamsHeartbeatResult } from './streams/streams-heartbeat.ts'
import { validateStreamsHeartbeat } from './streams/streams-request.ts'
import { storeDescription, validateDescriptionUpdate } from './streams/topology-description.ts'
import type { TopicDirectory } from './topic-directory.ts'

/** First JoinGroup version with a rebalance timeout. Older versions use the session timeout. */
const REBALANCE_TIMEOUT_VERSION = 1
/** First JoinGroup version whose response can have a null protocol name. */
const NULLABLE_PROTOCOL_VERSION = 7
/** First SyncGroup version that requires the protocol type and name (KIP-559). */
const SYNC_PROTOCOL_VERSION = 5
/** First LeaveGroup version with a list of members (KIP-345). */
const LEAVE_MEMBERS_VERSION = 3
/** First TxnOffsetCommit version whose clients handle COORDINATOR_LOAD_IN_PROGRESS. */
const TXN_LOADING_VERSION = 2
const ABORTABLE_VERSION = 4
const IMPLICIT_TRANSACTION_VERSION = 5

export interface GroupCoordinatorOptions extends CoordinatorPorts {
  readonly config: GroupConfig
  readonly settingOf: GroupSetting
  readonly listSettingOf: GroupListSetting
  readonly topics: TopicDirectory
  /** Partition count of `__consumer_offsets`; 0 until the topic exists. */
  readonly partitionCount: () => number
  /**
   * Has the transaction coordinator verify or add a `__consumer_offsets` partition (KIP-890). The
   * guard must be passed to the append, and is null if none is needed.
   */
  readonly verifyTransaction: (
    partition: number,
    producer: OffsetProducer,
    done: (error: ErrorCode, guard: object | null) => void,
  ) => void
  readonly shareStates: ShareStates
}

export interface OffsetProducer {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
  /** The client's level of KIP-890 support, derived from its TxnOffsetCommit version. */
  readonly support: 'old' | 'abortable' | 'implicit'
}

export interface GroupClient {
  readonly clientId: string
  readonly clientHost: string
}

export type RespondFromGroup<Response> = (response: Input<Response>) => void

/**
 * The group coordinator of one broker. It routes each request to the group's shard and adapts the
 * response to the request version. Every request gets exactly one response, possibly synchronously.
 * The caller is responsible for authorization.
 */
export class GroupCoordinator extends Coordinator<GroupShard> {
  readonly #options: GroupCoordinatorOptions
  readonly #hashes: TopicHashes
  #shares: ShareGroupRequests | null = null
  #shareOffsets: ShareOffsetRequests | null = null

  constructor(options: GroupCoordinatorOptions) {
    const { config, settingOf, listSettingOf, topics } = options
    const hashes = new TopicHashes(topics)
    super({
      ...options,
      name: 'group',
      commitTimeoutMs: config.offsetsCommitTimeoutMs,
      loadStepBytes: config.offsetsLoadBufferBytes,
      createShard: (ports) =>
        new GroupShard(ports, { config, settingOf, listSettingOf, topics, hashes }),
    })
    this.#options = options
    this.#hashes = hashes
  }

  get shares(): ShareGroupRequests {
    return (this.#shares ??= new ShareGroupRequests(this.#shareOptions()))
  }

  get shareOffsets(): ShareOffsetRequests {
    return (this.#shareOffsets ??= new ShareOffsetRequests(this.#shareOptions(), this.shares))
  }

  onTopicsChanged(changes: TopicChanges): void {
    for (const name of changes.names) this.#hashes.invalidate(name)
    this.runtime.performOnAll((shard) => shard.onTopicsChanged(changes))
  }

  expireMember(groupId: string, memberId: string): void {
    this.shardOf(this.partitionFor(groupId))?.expireMember(groupId, memberId)
  }

  joinGroup(
    version: number,
    client: GroupClient,
    request: RequestOf<'JoinGroup'>,
    respond: RespondFromGroup<ResponseOf<'JoinGroup'>>,
  ): void {
    const { groupId, sessionTimeoutMs, memberId } = request
    const { minSessionTimeoutMs, maxSessionTimeoutMs } = this.#options.config
    const isOutside =
      sessionTimeoutMs < minSessionTimeoutMs || sessionTimeoutMs > maxSessionTimeoutMs
    const full =
      version < REBALANCE_TIMEOUT_VERSION
        ? { ...request, rebalanceTimeoutMs: sessionTimeoutMs }
        : request
    this.#request<ResponseOf<'JoinGroup'>>(groupId, {
      validationError: isOutside ? ErrorCode.INVALID_SESSION_TIMEOUT : ErrorCode.NONE,
      run: (shard, reply) => shard.join({ version, ...client, request: full }, reply),
      onError: (error) => joinErrorWith(error, memberId),
      respond: (response) => {
        const isNullable = version >= NULLABLE_PROTOCOL_VERSION
        respond(isNullable ? response : { ...response, protocolName: response.protocolName ?? '' })
      },
    })
  }

  consumerGroupHeartbeat(
    version: number,
    client: Omit<ConsumerHeartbeat, 'request'>,
    request: RequestOf<'ConsumerGroupHeartbeat'>,
    respond: RespondFromGroup<ResponseOf<'ConsumerGroupHeartbeat'>>,
  ): void {
    const { consumerAssignors } = this.#options.config
    const validationError = validateHeartbeat(version, request, consumerAssignors)
    if (validationError !== null) {
      respond({ errorCode: validationError.errorCode, errorMessage: validationError.errorMessage })
      return
    }
    this.#request<Input<ResponseOf<'ConsumerGroupHeartbeat'>>>(request.groupId, {
      run: (shard) => shard.consumer.heartbeat({ ...client, request }),
      onError: (errorCode) => ({ errorCode, errorMessage: errorMessage(errorCode) }),
      respond,
    })
  }

  /** The caller fills in `authorizedOperations`. */
  consumerGroupDescribe(
    { groupIds }: ConsumerGroupDescribeRequest,
    respond: RespondFromGroup<ConsumerGroupDescribeResponse>,
  ): void {
    const { topics, config } = this.#options
    this.#describeEach<Input<DescribedConsumerGroup>>(
      groupIds,
      (groupId, group) => describeConsumerGroup(groupId, group, topics, config.consumerAssignors),
      (groups) => respond({ groups }),
    )
  }

  streamsGroupHeartbeat(
    heartbeat: StreamsHeartbeat,
    respond: (result: StreamsHeartbeatResult) => void,
  ): void {
    const validationError = validateStreamsHeartbeat(heartbeat.request, this.#options.config.rules)
    if (validationError !== null) return respond({ response: validationError })
    this.#request<StreamsHeartbeatResult>(heartbeat.request.groupId, {
      run: (shard) => shard.streams.heartbeat(heartbeat),
      onError: (errorCode) => ({ response: { errorCode, errorMessage: errorMessage(errorCode) } }),
      respond,
    })
  }

  /** The caller fills in `authorizedOperations`. */
  streamsGroupDescribe(
    { groupIds, includeTopologyDescription }: RequestOf<'StreamsGroupDescribe'>,
    respond: RespondFromGroup<readonly DescribedStreamsGroup[]>,
  ): void {
    this.#describeEach(
      groupIds,
      (groupId, group) => describeStreamsGroup(groupId, group, includeTopologyDescription),
      respond,
    )
  }

  updateTopologyDescription(
    request: RequestOf<'StreamsGroupTopologyDescriptionUpdate'>,
    respond: RespondFromGroup<ResponseOf<'StreamsGroupTopologyDescriptionUpdate'>>,
  ): void {
    const validationError = validateDescriptionUpdate(request, this.#options.config)
    if (validationError !== null) return respond(validationError)
    this.#request<Parameters<typeof respond>[0]>(request.groupId, {
      run: (shard) => ({ records: [], response: storeDescription(shard.groups, request) ?? {} }),
      onError: (errorCode) => ({ errorCode, errorMessage: errorMessage(errorCode) }),
      respond,
    })
  }

  syncGroup(
    version: number,
    request: RequestOf<'SyncGroup'>,
    respond: RespondFromGroup<ResponseOf<'SyncGroup'>>,
  ): void {
    const { protocolType, protocolName } = request
    const lacksProtocol =
      version >= SYNC_PROTOCOL_VERSION && (protocolType === null || protocolName === null)
    this.#request<ResponseOf<'SyncGroup'>>(request.groupId, {
      validationError: lacksProtocol ? ErrorCode.INCONSISTENT_GROUP_PROTOCOL : ErrorCode.NONE,
      run: (shard, reply) => shard.sync(request, reply),
      onError: syncError,
      respond,
    })
  }

  /** Returns NONE while the partition is loading, so that members do not rejoin. */
  heartbeat(
    request: RequestOf<'Heartbeat'>,
    respond: RespondFromGroup<ResponseOf<'Heartbeat'>>,
  ): void {
    this.#request<ErrorCode>(request.groupId, {
      run: (shard) => ({ records: [], response: shard.heartbeat(request) }),
      onError: (error) =>
        error === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS ? ErrorCode.NONE : error,
      respond: (errorCode) => respond({ errorCode }),
    })
  }

  leaveGroup(
    version: number,
    request: RequestOf<'LeaveGroup'>,
    respond: RespondFromGroup<ResponseOf<'LeaveGroup'>>,
  ): void {
    const isSingle = version < LEAVE_MEMBERS_VERSION
    const leaving = isSingle
      ? [{ memberId: request.memberId, groupInstanceId: null, reason: null }]
      : request.members
    this.#request<Input<ResponseOf<'LeaveGroup'>>>(request.groupId, {
      run: (shard) => {
        const { response: members = [], ...outcome } = shard.leave(request.groupId, leaving)
        const errorCode = isSingle ? members[0]?.errorCode : ErrorCode.NONE
        return { ...outcome, response: { errorCode, members: isSingle ? [] : members } }
      },
      onError: (errorCode) => ({ errorCode }),
      respond,
    })
  }

  offsetCommit(
    version: number,
    request: RequestOf<'OffsetCommit'>,
    respond: RespondFromGroup<ResponseOf<'OffsetCommit'>>,
  ): void {
    const { commit, toResponse } = splitCommit(version, request, this.#options.topics)
    if (commit.topics.length === 0) {
      respond(toResponse({ error: ErrorCode.NONE, topics: [] }))
      return
    }
    this.#request<CommitResult>(request.groupId, {
      allowsEmptyGroupId: true,
      run: (shard) => shard.offsets.commit(commit),
      mapAppendError: commitAppendError,
      onError: (error) => ({ error, topics: [] }),
      respond: (result) => respond(toResponse(result)),
    })
  }

  txnOffsetCommit(
    version: number,
    request: RequestOf<'TxnOffsetCommit'>,
    respond: RespondFromGroup<ResponseOf<'TxnOffsetCommit'>>,
  ): void {
    const { commit, toResponse } = splitTransactionalCommit(version, request, this.#options.topics)
    if (commit.topics.length === 0) {
      respond(toResponse({ error: ErrorCode.NONE, topics: [] }))
      return
    }
    const { groupId, transactionalId, producerId, producerEpoch } = request
    const fail = (error: ErrorCode): void => {
      const clientError = transactionalError(error, version)
      respond(toResponse({ error: clientError, topics: [] }))
    }
    const partition = this.partitionFor(groupId)
    if (groupId === '') return fail(ErrorCode.INVALID_GROUP_ID)
    if (partition < 0) return fail(ErrorCode.NOT_COORDINATOR)
    const producer = { transactionalId, producerId, producerEpoch, support: supportOf(version) }
    this.#options.verifyTransaction(partition, producer, (validationError, guard) => {
      if (validationError !== ErrorCode.NONE) return fail(verificationError(validationError))
      this.#request<CommitResult>(groupId, {
        run: (shard) =>
          shard.offsets.commitTransactional({
            commit,
            producer: { producerId, producerEpoch, guard },
          }),
        mapAppendError: commitAppendError,
        onError: (error) => ({ error: transactionalError(error, version), topics: [] }),
        respond: (result) => respond(toResponse(result)),
      })
    })
  }

  /**
   * Writes a transaction marker to a `__consumer_offsets` partition, which commits or discards the
   * pending offsets. `done` is called once, with NONE when the marker is committed.
   */
  endTransaction(partition: number, end: TransactionEnd, done: (error: ErrorCode) => void): void {
    this.runtime.request<ErrorCode>({
      partition,
      run: () => ({ records: [], end, response: ErrorCode.NONE }),
      // The caller is a transaction coordinator, which expects log errors.
      mapAppendError: (error) => error,
      onError: (error) => error,
      respond: done,
    })
  }

  offsetFetch(
    version: number,
    request: RequestOf<'OffsetFetch'>,
    respond: RespondFromGroup<ResponseOf<'OffsetFetch'>>,
  ): void {
    const groups = splitFetch(version, request, this.#options.topics)
    const put = gather<ReturnType<GroupFetch['fail']>>(groups.length, (results) =>
      respond(mergeFetchResponses(version, results)),
    )
    for (const [index, { query, toResponse, fail }] of groups.entries()) {
      this.#request<ReturnType<GroupFetch['fail']>>(query.groupId, {
        allowsEmptyGroupId: true,
        run: (shard) => {
          const error = shard.offsets.validateFetch(query)
          const isRejected = error !== ErrorCode.NONE
          return {
            records: [],
            response: isRejected ? fail(error) : toResponse(shard.offsets.fetch(query)),
          }
        },
        onError: fail,
        respond: (fetched) => put(index, fetched),
      })
    }
  }

  /** The caller fills in `authorizedOperations`. */
  describeGroups(
    version: number,
    request: DescribeGroupsRequest,
    respond: RespondFromGroup<DescribeGroupsResponse>,
  ): void {
    const put = gather<DescribedGroup>(request.groups.length, (groups) => respond({ groups }))
    for (const [index, groupId] of request.groups.entries()) {
      this.#request<DescribedGroup>(groupId, {
        allowsEmptyGroupId: true,
        run: (shard) => {
          const group = shard.classicGroup(groupId)
          const isUnknown = group === null
          return {
            records: [],
            response: isUnknown
              ? describeUnknown(groupId, version, shard.groups.has(groupId))
              : describeGroup(group),
          }
        },
        onError: (error) => undescribed(groupId, error),
        respond: (described) => put(index, described),
      })
    }
  }

  /** The groups of all partitions that this broker leads. */
  listGroups(request: ListGroupsRequest, respond: RespondFromGroup<ListGroupsResponse>): void {
    if (this.runtime.loadingPartitions.length > 0) {
      respond({ errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS })
      return
    }
    const partitions = this.runtime.activePartitions
    const put = gather<ErrorCode | readonly ListedGroup[]>(partitions.length, (results) => {
      const errorCode = results.find((response) => typeof response === 'number')
      respond(
        errorCode === undefined
          ? {
              groups: results.flatMap((response) => (typeof response === 'number' ? [] : response)),
            }
          : { errorCode },
      )
    })
    for (const [index, partition] of partitions.entries()) {
      this.runtime.request<ErrorCode | readonly ListedGroup[]>({
        partition,
        run: (shard) => ({ records: [], response: listGroups(shard.groups.values(), request) }),
        onError: (error) => (error === ErrorCode.NOT_COORDINATOR ? [] : error),
        respond: (listed) => put(index, listed),
      })
    }
  }

  deleteGroups(
    request: RequestOf<'DeleteGroups'>,
    respond: RespondFromGroup<ResponseOf<'DeleteGroups'>>,
  ): void {
    // A group that is listed twice is deleted and reported once.
    const groupsNames = [...new Set(request.groupsNames)]
    const put = gather<ErrorCode>(groupsNames.length, (errors) => {
      const results = groupsNames.map((groupId, index) => ({
        groupId,
        errorCode: errors[index] ?? ErrorCode.NONE,
        errorMessage: null,
      }))
      respond({ results })
    })
    for (const [index, groupId] of groupsNames.entries()) {
      this.shareOffsets.deleteStates(groupId, (validationError) => {
        this.#request<ErrorCode>(groupId, {
          validationError,
          allowsEmptyGroupId: true,
          run: (shard) => shard.deleteGroup(groupId),
          onError: (error) => error,
          respond: (error) => put(index, error),
        })
      })
    }
  }

  offsetDelete(
    request: RequestOf<'OffsetDelete'>,
    respond: RespondFromGroup<ResponseOf<'OffsetDelete'>>,
  ): void {
    const { known, toResponse } = splitDelete(request, this.#options.topics)
    this.#request<CommitResult>(request.groupId, {
      run: (shard) => shard.offsets.delete({ ...request, topics: known }),
      onError: (error) => ({ error, topics: [] }),
      respond: (result) => respond(toResponse(result)),
    })
  }

  #shareOptions(): ConstructorParameters<typeof ShareGroupRequests>[0] {
    const { settingOf, topics, shareStates: states } = this.#options
    return {
      settingOf,
      topics,
      states,
      request: (groupId, request) => this.#request(groupId, request),
    }
  }

  #describeEach<Described>(
    groupIds: readonly string[],
    describe: (groupId: string, group: Group | undefined) => Described,
    done: (groups: readonly (Described | { groupId: string; errorCode: ErrorCode })[]) => void,
  ): void {
    const put = gather(groupIds.length, done)
    for (const [index, groupId] of groupIds.entries()) {
      this.#request<Parameters<typeof put>[1]>(groupId, {
        run: (shard) => ({ records: [], response: describe(groupId, shard.groups.get(groupId)) }),
        onError: (errorCode) => ({ groupId, errorCode }),
        respond: (described) => put(index, described),
      })
    }
  }

  #request<Res>(groupId: string, request: GroupRequest<Res>): void {
    const { validationError = ErrorCode.NONE, allowsEmptyGroupId = false } = request
    const error =
      groupId === '' && !allowsEmptyGroupId ? ErrorCode.INVALID_GROUP_ID : validationError
    if (error !== ErrorCode.NONE) {
      request.respond(request.onError(error))
      return
    }
    this.runtime.request({ ...request, partition: this.partitionFor(groupId) })
  }
}

interface GroupRequest<Res> extends ShardRequest<GroupShard, Res> {
  /** A validation error, which is returned without consulting the shard. */
  readonly validationError?: ErrorCode
  /** Old clients commit offsets under the empty group ID. */
  readonly allowsEmptyGroupId?: boolean
}

function commitAppendError(error: ErrorCode): ErrorCode {
  return error === ErrorCode.MESSAGE_TOO_LARGE || error === ErrorCode.RECORD_LIST_TOO_LARGE
    ? ErrorCode.INVALID_COMMIT_OFFSET_SIZE
    : coordinatorError(error)
}

/** TxnOffsetCommit v4 adds TRANSACTION_ABORTABLE, and v5 adds partitions implicitly (KIP-890). */
function supportOf(version: number): OffsetProducer['support'] {
  if (version >= IMPLICIT_TRANSACTION_VERSION) return 'implicit'
  return version >= ABORTABLE_VERSION ? 'abortable' : 'old'
}

/** Maps a network error between brokers to one that clients retry on the same coordinator. */
function verificationError(error: ErrorCode): ErrorCode {
  return error === ErrorCode.NETWORK_EXCEPTION
    ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
    : coordinatorError(error)
}

/** Producers before 2.0 can crash on COORDINATOR_LOAD_IN_PROGRESS (KAFKA-7296). */
function transactionalError(error: ErrorCode, version: number): ErrorCode {
  const isLoading = error === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
  return isLoading && version < TXN_LOADING_VERSION ? ErrorCode.COORDINATOR_NOT_AVAILABLE : error
}

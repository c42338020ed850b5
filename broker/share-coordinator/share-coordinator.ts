import type { Offset } from '../../src/base/ids.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import type { RequestOf, ResponseOf } from '../../src/wire/request.ts'
import { sharePartitionKey } from '../../src/wire/share-state.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { Input } from '../../src/wire/schema.ts'
import { Coordinator } from '../coordinator/coordinator.ts'
import { gather } from '../coordinator/gather.ts'
import type { CoordinatorResult } from '../coordinator/outcome.ts'
import type { CoordinatorPorts } from '../coordinator/runtime.ts'
import type { ShareKey } from './records.ts'
import type { ShareCoordinatorConfig } from './share-coordinator-config.ts'
import { shareError, ShareShard, type ShareError, type ReadStateResult } from './share-shard.ts'

const NO_EPOCH = 0
const NO_OFFSET = -1

export interface ShareCoordinatorOptions extends CoordinatorPorts {
  readonly config: ShareCoordinatorConfig
  /** Partition count of `__share_group_state`; 0 until the topic exists. */
  readonly partitionCount: () => number
  readonly hasPartition: (topicId: Uuid, partition: number) => boolean
  /** Deletes the records of a partition of `__share_group_state` below an offset. */
  readonly prune: (partition: number, offset: Offset) => void
}

type Respond<Response> = (response: Input<Response>) => void

interface RequestTopic<Fields> {
  readonly topicId: Uuid
  readonly partitions: readonly (Fields & { readonly partition: number })[]
}

interface StateRequest<Fields, Result extends ShareError, Output> {
  /** As in "Unable to VERB share group state". */
  readonly verb: string
  readonly groupId: string
  readonly topics: readonly RequestTopic<Fields>[]
  run(shard: ShareShard, key: ShareKey, requested: Fields): CoordinatorResult<Result>
  onError(error: ShareError): Result
  toResponse(result: Result): Output
  respond(results: ResponseTopic<Output>[]): void
}

interface ResponseTopic<Output> {
  readonly topicId: Uuid
  readonly partitions: (Output & { readonly partition: number })[]
}

/**
 * The share coordinator of one broker, which stores the state of share partitions. Each partition
 * in a request is routed to its own shard and gets its own error. The caller is responsible for
 * authorization.
 */
export class ShareCoordinator extends Coordinator<ShareShard> {
  constructor(options: ShareCoordinatorOptions) {
    const { config, hasPartition, prune } = options
    super({
      ...options,
      name: 'share',
      commitTimeoutMs: config.writeTimeoutMs,
      loadStepBytes: config.loadBufferBytes,
      createShard: (ports) =>
        new ShareShard({
          ports,
          config,
          hasPartition,
          prune: (offset) => prune(ports.partition, offset),
        }),
    })
  }

  onTopicsDeleted(topicIds: ReadonlySet<Uuid>): void {
    this.runtime.performOnAll((shard) => shard.dropTopics(topicIds))
  }

  initializeState(
    { groupId, topics }: RequestOf<'InitializeShareGroupState'>,
    respond: Respond<ResponseOf<'InitializeShareGroupState'>>,
  ): void {
    this.#handlePartitions({
      verb: 'initialize',
      groupId,
      topics,
      run: (shard, key, requested) => shard.initialize(key, requested),
      onError: same,
      toResponse: same,
      respond: (results) => respond({ results }),
    })
  }

  readState(
    { groupId, topics }: RequestOf<'ReadShareGroupState'>,
    respond: Respond<ResponseOf<'ReadShareGroupState'>>,
  ): void {
    this.#handlePartitions({
      verb: 'read',
      groupId,
      topics,
      run: (shard, key, { leaderEpoch }) => shard.read(key, leaderEpoch),
      onError: withoutState,
      toResponse: ({ state, ...error }) => ({
        ...error,
        stateEpoch: state?.stateEpoch ?? NO_EPOCH,
        startOffset: state?.startOffset ?? 0,
        stateBatches: [...(state?.batches ?? [])],
      }),
      respond: (results) => respond({ results }),
    })
  }

  writeState(
    { groupId, topics }: RequestOf<'WriteShareGroupState'>,
    respond: Respond<ResponseOf<'WriteShareGroupState'>>,
  ): void {
    this.#handlePartitions({
      verb: 'write',
      groupId,
      topics,
      run: (shard, key, { stateEpoch, stateBatches, ...change }) =>
        shard.write(key, stateEpoch, { ...change, batches: stateBatches }),
      onError: same,
      toResponse: same,
      respond: (results) => respond({ results }),
    })
  }

  deleteState(
    { groupId, topics }: RequestOf<'DeleteShareGroupState'>,
    respond: Respond<ResponseOf<'DeleteShareGroupState'>>,
  ): void {
    this.#handlePartitions({
      verb: 'delete',
      groupId,
      topics,
      run: (shard, key) => shard.delete(key),
      onError: same,
      toResponse: same,
      respond: (results) => respond({ results }),
    })
  }

  readStateSummary(
    { groupId, topics }: RequestOf<'ReadShareGroupStateSummary'>,
    respond: Respond<ResponseOf<'ReadShareGroupStateSummary'>>,
  ): void {
    this.#handlePartitions({
      verb: 'read',
      groupId,
      topics,
      run: (shard, key) => shard.readSummary(key),
      onError: withoutState,
      toResponse: summaryOf,
      respond: (results) => respond({ results }),
    })
  }

  /**
   * As in Kafka, the response is empty if the group ID, the topic list or any partition list is
   * empty. A partition that is listed twice is processed twice and reported once.
   */
  #handlePartitions<Fields, Result extends ShareError, Output>(
    request: StateRequest<Fields, Result, Output>,
  ): void {
    const { groupId, topics, verb } = request
    if (groupId === '' || topics.some(({ partitions }) => partitions.length === 0)) {
      return request.respond([])
    }
    const requested = topics.flatMap(({ topicId, partitions }) =>
      partitions.map((each) => ({ each, key: { groupId, topicId, partition: each.partition } })),
    )
    const put = gather<Result>(requested.length, (shardResults) => {
      const results = new Map<Uuid, Map<number, Output & { readonly partition: number }>>()
      for (const [index, result] of shardResults.entries()) {
        const { topicId = '', partition = -1 } = requested[index]?.key ?? {}
        const ofTopic = results.get(topicId) ?? new Map()
        results.set(topicId, ofTopic.set(partition, { ...request.toResponse(result), partition }))
      }
      request.respond(
        [...results].map(([topicId, outputs]) => ({ topicId, partitions: [...outputs.values()] })),
      )
    })
    for (const [index, { each, key }] of requested.entries()) {
      this.runtime.request<Result>({
        partition: this.partitionFor(sharePartitionKey(key.groupId, key.topicId, key.partition)),
        run: (shard) => request.run(shard, key, each),
        onError: (error) => request.onError(operationError(verb, error)),
        respond: (result) => put(index, result),
      })
    }
  }
}

function operationError(verb: string, error: ErrorCode): ShareError {
  const { errorCode, errorMessage } = shareError(error)
  return { errorCode, errorMessage: `Unable to ${verb} share group state: ${errorMessage}` }
}

function same(error: ShareError): ShareError {
  return error
}

function withoutState(error: ShareError): ReadStateResult {
  return { ...error, state: null }
}

function summaryOf({ state, ...error }: ReadStateResult) {
  return {
    ...error,
    stateEpoch: state?.stateEpoch ?? NO_EPOCH,
    leaderEpoch: state?.leaderEpoch ?? 0,
    startOffset: state?.startOffset ?? (error.errorCode === ErrorCode.NONE ? NO_OFFSET : 0),
    deliveryCompleteCount: state?.deliveryCompleteCount ?? NO_OFFSET,
  }
}

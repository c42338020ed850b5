import { ZERO_UUID, type Uuid } from '../../../src/base/uuid.ts'
import { ErrorCode, errorMessage } from '../../../src/wire/error-codes.ts'
import type {
  DescribeShareGroupOffsetsRequestGroup,
  DescribeShareGroupOffsetsResponseGroup,
  DescribeShareGroupOffsetsResponsePartition,
} from '../../../src/wire/messages/90-describe-share-group-offsets.ts'
import type {
  AlterShareGroupOffsetsRequest,
  AlterShareGroupOffsetsResponse,
} from '../../../src/wire/messages/91-alter-share-group-offsets.ts'
import type {
  DeleteShareGroupOffsetsRequest,
  DeleteShareGroupOffsetsResponse,
} from '../../../src/wire/messages/92-delete-share-group-offsets.ts'
import type { Input } from '../../../src/wire/schema.ts'
import { gather } from '../../coordinator/gather.ts'
import type { TopicPartitions } from '../modern/assignment.ts'
import type { AlteredTopic, StateDeletion } from './share-group-states.ts'
import type { ShareGroupRequests, ShareGroupRequestsOptions } from './share-group-requests.ts'
import type { ShareGroupError } from './share-heartbeat.ts'
import {
  requestAll,
  type PartitionStateRequest,
  type ShareStateResult,
} from './share-states-port.ts'

const UNKNOWN = -1

type Respond<Response> = (response: Input<Response>) => void
type DescribedPartition = Input<DescribeShareGroupOffsetsResponsePartition>

interface DescribedTopic {
  readonly topicName: string
  readonly topicId: Uuid
  readonly partitions: readonly number[]
}

/** Handles DescribeShareGroupOffsets, AlterShareGroupOffsets and DeleteShareGroupOffsets. */
export class ShareOffsetRequests {
  readonly #options: ShareGroupRequestsOptions
  readonly #groups: ShareGroupRequests

  constructor(options: ShareGroupRequestsOptions, groups: ShareGroupRequests) {
    this.#options = options
    this.#groups = groups
  }

  /** A missing group or an unconsumed partition has offset -1, which is not an error. */
  describe(
    { groupId, topics }: DescribeShareGroupOffsetsRequestGroup,
    respond: Respond<DescribeShareGroupOffsetsResponseGroup>,
  ): void {
    if (topics !== null) {
      const named = new Map(topics.map(({ topicName, partitions }) => [topicName, partitions]))
      if (groupId === '' || topics.some(({ partitions }) => partitions.length === 0)) {
        // Kafka's share coordinator returns no results here, which causes an unexpected error.
        return respond({ groupId, ...errorOf(ErrorCode.UNKNOWN_SERVER_ERROR) })
      }
      const requested = [...named].map(([topicName, partitions]) => {
        const topicId = this.#options.topics.byName(topicName)?.id ?? ZERO_UUID
        return { topicName, topicId, partitions: [...new Set(partitions)] }
      })
      return this.#describe(groupId, requested, respond)
    }
    this.#options.request<ErrorCode | readonly DescribedTopic[]>(groupId, {
      run: (shard) => {
        const initialized = shard.shares.find(groupId)?.statePartitions.initialized ?? new Map()
        const all = [...initialized].flatMap(([topicId, { partitions }]) => {
          const topic = this.#options.topics.byId(topicId)
          if (topic === null) return []
          return [{ topicName: topic.name, topicId, partitions: [...partitions] }]
        })
        return { records: [], response: all }
      },
      onError: (error) => error,
      respond: (all) => {
        if (typeof all !== 'number') return this.#describe(groupId, all, respond)
        respond({ groupId, errorCode: all, errorMessage: errorMessage(all) })
      },
    })
  }

  alter(
    { groupId, topics }: AlterShareGroupOffsetsRequest,
    respond: Respond<AlterShareGroupOffsetsResponse>,
  ): void {
    const altered = topics.flatMap(({ topicName: name, partitions }): AlteredTopic[] => {
      const topic = this.#options.topics.byName(name)
      if (topic === null) return []
      const known = partitions.filter((each) => each.partitionIndex < topic.partitionCount)
      const offsets = new Map(known.map((each) => [each.partitionIndex, each.startOffset]))
      return [{ topicId: topic.id, name, offsets }]
    })
    this.#options.request<{
      readonly problem: ShareGroupError | null
      readonly stateEpoch: number
    }>(groupId, {
      run: (shard) => shard.shares.states.alter(groupId, altered),
      onError: (errorCode) => ({ problem: errorOf(errorCode), stateEpoch: 0 }),
      respond: ({ problem, stateEpoch }) => {
        if (problem !== null) return respond(problem)
        this.#reinitialize(groupId, stateEpoch, altered, (results) => {
          respond({ responses: alteredTopics(topics, altered, results) })
        })
      },
    })
  }

  /** Reinitializes the state at the new offsets, then records that in the group. */
  #reinitialize(
    groupId: string,
    stateEpoch: number,
    altered: readonly AlteredTopic[],
    done: (results: ReadonlyMap<string, ShareStateResult>) => void,
  ): void {
    const states: readonly PartitionStateRequest[] = altered.flatMap(({ topicId, offsets }) =>
      [...offsets].map(([partition, startOffset]) => ({
        topicId,
        partition,
        fields: { stateEpoch, startOffset },
      })),
    )
    requestAll(this.#options.states, 'initialize', groupId, states, (results) => {
      const byPartition = resultsOf(states, results)
      const isAltered = results.every(({ errorCode }) => errorCode === ErrorCode.NONE)
      if (!isAltered || states.length === 0) return done(byPartition)
      const topics = altered.map(({ topicId, offsets }) => ({
        topicId,
        partitions: [...offsets.keys()],
      }))
      this.#groups.completeInitialization(groupId, topics, true, () => done(byPartition))
    })
  }

  delete(
    { groupId, topics }: DeleteShareGroupOffsetsRequest,
    respond: Respond<DeleteShareGroupOffsetsResponse>,
  ): void {
    const names = topics.map(({ topicName }) => topicName)
    this.#deleteState(groupId, names, ({ problem, unknown }, deleted) => {
      if (problem !== null) return respond(problem)
      const fields = [...deleted].map(([topicId, error]) => ({
        topicId,
        topicName: this.#options.topics.byId(topicId)?.name ?? '',
        errorCode: error,
        errorMessage: error === ErrorCode.NONE ? null : errorMessage(error),
      }))
      const rejected = [...unknown].map(([topicName, why]) => ({ topicName, ...why }))
      respond({ responses: [...fields, ...rejected] })
    })
  }

  /** Deletes a share group's state before the group is deleted. Other group types have none. */
  deleteStates(groupId: string, done: (error: ErrorCode) => void): void {
    if (groupId === '') return done(ErrorCode.NONE)
    this.#deleteState(groupId, null, ({ problem }, deleted) => {
      const isOther = problem?.errorCode === ErrorCode.GROUP_ID_NOT_FOUND
      if (problem !== null && !isOther) return done(problem.errorCode)
      done([...deleted.values()].find((error) => error !== ErrorCode.NONE) ?? ErrorCode.NONE)
    })
  }

  #deleteState(
    groupId: string,
    topicNames: readonly string[] | null,
    done: (deletion: StateDeletion, results: ReadonlyMap<Uuid, ErrorCode>) => void,
  ): void {
    this.#options.request<StateDeletion>(groupId, {
      run: (shard) => shard.shares.states.beginDeletion(groupId, topicNames),
      onError: (error) => ({ problem: errorOf(error), topics: [], unknown: new Map() }),
      respond: (deletion) => {
        const states = statesOf(deletion.topics)
        requestAll(this.#options.states, 'delete', groupId, states, (results) => {
          const errors = errorsByTopic(states, results)
          const deletedIds = [...errors].flatMap(([id, error]) =>
            error === ErrorCode.NONE ? id : [],
          )
          if (deletedIds.length === 0) return done(deletion, errors)
          this.#options.request<null>(groupId, {
            run: (shard) => shard.shares.states.endDeletion(groupId, deletedIds),
            onError: () => null,
            respond: () => done(deletion, errors),
          })
        })
      },
    })
  }

  #describe(
    groupId: string,
    topics: readonly DescribedTopic[],
    respond: Respond<DescribeShareGroupOffsetsResponseGroup>,
  ): void {
    const put = gather<DescribedPartition>(
      topics.reduce((sum, { partitions }) => sum + partitions.length, 0),
      (described) => {
        const left = described.values()
        respond({
          groupId,
          topics: topics.map(({ topicName, topicId, partitions }) => ({
            topicName,
            topicId,
            partitions: partitions.map((index) => left.next().value ?? unknownOffset(index)),
          })),
        })
      },
    )
    let index = 0
    for (const { topicName, topicId, partitions } of topics) {
      for (const partition of partitions) {
        const place = index
        index += 1
        if (topicId === ZERO_UUID) put(place, unknownOffset(partition))
        else {
          const id = { groupId, topicId, partition }
          this.#describePartition(topicName, id, (described) => put(place, described))
        }
      }
    }
  }

  #describePartition(
    topic: string,
    id: { readonly groupId: string; readonly topicId: Uuid; readonly partition: number },
    done: (described: DescribedPartition) => void,
  ): void {
    const { states } = this.#options
    const { partition } = id
    states.request('summarize', id, { leaderEpoch: UNKNOWN }, (result) => {
      const { startOffset = UNKNOWN, leaderEpoch = 0, deliveryCompleteCount = UNKNOWN } = result
      if (result.errorCode !== ErrorCode.NONE) return done(unknownOffset(partition))
      const described = { partitionIndex: partition, startOffset, leaderEpoch, lag: UNKNOWN }
      if (startOffset === UNKNOWN || deliveryCompleteCount === UNKNOWN) return done(described)
      states.endOffset(topic, partition, (errorCode, endOffset) => {
        if (errorCode !== ErrorCode.NONE) {
          const fields = { errorCode, errorMessage: errorMessage(errorCode) }
          return done({ partitionIndex: partition, ...fields })
        }
        done({ ...described, lag: endOffset - startOffset - deliveryCompleteCount })
      })
    })
  }
}

function unknownOffset(partitionIndex: number): DescribedPartition {
  return { partitionIndex, startOffset: UNKNOWN, leaderEpoch: 0, lag: UNKNOWN }
}

function errorOf(errorCode: ErrorCode): ShareGroupError {
  return { errorCode, errorMessage: errorMessage(errorCode) }
}

function statesOf(topics: readonly TopicPartitions[]): readonly PartitionStateRequest[] {
  return topics.flatMap(({ topicId, partitions }) =>
    partitions.map((partition) => ({ topicId, partition, fields: {} })),
  )
}

function resultsOf(
  states: readonly PartitionStateRequest[],
  results: readonly ShareStateResult[],
): ReadonlyMap<string, ShareStateResult> {
  return new Map(
    results.map((result, index) => [`${states[index]?.topicId}-${result.partition}`, result]),
  )
}

/** The first error of each topic, or NONE. */
function errorsByTopic(
  states: readonly PartitionStateRequest[],
  results: readonly ShareStateResult[],
): ReadonlyMap<Uuid, ErrorCode> {
  const errors = new Map<Uuid, ErrorCode>()
  for (const [index, { topicId }] of states.entries()) {
    const before = errors.get(topicId) ?? ErrorCode.NONE
    const error = (results[index]?.errorCode ?? ErrorCode.NONE) as ErrorCode
    errors.set(topicId, before === ErrorCode.NONE ? error : before)
  }
  return errors
}

function alteredTopics(
  topics: AlterShareGroupOffsetsRequest['topics'],
  altered: readonly AlteredTopic[],
  results: ReadonlyMap<string, ShareStateResult>,
): NonNullable<Input<AlterShareGroupOffsetsResponse>['responses']> {
  return topics.map(({ topicName, partitions }) => {
    const topicId = altered.find(({ name }) => name === topicName)?.topicId ?? ZERO_UUID
    return {
      topicName,
      topicId,
      partitions: partitions.map(({ partitionIndex }) => {
        const result = results.get(`${topicId}-${partitionIndex}`)
        const unknown = errorOf(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
        const { errorCode, errorMessage: text } = result ?? unknown
        return { partitionIndex, errorCode, errorMessage: text }
      }),
    }
  })
}

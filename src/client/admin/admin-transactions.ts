import type { BrokerId, LeaderEpoch, Offset, ProducerId, TimestampMs } from '../../base/ids.ts'
import { topicPartitionKey, type TopicPartition } from '../../base/topic-partition.ts'
import { initProducerIdApi } from '../../wire/messages/22-init-producer-id.ts'
import { endTxnApi } from '../../wire/messages/26-end-txn.ts'
import { writeTxnMarkersApi } from '../../wire/messages/27-write-txn-markers.ts'
import {
  describeProducersApi,
  type DescribeProducersResponse,
} from '../../wire/messages/61-describe-producers.ts'
import { describeTransactionsApi } from '../../wire/messages/65-describe-transactions.ts'
import { listTransactionsApi } from '../../wire/messages/66-list-transactions.ts'
import { AdminOperations, nullIfNegative } from './admin-channel.ts'
import { partitionIndexesByTopic } from '../by-topic.ts'
import { firstError, KafkaError } from '../kafka-error.ts'
import { requestFromLeaders, type PartitionResult } from './leader-calls.ts'

const FIRST_VERSION_WITH_DURATION = 1
const FIRST_VERSION_WITH_PATTERN = 2
/** From version 5 on, EndTxn bumps the producer's epoch (KIP-890). */
const LAST_VERSION_WITHOUT_EPOCH_BUMP = 4

export interface TransactionFilter {
  /** Matches only these producers. Default: all. */
  readonly producerIds?: readonly ProducerId[]
  /** Matches only transactions open for longer than this. Default (or negative): no limit. */
  readonly durationMs?: number
  /** An RE2 pattern that must match the entire transactional ID. */
  readonly pattern?: string | null
}

export interface TransactionListing {
  readonly transactionalId: string
  readonly coordinator: BrokerId
  readonly producerId: ProducerId
  readonly state: string
}

export interface TransactionDescription extends TransactionListing {
  readonly producerEpoch: number
  readonly timeoutMs: number
  /** The start time in milliseconds since the Unix epoch. Null if no transaction is open. */
  readonly startedMs: TimestampMs | null
  readonly partitions: readonly TopicPartition[]
}

/** A producer's state in one partition. */
export interface ProducerDescription {
  readonly producerId: ProducerId
  readonly producerEpoch: number
  /** The coordinator epoch of the last transaction marker, or -1 if there is none. */
  readonly coordinatorEpoch: LeaderEpoch
  readonly lastSequence: number
  readonly lastTimestampMs: TimestampMs
  /** The first offset of the producer's open transaction, or null if there is none. */
  readonly openSince: Offset | null
}

export interface TransactionToAbort extends TopicPartition {
  readonly producerId: ProducerId
  readonly producerEpoch: number
  readonly coordinatorEpoch: LeaderEpoch
}

type WirePartitions = DescribeProducersResponse['topics'][number]['partitions']

/** Describes transactions and producers, and aborts hanging transactions (KIP-664). */
export class AdminTransactions extends AdminOperations {
  /** Lists the matching transactions on all coordinators. */
  async list(filter: TransactionFilter = {}): Promise<readonly TransactionListing[]> {
    const { producerIds = [], durationMs = -1, pattern = null } = filter
    const min =
      pattern !== null
        ? FIRST_VERSION_WITH_PATTERN
        : durationMs >= 0
          ? FIRST_VERSION_WITH_DURATION
          : 0
    const responses = await this.channel.requestAll({
      what: 'list transactions',
      api: listTransactionsApi,
      limits: { min },
      body: () => ({
        stateFilters: [],
        producerIdFilters: [...producerIds],
        ...(durationMs >= 0 ? { durationFilter: durationMs } : {}),
        ...(pattern === null ? {} : { transactionalIdPattern: pattern }),
      }),
      check: (response) => firstError([response]),
    })
    return responses.flatMap(({ body, broker }) =>
      body.transactionStates.map((each) => ({
        transactionalId: each.transactionalId,
        coordinator: broker,
        producerId: each.producerId,
        state: each.transactionState,
      })),
    )
  }

  /** Rejects with TRANSACTIONAL_ID_NOT_FOUND if the ID is unknown. */
  async describe(transactionalId: string): Promise<TransactionDescription> {
    const { body, coordinator } = await this.channel.request({
      what: `describe transactional id "${transactionalId}"`,
      to: { transactionalId },
      api: describeTransactionsApi,
      body: () => ({ transactionalIds: [transactionalId] }),
      check: ({ transactionStates: [state] }, txnCoordinator) =>
        txnCoordinator?.check(state?.errorCode ?? 0) ?? null,
    })
    const [state] = body.transactionStates
    return {
      transactionalId,
      coordinator: coordinator ?? -1,
      producerId: state?.producerId ?? -1,
      producerEpoch: state?.producerEpoch ?? -1,
      state: state?.transactionState ?? '',
      timeoutMs: state?.transactionTimeoutMs ?? -1,
      startedMs: nullIfNegative(state?.transactionStartTimeMs),
      partitions: (state?.topics ?? []).flatMap(({ topic, partitions }) =>
        partitions.map((partition) => ({ topic, partition })),
      ),
    }
  }

  /**
   * Returns the active producers or an error for each `topic-partition`. Queries the leaders unless
   * `broker` selects a replica.
   */
  async describeProducers(
    partitions: readonly TopicPartition[],
    options: { readonly broker?: BrokerId | null } = {},
  ): Promise<ReadonlyMap<string, readonly ProducerDescription[] | Error>> {
    const broker = options.broker ?? null
    const body = (items: readonly TopicPartition[]) => ({ topics: partitionIndexesByTopic(items) })
    if (broker === null) {
      return requestFromLeaders({
        channel: this.channel,
        what: `describe producers of ${partitions.length} partitions`,
        items: partitions,
        call: (items) => ({ api: describeProducersApi, body: () => body(items) }),
        read: producersOf,
      })
    }
    const response = await this.channel.request({
      what: `describe producers at broker ${broker}`,
      to: broker,
      api: describeProducersApi,
      body: () => body(partitions),
    })
    return new Map(
      producersOf(response.body).map(({ topic, partition, errorCode, value }) => [
        topicPartitionKey(topic, partition),
        errorCode === 0 ? value : new KafkaError(errorCode),
      ]),
    )
  }

  /** Aborts a hanging transaction with a marker in one partition, bypassing the coordinator. */
  async abort(transaction: TransactionToAbort): Promise<void> {
    const { topic, partition, producerId, producerEpoch, coordinatorEpoch } = transaction
    const outcomes = await requestFromLeaders({
      channel: this.channel,
      what: `abort a transaction of ${topicPartitionKey(topic, partition)}`,
      items: [transaction],
      call: () => ({
        api: writeTxnMarkersApi,
        body: () => ({
          markers: [
            {
              producerId,
              producerEpoch,
              coordinatorEpoch,
              transactionResult: false,
              topics: [{ name: topic, partitionIndexes: [partition] }],
            },
          ],
        }),
      }),
      read: ({ markers }) =>
        markers.flatMap(({ topics }) =>
          topics.flatMap(({ name, partitions }) =>
            partitions.map(({ partitionIndex, errorCode }) => ({
              topic: name,
              partition: partitionIndex,
              errorCode,
              value: true,
            })),
          ),
        ),
    })
    for (const outcome of outcomes.values()) if (outcome instanceof Error) throw outcome
  }

  /** Aborts an open transaction on behalf of its producer, without fencing the producer. */
  async abortAsProducer({
    transactionalId,
    producerId,
    producerEpoch,
  }: Pick<
    TransactionDescription,
    'transactionalId' | 'producerId' | 'producerEpoch'
  >): Promise<void> {
    await this.channel.request({
      what: `abort the transaction of "${transactionalId}"`,
      to: { transactionalId },
      api: endTxnApi,
      limits: { max: LAST_VERSION_WITHOUT_EPOCH_BUMP },
      body: () => ({ transactionalId, producerId, producerEpoch, committed: false }),
      check: (response, coordinator) => coordinator?.check(response.errorCode) ?? null,
    })
  }

  /** Sends InitProducerId, which aborts any open transaction and fences the current producer. */
  async forceTerminate(transactionalId: string): Promise<void> {
    await this.channel.request({
      what: `end the transaction of "${transactionalId}"`,
      to: { transactionalId },
      api: initProducerIdApi,
      body: () => ({
        transactionalId,
        transactionTimeoutMs: this.channel.cluster.requestTimeoutMs,
      }),
      check: (response, coordinator) => coordinator?.check(response.errorCode) ?? null,
    })
  }
}

function producersOf({
  topics,
}: DescribeProducersResponse): readonly PartitionResult<readonly ProducerDescription[]>[] {
  return topics.flatMap(({ name, partitions }) =>
    partitions.map((each) => ({
      topic: name,
      partition: each.partitionIndex,
      errorCode: each.errorCode,
      value: each.activeProducers.map(toProducerDescription),
    })),
  )
}

function toProducerDescription(
  producer: WirePartitions[number]['activeProducers'][number],
): ProducerDescription {
  return {
    producerId: producer.producerId,
    producerEpoch: producer.producerEpoch,
    coordinatorEpoch: producer.coordinatorEpoch,
    lastSequence: producer.lastSequence,
    lastTimestampMs: producer.lastTimestamp,
    openSince: nullIfNegative(producer.currentTxnStartOffset),
  }
}

import type { LeaderEpoch, ProducerId } from '../../src/base/ids.ts'
import type { TopicPartition } from '../../src/base/topic-partition.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { TransactionState as DescribedTransaction } from '../../src/wire/messages/65-describe-transactions.ts'
import type { ListTransactionsResponse } from '../../src/wire/messages/66-list-transactions.ts'
import type { Input } from '../../src/wire/schema.ts'
import { Coordinator } from '../coordinator/coordinator.ts'
import type { CoordinatorPorts } from '../coordinator/runtime.ts'
import { decideAddPartitions, type AddPartitions } from './add-partitions.ts'
import { NO_IDENTITY, respondWith, type Decision, type DecisionContext } from './decision.ts'
import { decideEnd, fenceAndAbort, type EndTransaction } from './end-transaction.ts'
import { decideInitProducerId, type InitProducerId } from './init-producer-id.ts'
import type { MarkerSender } from './marker-sender.ts'
import type { ClientVersion, ProducerIdentity, Transaction } from './transaction.ts'
import type { TransactionConfig } from './transaction-config.ts'
import { TransactionShard } from './transaction-shard.ts'
import { describeTransaction, listTransactions, type ListFilter } from './transaction-views.ts'

export interface TransactionCoordinatorOptions extends CoordinatorPorts {
  readonly config: TransactionConfig
  readonly markers: MarkerSender
  /** Allocates producer IDs from the blocks that the controller assigns. */
  readonly producerIds: {
    next(done: (errorCode: number, producerId: ProducerId) => void): void
  }
  /** The finalized transaction.version. */
  readonly level: () => number
  /** Partition count of `__transaction_state`; 0 until the topic exists. */
  readonly partitionCount: () => number
}

/** An error, or NONE with the producer's new ID and epoch. */
export interface ProducerResult extends ProducerIdentity {
  readonly error: ErrorCode
}

/**
 * The transaction coordinator of one broker. It routes each request to the shard of its
 * transactional ID, allocates producer IDs, aborts timed-out transactions and expires unused IDs.
 * Every request gets exactly one response, possibly synchronously. The caller is responsible for
 * authorization.
 */
export class TransactionCoordinator extends Coordinator<TransactionShard> {
  readonly #options: TransactionCoordinatorOptions
  #hasTimers = false
  #isClosed = false

  constructor(options: TransactionCoordinatorOptions) {
    const { config, markers, level } = options
    super({
      ...options,
      name: 'transaction',
      commitTimeoutMs: config.requestTimeoutMs,
      loadStepBytes: config.loadBufferBytes,
      createShard: (ports, partition) =>
        new TransactionShard({ ports, partition, config, markers, level }),
    })
    this.#options = options
  }

  override onElected(partition: number, leaderEpoch: LeaderEpoch): void {
    super.onElected(partition, leaderEpoch)
    if (this.#hasTimers) return
    this.#hasTimers = true
    this.#scheduleAborts()
    this.#scheduleExpiry()
  }

  onMetadataChanged(): void {
    this.#options.markers.onMetadataChanged()
  }

  override close(): void {
    this.#isClosed = true
    this.#options.markers.close()
    super.close()
  }

  initProducerId(request: InitProducerId, respond: (result: ProducerResult) => void): void {
    const { transactionalId, timeoutMs } = request
    if (transactionalId === '') {
      respond({ error: ErrorCode.INVALID_REQUEST, ...NO_IDENTITY })
    } else if (timeoutMs <= 0 || timeoutMs > this.#options.config.maxTimeoutMs) {
      respond({ error: ErrorCode.INVALID_TRANSACTION_TIMEOUT, ...NO_IDENTITY })
    } else {
      this.#decide(transactionalId, (context) => decideInitProducerId(request, context), respond)
    }
  }

  /** Adds either all of the partitions or none. */
  addPartitions(
    request: AddPartitions,
    clientVersion: ClientVersion,
    respond: (error: ErrorCode) => void,
  ): void {
    const { transactionalId } = request
    if (transactionalId === '') return respond(ErrorCode.INVALID_REQUEST)
    this.#decide(
      transactionalId,
      (context) => decideAddPartitions(request, clientVersion, context),
      ({ error }) => respond(error),
    )
  }

  verifyPartitions(
    request: AddPartitions,
    respond: (errors: ReadonlyMap<TopicPartition, ErrorCode>) => void,
  ): void {
    const { transactionalId, partitions } = request
    const all = (error: ErrorCode): ReadonlyMap<TopicPartition, ErrorCode> =>
      new Map(partitions.map((partition) => [partition, error]))
    if (transactionalId === '') return respond(all(ErrorCode.INVALID_REQUEST))
    this.runtime.request<ReadonlyMap<TopicPartition, ErrorCode>>({
      partition: this.partitionFor(transactionalId),
      run: (shard) => ({ records: [], response: shard.verify(request) }),
      onError: all,
      respond,
    })
  }

  /** Responds once the prepare record is committed. The markers are written afterwards. */
  endTransaction(
    request: EndTransaction,
    clientVersion: ClientVersion,
    respond: (result: ProducerResult) => void,
  ): void {
    if (request.transactionalId === '') {
      return respond({ error: ErrorCode.INVALID_REQUEST, ...NO_IDENTITY })
    }
    const { transactionalId } = request
    this.#decide(transactionalId, (context) => decideEnd(request, clientVersion, context), respond)
  }

  describe(
    transactionalId: string,
    respond: (described: Input<DescribedTransaction>) => void,
  ): void {
    const onError = (errorCode: ErrorCode): Input<DescribedTransaction> => ({
      errorCode,
      transactionalId,
    })
    if (transactionalId === '') return respond(onError(ErrorCode.INVALID_REQUEST))
    this.runtime.request<Input<DescribedTransaction>>({
      partition: this.partitionFor(transactionalId),
      run: (shard) => {
        const transaction = shard.transaction(transactionalId)
        const result =
          transaction === null
            ? onError(ErrorCode.TRANSACTIONAL_ID_NOT_FOUND)
            : describeTransaction(transaction, shard.partitionsOf(transaction))
        return { records: [], response: result }
      },
      onError,
      respond,
    })
  }

  /** Lists the transactions of every loaded shard, including uncommitted state, as Kafka does. */
  list(filter: ListFilter): Input<ListTransactionsResponse> {
    if (this.#isClosed) return { errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE }
    if (this.runtime.loadingPartitions.length > 0) {
      return { errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS }
    }
    const transactions = this.#activeShards().flatMap((shard) =>
      [...shard.entries.values()].map(({ transaction }) => transaction),
    )
    return listTransactions(transactions, filter, this.#options.clock.wallMs())
  }

  /** Aborts timed-out transactions, unless the producer has changed them in the meantime. */
  abortTimedOut(): void {
    for (const transaction of this.#activeShards().flatMap((shard) => shard.timedOut())) {
      const { transactionalId } = transaction
      const decideOn = (context: DecisionContext): Decision =>
        isUnchanged(transaction, context)
          ? fenceAndAbort(transaction, context, ErrorCode.NONE)
          : respondWith(ErrorCode.CONCURRENT_TRANSACTIONS)
      this.#decide(transactionalId, decideOn, ({ error }) => {
        this.#options.events.emit('transaction.timed-out', { transactionalId, error })
      })
    }
  }

  removeExpired(): void {
    this.runtime.performOnAll((shard) => shard.removeExpired())
  }

  #decide(
    transactionalId: string,
    decideOn: (context: DecisionContext) => Decision,
    respond: (result: ProducerResult) => void,
    newProducerId: ProducerId | null = null,
  ): void {
    this.runtime.request<Decision>({
      partition: this.partitionFor(transactionalId),
      run: (shard) => shard.decide(transactionalId, newProducerId, decideOn),
      onError: respondWith,
      respond: (decision) => {
        if (decision.kind !== 'needs-producer-id') {
          respond({ error: decision.error, ...decision.identity })
          return
        }
        this.#options.producerIds.next((error, producerId) => {
          if (error === ErrorCode.NONE) {
            this.#decide(transactionalId, decideOn, respond, producerId)
          } else respond({ error: error as ErrorCode, ...NO_IDENTITY })
        })
      },
    })
  }

  #activeShards(): readonly TransactionShard[] {
    return this.runtime.activePartitions.flatMap((partition) => {
      const shard = this.runtime.shardOf(partition)
      return shard === null ? [] : [shard]
    })
  }

  #scheduleAborts(): void {
    const { clock, config } = this.#options
    clock.after(config.abortTimedOutIntervalMs, 'transaction.abort-timed-out', () => {
      if (this.#isClosed) return
      this.abortTimedOut()
      this.#scheduleAborts()
    })
  }

  #scheduleExpiry(): void {
    const { clock, config } = this.#options
    clock.after(config.removeExpiredIntervalMs, 'transaction.remove-expired', () => {
      if (this.#isClosed) return
      this.removeExpired()
      this.#scheduleExpiry()
    })
  }
}

function isUnchanged(before: Transaction, { transaction, isPending }: DecisionContext): boolean {
  return !isPending && transaction === before
}

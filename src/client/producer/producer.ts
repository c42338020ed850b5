import { present } from '../../base/assert.ts'
import type { Config, UnknownName } from '../../base/config-def.ts'
import { ConnectionError, KafketteError } from '../../base/errors.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import { BATCH_HEADER_BYTES } from '../../wire/record-batch.ts'
import {
  deliveryTimeoutMs,
  isIdempotent,
  parseClientConfig,
  requiredAcks,
  type Properties,
} from '../client-config.ts'
import { ProducerMetrics } from '../client-metrics.ts'
import type { ClientPorts } from '../client-ports.ts'
import { Cluster } from '../network/cluster.ts'
import type { ConsumerGroupMetadata, OffsetAndMetadata } from '../consumer/group-offsets.ts'
import { KafkaError } from '../kafka-error.ts'
import type { TopicMetadata } from '../network/metadata.ts'
import { MetadataUpdater } from '../network/metadata-updater.ts'
import { IncompleteSends } from './incomplete-sends.ts'
import type { Codec } from './producer-batch.ts'
import { ProducerIdentity, type ProducerIds } from './producer-identity.ts'
import { ProducerIntake } from './producer-intake.ts'
import {
  failRecord,
  prepareRecord,
  type PreparedRecord,
  type ProducerRecord,
  type RecordMetadata,
  type SendDone,
} from './producer-record.ts'
import { asPromise, asVoidPromise, closeDeadline, timedOut } from '../retry.ts'
import { Sender, type SenderHooks } from './sender.ts'
import { TransactionManager, type TransactionProtocol } from './transaction-manager.ts'

const CODECS: Readonly<Record<string, Codec>> = { none: 0, gzip: 1, snappy: 2, lz4: 3, zstd: 4 }

export interface ProducerOptions extends SenderHooks {
  /** Caps the transaction protocol. Default: 2. */
  readonly protocol?: TransactionProtocol
  /** Whether a send may create its topic. Default: true, as in Java. */
  readonly allowAutoTopicCreation?: boolean
}

/**
 * A producer with the configs and guarantees of Kafka's Java producer: ordering per partition, no
 * duplicates with `enable.idempotence`, and a bounded buffer.
 */
export class Producer {
  readonly config: Config
  /** The supplied properties that are not producer configs. */
  readonly unknownProperties: readonly UnknownName[]
  readonly metrics = new ProducerMetrics()
  readonly cluster: Cluster
  readonly updater: MetadataUpdater
  readonly #ports: ClientPorts
  readonly #identity: ProducerIds | null
  readonly #transactions: TransactionManager | null
  readonly #intake: ProducerIntake
  readonly #sender: Sender
  readonly #maxRequestBytes: number
  readonly #bufferBytes: number
  readonly #sends = new IncompleteSends()
  #isClosed = false
  #closing: Promise<void> | null = null

  /** Throws `ConfigError` if a config is invalid. */
  constructor(properties: Properties, ports: ClientPorts, options: ProducerOptions = {}) {
    const { protocol = 2, allowAutoTopicCreation = true, ...hooks } = options
    const { config, unknownNames } = parseClientConfig('producer', properties)
    this.config = config
    this.unknownProperties = unknownNames
    this.#maxRequestBytes = config.int('max.request.size')
    this.#bufferBytes = config.long('buffer.memory')
    this.cluster = new Cluster(config, ports)
    this.#ports = this.cluster.ports
    this.updater = new MetadataUpdater(this.cluster, { allowAutoTopicCreation })
    this.#transactions = this.#createTransactionManager(protocol)
    this.#identity =
      this.#transactions ??
      (isIdempotent(config) ? new ProducerIdentity(this.cluster, () => this.#onIdentity()) : null)
    this.#intake = new ProducerIntake({
      cluster: this.cluster,
      updater: this.updater,
      bufferBytes: this.#bufferBytes,
      maxBlockMs: config.long('max.block.ms'),
      accept: (record, topic) => this.#sender.append(record, topic),
    })
    this.#sender = this.#createSender(hooks)
    this.updater.onUpdate(() => this.#sender.wake())
  }

  /**
   * Sends one record. Rejects with `KafkaError`, with `TimeoutError` after `max.block.ms` or
   * `delivery.timeout.ms`, with BUFFER_EXHAUSTED, or with `ConnectionError` if the producer is
   * closed.
   */
  send(record: ProducerRecord): Promise<RecordMetadata> {
    return asPromise((done) => this.produce(record, done))
  }

  /**
   * Like `send`, but calls `done` once, asynchronously. It passes `context` on, so that many records
   * can share one callback, which takes far less heap than a closure for each.
   */
  produce<Context>(record: ProducerRecord, done: SendDone<Context>, context?: Context): void {
    const timestampMs = record.timestampMs ?? this.#ports.clock.wallMs()
    const prepared = prepareRecord(record, timestampMs, this.#sends.add(done as SendDone), context)
    const failure = this.#validateSend(prepared)
    if (failure === null) this.#intake.add(prepared)
    else this.#rejectLater(prepared, failure)
    if (this.#intake.isFull) this.#sender.wake()
  }

  /**
   * Whether a record is waiting for metadata or buffer space, where Java's `send` would block. A
   * caller that sends as fast as it can should wait for a send to complete.
   */
  get isBlocked(): boolean {
    return this.#intake.hasWaitingRecords
  }

  /**
   * Fences earlier producers with this transactional ID and ends their open transaction. Call it
   * once, before anything else. Rejects with a fatal `KafkaError` such as PRODUCER_FENCED, or with
   * `TimeoutError` after `max.block.ms`. Like commit and abort, it can be retried after a timeout.
   */
  initTransactions(): Promise<void> {
    return this.#transactional((transactions, done) => transactions.init(done))
  }

  /** Throws if a transaction is open, or if the producer is uninitialized or has failed. */
  beginTransaction(): void {
    const failure = this.#transactions === null ? notTransactional() : this.#transactions.begin()
    if (failure !== null) throw failure
  }

  /** Adds consumer offsets to the transaction. `group` comes from `Consumer.groupMetadata`. */
  sendOffsetsToTransaction(
    offsets: readonly OffsetAndMetadata[],
    group: ConsumerGroupMetadata,
  ): Promise<void> {
    return this.#transactional((transactions, done) =>
      transactions.sendOffsets(offsets, group, done),
    )
  }

  /** Flushes and commits. After an abortable error, call `abortTransaction`. */
  commitTransaction(): Promise<void> {
    return this.#transactional((transactions, done) => transactions.commit(done))
  }

  /** Fails the unsent records and aborts the transaction. */
  abortTransaction(): Promise<void> {
    return this.#transactional((transactions, done) => transactions.abort(done))
  }

  /** The callback-based transaction API. Null unless `transactional.id` is set. */
  get transactions(): TransactionManager | null {
    return this.#transactions
  }

  /** Sends all batches without lingering. Resolves once every earlier `send` succeeds or fails. */
  flush(): Promise<void> {
    return asPromise<true>((done) => this.#whenFlushed(() => done(null, true))).then(
      () => undefined,
    )
  }

  /** Returns a topic's metadata, waiting up to `max.block.ms` for it to have `minPartitions`. */
  partitionsFor(topic: string, minPartitions = 1): Promise<TopicMetadata> {
    const timeoutMs = this.config.long('max.block.ms')
    return asPromise((done) => this.updater.whenTopic(topic, minPartitions, timeoutMs, done))
  }

  /** Requests an idempotent producer's ID now, instead of delaying the first batch for it. */
  prefetchProducerId(): void {
    this.#identity?.acquire()
  }

  /** Makes the partition's next batch start a new epoch. Needs idempotence without transactions. */
  requestEpochBump(topic: string, partition: number): void {
    this.#sender.requestEpochBump(topic, partition)
  }

  /** Returns a topic's cached metadata without sending a request. */
  knownTopic(topic: string): TopicMetadata | null {
    return this.cluster.metadata.topic(topic)
  }

  /** Stops refreshing a topic's metadata. The next `send` or `partitionsFor` looks it up again. */
  forgetTopic(topic: string): void {
    this.updater.untrack([topic])
    this.cluster.metadata.forgetTopic(topic)
  }

  /**
   * Flushes, aborts any open transaction and disconnects. Records still pending after `timeoutMs`
   * (default: `delivery.timeout.ms`) fail. Safe to call twice.
   */
  close(options: { readonly timeoutMs?: number } = {}): Promise<void> {
    const timeoutMs = options.timeoutMs ?? deliveryTimeoutMs(this.config)
    this.#closing ??= new Promise((resolve) => this.shutDown(timeoutMs, resolve))
    return this.#closing
  }

  /** Like `close`, but with a callback. Call it only once. */
  shutDown(timeoutMs: number, done: () => void): void {
    this.#isClosed = true
    const end = closeDeadline(this.#ports.clock, timeoutMs, () => {
      const error = timedOut('closing the producer', timeoutMs, null)
      this.#intake.close(error)
      this.#sender.close(error)
      this.#identity?.close()
      this.#transactions?.close()
      this.updater.close()
      this.cluster.close()
      done()
    })
    this.#whenFlushed(() => {
      if (this.#transactions === null) end()
      else this.#transactions.endOpen(end)
    })
  }

  #transactional(
    start: (transactions: TransactionManager, done: (error: Error | null) => void) => void,
  ): Promise<void> {
    return asVoidPromise((done) => {
      if (this.#transactions === null) done(notTransactional())
      else start(this.#transactions, done)
    })
  }

  #createTransactionManager(protocol: TransactionProtocol): TransactionManager | null {
    const { config } = this
    const transactionalId = config.nullableString('transactional.id')
    if (transactionalId === null) return null
    return new TransactionManager({
      cluster: this.cluster,
      transactionalId,
      timeoutMs: config.int('transaction.timeout.ms'),
      protocol,
      maxBlockMs: config.long('max.block.ms'),
      flush: (done) => this.#whenFlushed(done),
      dropUnsent: (error) => {
        this.#intake.close(error)
        this.#sender.dropUnsent(error)
      },
      failAll: (error) => {
        this.#intake.close(error)
        this.#sender.failAll(error)
      },
      wake: () => this.#sender.wake(),
    })
  }

  #createSender(hooks: SenderHooks): Sender {
    const { config } = this
    return new Sender({
      ...hooks,
      cluster: this.cluster,
      updater: this.updater,
      identity: this.#identity,
      transactions: this.#transactions,
      metrics: this.metrics,
      shouldSkipLinger: () => this.#sends.isFlushing || this.#intake.isFull,
      onFreed: (bytes) => this.#intake.release(bytes),
      settings: {
        acks: requiredAcks(config),
        codec: present(CODECS[config.string('compression.type')], 'the codec'),
        batchBytes: config.int('batch.size'),
        lingerMs: config.long('linger.ms'),
        maxRequestBytes: this.#maxRequestBytes,
        maxInFlightPerBroker: config.int('max.in.flight.requests.per.connection'),
        maxRetries: config.int('retries'),
        deliveryTimeoutMs: deliveryTimeoutMs(config),
        ignoresKeys: config.boolean('partitioner.ignore.keys'),
        transactionalId: config.nullableString('transactional.id'),
      },
    })
  }

  /** A closure in `produce` would keep every record alive until its send completes. */
  #rejectLater(record: PreparedRecord, failure: Error): void {
    this.#ports.clock.after(0, 'client.refused', () => failRecord(record, failure))
  }

  #validateSend(record: PreparedRecord): Error | null {
    if (this.#isClosed) return new ConnectionError('the producer is closed')
    if (this.#identity?.fatalError) return this.#identity.fatalError
    const transactionError = this.#transactions?.checkCanSend() ?? null
    if (transactionError !== null) return transactionError
    const sizeBytes = BATCH_HEADER_BYTES + record.sizeBytes
    const maxBytes = this.#maxRequestBytes
    const bufferBytes = this.#bufferBytes
    if (sizeBytes > maxBytes || sizeBytes > bufferBytes) {
      const limit =
        sizeBytes > maxBytes ? `max.request.size ${maxBytes}` : `buffer.memory ${bufferBytes}`
      const message = `a record of ${sizeBytes} bytes is larger than ${limit}`
      return new KafkaError(ErrorCode.MESSAGE_TOO_LARGE, message)
    }
    const { timestampMs } = record
    if (!Number.isSafeInteger(timestampMs)) {
      const actual = `the ${typeof timestampMs} ${timestampMs}`
      return new KafkaError(
        ErrorCode.INVALID_TIMESTAMP,
        `timestampMs must be an integer below 2^53, not ${actual}`,
      )
    }
    const { partition } = record
    if (partition !== null && (!Number.isInteger(partition) || partition < 0)) {
      return new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `partition ${partition}`)
    }
    return null
  }

  #onIdentity(): void {
    const fatal = this.#identity?.fatalError ?? null
    if (fatal === null) this.#sender.wake()
    else this.#sender.failAll(fatal)
  }

  #whenFlushed(done: () => void): void {
    this.#sends.addFlush(done)
    this.#sender.wake()
    this.#ports.clock.after(0, 'client.flush', () => this.#sends.completeFlushes())
  }
}

function notTransactional(): Error {
  return new KafketteError('ILLEGAL_STATE', 'this producer has no transactional.id')
}

import { TimeoutError } from '../../base/errors.ts'
import { getOrInsert } from '../../base/get-or-insert.ts'
import type { BrokerId } from '../../base/ids.ts'
import { topicPartitionKey } from '../../base/topic-partition.ts'
import { ZERO_UUID } from '../../base/uuid.ts'
import type { Timer } from '../../ports/clock.ts'
import { ErrorCode, isRetriable } from '../../wire/error-codes.ts'
import {
  produceApi,
  type PartitionProduceResponse,
  type ProduceRequest,
  type ProduceResponse,
} from '../../wire/messages/00-produce.ts'
import type { Input } from '../../wire/schema.ts'
import type { ProducerMetrics } from '../client-metrics.ts'
import type { VersionLimits } from '../network/api-versions.ts'
import type { Call } from '../network/broker-channel.ts'
import type { Cluster } from '../network/cluster.ts'
import { isRetriableError, KafkaError, needsMetadata } from '../kafka-error.ts'
import { toMessageSet } from '../message-sets.ts'
import type { TopicMetadata } from '../network/metadata.ts'
import type { MetadataUpdater } from '../network/metadata-updater.ts'
import { hashPartition, StickyPartitioner } from './partitioner.ts'
import { ProducerBatch, type Codec } from './producer-batch.ts'
import type { ProducerIds } from './producer-identity.ts'
import { ProducerPartition } from './producer-partition.ts'
import type { PreparedRecord } from './producer-record.ts'
import { backoffMs } from '../retry.ts'
import type { TransactionManager } from './transaction-manager.ts'
import { LAST_PROTOCOL_1_VERSION } from './transaction-requests.ts'

const FIRST_VERSION_WITH_BATCHES = 3
/** Produce uses topic IDs from v13. */
const LAST_VERSION_WITH_NAMES = 12

export interface SenderSettings {
  readonly acks: -1 | 0 | 1
  readonly codec: Codec
  readonly batchBytes: number
  readonly lingerMs: number
  readonly maxRequestBytes: number
  readonly maxInFlightPerBroker: number
  readonly maxRetries: number
  readonly deliveryTimeoutMs: number
  readonly ignoresKeys: boolean
  readonly transactionalId: string | null
}

/** Sees every attempt to send a batch, including retries. It must not modify the batch. */
export interface ProduceObserver {
  /** Called before the request is sent. The batch has its producer state. */
  onAttempt(batch: ProducerBatch): void
  /**
   * Called before the producer completes, retries or fails the batch, and also if the batch has
   * expired in the meantime. It is not called after the producer is closed.
   */
  onResult(batch: ProducerBatch, error: Error | null): void
}

export interface SenderHooks {
  readonly observer?: ProduceObserver
  /**
   * Overrides fields of each Produce request with values that the configs cannot express: acks=1
   * with idempotence, or a broker timeout below `request.timeout.ms`.
   */
  readonly requestFields?: () => { readonly acks: -1 | 0 | 1; readonly timeoutMs: number }
}

export interface SenderOptions extends SenderHooks {
  readonly cluster: Cluster
  readonly updater: MetadataUpdater
  readonly settings: SenderSettings
  readonly metrics: ProducerMetrics
  /** Null if the producer is not idempotent. */
  readonly identity: ProducerIds | null
  readonly transactions: TransactionManager | null
  /** Whether to send batches without waiting for `linger.ms`. */
  readonly shouldSkipLinger: () => boolean
  /** Releases the buffer space of a finished batch. */
  readonly onFreed: (bytes: number) => void
}

interface BrokerLoad {
  inFlight: number
  /** The end of the throttle time that the broker requested (KIP-219). */
  throttledUntilMs: number
}

/** Accumulates records into batches, sends them to the leaders and retries them. */
export class Sender {
  readonly #options: SenderOptions
  readonly #sticky: StickyPartitioner
  /** In the order of their first use. */
  readonly #partitions: ProducerPartition[] = []
  readonly #byTopic = new Map<string, ProducerPartition[]>()
  readonly #loads = new Map<BrokerId, BrokerLoad>()
  #timer: Timer | null = null
  #wakeAtMs = Infinity
  #round = 0
  #isClosed = false

  constructor(options: SenderOptions) {
    this.#options = options
    this.#sticky = new StickyPartitioner(options.cluster.ports.random.fork('partitioner'))
  }

  append(record: PreparedRecord, topic: TopicMetadata): void {
    const { settings } = this.#options
    const partition = this.#partition(topic.name, this.#choose(record, topic))
    this.#options.transactions?.maybeAddPartition(partition.topic, partition.partition)
    const limitBytes = Math.min(settings.batchBytes, record.maxBatchBytes ?? Infinity)
    if (!partition.tryAppend(record, limitBytes)) this.#startBatch(partition, record)
  }

  /** Schedules a check for ready batches. */
  wake(): void {
    this.#wakeAt(this.#nowMs())
  }

  requestEpochBump(topic: string, partition: number): void {
    this.#partition(topic, partition).requestEpochBump()
  }

  /** Fails all incomplete batches. */
  close(error: Error): void {
    this.#isClosed = true
    if (this.#timer !== null) this.#options.cluster.ports.clock.cancel(this.#timer)
    this.failAll(error)
  }

  /** Fails the batches that have never been sent. */
  dropUnsent(error: Error): void {
    for (const partition of this.#partitions) {
      for (const batch of partition.takeUnsent()) this.#fail(batch, error)
    }
  }

  failAll(error: Error): void {
    for (const partition of this.#partitions) {
      for (const batch of partition.clear()) this.#fail(batch, error)
    }
  }

  /** In `append`, the closure would allocate a context for every record. */
  #startBatch(partition: ProducerPartition, record: PreparedRecord): void {
    const { settings } = this.#options
    const nowMs = this.#nowMs()
    partition.startBatch(
      record,
      (ordinal) =>
        new ProducerBatch({
          topic: partition.topic,
          partition: partition.partition,
          ordinal,
          createdAtMs: nowMs,
          deadlineMs: nowMs + settings.deliveryTimeoutMs,
          codec: settings.codec,
          isTransactional: settings.transactionalId !== null,
        }),
    )
    this.wake()
  }

  #choose(record: PreparedRecord, topic: TopicMetadata): number {
    if (record.partition !== null) return record.partition
    const { key } = record
    const isKeyed = key !== null && !this.#options.settings.ignoresKeys
    const hashed = isKeyed
      ? hashPartition(key, topic.partitions.length, record.partitionerName)
      : null
    return hashed ?? this.#sticky.partitionFor(topic)
  }

  #partition(topic: string, partition: number): ProducerPartition {
    return this.#byTopic.get(topic)?.[partition] ?? this.#addPartition(topic, partition)
  }

  #addPartition(topic: string, partition: number): ProducerPartition {
    const added = new ProducerPartition(topic, partition, this.#options.identity)
    getOrInsert(this.#byTopic, topic, () => [])[partition] = added
    this.#partitions.push(added)
    return added
  }

  #wakeAt(atMs: number): void {
    const { clock } = this.#options.cluster.ports
    if (this.#isClosed || atMs === Infinity || (this.#timer !== null && this.#wakeAtMs <= atMs)) {
      return
    }
    if (this.#timer !== null) clock.cancel(this.#timer)
    this.#wakeAtMs = atMs
    const delayMs = Math.max(0, atMs - this.#nowMs())
    this.#timer = clock.after(delayMs, 'client.producer.wake', () => {
      this.#timer = null
      this.#sendReadyBatches()
    })
  }

  #sendReadyBatches(): void {
    const nowMs = this.#nowMs()
    const active = this.#partitions.filter((partition) => !partition.isEmpty)
    for (const partition of active) this.#expire(partition, nowMs)
    this.#round += 1
    const first = active.length === 0 ? 0 : this.#round % active.length
    const rotated = [...active.slice(first), ...active.slice(0, first)]
    let isStale = false
    for (;;) {
      const plan = new Map<BrokerId, ProducerBatch[]>()
      for (const partition of rotated) isStale = this.#planFor(partition, nowMs, plan) || isStale
      if (plan.size === 0) break
      for (const [leader, batches] of plan) this.#send(leader, batches)
    }
    if (isStale) {
      this.#options.updater.requestUpdate()
      this.#wakeAt(nowMs + this.#options.cluster.retryBackoff.baseMs)
    }
    this.#wakeAt(this.#nextWakeMs(active, nowMs))
  }

  /** Adds at most one batch to `plan`. Returns true if the leader is unknown or unreachable. */
  #planFor(
    partition: ProducerPartition,
    nowMs: number,
    plan: Map<BrokerId, ProducerBatch[]>,
  ): boolean {
    const { cluster, settings, transactions } = this.#options
    const isHeld = transactions?.maySendTo(partition.topic, partition.partition) === false
    if (isHeld) return false
    const batch = partition.sendable(nowMs, (open) => this.#isDue(open, nowMs))
    if (batch === null) return false
    const leader = cluster.metadata.partition(partition.topic, partition.partition)?.leader ?? -1
    if (leader < 0 || !cluster.canReach(leader)) return true
    if (!partition.canSendTo(leader) || partition.awaitsFirstWrite) return false
    const load = this.#load(leader)
    if (load.inFlight >= settings.maxInFlightPerBroker || load.throttledUntilMs > nowMs)
      return false
    const planned = plan.get(leader) ?? []
    const bytes = planned.reduce((sum, each) => sum + each.sizeBytes, 0)
    if (planned.length > 0 && bytes + batch.sizeBytes > settings.maxRequestBytes) return false
    if (!partition.take(batch, leader)) return false
    this.#sticky.onBatchClosed(partition.topic, partition.partition)
    planned.push(batch)
    plan.set(leader, planned)
    return false
  }

  #isDue(batch: ProducerBatch, nowMs: number): boolean {
    const { settings, shouldSkipLinger } = this.#options
    return (
      // Use the same expression as `nextDueMs`. A rounding difference would cause a missed wakeup.
      nowMs >= batch.createdAtMs + settings.lingerMs ||
      batch.sizeBytes >= settings.batchBytes ||
      shouldSkipLinger()
    )
  }

  /** Covers only timed events, because responses and metadata updates wake the sender directly. */
  #nextWakeMs(active: readonly ProducerPartition[], nowMs: number): number {
    let earliest = Infinity
    for (const partition of active) {
      const dueMs = partition.nextDueMs(this.#options.settings.lingerMs)
      if (dueMs > nowMs) earliest = Math.min(earliest, dueMs)
      earliest = Math.min(earliest, partition.nextDeadlineMs())
    }
    for (const load of this.#loads.values()) {
      if (load.throttledUntilMs > nowMs) earliest = Math.min(earliest, load.throttledUntilMs)
    }
    return earliest
  }

  #expire(partition: ProducerPartition, nowMs: number): void {
    const { deliveryTimeoutMs } = this.#options.settings
    const expired = partition.expire(nowMs)
    for (const batch of expired) {
      const why = batch.lastError === null ? '' : `; last error: ${batch.lastError.message}`
      const what = `${batch.recordCount} records for ${batch.topic}-${batch.partition}`
      const message = `${what} were not delivered within ${deliveryTimeoutMs} ms${why}`
      const error = new TimeoutError(message)
      this.#options.transactions?.onBatchFailed(error)
      if (!batch.isDone) this.#fail(batch, error)
    }
  }

  #send(leader: BrokerId, batches: readonly ProducerBatch[]): void {
    const { cluster, settings, metrics, observer } = this.#options
    if (observer !== undefined) for (const batch of batches) observer.onAttempt(batch)
    const sentAtMs = this.#nowMs()
    const load = this.#load(leader)
    load.inFlight += 1
    const hasIds = batches.every(({ topic }) => this.#topicId(topic) !== ZERO_UUID)
    const call: Call<ProduceRequest, ProduceResponse> = {
      api: produceApi,
      limits: this.#versionLimits(hasIds),
      body: (version) => this.#body(batches, version),
    }
    const onComplete = (error: Error | null, response: ProduceResponse | null): void => {
      load.inFlight -= 1
      if (this.#isClosed) return
      if (response !== null) metrics.onResponse(this.#nowMs() - sentAtMs, response.throttleTimeMs)
      this.#onResponse(leader, batches, error, response)
      this.wake()
    }
    if (settings.acks === 0)
      cluster.requestOneWay(leader, 'main', call, (error) => onComplete(error, null))
    else cluster.request(leader, 'main', call, onComplete)
  }

  #versionLimits(hasIds: boolean): VersionLimits {
    const { transactions } = this.#options
    const max = hasIds ? Infinity : LAST_VERSION_WITH_NAMES
    if (transactions === null) return { max }
    return transactions.isProtocol2
      ? { min: LAST_PROTOCOL_1_VERSION + 1, max }
      : { max: LAST_PROTOCOL_1_VERSION }
  }

  #body(batches: readonly ProducerBatch[], version: number): Input<ProduceRequest> {
    const byTopic = new Map<string, { index: number; records: Buffer }[]>()
    const { metrics } = this.#options
    const nowMs = this.#nowMs()
    let recordCount = 0
    for (const batch of batches) {
      const records =
        version < FIRST_VERSION_WITH_BATCHES ? toMessageSet(batch.encode()) : batch.encode()
      recordCount += batch.recordCount
      metrics.batchBytes.add(records.length)
      metrics.queueTimeMs.add(nowMs - batch.createdAtMs)
      const partitions = byTopic.get(batch.topic) ?? []
      partitions.push({ index: batch.partition, records })
      byTopic.set(batch.topic, partitions)
    }
    metrics.recordsPerRequest.add(recordCount)
    return {
      transactionalId: this.#options.settings.transactionalId,
      acks: this.#options.settings.acks,
      timeoutMs: this.#options.cluster.requestTimeoutMs,
      ...this.#options.requestFields?.(),
      topicData: [...byTopic].map(([name, partitionData]) => ({
        name,
        topicId: this.#topicId(name),
        partitionData,
      })),
    }
  }

  #onResponse(
    leader: BrokerId,
    batches: readonly ProducerBatch[],
    error: Error | null,
    response: ProduceResponse | null,
  ): void {
    if (error !== null) {
      this.#options.updater.requestUpdate()
      for (const batch of batches) this.#onRequestFailed(batch, error)
    } else if (response === null) {
      for (const batch of batches) {
        this.#options.observer?.onResult(batch, null)
        this.#onWritten(batch, -1, -1)
      }
    } else {
      const { cluster } = this.#options
      if (response.throttleTimeMs > 0) {
        this.#load(leader).throttledUntilMs = this.#nowMs() + response.throttleTimeMs
      }
      for (const node of response.nodeEndpoints) {
        cluster.addNode({ id: node.nodeId, host: node.host, port: node.port, rack: node.rack })
      }
      const results = this.#resultsByPartition(response)
      for (const batch of batches) {
        const result = results.get(topicPartitionKey(batch.topic, batch.partition))
        if (result === undefined)
          this.#onRequestFailed(batch, new KafkaError(ErrorCode.NETWORK_EXCEPTION))
        else this.#onPartitionResponse(batch, result)
      }
    }
  }

  #resultsByPartition(response: ProduceResponse): ReadonlyMap<string, PartitionProduceResponse> {
    const results = new Map<string, PartitionProduceResponse>()
    for (const topic of response.responses) {
      const name =
        topic.topicId === ZERO_UUID
          ? topic.name
          : (this.#options.cluster.metadata.topicName(topic.topicId) ?? topic.name)
      for (const result of topic.partitionResponses) {
        results.set(topicPartitionKey(name, result.index), result)
      }
    }
    return results
  }

  #onPartitionResponse(batch: ProducerBatch, result: PartitionProduceResponse): void {
    const code = result.errorCode
    this.#options.observer?.onResult(batch, code === ErrorCode.NONE ? null : new KafkaError(code))
    if (code === ErrorCode.NONE) {
      return this.#onWritten(batch, result.baseOffset, result.logAppendTimeMs)
    }
    if (code === ErrorCode.DUPLICATE_SEQUENCE_NUMBER) return this.#onWritten(batch, -1, -1)
    const { leaderId, leaderEpoch } = result.currentLeader
    const { metadata } = this.#options.cluster
    const hasNewLeader = metadata.updateLeader(batch.topic, batch.partition, leaderId, leaderEpoch)
    if (needsMetadata(code) && !hasNewLeader) this.#options.updater.requestUpdate()
    const error = new KafkaError(code, result.errorMessage)
    this.#retryOrFail(batch, error, isRetriable(code), hasNewLeader, (index) => {
      const own = result.recordErrors.find((each) => each.batchIndex === index)
      return own === undefined ? error : new KafkaError(code, own.batchIndexErrorMessage)
    })
  }

  #onRequestFailed(batch: ProducerBatch, error: Error): void {
    this.#options.observer?.onResult(batch, error)
    this.#retryOrFail(batch, error, isRetriableError(error), false, () => error)
  }

  #onWritten(batch: ProducerBatch, baseOffset: number, logAppendTimeMs: number): void {
    this.#partition(batch.topic, batch.partition).onWritten(batch)
    if (batch.isDone) return
    batch.complete(baseOffset, logAppendTimeMs)
    this.#options.onFreed(batch.bufferedBytes)
  }

  #retryOrFail(
    batch: ProducerBatch,
    error: Error,
    mayRetry: boolean,
    skipBackoff: boolean,
    errorOf: (index: number) => Error,
  ): void {
    const { cluster, settings } = this.#options
    const partition = this.#partition(batch.topic, batch.partition)
    const code = error instanceof KafkaError ? error.errorCode : ErrorCode.NETWORK_EXCEPTION
    batch.lastError = error
    if (code === ErrorCode.MESSAGE_TOO_LARGE && batch.recordCount > 1 && !batch.isDone) {
      return partition.splitAndRetry(batch, this.#nowMs())
    }
    const decision = partition.decideRetry(batch, code, mayRetry)
    if (decision === 'retry' && batch.attempts <= settings.maxRetries) {
      this.#options.metrics.retriedRecords += batch.recordCount
      const delayMs = backoffMs(batch.attempts, cluster.retryBackoff, cluster.ports.random)
      partition.retryAt(batch, this.#nowMs() + (skipBackoff ? 0 : delayMs))
      return
    }
    partition.drop(batch)
    if (batch.isDone) return
    // Fail the transaction first. Failing the last record could release a commit that is flushing.
    this.#options.transactions?.onBatchFailed(error)
    if (batch.isDone) return
    batch.fail(errorOf)
    this.#options.onFreed(batch.bufferedBytes)
  }

  #fail(batch: ProducerBatch, error: Error): void {
    batch.fail(() => error)
    this.#options.onFreed(batch.bufferedBytes)
  }

  #load(broker: BrokerId): BrokerLoad {
    return getOrInsert(this.#loads, broker, () => ({ inFlight: 0, throttledUntilMs: 0 }))
  }

  #topicId(topic: string): string {
    return this.#options.cluster.metadata.topic(topic)?.id ?? ZERO_UUID
  }

  #nowMs(): number {
    return this.#options.cluster.ports.clock.monoMs()
  }
}

import { present } from '../../../src/base/assert.ts'
import { topicPartitionKey, type TopicPartition } from '../../../src/base/topic-partition.ts'
import { parseClientConfig } from '../../../src/client/client-config.ts'
import { FetchMetrics } from '../../../src/client/client-metrics.ts'
import type { ConsumerRecord } from '../../../src/client/consumer/consumer-record.ts'
import { Fetcher, fetcherSettingsOf } from '../../../src/client/consumer/fetcher.ts'
import { OffsetSpec } from '../../../src/base/offset-reset.ts'
import { lookUpOffsets } from '../../../src/client/consumer/offset-lookup.ts'
import type {
  IsolationLevel,
  ListOffsetsResult,
} from '../../../src/client/consumer/offset-lookup.ts'
import {
  setPosition,
  SubscriptionState,
  type AssignedPartition,
} from '../../../src/client/consumer/subscription-state.ts'
import { Cluster } from '../../../src/client/network/cluster.ts'
import { MetadataUpdater } from '../../../src/client/network/metadata-updater.ts'
import { asPromise } from '../../../src/client/retry.ts'
import { FetchedRecord } from '../task/fetched-record.ts'
import type { InstanceContext } from './instance-context.ts'
import type { ClientPrefix } from './streams-properties.ts'

const PARTIAL_FETCH_WAIT_MS = 10
const NO_RECORDS: readonly ConsumerRecord[] = []

/** Returns the offset of one of the partitions that were looked up. */
export type OffsetsFound = (partition: TopicPartition) => number

/**
 * A consumer without a group, whose partitions are read one at a time. Each partition buffers at
 * most one fetch response, and is fetched again once that has been taken.
 */
export class PartitionReader {
  readonly cluster: Cluster
  readonly updater: MetadataUpdater
  readonly isolation: IsolationLevel
  readonly #context: InstanceContext
  readonly #subscription = new SubscriptionState()
  readonly #fetcher: Fetcher
  #needsFetch = false

  /**
   * `onOutOfRange` must seek or fail the instance. Until then, the partition is not fetched. If the
   * log was truncated, it also gets the first offset that differs from the fetched records.
   */
  constructor(
    context: InstanceContext,
    prefix: ClientPrefix,
    onOutOfRange: (partition: AssignedPartition, offset: number, truncatedTo?: number) => void,
  ) {
    const { config } = parseClientConfig('consumer', context.clientProperties(prefix))
    const settings = { ...fetcherSettingsOf(config), partialWaitMs: PARTIAL_FETCH_WAIT_MS }
    const onError = (error: Error): void => context.fail(error)
    const onInvalid = (partition: AssignedPartition, truncatedTo?: number): void => {
      partition.isPaused = true
      onOutOfRange(partition, present(partition.position, 'the position of a fetch'), truncatedTo)
    }
    this.#context = context
    this.isolation = settings.isolation
    this.cluster = new Cluster(config, context.ports)
    this.updater = new MetadataUpdater(this.cluster, {
      allowAutoTopicCreation: false,
      onAuthenticationError: onError,
    })
    this.updater.onUpdate(() => this.#onProgress())
    this.#fetcher = new Fetcher({
      cluster: this.cluster,
      updater: this.updater,
      subscription: this.#subscription,
      settings,
      metrics: new FetchMetrics(),
      onProgress: () => this.#onProgress(),
      onOutOfRange: (partition) => onInvalid(partition),
      onTruncated: onInvalid,
      onError,
      createRecord: (source, batch) => new FetchedRecord(source, batch),
    })
  }

  add(partition: TopicPartition, offset: number): AssignedPartition {
    this.#subscription.assign([...this.#subscription.assigned, partition])
    this.updater.track([partition.topic])
    const added = this.#subscription.require(partition)
    this.seek(added, offset)
    return added
  }

  seek(partition: AssignedPartition, offset: number): void {
    setPosition(partition, offset)
    partition.isPaused = false
    this.#onProgress()
  }

  remove(partition: AssignedPartition): void {
    this.#subscription.assign(this.#subscription.assigned.filter((each) => each !== partition))
    this.#fetcher.discardUnassigned()
  }

  /** Also advances the position past transaction markers and aborted records. */
  take(partition: AssignedPartition, limit: number): readonly ConsumerRecord[] {
    const records = this.#fetcher.takePartition(partition, limit)
    if (records === null) return NO_RECORDS
    if (records.length < limit) this.#needsFetch = true
    return records
  }

  /** The offsets between the position and the end of the last fetch, or null before the first. */
  lag({ position, lastStableOffset, highWatermark }: AssignedPartition): number | null {
    const end = this.isolation === 'read_committed' ? lastStableOffset : highWatermark
    return position === null || end < 0 ? null : Math.max(0, end - position)
  }

  /** Call it after taking records, so that the request includes the partitions that were emptied. */
  fetch(): void {
    if (!this.#needsFetch) return
    this.#needsFetch = false
    this.#fetcher.send()
  }

  /** Rejects with `TimeoutError` after `default.api.timeout.ms`. */
  async listOffsets(
    partitions: readonly TopicPartition[],
    where: 'earliest' | 'latest',
    isolation = this.isolation,
  ): Promise<OffsetsFound> {
    const { cluster, updater } = this
    const timestampMs = where === 'earliest' ? OffsetSpec.EARLIEST : OffsetSpec.LATEST
    const queries = partitions.map(({ topic, partition }) => ({ topic, partition, timestampMs }))
    const timeoutMs = cluster.config.int('default.api.timeout.ms')
    const results = await asPromise<ReadonlyMap<string, ListOffsetsResult>>((done) => {
      if (queries.length === 0) done(null, new Map())
      else lookUpOffsets({ cluster, updater, isolation, queries, timeoutMs, done })
    })
    return ({ topic, partition }) =>
      present(results.get(topicPartitionKey(topic, partition)), `an offset of ${topic}`).offset
  }

  close(): void {
    this.#fetcher.close()
    this.updater.close()
    this.cluster.close()
  }

  #onProgress(): void {
    this.#needsFetch = true
    this.#context.wake()
  }
}

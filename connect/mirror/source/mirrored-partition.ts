import { optionalSchema } from '../../api/data/schema.ts'
import type { Header, SourceMap, SourceRecord } from '../../api/plugin-types.ts'
import { SampledStat } from '../../runtime/metrics/sampled-stat.ts'
import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import type { ConsumerRecord } from '../../../src/client/index.ts'
import { LatencyStat, SAMPLING } from '../latency-stat.ts'
import type { SyncState } from './offset-sync-writer.ts'

const BYTES = optionalSchema('BYTES')
const NO_HEADERS: readonly Header[] = []

/** Converts the records of one source partition, and measures their replication. */
export class MirroredPartition implements TopicPartition {
  readonly topic: string
  readonly partition: number
  readonly remoteTopic: string
  readonly sourcePartition: SourceMap
  syncState: SyncState | null = null
  /** The next offset to read, or -1 until it is known. */
  position = -1
  /** The ID of the source topic that `position` belongs to, or null until it is known. */
  topicId: string | null = null
  /** Only the stored offsets of a recreated topic carry its ID, so that the others match Kafka's. */
  isRecreated = false
  #inFlight = 0
  #acknowledgedOffset = -1
  readonly #records = new SampledStat(SAMPLING)
  readonly #bytes = new SampledStat(SAMPLING)
  readonly #age = new LatencyStat()
  readonly #latency = new LatencyStat()

  constructor({ topic, partition }: TopicPartition, sourceAlias: string, remoteTopic: string) {
    this.topic = topic
    this.partition = partition
    this.remoteTopic = remoteTopic
    this.sourcePartition = { cluster: sourceAlias, partition, topic }
  }

  convert(
    {
      offset,
      key,
      value,
      timestampMs,
      headers,
    }: Pick<ConsumerRecord, 'offset' | 'key' | 'value' | 'timestampMs' | 'headers'>,
    nowMs: number,
  ): SourceRecord {
    this.position = offset + 1
    this.#inFlight += 1
    this.#bytes.record(value?.length ?? 0, nowMs)
    this.#age.record(nowMs - timestampMs, nowMs)
    return {
      sourcePartition: this.sourcePartition,
      sourceOffset: this.isRecreated ? { offset, topicId: this.topicId } : { offset },
      topic: this.remoteTopic,
      kafkaPartition: this.partition,
      keySchema: BYTES,
      key,
      valueSchema: BYTES,
      value,
      // Records of the oldest message format have no timestamp.
      timestampMs: timestampMs < 0 ? null : timestampMs,
      headers:
        headers.length === 0
          ? NO_HEADERS
          : headers.map((header) => ({ key: header.key, schema: BYTES, value: header.value })),
    }
  }

  dropped(): void {
    this.#inFlight -= 1
  }

  acknowledged(offset: number, timestampMs: number | null, nowMs: number): void {
    this.#inFlight -= 1
    this.#acknowledgedOffset = offset
    this.#records.record(1, nowMs)
    this.#latency.record(nowMs - (timestampMs ?? nowMs), nowMs)
  }

  /** `unread` is the distance from the position to the last fetched high watermark. */
  metrics(unread: number | null, nowMs: number): Readonly<Record<string, number | string>> {
    const replicated = this.#inFlight === 0 ? this.position : this.#acknowledgedOffset + 1
    const { settledOffset = -1, upstreamOffset = -1 } = this.syncState ?? {}
    return {
      'record-count': this.#records.total,
      'record-rate': this.#records.perSecond(nowMs),
      'byte-count': this.#bytes.total,
      'byte-rate': this.#bytes.perSecond(nowMs),
      ...this.#age.values('record-age-ms', nowMs),
      ...this.#latency.values('replication-latency-ms', nowMs),
      'source-topic-id': this.topicId ?? '',
      'replicated-offset': replicated,
      'synced-offset': settledOffset === upstreamOffset ? replicated : settledOffset + 1,
      'replication-offset-lag': (unread ?? Number.NaN) + this.#inFlight,
    }
  }
}

import { ConfigError, hasErrorCode, messageOf } from '../../src/base/errors.ts'
import type { Offset } from '../../src/base/ids.ts'
import type { TopicPartition } from '../../src/base/topic-partition.ts'
import { Consumer, type Cluster, type Properties } from '../../src/client/index.ts'
import type { TopicMetadata } from '../../src/client/network/metadata.ts'
import type { OffsetWindow } from './offset-store.ts'
import { applyRecord } from './offsets-records.ts'

export const OFFSETS_TOPIC = '__consumer_offsets'

/** A backfill that ends with a transaction marker returns no record that would end the poll. */
const BACKFILL_POLL_MS = 100

const READER_PROPERTIES: Properties = {
  'group.id': '',
  'enable.auto.commit': 'false',
  'allow.auto.create.topics': 'false',
  'auto.offset.reset': 'none',
  // Offsets committed in an aborted transaction never take effect.
  'isolation.level': 'read_committed',
}

/** Adds the consumer configs that the reader needs. Throws `ConfigError` on a conflict. */
export function readerProperties(properties: Properties): Properties {
  for (const [name, value] of Object.entries(READER_PROPERTIES)) {
    if ((properties[name] ?? value) === value) continue
    throw new ConfigError(`The lag monitor sets "${name}" itself; remove it from the client config`)
  }
  return { ...properties, ...READER_PROPERTIES }
}

/** Reads one incarnation of `__consumer_offsets` into the store, from the beginning. */
export class OffsetsReader {
  readonly #topic: TopicMetadata
  readonly #cluster: Cluster
  readonly #store: OffsetWindow
  readonly #consumer: Consumer
  readonly #onFatal: (error: Error) => void
  /** The end offset of each partition when it was assigned. Earlier records are backfill. */
  readonly #backfillEnds = new Map<number, Offset>()
  #isReading = false
  #isClosed = false
  #isTruncated = false

  constructor(
    topic: TopicMetadata,
    properties: Properties,
    cluster: Cluster,
    store: OffsetWindow,
    onFatal: (error: Error) => void,
  ) {
    this.#onFatal = onFatal
    this.#topic = topic
    this.#cluster = cluster
    this.#store = store
    this.#consumer = new Consumer(properties, cluster.ports)
    for (const { partition } of topic.partitions) store.loading.add(partition)
  }

  /** False if the topic was recreated, expanded or truncated, which requires a new reader. */
  canRead({ id, partitions }: TopicMetadata): boolean {
    const isSame = id === this.#topic.id && partitions.length === this.#topic.partitions.length
    return isSame && !this.#isTruncated
  }

  /** Assigns the partitions whose end offset has become known, and resumes after an error. */
  resume(): void {
    const added: TopicPartition[] = []
    for (const { partition } of this.#topic.partitions) {
      const end = this.#store.endOffset(OFFSETS_TOPIC, partition)
      if (end === null || this.#backfillEnds.has(partition)) continue
      this.#backfillEnds.set(partition, end)
      added.push({ topic: OFFSETS_TOPIC, partition })
    }
    if (added.length > 0) {
      // A running poll would fail on the new partitions, which have no position until the seek.
      this.#consumer.wakeup()
      this.#consumer.assign([...this.#consumer.assignment(), ...added])
      this.#consumer.seekToBeginning(added)
    }
    if (!this.#isReading && this.#backfillEnds.size > 0) void this.#read()
  }

  close(): Promise<void> {
    this.#isClosed = true
    return this.#consumer.close()
  }

  /** The consumer handles retriable errors itself. Any other error pauses the reader. */
  async #read(): Promise<void> {
    this.#isReading = true
    try {
      for (;;) {
        const isLoading = this.#store.loading.size > 0
        const records = await this.#consumer.poll(isLoading ? BACKFILL_POLL_MS : Infinity)
        if (this.#isClosed) return
        for (const record of records) {
          const isBackfill = record.offset < (this.#backfillEnds.get(record.partition) ?? 0)
          applyRecord(this.#store, record, isBackfill)
        }
        this.#finishBackfills()
      }
    } catch (error) {
      if (this.#isClosed) return
      if (hasErrorCode(error, 'MEMORY_LIMIT')) return this.#onFatal(error as Error)
      this.#isTruncated = hasErrorCode(error, 'OFFSET_OUT_OF_RANGE')
      this.#cluster.emit('client.retrying', {
        what: `read ${OFFSETS_TOPIC}`,
        why: messageOf(error),
      })
    } finally {
      this.#isReading = false
    }
  }

  #finishBackfills(): void {
    for (const partition of this.#store.loading) {
      const end = this.#backfillEnds.get(partition)
      if (end === undefined) continue
      // An unclean leader election may have lowered the end offset since the assignment.
      const target = Math.min(end, this.#store.endOffset(OFFSETS_TOPIC, partition) ?? end)
      const position = this.#consumer.knownPosition({ topic: OFFSETS_TOPIC, partition })
      if (position === null || position < target) continue
      this.#backfillEnds.set(partition, target)
      this.#store.loading.delete(partition)
    }
  }
}

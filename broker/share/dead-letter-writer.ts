import { exponentialBackoffMs } from '../../src/base/backoff.ts'
import type { Config } from '../../src/base/config-def.ts'
import type { Offset } from '../../src/base/ids.ts'
import type { Address } from '../../src/ports/network.ts'
import type { NodePorts } from '../../src/ports/ports.ts'
import { ErrorCode, errorName } from '../../src/wire/error-codes.ts'
import { produceApi } from '../../src/wire/messages/00-produce.ts'
import { BATCH_HEADER_BYTES, writeBatch, type RecordInput } from '../../src/wire/record-batch.ts'
import { sharePartitionKey } from '../../src/wire/share-state.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { BrokerConnections } from './broker-connections.ts'
import {
  deadLetterRecord,
  readOriginals,
  sizeInBatch,
  type DeadLetter,
  type DeadLetterSource,
} from './dead-letter-records.ts'
import { resolveDeadLetterTopic, type DeadLetterTopic } from './dead-letter-topic.ts'
import type { ShareGroupSettings } from './share-group-settings.ts'

/** The last Produce version that identifies topics by name. */
const PRODUCE_VERSION = 12
const ALL_REPLICAS = -1
const FIRST_RETRY_MS = 20
const MAX_RETRY_MS = 1000
/** The backoffs add up to a minute, as Kafka's do if the topic's partition has no leader. */
const MAX_RETRIES = 65
/** As in Kafka, any other error drops the records, even NOT_ENOUGH_REPLICAS. */
const RETRIABLE: ReadonlySet<number> = new Set([
  ErrorCode.NETWORK_EXCEPTION,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
])

export interface DeadLetterWriterOptions {
  readonly ports: NodePorts
  readonly clientId: string
  readonly config: Config
  readonly image: MetadataImage
  readonly settingsOf: (groupId: string) => ShareGroupSettings
  /** The address of the partition's leader; null if it has none. */
  readonly leaderOf: (topic: string, partition: number) => Address | null
  /** The batches from this offset onwards; empty if they cannot be read. */
  readonly read: (source: DeadLetterSource, offset: Offset) => Buffer
  /** Calls `done` with null if the topic now exists, or else with the reason. */
  readonly createTopic: (name: string, done: (failure: string | null) => void) => void
}

interface Pending {
  readonly record: RecordInput
  readonly sizeBytes: number
  /** Only the last record of a `write` call has the callback. */
  readonly done: (() => void) | null
}

interface Queue {
  readonly key: string
  readonly source: DeadLetterSource
  readonly pending: Pending[]
  retries: number
}

/**
 * Produces the undeliverable records of share groups to their dead letter queues (KIP-1191), as the
 * broker's principal. Each share partition has one request in flight, which keeps its records in
 * order. Its record locks bound its queue, because ARCHIVING records stay in flight.
 */
export class DeadLetterWriter {
  readonly #options: DeadLetterWriterOptions
  readonly #connections: BrokerConnections
  readonly #queues = new Map<string, Queue>()
  #isClosed = false

  constructor(options: DeadLetterWriterOptions) {
    const { ports, clientId } = options
    this.#options = options
    this.#connections = new BrokerConnections({ ...ports, clientId })
  }

  /** Calls `done` when every record has been written or dropped. `letters` must not be empty. */
  write(source: DeadLetterSource, letters: readonly DeadLetter[], done: () => void): void {
    if (this.#isClosed) return

    const key = sharePartitionKey(source.groupId, source.topicId, source.partition)
    const known = this.#queues.get(key)
    const queue = known ?? { key, source, pending: [], retries: 0 }
    const originals = this.#readOriginals(source, letters)
    for (const letter of letters) {
      const record = deadLetterRecord(source, letter, originals?.get(letter.offset))
      const isLast = letter === letters.at(-1)
      queue.pending.push({ record, sizeBytes: sizeInBatch(record), done: isLast ? done : null })
    }
    if (known !== undefined) return

    this.#queues.set(key, queue)
    this.#sendAfter(queue, 0)
  }

  /** Pending records stay ARCHIVING, so that the next leader writes them. */
  close(): void {
    this.#isClosed = true
    this.#connections.close()
  }

  /** Reads them now, because this broker may no longer be the leader when they are sent. */
  #readOriginals(
    source: DeadLetterSource,
    letters: readonly DeadLetter[],
  ): ReadonlyMap<Offset, RecordInput> | null {
    const { settingsOf, read } = this.#options
    const topic = this.#topicOf(source)
    if (topic.kind === 'unusable' || !settingsOf(source.groupId).copiesDeadLetters()) return null

    const offsets = letters.map(({ offset }) => offset)
    return readOriginals(offsets, topic.maxMessageBytes, (offset) => read(source, offset))
  }

  #topicOf({ groupId }: DeadLetterSource): DeadLetterTopic {
    const { config, image, settingsOf } = this.#options
    return resolveDeadLetterTopic(config, image, settingsOf(groupId).deadLetterTopic())
  }

  #sendAfter(queue: Queue, delayMs: number): void {
    this.#options.ports.clock.steady.after(delayMs, 'share-dead-letters.send', () => {
      if (!this.#isClosed) this.#send(queue)
    })
  }

  #send(queue: Queue): void {
    const topic = this.#topicOf(queue.source)
    if (topic.kind === 'unusable') return this.#finish(queue, queue.pending.length, topic.reason)

    const { name, partitionCount, maxMessageBytes } = topic
    if (partitionCount === 0) return this.#createTopic(queue, name)

    const partition = queue.source.partition % partitionCount
    const records = firstBatchOf(queue.pending, maxMessageBytes)
    this.#produce(name, partition, records, (error) => {
      if (error === ErrorCode.NONE) return this.#finish(queue, records.length, null)

      const reason = `the write to ${name}-${partition} failed with ${errorName(error)}`
      if (RETRIABLE.has(error)) this.#retry(queue, reason)
      else this.#finish(queue, records.length, reason)
    })
  }

  #createTopic(queue: Queue, name: string): void {
    this.#options.createTopic(name, (failure) => {
      if (failure === null) return this.#retry(queue, `the topic "${name}" did not appear`)

      const reason = `the topic "${name}" could not be created: ${failure}`
      this.#finish(queue, queue.pending.length, reason)
    })
  }

  #produce(
    topic: string,
    partition: number,
    records: readonly RecordInput[],
    done: (error: number) => void,
  ): void {
    const { config, ports, leaderOf } = this.#options
    const address = leaderOf(topic, partition)
    if (address === null) return done(ErrorCode.NOT_LEADER_OR_FOLLOWER)

    const batch = writeBatch({ records, timestampMs: ports.clock.wallMs() })
    const timeoutMs = config.int('request.timeout.ms')
    const topicData = [{ name: topic, partitionData: [{ index: partition, records: batch }] }]
    const body = { transactionalId: null, acks: ALL_REPLICAS, timeoutMs, topicData }
    this.#connections
      .to(address)
      ?.request(produceApi, PRODUCE_VERSION, body, timeoutMs, (_error, response) => {
        done(
          response?.responses[0]?.partitionResponses[0]?.errorCode ?? ErrorCode.NETWORK_EXCEPTION,
        )
      })
  }

  #retry(queue: Queue, reason: string): void {
    if (queue.retries >= MAX_RETRIES) return this.#finish(queue, queue.pending.length, reason)
    this.#sendAfter(queue, exponentialBackoffMs(queue.retries++, FIRST_RETRY_MS, MAX_RETRY_MS))
  }

  /** Removes the first records of the queue. `reason` says why they were dropped, if they were. */
  #finish(queue: Queue, records: number, reason: string | null): void {
    if (this.#isClosed) return

    const { groupId: group, topic, partition } = queue.source
    if (reason !== null) {
      const fields = { group, topic, partition, records, reason }
      this.#options.ports.events.emit('group.dead-letters-dropped', fields)
    }

    const finished = queue.pending.splice(0, records)
    queue.retries = 0
    if (queue.pending.length === 0) this.#queues.delete(queue.key)
    else this.#sendAfter(queue, 0)
    for (const { done } of finished) done?.()
  }
}

/** At least one record, so that the leader rejects a record that is too large. */
function firstBatchOf(pending: readonly Pending[], maxBytes: number): readonly RecordInput[] {
  const records: RecordInput[] = []
  let batchBytes = BATCH_HEADER_BYTES
  for (const { record, sizeBytes } of pending) {
    batchBytes += sizeBytes
    if (batchBytes > maxBytes && records.length > 0) break
    records.push(record)
  }
  return records
}

import { KafketteError, TimeoutError } from '../../base/errors.ts'
import type { Timer } from '../../ports/clock.ts'
import { ErrorCode } from '../../wire/error-codes.ts'
import type { Cluster } from '../network/cluster.ts'
import { KafkaError } from '../kafka-error.ts'
import type { TopicMetadata } from '../network/metadata.ts'
import type { MetadataUpdater } from '../network/metadata-updater.ts'
import { failRecord, type PreparedRecord } from './producer-record.ts'

interface Waiting {
  readonly record: PreparedRecord
  readonly deadlineMs: number
}

export interface ProducerIntakeOptions {
  readonly cluster: Cluster
  readonly updater: MetadataUpdater
  /** `buffer.memory`. It limits the batched records and, separately, the records waiting here. */
  readonly bufferBytes: number
  /** `max.block.ms`, the longest that a record may wait here. */
  readonly maxBlockMs: number
  /** Called once a record has topic metadata and buffer space. */
  readonly accept: (record: PreparedRecord, topic: TopicMetadata) => void
}

/**
 * Queues records until their topic's metadata and then buffer space are available, which is where
 * Java's `send` blocks. The records of a topic stay in order, and no record overtakes one that is
 * waiting for space.
 */
export class ProducerIntake {
  readonly #options: ProducerIntakeOptions
  readonly #byTopic = new Map<string, Waiting[]>()
  #spaceQueue: Waiting[] = []
  #spaceTimer: Timer | null = null
  #bufferedBytes = 0
  #waitingBytes = 0

  constructor(options: ProducerIntakeOptions) {
    this.#options = options
  }

  /** Whether records are waiting for buffer space. If so, batches must not linger. */
  get isFull(): boolean {
    return this.#spaceQueue.length > 0
  }

  get hasWaitingRecords(): boolean {
    return this.#waitingBytes > 0
  }

  add(record: PreparedRecord): void {
    const { bufferBytes, maxBlockMs } = this.#options
    const queue = this.#byTopic.size === 0 ? undefined : this.#byTopic.get(record.topic)
    const topic = queue === undefined ? this.#topicOf(record) : null
    if (topic !== null && this.#spaceQueue.length === 0 && this.#hasSpace(record)) {
      return this.#accept(record, topic)
    }
    if (this.#waitingBytes + record.sizeBytes > bufferBytes) {
      const message = `${this.#waitingBytes} bytes are already waiting for buffer space (buffer.memory is ${bufferBytes})`
      return this.#later(record, new KafketteError('BUFFER_EXHAUSTED', message))
    }
    const waiting = { record, deadlineMs: this.#nowMs() + maxBlockMs }
    this.#waitingBytes += record.sizeBytes
    if (topic !== null) return this.#waitForSpace(waiting)
    if (queue !== undefined) {
      queue.push(waiting)
      return
    }
    this.#byTopic.set(record.topic, [waiting])
    this.#awaitTopic(record.topic)
  }

  /** Frees the buffer space of a finished batch. */
  release(bytes: number): void {
    this.#bufferedBytes -= bytes
    this.#drainSpaceQueue()
  }

  /** Fails all waiting records. */
  close(error: Error): void {
    if (this.#spaceTimer !== null) this.#options.cluster.ports.clock.cancel(this.#spaceTimer)
    this.#spaceTimer = null
    const all = [...this.#byTopic.values()].flat().concat(this.#spaceQueue)
    this.#byTopic.clear()
    this.#spaceQueue = []
    for (const waiting of all) this.#fail(waiting, error)
  }

  #topicOf(record: PreparedRecord): TopicMetadata | null {
    const topic = this.#options.cluster.metadata.topic(record.topic)
    return topic !== null && topic.partitions.length >= minPartitionCount(record) ? topic : null
  }

  #awaitTopic(topic: string): void {
    const head = this.#byTopic.get(topic)?.[0]
    if (head === undefined) {
      this.#byTopic.delete(topic)
      return
    }
    const remainingMs = Math.max(0, head.deadlineMs - this.#nowMs())
    const { updater, maxBlockMs } = this.#options
    const done = (error: Error | null): void => this.#onTopic(topic, error)
    updater.whenTopic(topic, minPartitionCount(head.record), maxBlockMs, done, remainingMs)
  }

  #onTopic(topic: string, error: Error | null): void {
    const queue = this.#byTopic.get(topic) ?? []
    if (error !== null) {
      const isForAll = !(error instanceof TimeoutError)
      const nowMs = this.#nowMs()
      const hasFailed = (each: Waiting): boolean => isForAll || each.deadlineMs <= nowMs
      const failed = queue.filter(hasFailed)
      this.#byTopic.set(
        topic,
        queue.filter((each) => !hasFailed(each)),
      )
      for (const waiting of failed) this.#fail(waiting, error)
    }
    const rest = this.#byTopic.get(topic) ?? []
    while (rest[0] !== undefined && this.#topicOf(rest[0].record) !== null) {
      this.#spaceQueue.push(rest[0])
      rest.shift()
    }
    this.#drainSpaceQueue()
    this.#awaitTopic(topic)
  }

  #waitForSpace(waiting: Waiting): void {
    this.#spaceQueue.push(waiting)
    this.#armSpaceTimer()
  }

  #drainSpaceQueue(): void {
    let head = this.#spaceQueue[0]
    while (head !== undefined && this.#hasSpace(head.record)) {
      this.#spaceQueue.shift()
      this.#waitingBytes -= head.record.sizeBytes
      const topic = this.#options.cluster.metadata.topic(head.record.topic)
      if (topic === null || topic.partitions.length < minPartitionCount(head.record)) {
        const message = `topic "${head.record.topic}" was deleted`
        failRecord(head.record, new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message))
      } else this.#accept(head.record, topic)
      head = this.#spaceQueue[0]
    }
    this.#armSpaceTimer()
  }

  #armSpaceTimer(): void {
    const { clock } = this.#options.cluster.ports
    const head = this.#spaceQueue[0]
    if (head === undefined) {
      if (this.#spaceTimer !== null) clock.cancel(this.#spaceTimer)
      this.#spaceTimer = null
    } else if (this.#spaceTimer === null) {
      const delayMs = Math.max(0, head.deadlineMs - this.#nowMs())
      this.#spaceTimer = clock.after(delayMs, 'client.buffer.timeout', () => this.#onSpaceTimeout())
    }
  }

  #onSpaceTimeout(): void {
    this.#spaceTimer = null
    const { bufferBytes, maxBlockMs } = this.#options
    const nowMs = this.#nowMs()
    const message = `no buffer space became available within ${maxBlockMs} ms (buffer.memory is ${bufferBytes})`
    const isExpired = (each: Waiting): boolean => each.deadlineMs <= nowMs
    const failed = this.#spaceQueue.filter(isExpired)
    this.#spaceQueue = this.#spaceQueue.filter((each) => !isExpired(each))
    for (const waiting of failed) this.#fail(waiting, new TimeoutError(message))
    this.#drainSpaceQueue()
  }

  #hasSpace(record: PreparedRecord): boolean {
    return (
      this.#bufferedBytes === 0 ||
      this.#bufferedBytes + record.sizeBytes <= this.#options.bufferBytes
    )
  }

  #accept(record: PreparedRecord, topic: TopicMetadata): void {
    this.#bufferedBytes += record.sizeBytes
    this.#options.accept(record, topic)
  }

  #fail(waiting: Waiting, error: Error): void {
    this.#waitingBytes -= waiting.record.sizeBytes
    failRecord(waiting.record, error)
  }

  #later(record: PreparedRecord, error: Error): void {
    this.#options.cluster.ports.clock.after(0, 'client.refused', () => failRecord(record, error))
  }

  #nowMs(): number {
    return this.#options.cluster.ports.clock.monoMs()
  }
}

function minPartitionCount(record: PreparedRecord): number {
  return (record.partition ?? 0) + 1
}

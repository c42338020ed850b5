import { messageOf } from '../../base/errors.ts'
import { topicPartitionKey, type TopicPartition } from '../../base/topic-partition.ts'
import {
  Consumer,
  OffsetSpec,
  Producer,
  type Admin,
  type ClientPorts,
  type ConsumerRecord,
  type ProducerHeader,
  type Properties,
  type RecordMetadata,
} from '../index.ts'

/** Kept short, because a poll that only skips control records waits for its full timeout. */
const CATCH_UP_POLL_MS = 50
const RETRY_MS = 250
const CLOSE_MS = 5000

export type LogRecord = Pick<
  ConsumerRecord,
  'partition' | 'offset' | 'timestampMs' | 'key' | 'value'
>

export interface NewLogRecord {
  readonly key: string | Buffer
  /** Null for a tombstone. */
  readonly value: string | Buffer | null
  /** Default: chosen from the key. */
  readonly partition?: number
  readonly headers?: readonly ProducerHeader[]
}

/** A topic that is read continuously into memory (Java's KafkaBasedLog). */
export interface TopicLog {
  /** Resolves when all existing records have been passed to `onRecord`. */
  start(): Promise<void>
  /** Resolves after reading to the current end, including this log's own earlier sends. */
  readToEnd(): Promise<void>
  /** Resolves when the records are acknowledged. */
  send(records: readonly NewLogRecord[]): Promise<void>
  /** Resolves when the records have been read back, which is faster than `readToEnd`. */
  sendAndRead(records: readonly NewLogRecord[]): Promise<unknown>
  /** Waits for the topic's metadata. */
  partitionCount(): Promise<number>
  stop(): Promise<void>
}

/** Creates a topic log. Store tests substitute an in-memory implementation. */
export type OpenTopicLog = (onRecord: (record: LogRecord) => void) => TopicLog

export interface KafkaTopicLogOptions {
  readonly topic: string
  readonly ports: ClientPorts
  /** Looks up end offsets, which include open transactions. The caller closes it. */
  readonly admin: Admin
  readonly consumer: Properties
  /** Null for a read-only log. */
  readonly producer: Properties | null
  /** Runs before the first read, to create the topic. `isWanted` returns false after `stop`. */
  readonly prepare?: (isWanted: () => boolean) => Promise<void>
  /**
   * If set, the initial read does not wait for open transactions: their producers may be dead, and
   * this process may be the one that has to fence them. Later reads to the end do wait.
   */
  readonly skipsOpenTransactionsOnStart?: boolean
  /** The class of the errors that the log throws. */
  readonly Failure: new (message: string, options?: { readonly cause?: unknown }) => Error
  readonly onRecord: (record: ConsumerRecord) => void
  /** Reports a background error. Reading continues. */
  readonly onProblem: (message: string, error: unknown) => void
}

interface Waiter {
  readonly resolve: () => void
  readonly reject: (error: Error) => void
}

interface Expected extends Waiter {
  readonly partition: number
  readonly offset: number
}

/**
 * Reads all partitions from the beginning, without a consumer group, until it is stopped. With
 * read_committed, `readToEnd` waits for open transactions to commit or abort.
 */
export class KafkaTopicLog implements TopicLog {
  readonly #options: KafkaTopicLogOptions
  #consumer: Consumer | null = null
  #producer: Producer | null = null
  #partitions: readonly TopicPartition[] = []
  #waiting: Waiter[] = []
  /** The offset of the last record read, by partition. */
  readonly #read = new Map<number, number>()
  #expected: Expected[] = []
  #isStopped = false
  #isStarted = false
  #running: Promise<void> = Promise.resolve()

  constructor(options: KafkaTopicLogOptions) {
    this.#options = options
  }

  async start(): Promise<void> {
    const { prepare, ports, consumer, producer, topic } = this.#options
    await prepare?.(() => !this.#isStopped)
    if (this.#isStopped) throw this.#stopped()
    if (producer !== null) this.#producer = new Producer(producer, ports)
    const reader = new Consumer(consumer, ports)
    this.#consumer = reader
    const count = await this.partitionCount()
    this.#partitions = Array.from({ length: count }, (_, partition) => ({ topic, partition }))
    reader.assign(this.#partitions)
    reader.seekToBeginning(this.#partitions)
    const isRead = this.readToEnd()
    this.#running = this.#run(reader)
    await isRead
  }

  async partitionCount(): Promise<number> {
    const { topic } = this.#options
    try {
      return (await this.#reader().partitionsFor(topic)).partitions.length
    } catch (error) {
      throw new this.#options.Failure(
        `Could not look up partition metadata for topic '${topic}' in the allotted period. This could indicate a connectivity issue, unavailable topic partitions, or if this is your first use of the topic it may have taken too long to create.`,
        { cause: error },
      )
    }
  }

  readToEnd(): Promise<void> {
    if (this.#isStopped) return Promise.reject(this.#stopped())
    return new Promise((resolve, reject) => {
      this.#waiting.push({ resolve, reject })
      this.#consumer?.wakeup()
    })
  }

  async send(records: readonly NewLogRecord[]): Promise<void> {
    await this.#send(records)
  }

  async sendAndRead(records: readonly NewLogRecord[]): Promise<readonly RecordMetadata[]> {
    const stored = await this.#send(records)
    await Promise.all(stored.map((metadata) => this.#whenRead(metadata)))
    return stored
  }

  #send(records: readonly NewLogRecord[]): Promise<readonly RecordMetadata[]> {
    const producer = this.#producer
    const { topic } = this.#options
    if (producer === null)
      throw new this.#options.Failure(
        `Cannot write to ${topic}: the log is read-only or not started`,
      )
    return Promise.all(records.map((record) => producer.send({ topic, ...record })))
  }

  #whenRead({ partition, offset }: RecordMetadata): Promise<void> {
    if (this.#isStopped) return Promise.reject(this.#stopped())
    if ((this.#read.get(partition) ?? -1) >= offset) return Promise.resolve()
    return new Promise((resolve, reject) => {
      this.#expected.push({ partition, offset, resolve, reject })
    })
  }

  async stop(): Promise<void> {
    if (this.#isStopped) return this.#running
    this.#isStopped = true
    this.#consumer?.wakeup()
    await this.#running
    for (const { reject } of this.#waiting.splice(0)) reject(this.#stopped())
    for (const { reject } of this.#expected.splice(0)) reject(this.#stopped())
    await this.#producer?.close({ timeoutMs: CLOSE_MS })
    await this.#consumer?.close({ timeoutMs: CLOSE_MS })
  }

  #reader(): Consumer {
    if (this.#consumer === null || this.#isStopped) throw this.#stopped()
    return this.#consumer
  }

  async #run(consumer: Consumer): Promise<void> {
    while (!this.#isStopped) {
      const served = this.#waiting.splice(0)
      try {
        if (served.length > 0) await this.#catchUp(consumer)
        else await this.#poll(consumer, Infinity)
      } catch (error) {
        this.#waiting.unshift(...served)
        if (this.#isStopped) return
        this.#options.onProblem(
          `Failed to read ${this.#options.topic}, retrying: ${messageOf(error)}`,
          error,
        )
        await this.#pause()
        continue
      }
      for (const { resolve } of served) resolve()
    }
  }

  async #catchUp(consumer: Consumer): Promise<void> {
    // Flush first, so that the end offsets include earlier sends.
    await this.#producer?.flush()
    const queries = this.#partitions.map((each) => ({ ...each, timestampMs: OffsetSpec.LATEST }))
    const isFirst = this.#options.skipsOpenTransactionsOnStart === true && !this.#isStarted
    const isolation = isFirst ? 'read_committed' : 'read_uncommitted'
    const ends = await this.#options.admin.listOffsets(queries, { isolation })
    for (const each of this.#partitions) {
      const end = ends.get(topicPartitionKey(each.topic, each.partition))?.offset ?? 0
      if (end === 0) continue
      while ((await consumer.position(each)) < end) {
        if (this.#isStopped) throw this.#stopped()
        await this.#poll(consumer, CATCH_UP_POLL_MS)
      }
    }
    this.#isStarted = true
  }

  async #poll(consumer: Consumer, maxWaitMs: number): Promise<void> {
    const records = await consumer.poll(maxWaitMs)
    for (const record of records) {
      this.#options.onRecord(record)
      this.#read.set(record.partition, record.offset)
    }
    if (records.length === 0 || this.#expected.length === 0) return
    const isRead = ({ partition, offset }: Expected): boolean =>
      (this.#read.get(partition) ?? -1) >= offset
    const read = this.#expected.filter(isRead)
    this.#expected = this.#expected.filter((each) => !isRead(each))
    for (const { resolve } of read) resolve()
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => {
      this.#options.ports.clock.after(RETRY_MS, 'connect.log.retry', resolve)
    })
  }

  #stopped(): Error {
    return new this.#options.Failure(`The reader of ${this.#options.topic} is stopping`)
  }
}

import type { ProducerRecord, RecordMetadata } from '../../../src/client/index.ts'
import type { ConnectProducer } from '../kafka-clients.ts'
import { SendWindow } from './send-window.ts'
import type { SourceWork } from './source-pipeline.ts'

/** What a record needs besides its key and value, roughly. */
const RECORD_OVERHEAD_BYTES = 100

export type Sent = (error: Error | null, stored: RecordMetadata | null) => void

export interface SourceOutputOptions {
  readonly producer: ConnectProducer
  /** At most this many bytes are on their way at once. */
  readonly windowBytes: number
  /** Ends waiting for room. */
  readonly signal: AbortSignal
  readonly onTopicUsed: (topic: string) => void
}

/** A source task's way to Kafka: its producer, and how much is on the way. */
export class SourceOutput {
  readonly #options: SourceOutputOptions
  readonly #window: SendWindow
  /** Told since the last batch, and the last of them. */
  readonly #topics = new Set<string>()
  #lastTopic: string | null = null

  constructor(options: SourceOutputOptions) {
    this.#options = options
    this.#window = new SendWindow(options.windowBytes, options.signal)
  }

  get isFull(): boolean {
    return this.#window.isFull
  }

  /** True when there is room or a reason to look; false when waiting was ended and there is none. */
  waitForRoom(): Promise<boolean> {
    return this.#window.waitForRoom()
  }

  /** Resolves when nothing is on its way. */
  whenEmpty(): Promise<void> {
    return this.#window.whenEmpty()
  }

  /** Lets whoever waits look again. */
  wake(): void {
    this.#window.wake()
  }

  beginBatch(): void {
    this.#topics.clear()
    this.#lastTopic = null
  }

  produce({ record, headers, key, value }: SourceWork, done: Sent): void {
    const { topic, kafkaPartition: partition, timestampMs } = record
    const timestamp = timestampMs === null ? {} : { timestampMs }
    this.#send({ topic, partition, key, value, headers, ...timestamp }, topic, done)
  }

  /** Something that is not the task's own record. */
  send(record: ProducerRecord, done: Sent): void {
    this.#send(record, null, done)
  }

  #send(record: ProducerRecord, topic: string | null, done: Sent): void {
    const sizeBytes =
      (record.key?.length ?? 0) + (record.value?.length ?? 0) + RECORD_OVERHEAD_BYTES
    this.#window.add(sizeBytes)
    this.#options.producer.produce(record, (error, stored) => {
      this.#window.remove(sizeBytes)
      if (error === null && topic !== null && topic !== this.#lastTopic) this.#tellTopic(topic)
      done(error, stored)
    })
  }

  #tellTopic(topic: string): void {
    this.#lastTopic = topic
    if (this.#topics.has(topic)) return
    this.#topics.add(topic)
    this.#options.onTopicUsed(topic)
  }

  close(timeoutMs: number): Promise<void> {
    return this.#options.producer.close({ timeoutMs })
  }
}

import type { ProducerRecord, SendDone } from '../../../src/client/index.ts'
import type { ConnectProducer } from '../kafka-clients.ts'
import { SendWindow } from './send-window.ts'
import type { SourceWork } from './source-pipeline.ts'

/** An estimate of a record's size beyond its key and value. */
const RECORD_OVERHEAD_BYTES = 100

interface PendingSend {
  readonly sizeBytes: number
  /** Null if the topic is not tracked. */
  readonly topic: string | null
  readonly done: SendDone
  readonly context: unknown
}

export interface SourceOutputOptions {
  readonly producer: ConnectProducer
  readonly windowBytes: number
  readonly windowRecords?: number
  /** Interrupts `waitForRoom`. */
  readonly signal: AbortSignal
  readonly onTopicUsed: (topic: string) => void
}

/** A source task's producer, with backpressure and topic tracking. */
export class SourceOutput {
  readonly #options: SourceOutputOptions
  readonly #window: SendWindow
  /** The topics already reported during this batch. */
  readonly #topics = new Set<string>()
  #lastTopic: string | null = null

  constructor(options: SourceOutputOptions) {
    this.#options = options
    this.#window = new SendWindow(options.windowBytes, options.signal, options.windowRecords)
  }

  get isFull(): boolean {
    return this.#window.isFull
  }

  waitForRoom(): Promise<boolean> {
    return this.#window.waitForRoom()
  }

  whenEmpty(): Promise<void> {
    return this.#window.whenEmpty()
  }

  wake(): void {
    this.#window.wake()
  }

  beginBatch(): void {
    this.#topics.clear()
    this.#lastTopic = null
  }

  /** Passes `context` on to `done`, as the producer does. */
  produce<Context>(work: SourceWork, done: SendDone<Context>, context?: Context): void {
    const { record, headers, key, value } = work
    const { topic, kafkaPartition: partition, timestampMs } = record
    const message = { topic, partition, key, value, headers, timestampMs: timestampMs ?? undefined }
    this.#send(message, topic, done as SendDone, context)
  }

  /** Sends a framework record, such as an offset, without tracking its topic. */
  send(record: ProducerRecord, done: SendDone): void {
    this.#send(record, null, done, undefined)
  }

  #send(record: ProducerRecord, topic: string | null, done: SendDone, context: unknown): void {
    const sizeBytes =
      (record.key?.length ?? 0) + (record.value?.length ?? 0) + RECORD_OVERHEAD_BYTES
    this.#window.add(sizeBytes)
    this.#options.producer.produce(record, this.#onSent, { sizeBytes, topic, done, context })
  }

  readonly #onSent: SendDone<PendingSend> = (
    error,
    stored,
    { sizeBytes, topic, done, context },
  ) => {
    this.#window.remove(sizeBytes)
    if (error === null && topic !== null && topic !== this.#lastTopic) this.#trackTopic(topic)
    done(error, stored, context)
  }

  #trackTopic(topic: string): void {
    this.#lastTopic = topic
    if (this.#topics.has(topic)) return
    this.#topics.add(topic)
    this.#options.onTopicUsed(topic)
  }

  close(timeoutMs: number): Promise<void> {
    return this.#options.producer.close({ timeoutMs })
  }
}

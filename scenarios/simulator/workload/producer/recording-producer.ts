import { present } from '../../../../src/base/assert.ts'
import type { TopicPartition } from '../../../../src/base/topic-partition.ts'
import type { ProducerBatch } from '../../../../src/client/producer/producer-batch.ts'
import { Producer } from '../../../../src/client/producer/producer.ts'
import { readRecords } from '../../../../src/wire/record-batch.ts'
import { decodePayload, encodePayload } from '../../history/payload.ts'
import type { ProducerPlan } from '../../plan/workload-plan.ts'
import { ClientLink, clientProperties } from '../client-link.ts'
import type { IncarnationContext } from '../workload-actor.ts'
import { RecordedSend } from './recorded-send.ts'

/** The delivery timeout in request timeouts. Kafka's defaults (120 s, 30 s) have the same ratio. */
export const DELIVERY_TIMEOUTS = 4
/** The workload chooses the batch boundaries, so the client's size limits must not apply. */
const UNLIMITED_BYTES = String(2 ** 30)

export type ProducerSettings = Pick<ProducerPlan, 'requestTimeoutMs'> &
  Partial<
    Pick<
      ProducerPlan,
      'acks' | 'idempotent' | 'inFlight' | 'valueBytes' | 'compression' | 'metadataMaxAgeMs'
    >
  >

export interface BatchRecord {
  readonly value: string
  readonly key: string | null
}

/** The batch that contained an acknowledged record, as the client sent it. */
export interface AcknowledgedBatch {
  readonly batch: ProducerBatch
  readonly sends: readonly RecordedSend[]
  readonly baseOffset: number
}

/**
 * Kafkette's producer, with every send recorded in the history. Values must be unique. The default
 * is acks=all without idempotence. Such a producer never retries, because a retry could duplicate.
 */
export class RecordingProducer {
  /** Shares the client's connections and metadata. */
  readonly link: ClientLink
  readonly client: Producer
  readonly isIdempotent: boolean
  readonly #context: IncarnationContext
  readonly #acks: -1 | 0 | 1
  readonly #valueBytes: number
  /** Incomplete sends by value. */
  readonly #open = new Map<string, RecordedSend>()
  readonly #sendsOfBatch = new WeakMap<ProducerBatch, readonly RecordedSend[]>()
  /** The batch whose response the client is handling. */
  #responding: ProducerBatch | null = null

  constructor(context: IncarnationContext, topics: readonly string[], settings: ProducerSettings) {
    const { process, ports, bootstrap } = context
    const {
      requestTimeoutMs,
      metadataMaxAgeMs,
      acks = -1,
      inFlight = 5,
      compression = 'none',
    } = settings
    this.#context = context
    this.#acks = acks
    this.#valueBytes = settings.valueBytes ?? 0
    // With acks=0 a producer cannot detect a sequence gap, so Kafka disallows idempotence.
    this.isIdempotent = settings.idempotent === true && acks !== 0
    const options = { clientId: process, ports, bootstrap, requestTimeoutMs, topics }
    const deliveryTimeoutMs = String(DELIVERY_TIMEOUTS * requestTimeoutMs)
    const properties = {
      ...clientProperties({ ...options, metadataMaxAgeMs }),
      ...(!this.isIdempotent && { 'enable.idempotence': 'false', acks: `${acks}`, retries: '0' }),
      'max.in.flight.requests.per.connection': String(inFlight),
      'compression.type': compression,
      'linger.ms': '0',
      'batch.size': UNLIMITED_BYTES,
      'max.request.size': UNLIMITED_BYTES,
      'buffer.memory': UNLIMITED_BYTES,
      'delivery.timeout.ms': deliveryTimeoutMs,
      'max.block.ms': deliveryTimeoutMs,
    }
    const random = context.random.fork('produce timeout')
    this.client = new Producer(properties, ports, {
      allowAutoTopicCreation: false,
      // Varies which side times out first: the broker (REQUEST_TIMED_OUT) or the client.
      requestFields: () => ({
        acks,
        timeoutMs: Math.ceil(requestTimeoutMs / (1 + random.below(2))),
      }),
      observer: {
        onAttempt: (batch) => this.#onAttempt(batch),
        onResult: (batch, error) => this.#onResult(batch, error),
      },
    })
    this.link = new ClientLink(options, this.client)
    this.client.prefetchProducerId()
  }

  /**
   * Sends the records as one batch, and calls `done` when all are complete. The client may split a
   * batch that is too large, and `done` then describes the last part.
   */
  send(
    { topic, partition }: TopicPartition,
    records: readonly BatchRecord[],
    done: (result: AcknowledgedBatch | Error) => void,
  ): void {
    const common = { topic, partition, acks: this.#acks, idempotent: this.isIdempotent }
    const timestampMs = this.link.wallMs
    let remaining = records.length
    for (const [index, { value, key }] of records.entries()) {
      const send = new RecordedSend(this.#context, { ...common, value, key })
      this.#open.set(value, send)
      const payload = encodePayload(value, this.#valueBytes)
      const record = { topic, partition, key, value: payload, timestampMs }
      const startsBatch = index === 0 && { maxBatchBytes: 0 }
      this.client.produce({ ...record, ...startsBatch }, (error, metadata) => {
        if (!this.#open.delete(value)) return
        const offset = metadata?.offset ?? -1
        send.complete(error, offset)
        remaining -= 1
        if (remaining === 0) done(error ?? this.#acknowledged(send, offset))
      })
    }
  }

  /** Completes the open sends with an unknown outcome, and records nothing after that. */
  abandon(): void {
    this.#abandonSends()
    this.link.abandon()
  }

  /** Like `abandon`, but also disconnects. */
  close(): void {
    if (this.link.isClosed) return
    this.#abandonSends()
    this.link.close()
    this.client.shutDown(0, () => undefined)
  }

  #abandonSends(): void {
    for (const send of this.#open.values()) send.abandon()
    this.#open.clear()
  }

  #onAttempt(batch: ProducerBatch): void {
    if (this.link.isClosed) return
    const sends =
      this.#sendsOfBatch.get(batch) ??
      readRecords(batch.encode(), 0).map(({ value }) =>
        present(this.#open.get(decodePayload(value)), 'the send of a record in a batch'),
      )
    this.#sendsOfBatch.set(batch, sends)
    for (const [position, send] of sends.entries()) send.onAttempt(batch.producerState, position)
  }

  #onResult(batch: ProducerBatch, error: Error | null): void {
    this.#responding = batch
    for (const send of this.#sendsOfBatch.get(batch) ?? []) send.onResult(error)
  }

  #acknowledged(send: RecordedSend, offset: number): AcknowledgedBatch {
    const batch = present(this.#responding, 'the batch of an acknowledged record')
    const sends = present(this.#sendsOfBatch.get(batch), 'the sends of an acknowledged batch')
    return { batch, sends, baseOffset: offset < 0 ? -1 : offset - sends.indexOf(send) }
  }
}

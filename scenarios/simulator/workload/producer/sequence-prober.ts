// Probes are batches that a correct producer never sends (see `Operation`), so they bypass the
// client's sender. They use the client's producer ID, connections and metadata.
import { present } from '../../../../src/base/assert.ts'
import { ConnectionError } from '../../../../src/base/errors.ts'
import {
  SEQUENCE_LIMIT,
  type ProducerState,
} from '../../../../src/client/producer/producer-batch.ts'
import type { Random } from '../../../../src/ports/random.ts'
import { produceApi } from '../../../../src/wire/messages/00-produce.ts'
import { writeBatch } from '../../../../src/wire/record-batch.ts'
import { encodePayload } from '../../history/payload.ts'
import type { ProducerPlan } from '../../plan/workload-plan.ts'
import { errorOfCode } from '../outcome.ts'
import type { IncarnationContext } from '../workload-actor.ts'
import { RecordedSend, type SendFields } from './recorded-send.ts'
import type { AcknowledgedBatch, BatchRecord, RecordingProducer } from './recording-producer.ts'

/** Probes are at least this many acknowledged batches apart, and fewer than twice as many. */
const PROBE_EVERY = 4
/** A sequence gap so large that no regular batch ever reaches the probe's sequence number. */
const GAP = 1_000_000_000

export interface SequenceProberOptions {
  readonly plan: ProducerPlan
  readonly partition: number
  readonly context: IncarnationContext
  readonly producer: RecordingProducer
  readonly nextRecord: () => BatchRecord
}

/** Sends duplicates, sequence gaps and stale epochs to one partition. */
export class SequenceProber {
  readonly #options: SequenceProberOptions
  readonly #random: Random
  /** The last batch of the session in the log, or null if that is uncertain. */
  #last: AcknowledgedBatch | null = null
  #lastNumber = -1
  #batchesToProbe: number
  #inFlight: readonly RecordedSend[] = []

  constructor(options: SequenceProberOptions) {
    this.#options = options
    this.#random = options.context.random.fork(`partition ${options.partition}`)
    this.#batchesToProbe = this.#nextDistance()
  }

  /** A due probe needs an idle partition, so no new batch may be sent. */
  get isDue(): boolean {
    return this.#batchesToProbe <= 0 && this.#last !== null
  }

  get isInFlight(): boolean {
    return this.#inFlight.length > 0
  }

  /** `number` increases in send order. A retried batch can complete after its successors. */
  onBatchComplete(number: number, result: AcknowledgedBatch | Error): void {
    const isAcknowledged = !(result instanceof Error) && result.baseOffset >= 0
    if (isAcknowledged) this.#batchesToProbe -= 1
    if (number < this.#lastNumber) return
    this.#lastNumber = number
    this.#last = isAcknowledged ? result : null
  }

  /** Requires a due probe and no open batch in the partition. */
  probe(): void {
    const { plan, partition, producer } = this.#options
    const { batch, sends, baseOffset } = present(this.#last, 'an acknowledged batch')
    const state = present(batch.producerState, 'the state of an idempotent producer')
    this.#batchesToProbe = this.#nextDistance()
    const choice = this.#random.below(4)
    if (choice === 0) {
      const duplicates = sends.map(({ fields }, position) => ({
        ...fields,
        expects: 'duplicate' as const,
        originalOffset: baseOffset + position,
      }))
      this.#send(batch.encode(), state, duplicates)
    } else if (choice === 1) {
      this.#sendNew('gap', { ...state, baseSequence: (state.baseSequence + GAP) % SEQUENCE_LIMIT })
    } else if (choice === 2 && state.epoch > 0) {
      this.#sendNew('fenced', { ...state, epoch: state.epoch - 1, baseSequence: 0 })
    } else {
      // A later probe can then use the older epoch.
      producer.client.requestEpochBump(plan.topic, partition)
      this.#last = null
    }
  }

  abandon(): void {
    for (const send of this.#inFlight) send.abandon()
    this.#inFlight = []
  }

  #nextDistance(): number {
    return PROBE_EVERY + this.#random.below(PROBE_EVERY)
  }

  #sendNew(expects: 'gap' | 'fenced', state: ProducerState): void {
    const { plan, partition, producer, nextRecord } = this.#options
    const { value, key } = nextRecord()
    const bytes = writeBatch({
      records: [
        {
          key: key === null ? null : Buffer.from(key),
          value: encodePayload(value, plan.valueBytes),
        },
      ],
      timestampMs: producer.link.wallMs,
      producerId: state.producerId,
      producerEpoch: state.epoch,
      baseSequence: state.baseSequence,
    })
    const { topic, acks } = plan
    this.#send(bytes, state, [{ topic, partition, value, key, acks, idempotent: true, expects }])
  }

  #send(records: Buffer, state: ProducerState, fields: readonly SendFields[]): void {
    const { plan, partition, context, producer } = this.#options
    const { topic, acks, requestTimeoutMs: timeoutMs } = plan
    const { link } = producer
    const leader = link.leaderOf(topic, partition)
    if (leader === null) return
    const sends = fields.map((each) => new RecordedSend(context, each))
    this.#inFlight = sends
    for (const [position, send] of sends.entries()) send.onAttempt(state, position)
    const partitionData = [{ index: partition, records }]
    const topicData = [{ name: topic, topicId: link.topicId(topic), partitionData }]
    const call = { api: produceApi, timeoutMs, body: () => ({ acks, timeoutMs, topicData }) }
    link.request(leader.brokerId, 'main', call, (failure, response) => {
      this.#inFlight = []
      const result = response?.responses[0]?.partitionResponses[0]
      const error =
        result === undefined
          ? (failure ?? new ConnectionError('the response omits the partition'))
          : errorOfCode(result.errorCode)
      const baseOffset = result?.baseOffset ?? -1
      for (const [position, send] of sends.entries()) {
        send.onResult(error)
        send.complete(error, baseOffset < 0 ? -1 : baseOffset + position)
      }
    })
  }
}

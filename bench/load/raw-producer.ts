import { WireError } from '../../src/base/errors.ts'
import { BATCH_HEADER_BYTES, setProducerSequence } from '../../src/wire/batch-header.ts'
import { produceApi } from '../../src/wire/messages/00-produce.ts'
import { encodeRequest } from '../../src/wire/request.ts'
import {
  checkErrorCode,
  CLIENT_ID,
  REQUEST_TIMEOUT_MS,
  WIRE_ACKS,
  type ProduceListener,
  type ProducerConnection,
} from './client.ts'
import type { Acks, ProduceJob, ProducerRoute } from './job.ts'
import { recordsPerBatch } from './payload.ts'
import { CORRELATION_ID_AT, RawSocket, readOffset } from './raw-socket.ts'

/** The first version with zstd. The batches end the request, and a response has a fixed size. */
const VERSION = 7
/** Smaller batches are stored in each slot, so that several requests are one plain write. */
const INLINE_BATCH_BYTES = 4096
/** The partition index and the length of the records precede each batch. */
export const PARTITION_BEFORE_BATCH = 8
/** The size and field positions of a response with one partition, without the topic name. */
export const RESPONSE = { bytes: 52, partitionAt: 18, errorAt: 22, baseOffsetAt: 24 }
const PARTITION_RESPONSE_BYTES = 30

export function produceRequest(topic: string, acks: Acks, batch: Buffer, partitions = 1): Buffer {
  const partitionData = Array.from({ length: partitions }, () => ({ index: 0, records: batch }))
  return Buffer.concat(
    encodeRequest(produceApi, VERSION, 0, CLIENT_ID, {
      transactionalId: null,
      acks: WIRE_ACKS[acks],
      timeoutMs: REQUEST_TIMEOUT_MS,
      topicData: [{ name: topic, partitionData }],
    }),
  )
}

/**
 * Pipelines pre-encoded Produce requests. Only the correlation ID and the partitions change, and
 * for an idempotent producer the batch headers.
 */
export class RawProducer implements ProducerConnection {
  readonly #job: ProduceJob
  readonly #route: ProducerRoute
  readonly #listener: ProduceListener
  readonly #socket: RawSocket
  /** This producer's copy, in which it computes each header. */
  readonly #batch: Buffer
  readonly #recordsPerBatch: number
  /** The records that follow each batch header on the wire, or null if the slots contain them. */
  readonly #sharedRecords: Buffer | null
  /** Twice the in-flight limit, so that a write is contiguous and reuses no unsent slot. */
  readonly #slots: Buffer
  readonly #slotBytes: number
  /** A slot is the start of a request, followed by an entry for each partition. */
  readonly #entriesAt: number
  readonly #entryBytes: number
  readonly #startTimes: Float64Array
  /** Holds a response that spans two reads. */
  readonly #partial: Buffer
  #partialBytes = 0
  #slotAt = 0
  #sent = 0
  #completed = 0

  constructor(job: ProduceJob, route: ProducerRoute, batch: Buffer, listener: ProduceListener) {
    const { partitionsPerRequest } = job
    this.#job = job
    this.#route = route
    this.#listener = listener
    this.#batch = route.producerId === undefined ? batch : Buffer.from(batch)
    this.#recordsPerBatch = recordsPerBatch(job.payload)

    const isInline = batch.length <= INLINE_BATCH_BYTES
    this.#sharedRecords = isInline ? null : batch.subarray(BATCH_HEADER_BYTES)
    this.#entryBytes = PARTITION_BEFORE_BATCH + (isInline ? batch.length : BATCH_HEADER_BYTES)

    const request = produceRequest(job.topic, job.acks, batch, partitionsPerRequest)
    const entriesAt =
      request.length - partitionsPerRequest * (PARTITION_BEFORE_BATCH + batch.length)
    const entry = request.subarray(entriesAt, entriesAt + this.#entryBytes)
    const entries = Buffer.alloc(partitionsPerRequest * entry.length, entry)
    const slot = Buffer.concat([request.subarray(0, entriesAt), entries])
    this.#entriesAt = entriesAt
    this.#slotBytes = slot.length
    this.#slots = Buffer.alloc(2 * job.inFlight * slot.length, slot)

    const furtherBytes = (partitionsPerRequest - 1) * PARTITION_RESPONSE_BYTES
    this.#startTimes = new Float64Array(job.inFlight)
    this.#partial = Buffer.alloc(RESPONSE.bytes + job.topic.length + furtherBytes)
    this.#socket = new RawSocket(
      route,
      job.security,
      (bytes, length) => this.#read(bytes, length),
      (error) => listener.onError(error),
    )
  }

  get capacity(): number {
    return this.#job.inFlight - (this.#sent - this.#completed)
  }

  send(count: number, startMs: number, stepMs: number): void {
    const slotBytes = this.#slotBytes
    const from = this.#slotAt + count * slotBytes > this.#slots.length ? 0 : this.#slotAt
    this.#slotAt = from + count * slotBytes
    for (let index = 0; index < count; index += 1) {
      this.#fillSlot(from + index * slotBytes)
      this.#startTimes[this.#sent % this.#startTimes.length] = startMs + index * stepMs
      this.#sent += 1
    }

    const onWritten = this.#job.acks === '0' ? () => this.#completeWrite(count) : undefined
    this.#writeSlots(from, this.#slotAt, onWritten)
  }

  flush(): Promise<void> {
    return this.#socket.ping()
  }

  close(): Promise<void> {
    this.#socket.close()
    return Promise.resolve()
  }

  #fillSlot(slotAt: number): void {
    const { partitionsPerRequest } = this.#job
    const { partitions, producerId } = this.#route
    const slots = this.#slots
    slots.writeInt32BE(this.#sent | 0, slotAt + CORRELATION_ID_AT)

    for (let entry = 0; entry < partitionsPerRequest; entry += 1) {
      const at = slotAt + this.#entriesAt + entry * this.#entryBytes
      const earlierBatches = this.#sent * partitionsPerRequest + entry
      const partition = partitions[earlierBatches % partitions.length]!
      slots.writeInt32BE(partition, at)
      this.#listener.onSent(partition)
      if (producerId === undefined) continue

      const sequence = Math.floor(earlierBatches / partitions.length) * this.#recordsPerBatch
      setProducerSequence(this.#batch, producerId, sequence)
      this.#batch.copy(slots, at + PARTITION_BEFORE_BATCH, 0, BATCH_HEADER_BYTES)
    }
  }

  #writeSlots(from: number, to: number, onWritten: (() => void) | undefined): void {
    const { socket } = this.#socket
    const records = this.#sharedRecords
    if (records === null) return void socket.write(this.#slots.subarray(from, to), onWritten)

    socket.cork()
    for (let at = from; at < to;) {
      const isSlotStart = at % this.#slotBytes === 0
      const end = at + (isSlotStart ? this.#entriesAt : 0) + this.#entryBytes
      socket.write(this.#slots.subarray(at, end))
      socket.write(records, end === to ? onWritten : undefined)
      at = end
    }
    socket.uncork()
  }

  /** A write can complete synchronously, so yield to the other connections before the next one. */
  #completeWrite(count: number): void {
    setImmediate(() => {
      this.#completed += count
      this.#listener.onCapacity(this, performance.now())
    })
  }

  #read(bytes: Buffer, length: number): void {
    const nowMs = performance.now()
    const size = this.#partial.length
    let at = 0
    if (this.#partialBytes > 0) {
      at = bytes.copy(this.#partial, this.#partialBytes, 0, length)
      this.#partialBytes += at
      if (this.#partialBytes < size) return
      this.#acknowledge(this.#partial, 0, nowMs)
    }
    for (; at + size <= length; at += size) this.#acknowledge(bytes, at, nowMs)
    this.#partialBytes = at === length ? 0 : bytes.copy(this.#partial, 0, at, length)
    this.#listener.onCapacity(this, nowMs)
  }

  /** Kafka lists the partitions in any order. Verification checks them against those sent. */
  #acknowledge(bytes: Buffer, at: number, nowMs: number): void {
    if (
      bytes.readInt32BE(at) !== this.#partial.length - 4 ||
      bytes.readInt32BE(at + 4) !== (this.#completed | 0)
    ) {
      throw new WireError('a Produce response does not match its request')
    }

    const startMs = this.#startTimes[this.#completed % this.#startTimes.length]!
    this.#completed += 1
    for (let entry = 0; entry < this.#job.partitionsPerRequest; entry += 1) {
      const fields = at + this.#job.topic.length + entry * PARTITION_RESPONSE_BYTES
      checkErrorCode('Produce', bytes.readInt16BE(fields + RESPONSE.errorAt))
      const partition = bytes.readInt32BE(fields + RESPONSE.partitionAt)
      const baseOffset = readOffset(bytes, fields + RESPONSE.baseOffsetAt)
      this.#listener.onAck(partition, baseOffset, startMs, nowMs)
    }
  }
}

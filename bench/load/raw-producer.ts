import { WireError } from '../../src/base/errors.ts'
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
import type { Acks, ProduceJob, Route } from './job.ts'
import { CORRELATION_ID_AT, RawSocket, readOffset } from './raw-socket.ts'

/** The first version with zstd. The batch ends the request, and a response has a fixed size. */
const VERSION = 7
/** Smaller batches are stored in each slot, so that several requests are one plain write. */
const INLINE_BATCH_BYTES = 4096
/** The partition index and the length of the records precede the batch. */
export const PARTITION_BEFORE_BATCH = 8
/** A response's size and field positions, all without the length of the topic name. */
export const RESPONSE = { bytes: 52, partitionAt: 18, errorAt: 22, baseOffsetAt: 24 }

export function produceRequest(topic: string, acks: Acks, batch: Buffer): Buffer {
  return Buffer.concat(
    encodeRequest(produceApi, VERSION, 0, CLIENT_ID, {
      transactionalId: null,
      acks: WIRE_ACKS[acks],
      timeoutMs: REQUEST_TIMEOUT_MS,
      topicData: [{ name: topic, partitionData: [{ index: 0, records: batch }] }],
    }),
  )
}

/** Pipelines pre-encoded Produce requests. Only the correlation ID and the partition change. */
export class RawProducer implements ProducerConnection {
  readonly #job: ProduceJob
  readonly #partitions: readonly number[]
  readonly #listener: ProduceListener
  readonly #socket: RawSocket
  /** The batch that follows each slot on the wire, or null if the slots contain it. */
  readonly #sharedBatch: Buffer | null
  /** Twice the in-flight limit, so that a write is contiguous and reuses no unsent slot. */
  readonly #slots: Buffer
  readonly #slotBytes: number
  readonly #partitionAt: number
  readonly #startTimes: Float64Array
  /** Holds a response that spans two reads. */
  readonly #partial: Buffer
  #partialBytes = 0
  #slotAt = 0
  #sent = 0
  #completed = 0

  constructor(job: ProduceJob, route: Route, batch: Buffer, listener: ProduceListener) {
    const request = produceRequest(job.topic, job.acks, batch)
    const headerBytes = request.length - batch.length
    this.#job = job
    this.#partitions = route.partitions
    this.#listener = listener
    this.#sharedBatch = batch.length > INLINE_BATCH_BYTES ? batch : null
    this.#slotBytes = this.#sharedBatch === null ? request.length : headerBytes
    this.#slots = Buffer.alloc(
      2 * job.inFlight * this.#slotBytes,
      request.subarray(0, this.#slotBytes),
    )
    this.#partitionAt = headerBytes - PARTITION_BEFORE_BATCH
    this.#startTimes = new Float64Array(job.inFlight)
    this.#partial = Buffer.alloc(RESPONSE.bytes + job.topic.length)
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
    const { socket } = this.#socket
    const [slots, slotBytes, batch] = [this.#slots, this.#slotBytes, this.#sharedBatch]
    const onWritten = this.#job.acks === '0' ? () => this.#completeWrite(count) : undefined
    const from = this.#slotAt + count * slotBytes > slots.length ? 0 : this.#slotAt
    this.#slotAt = from + count * slotBytes
    if (batch !== null) socket.cork()
    for (let index = 0; index < count; index += 1) {
      const at = from + index * slotBytes
      const partition = this.#partitions[this.#sent % this.#partitions.length]!
      slots.writeInt32BE(this.#sent | 0, at + CORRELATION_ID_AT)
      slots.writeInt32BE(partition, at + this.#partitionAt)
      this.#startTimes[this.#sent % this.#startTimes.length] = startMs + index * stepMs
      this.#sent += 1
      this.#listener.onSent(partition)
      if (batch === null) continue
      socket.write(slots.subarray(at, at + slotBytes))
      socket.write(batch, index === count - 1 ? onWritten : undefined)
    }
    if (batch === null) socket.write(slots.subarray(from, this.#slotAt), onWritten)
    else socket.uncork()
  }

  flush(): Promise<void> {
    return this.#socket.ping()
  }

  close(): Promise<void> {
    this.#socket.close()
    return Promise.resolve()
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

  #acknowledge(bytes: Buffer, at: number, nowMs: number): void {
    const fields = at + this.#job.topic.length
    const partition = this.#partitions[this.#completed % this.#partitions.length]!
    if (
      bytes.readInt32BE(at) !== this.#partial.length - 4 ||
      bytes.readInt32BE(at + 4) !== (this.#completed | 0) ||
      bytes.readInt32BE(fields + RESPONSE.partitionAt) !== partition
    ) {
      throw new WireError('a Produce response does not match its request')
    }
    checkErrorCode('Produce', bytes.readInt16BE(fields + RESPONSE.errorAt))
    const startMs = this.#startTimes[this.#completed % this.#startTimes.length]!
    this.#completed += 1
    this.#listener.onAck(
      partition,
      readOffset(bytes, fields + RESPONSE.baseOffsetAt),
      startMs,
      nowMs,
    )
  }
}

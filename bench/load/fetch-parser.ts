import { WireError } from '../../src/base/errors.ts'
import { checkErrorCode } from './client.ts'
import { readOffset } from './raw-socket.ts'

/** The last version without tagged fields, so every header below has a fixed size. */
export const FETCH_VERSION = 11

const RESPONSE = { bytes: 22, errorAt: 12, topicsAt: 18 }
/** Without the name. */
const TOPIC_BYTES = 6
const PARTITION = { bytes: 42, errorAt: 4, abortedAt: 30, recordBytesAt: 38 }
/** The start of a batch header, up to the last offset delta. */
const BATCH = { bytes: 27, lengthAt: 8, lengthEnd: 12, lastOffsetDeltaAt: 23 }

type Section = 'response' | 'topic' | 'partition' | 'batch'

export interface FetchParserListener {
  /** The last byte of a batch has arrived. A truncated batch is not reported. */
  onBatch(partition: number, baseOffset: number, count: number): void
  onResponseEnd(): void
}

/** Walks a stream of Fetch responses for one topic. It reads the headers and skips the records. */
export class FetchParser {
  readonly #listener: FetchParserListener
  readonly #topicBytes: number
  /** Holds a header that spans two reads. */
  readonly #partial: Buffer
  #partialBytes = 0
  #section: Section = 'response'
  #headerBytes = RESPONSE.bytes
  #skipBytes = 0
  #topicsLeft = 0
  #partitionsLeft = 0
  #recordBytesLeft = 0
  #partition = 0
  #baseOffset = 0
  /** The number of records in the batch being skipped, or 0 if there is no complete batch. */
  #count = 0

  constructor(topic: string, listener: FetchParserListener) {
    this.#listener = listener
    this.#topicBytes = TOPIC_BYTES + topic.length
    this.#partial = Buffer.alloc(Math.max(this.#topicBytes, PARTITION.bytes))
  }

  /** Throws `KafkaError` for an error code, and `WireError` for an invalid response. */
  push(bytes: Buffer, length: number): void {
    let at = 0
    while (at < length) {
      if (this.#skipBytes > 0) {
        const skipped = Math.min(this.#skipBytes, length - at)
        at += skipped
        this.#skipBytes -= skipped
      } else if (this.#partialBytes === 0 && at + this.#headerBytes <= length) {
        this.#readHeader(bytes, at)
        at += this.#headerBytes
      } else {
        const end = Math.min(length, at + this.#headerBytes - this.#partialBytes)
        this.#partialBytes += bytes.copy(this.#partial, this.#partialBytes, at, end)
        at = end
        if (this.#partialBytes < this.#headerBytes) return
        this.#partialBytes = 0
        this.#readHeader(this.#partial, 0)
      }
      if (this.#skipBytes === 0) this.#advance()
    }
  }

  #readHeader(bytes: Buffer, at: number): void {
    switch (this.#section) {
      case 'batch':
        return this.#readBatchHeader(bytes, at)
      case 'response':
        checkErrorCode('Fetch', bytes.readInt16BE(at + RESPONSE.errorAt))
        this.#topicsLeft = bytes.readInt32BE(at + RESPONSE.topicsAt)
        return
      case 'topic':
        this.#topicsLeft -= 1
        this.#partitionsLeft = bytes.readInt32BE(at + this.#topicBytes - 4)
        return
      case 'partition':
        checkErrorCode('Fetch', bytes.readInt16BE(at + PARTITION.errorAt))
        if (bytes.readInt32BE(at + PARTITION.abortedAt) > 0) {
          throw new WireError('a read_uncommitted Fetch response lists aborted transactions')
        }
        this.#partitionsLeft -= 1
        this.#partition = bytes.readInt32BE(at)
        this.#recordBytesLeft = Math.max(0, bytes.readInt32BE(at + PARTITION.recordBytesAt))
    }
  }

  #readBatchHeader(bytes: Buffer, at: number): void {
    const size = BATCH.lengthEnd + bytes.readInt32BE(at + BATCH.lengthAt)
    if (size <= BATCH.bytes) throw new WireError(`invalid record batch size ${size}`)
    const present = Math.min(size, this.#recordBytesLeft)
    this.#baseOffset = readOffset(bytes, at)
    this.#count = present < size ? 0 : bytes.readInt32BE(at + BATCH.lastOffsetDeltaAt) + 1
    this.#skipBytes = present - BATCH.bytes
    this.#recordBytesLeft -= present
  }

  /** Completes the current section and selects the next. */
  #advance(): void {
    if (this.#count > 0) this.#listener.onBatch(this.#partition, this.#baseOffset, this.#count)
    this.#count = 0
    if (this.#recordBytesLeft >= BATCH.bytes) this.#expect('batch', BATCH.bytes)
    else if (this.#recordBytesLeft > 0) {
      this.#skipBytes = this.#recordBytesLeft
      this.#recordBytesLeft = 0
    } else if (this.#partitionsLeft > 0) this.#expect('partition', PARTITION.bytes)
    else if (this.#topicsLeft > 0) this.#expect('topic', this.#topicBytes)
    else {
      this.#expect('response', RESPONSE.bytes)
      this.#listener.onResponseEnd()
    }
  }

  #expect(section: Section, headerBytes: number): void {
    this.#section = section
    this.#headerBytes = headerBytes
  }
}

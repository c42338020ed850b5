import { setBounded } from '../base/bounded-map.ts'
import type { BatchHeader, CodecId } from './batch-header.ts'
import { assert } from '../base/assert.ts'
import { WireError } from '../base/errors.ts'
import { addInt64, roundInt64, subtractInt64, type ExactInt64 } from '../base/int64.ts'
import {
  assembleBatch,
  BATCH_HEADER_BYTES,
  CODEC_MASK,
  CONTROL_BIT,
  DELETE_HORIZON_BIT,
  exactBaseTimestamp,
  readBatchHeader,
  TRANSACTIONAL_BIT,
} from './batch-header.ts'
import { compress, decompress } from './compression/index.ts'
import { Reader } from './reader.ts'
import { Writer, varintBytes, varlongBytes } from './writer.ts'

/** The size of a record with no key, value or headers. */
const RECORD_BYTES_MIN = 7
const HEADER_BYTES_MIN = 2
const ATTRIBUTES_BYTES = 1
const MAX_ENCODED_KEYS = 64
const MAX_ENCODED_KEY_BYTES = 256
const ENCODED_KEYS = new Map<string, Buffer>()

export interface RecordHeader {
  readonly key: string
  readonly value: Buffer | null
}

export interface RecordInput {
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers?: readonly RecordHeader[]
  /** Default: the batch's `timestampMs`. */
  readonly timestampMs?: number
  /** Overrides `timestampMs`, for values beyond 2^53. */
  readonly exactTimestamp?: bigint
}

export interface BatchInput extends BatchFields {
  /** Must not be empty. */
  readonly records: readonly RecordInput[]
  readonly timestampMs: number
}

export interface BatchFields {
  /** Default: 0. */
  readonly baseOffset?: number
  /** Default: -1. */
  readonly partitionLeaderEpoch?: number
  /** Default: no compression. */
  readonly codec?: CodecId
  /** Default: the codec's default level. */
  readonly compressionLevel?: number
  /** Default: -1, as for `producerEpoch` and `baseSequence`. */
  readonly producerId?: number
  readonly producerEpoch?: number
  readonly baseSequence?: number
  readonly isTransactional?: boolean
  readonly isControl?: boolean
}

export interface DecodedRecord {
  readonly offset: number
  /** With LogAppendTime, this is the batch's max timestamp. */
  readonly timestampMs: number
  /** Present only beyond 2^53, where `timestampMs` is rounded. */
  readonly exactTimestamp?: bigint
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly RecordHeader[]
}

export function exactTimestampOf(record: DecodedRecord): ExactInt64 {
  return record.exactTimestamp ?? record.timestampMs
}

/** Encodes a v2 batch with consecutive offsets. */
export function writeBatch(input: BatchInput): Buffer {
  const encoder = new BatchEncoder()
  for (const record of input.records) {
    encoder.append(record, record.exactTimestamp ?? record.timestampMs ?? input.timestampMs)
  }
  return encoder.finish(input)
}

/** Encodes the records of a v2 batch as they arrive, so that their objects need not be retained. */
export class BatchEncoder {
  readonly #writer = new Writer()
  #body: Buffer[] | null = null
  #count = 0
  #baseTimestamp: ExactInt64 = -1
  #maxTimestamp: ExactInt64 = -1

  append(record: RecordInput, timestamp: ExactInt64): void {
    if (this.#count === 0) this.#baseTimestamp = timestamp
    if (this.#count === 0 || timestamp > this.#maxTimestamp) this.#maxTimestamp = timestamp
    writeRecord(this.#writer, record, subtractInt64(timestamp, this.#baseTimestamp), this.#count)
    this.#count += 1
  }

  /** Can be called again with other fields, but no record can be appended afterwards. */
  finish(fields: BatchFields): Buffer {
    assert(this.#count > 0, 'a batch needs at least one record')
    const { codec = 0 } = fields
    const header = {
      baseOffset: fields.baseOffset ?? 0,
      partitionLeaderEpoch: fields.partitionLeaderEpoch ?? -1,
      attributes: attributesOf(fields, codec),
      lastOffsetDelta: this.#count - 1,
      baseTimestamp: this.#baseTimestamp,
      maxTimestamp: this.#maxTimestamp,
      producerId: fields.producerId ?? -1,
      producerEpoch: fields.producerEpoch ?? -1,
      baseSequence: fields.baseSequence ?? -1,
      recordCount: this.#count,
    }
    const body = (this.#body ??= this.#writer.toBuffers())
    return assembleBatch(
      header,
      codec === 0 ? body : [compress(codec, Buffer.concat(body), fields.compressionLevel)],
    )
  }
}

/**
 * Rewrites a batch with the records that compaction retains. Offsets, sequences, epochs and the
 * codec are preserved, so producer state can still be rebuilt. `deleteHorizonMs` becomes the base
 * timestamp (KIP-534). An empty batch is only a header and is never compressed.
 */
export function rewriteBatch(
  header: BatchHeader,
  kept: readonly DecodedRecord[],
  deleteHorizonMs: number | null,
): Buffer {
  const attributes = header.attributes & ~DELETE_HORIZON_BIT
  if (kept.length === 0) {
    const empty = { attributes: attributes & ~CODEC_MASK, baseTimestamp: -1, recordCount: 0 }
    return assembleBatch({ ...header, ...empty }, [])
  }
  const baseTimestamp = deleteHorizonMs ?? kept[0]?.exactTimestamp ?? kept[0]?.timestampMs ?? -1
  const writer = new Writer()
  let newest: ExactInt64 = -1
  for (const record of kept) {
    const timestamp = exactTimestampOf(record)
    if (timestamp > newest) newest = timestamp
    writeRecord(
      writer,
      record,
      subtractInt64(timestamp, baseTimestamp),
      record.offset - header.baseOffset,
    )
  }
  const codec = header.codec as CodecId
  const body = codec === 0 ? writer.toBuffers() : [compress(codec, writer.toBuffer())]
  const rewritten = {
    attributes: deleteHorizonMs === null ? attributes : attributes | DELETE_HORIZON_BIT,
    baseTimestamp,
    maxTimestamp: header.timestampType === 1 ? header.maxTimestamp : newest,
    recordCount: kept.length,
  }
  return assembleBatch({ ...header, ...rewritten }, body)
}

/**
 * Decodes the records of the batch at `position`. Keys and values share memory with the batch or
 * its decompressed copy. Throws `WireError` for invalid data, but does not check the CRC.
 */
export function readRecords(buffer: Buffer, position: number): DecodedRecord[] {
  const decoder = new BatchDecoder(buffer, position)
  const records: DecodedRecord[] = []
  while (decoder.hasNext) records.push(decoder.next())
  return records
}

/** Like `readRecords`, one record at a time, so that a large batch's objects are short-lived. */
export class BatchDecoder {
  readonly header: BatchHeader
  /** The batch, or its decompressed records. */
  readonly bytes: Buffer
  // The record that `advance` read last. Its key and value are ranges of `bytes`, of length -1 if null.
  offset = -1
  timestamp: ExactInt64 = -1
  keyStart = 0
  keyLength = -1
  valueStart = 0
  valueLength = -1
  headers: readonly RecordHeader[] = []
  readonly #reader: Reader
  readonly #baseTimestamp: ExactInt64
  #remaining: number

  /** `maxBytes` limits the size of compressed records after decompression. */
  constructor(
    buffer: Buffer,
    position: number,
    header = readBatchHeader(buffer, position),
    maxBytes?: number,
  ) {
    const reader = recordsReader(buffer, position, header, maxBytes)
    if (header.recordCount * RECORD_BYTES_MIN > reader.remaining) {
      throw new WireError(`${header.recordCount} records cannot fit in ${reader.remaining} bytes`)
    }
    this.header = header
    this.bytes = reader.buffer
    this.#reader = reader
    this.#baseTimestamp = exactBaseTimestamp(buffer, position)
    this.#remaining = header.recordCount
    this.#checkEnd()
  }

  get hasNext(): boolean {
    return this.#remaining > 0
  }

  next(): DecodedRecord {
    this.advance()
    const { bytes, timestamp } = this
    const record = {
      offset: this.offset,
      timestampMs: roundInt64(timestamp),
      key: sliceOrNull(bytes, this.keyStart, this.keyLength),
      value: sliceOrNull(bytes, this.valueStart, this.valueLength),
      headers: this.headers,
    }
    return typeof timestamp === 'bigint' ? { ...record, exactTimestamp: timestamp } : record
  }

  /** Like `next`, without the objects for the record, its key and its value. */
  advance(): void {
    const reader = this.#reader
    const { header } = this
    const sizeBytes = reader.varint()
    const start = reader.position
    reader.int8()
    const timestampDelta = reader.varlong()
    this.offset = header.baseOffset + reader.varint()
    this.keyLength = readLength(reader)
    this.keyStart = reader.advance(Math.max(0, this.keyLength))
    this.valueLength = readLength(reader)
    this.valueStart = reader.advance(Math.max(0, this.valueLength))
    this.headers = readHeaders(reader)
    if (reader.position !== start + sizeBytes) {
      throw new WireError(
        `expected a record of ${sizeBytes} bytes, found ${reader.position - start}`,
      )
    }

    const isAppendTime = header.timestampType === 1
    this.timestamp = isAppendTime
      ? header.maxTimestamp
      : addInt64(this.#baseTimestamp, timestampDelta)
    this.#remaining -= 1
    this.#checkEnd()
  }

  #checkEnd(): void {
    if (this.hasNext || this.#reader.remaining === 0) return
    throw new WireError(`${this.#reader.remaining} unexpected bytes after the last record`)
  }
}

/** A key or value that `BatchDecoder.advance` has found. */
export function sliceOrNull(bytes: Buffer, start: number, length: number): Buffer | null {
  return length === -1 ? null : bytes.subarray(start, start + length)
}

function recordsReader(
  buffer: Buffer,
  position: number,
  header: BatchHeader,
  maxBytes?: number,
): Reader {
  const start = position + BATCH_HEADER_BYTES
  const end = position + header.sizeBytes
  if (header.codec === 0) return new Reader(buffer, start, end)
  if (end > buffer.length) throw new WireError('the record batch is truncated')
  return new Reader(decompress(header.codec, buffer.subarray(start, end), maxBytes))
}

function attributesOf(input: BatchFields, codec: CodecId): number {
  const transactional = input.isTransactional === true ? TRANSACTIONAL_BIT : 0
  return codec | transactional | (input.isControl === true ? CONTROL_BIT : 0)
}

function writeRecord(
  writer: Writer,
  record: RecordInput,
  timestampDelta: ExactInt64,
  offsetDelta: number,
): void {
  const headers = record.headers ?? []
  writer.varint(recordBodyBytes(record, headers, timestampDelta, offsetDelta))
  writer.int8(0)
  writer.varlong(timestampDelta)
  writer.varint(offsetDelta)
  writeSized(writer, record.key)
  writeSized(writer, record.value)
  writer.varint(headers.length)
  for (const header of headers) {
    writeSized(writer, headerKeyBytes(header.key))
    writeSized(writer, header.value)
  }
}

function recordBodyBytes(
  record: RecordInput,
  headers: readonly RecordHeader[],
  timestampDelta: ExactInt64,
  offsetDelta: number,
): number {
  let bytes = ATTRIBUTES_BYTES + varlongBytes(timestampDelta) + varintBytes(offsetDelta)
  bytes += sizedBytes(record.key) + sizedBytes(record.value) + varintBytes(headers.length)
  for (const header of headers) {
    bytes += sizedBytes(headerKeyBytes(header.key)) + sizedBytes(header.value)
  }
  return bytes
}

/** Encodes a header key as UTF-8. The result is shared, because most records repeat a few keys. */
export function headerKeyBytes(key: string): Buffer {
  let bytes = ENCODED_KEYS.get(key)
  if (bytes !== undefined) return bytes
  bytes = Buffer.from(key)
  if (bytes.length <= MAX_ENCODED_KEY_BYTES) setBounded(ENCODED_KEYS, key, bytes, MAX_ENCODED_KEYS)
  return bytes
}

function sizedBytes(value: Buffer | null): number {
  return value === null ? 1 : varintBytes(value.length) + value.length
}

function writeSized(writer: Writer, value: Buffer | null): void {
  if (value === null) writer.varint(-1)
  else {
    writer.varint(value.length)
    writer.bytes(value)
  }
}

function readHeaders(reader: Reader): readonly RecordHeader[] {
  const count = reader.varint()
  if (count < 0 || count * HEADER_BYTES_MIN > reader.remaining) {
    throw new WireError(`${count} record headers cannot fit in ${reader.remaining} bytes`)
  }
  const headers: RecordHeader[] = []
  for (let index = 0; index < count; index += 1) {
    const keyBytes = reader.varint()
    if (keyBytes < 0) throw new WireError('a record header has a null key')
    const key = reader.text(keyBytes)
    headers.push({ key, value: readSized(reader) })
  }
  return headers
}

function readSized(reader: Reader): Buffer | null {
  const length = readLength(reader)
  return length === -1 ? null : reader.bytes(length)
}

function readLength(reader: Reader): number {
  const length = reader.varint()
  if (length < -1) throw new WireError(`invalid length ${length}`)
  return length
}

import { WireError } from '../base/errors.ts'
import { isRounded, writeInt64, type ExactInt64 } from '../base/int64.ts'
import { crc32c } from '#crc'
import { Reader } from './reader.ts'
import { Writer } from './writer.ts'

export const BATCH_HEADER_BYTES = 61
/** The size of the base offset and length fields, which `batchLength` excludes. */
export const LOG_OVERHEAD_BYTES = 12
export const BATCH_MAGIC = 2

const LEADER_EPOCH_AT = 12
export const MAGIC_AT = 16
const CRC_AT = 17
const ATTRIBUTES_AT = 21
const LAST_OFFSET_DELTA_AT = 23
const BASE_TIMESTAMP_AT = 27
const MAX_TIMESTAMP_AT = 35
const PRODUCER_ID_AT = 43
const PRODUCER_EPOCH_AT = 51
const BASE_SEQUENCE_AT = 53
const SEQUENCES = 0x8000_0000

export const CODEC_MASK = 0b111
export const LOG_APPEND_TIME_BIT = 1 << 3
export const TRANSACTIONAL_BIT = 1 << 4
export const CONTROL_BIT = 1 << 5
/** Set by the log cleaner when the base timestamp is the delete horizon (KIP-534). */
export const DELETE_HORIZON_BIT = 1 << 6

/** 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd. A batch with any other value cannot be decoded. */
export type CodecId = 0 | 1 | 2 | 3 | 4

/** The header of a v2 record batch. */
export interface BatchHeader {
  readonly baseOffset: number
  /** The wire value: the number of bytes after this field. */
  readonly batchLength: number
  /** The total size, including the header. */
  readonly sizeBytes: number
  readonly partitionLeaderEpoch: number
  readonly magic: number
  readonly crc: number
  readonly attributes: number
  readonly lastOffsetDelta: number
  readonly lastOffset: number
  readonly baseTimestamp: number
  readonly maxTimestamp: number
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
  /** -1 if there is no base sequence. Wraps from 2^31 - 1 to 0. */
  readonly lastSequence: number
  readonly recordCount: number
  /** A `CodecId`, unless the batch is invalid. */
  readonly codec: number
  /** 0 CreateTime, 1 LogAppendTime. */
  readonly timestampType: 0 | 1
  readonly isTransactional: boolean
  readonly isControl: boolean
}

/**
 * Reads only the header at `position`, without checking the CRC. Throws `WireError` if fewer than
 * 61 bytes remain, the magic is not 2 or a field is invalid.
 */
export function readBatchHeader(buffer: Buffer, position: number): BatchHeader {
  const reader = new Reader(buffer, position)
  const baseOffset = checkBaseOffset(reader.int64())
  const batchLength = reader.int32()
  const partitionLeaderEpoch = reader.int32()
  const magic = reader.int8()
  if (magic !== BATCH_MAGIC) throw new WireError(`unsupported batch magic ${magic}; expected 2`)
  const sizeBytes = LOG_OVERHEAD_BYTES + batchLength
  if (sizeBytes < BATCH_HEADER_BYTES) throw new WireError(`invalid record batch size ${sizeBytes}`)
  const crc = reader.uint32()
  const attributes = reader.int16()
  const lastOffsetDelta = reader.int32()
  const baseTimestamp = reader.int64()
  const maxTimestamp = reader.int64()
  const producerId = reader.int64()
  const producerEpoch = reader.int16()
  const baseSequence = reader.int32()
  const recordCount = reader.int32()
  if (lastOffsetDelta < 0) throw new WireError(`invalid last offset delta ${lastOffsetDelta}`)
  if (recordCount < 0) throw new WireError(`invalid record count ${recordCount}`)
  return {
    baseOffset,
    batchLength,
    sizeBytes,
    partitionLeaderEpoch,
    magic,
    crc,
    attributes,
    lastOffsetDelta,
    lastOffset: baseOffset + lastOffsetDelta,
    baseTimestamp,
    maxTimestamp,
    producerId,
    producerEpoch,
    baseSequence,
    lastSequence: baseSequence < 0 ? -1 : (baseSequence + lastOffsetDelta) % SEQUENCES,
    recordCount,
    codec: attributes & CODEC_MASK,
    timestampType: (attributes & LOG_APPEND_TIME_BIT) === 0 ? 0 : 1,
    isTransactional: (attributes & TRANSACTIONAL_BIT) !== 0,
    isControl: (attributes & CONTROL_BIT) !== 0,
  }
}

export function batchBaseOffset(buffer: Buffer, position: number): number {
  return checkBaseOffset(new Reader(buffer, position).int64())
}

/** Returns the total size of a batch from its first 12 bytes. */
export function batchSizeBytes(buffer: Buffer, position: number): number {
  return LOG_OVERHEAD_BYTES + buffer.readInt32BE(position + 8)
}

/** The magic byte is at the same position in all message formats. */
export function batchMagic(buffer: Buffer, position: number): number {
  return buffer.readInt8(position + MAGIC_AT)
}

/** Whether the records are in message format 0 or 1. */
export function isMessageSet(records: Buffer): boolean {
  return (records[MAGIC_AT] ?? BATCH_MAGIC) < BATCH_MAGIC
}

/** Requires a complete v2 header. */
export function batchAttributes(buffer: Buffer, position: number): number {
  return buffer.readInt16BE(position + ATTRIBUTES_AT)
}

export function batchLastOffset(buffer: Buffer, position: number): number {
  const delta = buffer.readInt32BE(position + LAST_OFFSET_DELTA_AT)
  return batchBaseOffset(buffer, position) + delta
}

export function batchLeaderEpoch(buffer: Buffer, position: number): number {
  return buffer.readInt32BE(position + LEADER_EPOCH_AT)
}

export function batchMaxTimestamp(buffer: Buffer, position: number): number {
  return new Reader(buffer, position + MAX_TIMESTAMP_AT).int64()
}

export function exactBaseTimestamp(buffer: Buffer, position: number): ExactInt64 {
  return new Reader(buffer, position + BASE_TIMESTAMP_AT).exactInt64()
}

export function exactMaxTimestamp(buffer: Buffer, position: number): ExactInt64 {
  return new Reader(buffer, position + MAX_TIMESTAMP_AT).exactInt64()
}

/** Sets the base offset and leader epoch. The CRC covers neither field. */
export function patchBatch(
  buffer: Buffer,
  position: number,
  baseOffset: number,
  leaderEpoch: number,
): void {
  writeInt64(buffer, position, baseOffset)
  buffer.writeInt32BE(leaderEpoch, position + LEADER_EPOCH_AT)
}

/** Sets the timestamp type to LogAppendTime and the max timestamp, and recomputes the CRC. */
export function setLogAppendTime(buffer: Buffer, position: number, timestampMs: number): void {
  const attributes = buffer.readInt16BE(position + ATTRIBUTES_AT) | LOG_APPEND_TIME_BIT
  buffer.writeInt16BE(attributes, position + ATTRIBUTES_AT)
  writeInt64(buffer, position + MAX_TIMESTAMP_AT, timestampMs)
  buffer.writeUInt32BE(batchCrc(buffer, position), position + CRC_AT)
}

/** Sets the timestamp type to CreateTime and the max timestamp, and recomputes the CRC. */
export function setCreateTime(buffer: Buffer, position: number, maxTimestamp: ExactInt64): void {
  const attributes = buffer.readInt16BE(position + ATTRIBUTES_AT) & ~LOG_APPEND_TIME_BIT
  buffer.writeInt16BE(attributes, position + ATTRIBUTES_AT)
  writeInt64(buffer, position + MAX_TIMESTAMP_AT, maxTimestamp)
  buffer.writeUInt32BE(batchCrc(buffer, position), position + CRC_AT)
}

/** Assigns a batch to an idempotent producer with epoch 0. `sequence` wraps as Kafka's does. */
export function setProducerSequence(batch: Buffer, producerId: number, sequence: number): void {
  writeInt64(batch, PRODUCER_ID_AT, producerId)
  batch.writeInt16BE(0, PRODUCER_EPOCH_AT)
  batch.writeInt32BE(sequence % SEQUENCES, BASE_SEQUENCE_AT)
  batch.writeUInt32BE(batchCrc(batch, 0), CRC_AT)
}

/** Also returns false for a truncated batch. */
export function isBatchCrcValid(buffer: Buffer, position: number): boolean {
  if (buffer.length - position < BATCH_HEADER_BYTES) return false
  const sizeBytes = batchSizeBytes(buffer, position)
  if (sizeBytes < BATCH_HEADER_BYTES || sizeBytes > buffer.length - position) return false
  return buffer.readUInt32BE(position + CRC_AT) === batchCrc(buffer, position)
}

/**
 * Visits the batches in order and ignores a truncated last batch, which Fetch responses may
 * contain. Throws `WireError` for an invalid header.
 */
export function forEachBatch(
  buffer: Buffer,
  fn: (header: BatchHeader, position: number) => void,
): void {
  let position = 0
  while (buffer.length - position >= BATCH_HEADER_BYTES) {
    const header = readBatchHeader(buffer, position)
    if (header.sizeBytes > buffer.length - position) return
    fn(header, position)
    position += header.sizeBytes
  }
}

/**
 * Returns when compaction may remove the batch's tombstones or transaction marker, or null if that
 * is not set. Record timestamp deltas are relative to this value.
 */
export function deleteHorizonMsOf(header: BatchHeader): number | null {
  return (header.attributes & DELETE_HORIZON_BIT) === 0 ? null : header.baseTimestamp
}

/** The header fields that cannot be derived from other fields or from the records. */
export type BatchHeaderInput = Pick<
  BatchHeader,
  | 'baseOffset'
  | 'partitionLeaderEpoch'
  | 'attributes'
  | 'lastOffsetDelta'
  | 'producerId'
  | 'producerEpoch'
  | 'baseSequence'
  | 'recordCount'
> & { readonly baseTimestamp: ExactInt64; readonly maxTimestamp: ExactInt64 }

/** Builds a batch, including its CRC, from a header and encoded records. */
export function assembleBatch(header: BatchHeaderInput, records: readonly Buffer[]): Buffer {
  const recordBytes = records.reduce((sum, chunk) => sum + chunk.length, 0)
  const writer = new Writer(BATCH_HEADER_BYTES)
  writer.int64(header.baseOffset)
  writer.int32(BATCH_HEADER_BYTES + recordBytes - LOG_OVERHEAD_BYTES)
  writer.int32(header.partitionLeaderEpoch)
  writer.int8(BATCH_MAGIC)
  writer.uint32(0)
  writer.int16(header.attributes)
  writer.int32(header.lastOffsetDelta)
  writer.exactInt64(header.baseTimestamp)
  writer.exactInt64(header.maxTimestamp)
  writer.int64(header.producerId)
  writer.int16(header.producerEpoch)
  writer.int32(header.baseSequence)
  writer.int32(header.recordCount)
  const batch = Buffer.concat([writer.toBuffer(), ...records])
  batch.writeUInt32BE(batchCrc(batch, 0), CRC_AT)
  return batch
}

function batchCrc(buffer: Buffer, position: number): number {
  const end = position + batchSizeBytes(buffer, position)
  return crc32c(buffer.subarray(position + ATTRIBUTES_AT, end))
}

/** No CRC covers the base offset, and no log reaches 2^53 records, so such a value is corrupt. */
function checkBaseOffset(offset: number): number {
  if (isRounded(offset)) throw new WireError(`invalid base offset ${offset}`)
  return offset
}

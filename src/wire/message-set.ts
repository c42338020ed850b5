// Message formats 0 and 1, which record batches replaced in Kafka 0.11. A message set is a sequence
// of messages. A compressed message is a wrapper, whose value is another message set.
import { withLz4Checksum } from '#compression'
import { crc32 } from '#crc'
import { WireError } from '../base/errors.ts'
import type { ExactInt64 } from '../base/int64.ts'
import {
  BATCH_MAGIC,
  batchMagic,
  batchSizeBytes,
  CODEC_MASK,
  LOG_APPEND_TIME_BIT,
  LOG_OVERHEAD_BYTES,
  MAGIC_AT,
  type CodecId,
} from './batch-header.ts'
import { compress, decompress, OutputTooLargeError } from './compression/index.ts'
import { ErrorCode } from './error-codes.ts'
import { Reader } from './reader.ts'
import { Writer } from './writer.ts'

export const NO_TIMESTAMP = -1
export const ZSTD = 4
const LZ4 = 3
/** The size of a format 0 message without key and value. */
const MESSAGE_BYTES_MIN = 26
const TIMESTAMP_BYTES = 8

export interface LegacyMessage {
  /** A wrapper has the offset of its last message. */
  readonly offset: number
  readonly magic: number
  readonly codec: number
  readonly isLogAppendTime: boolean
  /** Always -1 in format 0. */
  readonly timestamp: ExactInt64
  readonly key: Buffer | null
  readonly value: Buffer | null
}

/** Records that cannot be read or converted. `errorCode` is Kafka's response to them. */
export class MessageSetError extends WireError {
  readonly errorCode: ErrorCode

  constructor(errorCode: ErrorCode, message: string) {
    super(message)
    this.errorCode = errorCode
  }
}

/** Yields the bytes of each message or record batch, and ignores a truncated last one. */
export function* splitEntries(bytes: Buffer): Generator<Buffer> {
  for (let at = 0; bytes.length - at >= LOG_OVERHEAD_BYTES;) {
    const sizeBytes = batchSizeBytes(bytes, at)
    if (sizeBytes < MESSAGE_BYTES_MIN) throw corrupt(`A message cannot have ${sizeBytes} bytes`)

    const magic = bytes[at + MAGIC_AT] ?? 0
    if (magic > BATCH_MAGIC) throw corrupt(`A message cannot have magic ${magic}`)
    if (sizeBytes > bytes.length - at) return

    yield bytes.subarray(at, at + sizeBytes)
    at += sizeBytes
  }
}

/** Reads an entry from `splitEntries`. The key and value share its memory. Throws `WireError`. */
export function readMessage(entry: Buffer): LegacyMessage {
  const magic = batchMagic(entry, 0)
  if (magic === BATCH_MAGIC) throw invalidRecord('A message set cannot contain a record batch')
  if (entry.readUInt32BE(LOG_OVERHEAD_BYTES) !== crc32(entry.subarray(MAGIC_AT))) {
    throw corrupt('The CRC of the message does not match its bytes')
  }

  const reader = new Reader(entry, MAGIC_AT + 1)
  const attributes = reader.int8()
  return {
    offset: new Reader(entry).int64(),
    magic,
    codec: attributes & CODEC_MASK,
    isLogAppendTime: magic > 0 && (attributes & LOG_APPEND_TIME_BIT) !== 0,
    timestamp: magic > 0 ? reader.exactInt64() : NO_TIMESTAMP,
    key: readSized(reader),
    value: readSized(reader),
  }
}

/**
 * Yields the messages in a wrapper with absolute offsets, or an uncompressed message itself.
 * `maxBytes` limits the decompressed size. Throws `WireError`.
 */
export function* unwrapMessage(
  wrapper: LegacyMessage,
  maxBytes?: number,
): Generator<LegacyMessage> {
  if (wrapper.codec === 0) return yield wrapper

  const bytes = decompressValue(wrapper, maxBytes)
  let last: Buffer | null = null
  for (const entry of splitEntries(bytes)) last = entry
  if (last === null) throw invalidRecord('A compressed message contains no messages')

  // Format 1 has relative offsets (KIP-31). Some producers leave the wrapper's offset at 0.
  const isRelative = wrapper.magic > 0 && wrapper.offset !== 0
  const baseOffset = isRelative ? wrapper.offset - new Reader(last).int64() : 0
  if (baseOffset < 0) throw invalidRecord('The offset of a wrapper is below its last inner offset')

  for (const entry of splitEntries(bytes)) {
    const inner = readMessage(entry)
    if (inner.codec !== 0) throw invalidRecord('Compressed messages cannot be nested')
    if (inner.magic !== wrapper.magic)
      throw invalidRecord('A message and its wrapper differ in magic')

    const { timestamp } = wrapper.isLogAppendTime ? wrapper : inner
    yield { ...inner, offset: baseOffset + inner.offset, timestamp }
  }
}

export function writeMessage(message: LegacyMessage): Buffer {
  const { magic, key, value } = message
  const sizeBytes =
    MESSAGE_BYTES_MIN + magic * TIMESTAMP_BYTES + (key?.length ?? 0) + (value?.length ?? 0)

  const writer = new Writer(sizeBytes)
  writer.int64(message.offset)
  writer.int32(sizeBytes - LOG_OVERHEAD_BYTES)
  writer.uint32(0)
  writer.int8(magic)
  writer.int8(message.codec | (magic > 0 && message.isLogAppendTime ? LOG_APPEND_TIME_BIT : 0))
  if (magic > 0) writer.exactInt64(message.timestamp)
  writer.nullableBytes(key)
  writer.nullableBytes(value)

  const entry = writer.toBuffer()
  entry.writeUInt32BE(crc32(entry.subarray(MAGIC_AT)), LOG_OVERHEAD_BYTES)
  return entry
}

/** Compresses a message set into one message. */
export function writeWrapper(
  wrapper: Omit<LegacyMessage, 'key' | 'value'>,
  messages: Buffer,
): Buffer {
  const compressed = compress(wrapper.codec as CodecId, messages)
  const value = hasBrokenLz4(wrapper) ? withLz4Checksum(compressed, 'broken') : compressed
  return writeMessage({ ...wrapper, key: null, value })
}

function decompressValue(wrapper: LegacyMessage, maxBytes?: number): Buffer {
  const { codec, value } = wrapper
  if (codec === ZSTD) throw invalidRecord('Message formats 0 and 1 do not support zstd')
  if (value === null) throw invalidRecord('A compressed message has a null value')

  try {
    const frame = hasBrokenLz4(wrapper) ? withLz4Checksum(value, 'standard') : value
    return decompress(codec, frame, maxBytes)
  } catch (error) {
    throw error instanceof OutputTooLargeError ? invalidRecord(error.message) : error
  }
}

/**
 * In format 0, the checksum of an LZ4 frame header wrongly includes the magic number (KIP-57).
 * Kafka writes that checksum, and accepts any.
 */
function hasBrokenLz4({ magic, codec }: Pick<LegacyMessage, 'magic' | 'codec'>): boolean {
  return magic === 0 && codec === LZ4
}

/** Kafka treats any negative length as null. */
function readSized(reader: Reader): Buffer | null {
  const length = reader.int32()
  return length < 0 ? null : reader.bytes(length)
}

export function invalidRecord(message: string): MessageSetError {
  return new MessageSetError(ErrorCode.INVALID_RECORD, message)
}

function corrupt(message: string): MessageSetError {
  return new MessageSetError(ErrorCode.CORRUPT_MESSAGE, message)
}

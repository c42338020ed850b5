import type { DecodedRecord } from './batch-records.ts'
import { crc32 } from 'node:zlib'
import { WireError } from '../base/errors.ts'
import { decompress } from './compression/index.ts'
import { Reader } from './reader.ts'

const CODEC_MASK = 0b111
const LOG_APPEND_TIME_BIT = 1 << 3
const NO_TIMESTAMP = -1
/** Compressed messages cannot be nested. */
const DEPTH_MAX = 1

interface LegacyMessage {
  readonly offset: number
  readonly magic: number
  readonly attributes: number
  readonly timestampMs: number
  readonly key: Buffer | null
  readonly value: Buffer | null
}

/**
 * Decodes and decompresses a message set with magic 0 or 1, ignoring a truncated last message.
 * Throws `WireError` for invalid data or a CRC mismatch.
 */
export function readLegacyMessageSet(buffer: Buffer): DecodedRecord[] {
  return readMessages(buffer, 0).map(({ offset, timestampMs, key, value }) => ({
    offset,
    timestampMs,
    key,
    value,
    headers: [],
  }))
}

function readMessages(buffer: Buffer, depth: number): LegacyMessage[] {
  const reader = new Reader(buffer)
  const messages: LegacyMessage[] = []
  while (reader.remaining >= 12) {
    const offset = reader.int64()
    const size = reader.int32()
    if (size > reader.remaining) break
    const message = readMessage(offset, reader.bytes(size))
    if ((message.attributes & CODEC_MASK) === 0) messages.push(message)
    else messages.push(...readWrapped(message, depth))
  }
  return messages
}

function readMessage(offset: number, bytes: Buffer): LegacyMessage {
  const reader = new Reader(bytes)
  const crc = reader.uint32()
  const magic = reader.int8()
  if (magic !== 0 && magic !== 1)
    throw new WireError(`unsupported message magic ${magic}; expected 0 or 1`)
  if (crc !== crc32(bytes.subarray(4))) throw new WireError('the message has a wrong CRC')
  const attributes = reader.int8()
  const timestampMs = magic === 1 ? reader.int64() : NO_TIMESTAMP
  const key = reader.nullableBytes()
  const value = reader.nullableBytes()
  if (reader.remaining > 0)
    throw new WireError(`${reader.remaining} unexpected bytes after a message`)
  return { offset, magic, attributes, timestampMs, key, value }
}

/** With magic 1, inner offsets are relative and the wrapper has the last one's absolute offset. */
function readWrapped(wrapper: LegacyMessage, depth: number): LegacyMessage[] {
  if (depth >= DEPTH_MAX) throw new WireError('compressed messages cannot be nested')
  if (wrapper.value === null) throw new WireError('the compressed message has no value')
  const codec = wrapper.attributes & CODEC_MASK
  if (codec > 3) throw new WireError(`unsupported legacy message codec ${codec}`)
  const inner = readMessages(decompress(codec, wrapper.value), depth + 1)
  const last = inner.at(-1)
  const base = wrapper.magic === 1 && last !== undefined ? wrapper.offset - last.offset : 0
  const isAppendTime = (wrapper.attributes & LOG_APPEND_TIME_BIT) !== 0
  return inner.map((message) => ({
    ...message,
    offset: base + message.offset,
    timestampMs: isAppendTime ? wrapper.timestampMs : message.timestampMs,
  }))
}

/** Sentinel for a varint that is longer than four bytes or runs past the end of the buffer. */
const UNUSUAL = -0x4000_0000

/** The result of `scanRecords`. Timestamps are deltas from the batch's base timestamp. */
export interface RecordScan {
  readonly minTimestampDelta: number
  readonly maxTimestampDelta: number
  readonly maxRecordBytes: number
  readonly hasNullKey: boolean
}

/** The position after the varint that was read last. Returning it would need an allocation. */
let next = 0

/**
 * Checks the structure of the `count` records that fill `bytes` from `start`, without allocating.
 * Returns null unless they are well formed, have consecutive offsets and use only varints of up to
 * four bytes. Null is not a verdict: the caller must then examine each record.
 */
export function scanRecords(bytes: Buffer, start: number, count: number): RecordScan | null {
  let minTimestampDelta = -UNUSUAL - 1
  let maxTimestampDelta = UNUSUAL
  let maxRecordBytes = 0
  let hasNullKey = false
  let at = start
  for (let index = 0; index < count; index += 1) {
    const sizeBytes = readVarint(bytes, at)
    const end = next + sizeBytes
    if (sizeBytes < 0 || end > bytes.length) return null
    if (sizeBytes > maxRecordBytes) maxRecordBytes = sizeBytes
    // One byte of attributes precedes the timestamp.
    const timestampDelta = readVarint(bytes, next + 1)
    if (timestampDelta === UNUSUAL || readVarint(bytes, next) !== index) return null
    if (timestampDelta < minTimestampDelta) minTimestampDelta = timestampDelta
    if (timestampDelta > maxTimestampDelta) maxTimestampDelta = timestampDelta
    const keyBytes = readVarint(bytes, next)
    if (keyBytes < -1) return null
    if (keyBytes < 0) hasNullKey = true
    const valueBytes = readVarint(bytes, keyBytes < 0 ? next : next + keyBytes)
    if (valueBytes < -1) return null
    const headerCount = readVarint(bytes, valueBytes < 0 ? next : next + valueBytes)
    at = headerCount === 0 ? next : skipHeaders(bytes, next, headerCount)
    if (at !== end) return null
  }
  if (at !== bytes.length) return null
  return { minTimestampDelta, maxTimestampDelta, maxRecordBytes, hasNullKey }
}

/** Returns the position after the headers, or -1. */
function skipHeaders(bytes: Buffer, start: number, count: number): number {
  let at = count < 0 ? -1 : start
  for (let index = 0; index < count; index += 1) {
    const keyBytes = readVarint(bytes, at)
    if (keyBytes < 0) return -1
    const valueBytes = readVarint(bytes, next + keyBytes)
    if (valueBytes < -1) return -1
    at = valueBytes < 0 ? next : next + valueBytes
  }
  return at
}

/** Reads a zigzag varint. Most have one or two bytes; the rest is apart so that V8 inlines this. */
function readVarint(bytes: Buffer, at: number): number {
  if (at >= bytes.length) return UNUSUAL
  let raw = bytes[at] as number
  next = at + 1
  if (raw >= 0x80) {
    const second = bytes[at + 1] ?? 0x80
    if (second >= 0x80) return readLongVarint(bytes, at)
    raw = (raw & 0x7f) | (second << 7)
    next = at + 2
  }
  return (raw >> 1) ^ -(raw & 1)
}

function readLongVarint(bytes: Buffer, at: number): number {
  let raw = 0
  for (let index = 0; index < 4 && at + index < bytes.length; index += 1) {
    const byte = bytes[at + index] as number
    raw |= (byte & 0x7f) << (7 * index)
    next = at + index + 1
    if (byte < 0x80) return (raw >> 1) ^ -(raw & 1)
  }
  return UNUSUAL
}

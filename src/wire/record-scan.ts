/** `readVarint` packs a value and its size into one integer, because an object would be allocated. */
const SIZE_BITS = 3
const SIZE_MASK = 7
/** The value of a varint that is longer than four bytes or runs past the end of the buffer. */
const UNUSUAL = -0x1000_0000
/** A position at which no byte of a varint is in the buffer. */
const NOWHERE = -4
const SHORT_VARINTS = Int32Array.from({ length: 0x80 }, (_, byte) => pack(byte, 1))

/** The result of `scanRecords`. Timestamps are deltas from the batch's base timestamp. */
export interface RecordScan {
  readonly minTimestampDelta: number
  readonly maxTimestampDelta: number
  readonly maxRecordBytes: number
  readonly hasNullKey: boolean
}

/**
 * Checks the structure of the `count` records that fill `bytes` from `start`, without allocating.
 * Returns null unless they are well formed, have consecutive offsets and use only varints of up to
 * four bytes. Null is not a verdict: the caller must then examine each record.
 */
export function scanRecords(bytes: Buffer, start: number, count: number): RecordScan | null {
  let minTimestampDelta = -UNUSUAL
  let maxTimestampDelta = UNUSUAL
  let maxRecordBytes = 0
  let hasNullKey = false
  let end = start
  for (let index = 0; index < count; index += 1) {
    const size = readVarint(bytes, end)
    const sizeBytes = size >> SIZE_BITS
    let at = end + (size & SIZE_MASK)
    end = at + sizeBytes
    if (sizeBytes < 0 || end > bytes.length) return null
    if (sizeBytes > maxRecordBytes) maxRecordBytes = sizeBytes

    // One byte of attributes precedes the timestamp.
    const timestamp = readVarint(bytes, at + 1)
    const timestampDelta = timestamp >> SIZE_BITS
    if (timestampDelta === UNUSUAL) return null
    if (timestampDelta < minTimestampDelta) minTimestampDelta = timestampDelta
    if (timestampDelta > maxTimestampDelta) maxTimestampDelta = timestampDelta
    at += 1 + (timestamp & SIZE_MASK)

    const offset = readVarint(bytes, at)
    if (offset >> SIZE_BITS !== index) return null
    at += offset & SIZE_MASK

    const key = readVarint(bytes, at)
    if (key < 0) hasNullKey = true
    at = skipBytes(at, key)
    at = skipBytes(at, readVarint(bytes, at))

    const hasNoHeaders = at === end - 1 && bytes[at] === 0
    if (!hasNoHeaders && skipHeaders(bytes, at) !== end) return null
  }
  if (end !== bytes.length) return null
  return { minTimestampDelta, maxTimestampDelta, maxRecordBytes, hasNullKey }
}

/** Returns the position after the headers and their count. */
function skipHeaders(bytes: Buffer, start: number): number {
  const count = readVarint(bytes, start)
  if (count < 0) return NOWHERE

  let at = start + (count & SIZE_MASK)
  for (let left = count >> SIZE_BITS; left > 0; left -= 1) {
    const key = readVarint(bytes, at)
    if (key < 0) return NOWHERE
    at = skipBytes(at, key)
    at = skipBytes(at, readVarint(bytes, at))
  }
  return at
}

/** Returns the position after the length at `at` and its bytes. A length of -1 means null. */
function skipBytes(at: number, length: number): number {
  const count = length >> SIZE_BITS
  return count < -1 ? NOWHERE : at + (length & SIZE_MASK) + (count < 0 ? 0 : count)
}

/** Reads a zigzag varint. Most have one byte; the rest is apart so that V8 inlines this everywhere. */
function readVarint(bytes: Buffer, at: number): number {
  const first = bytes[at] as number
  return first < 0x80 ? (SHORT_VARINTS[first] as number) : readLongVarint(bytes, at)
}

function readLongVarint(bytes: Buffer, at: number): number {
  let raw = 0
  for (let index = 0; index < 4; index += 1) {
    const byte = bytes[at + index] ?? 0x80
    raw |= (byte & 0x7f) << (7 * index)
    if (byte < 0x80) return pack(raw, index + 1)
  }
  return UNUSUAL << SIZE_BITS
}

function pack(zigzag: number, sizeBytes: number): number {
  return (((zigzag >> 1) ^ -(zigzag & 1)) << SIZE_BITS) | sizeBytes
}

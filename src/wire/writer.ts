import { WireError } from '../base/errors.ts'
import { toBigInt64, type ExactInt64 } from '../base/int64.ts'
import { ZERO_UUID, type Uuid } from '../base/uuid.ts'
import { writeUuid } from './uuid-bytes.ts'

const TWO_32 = 0x1_0000_0000
const FIRST_CHUNK_BYTES = 256
const CHUNK_BYTES_MAX = 64 * 1024
/** Buffers from this size are referenced. Copying a smaller one is cheaper than a new chunk. */
const REFERENCE_BYTES_MIN = 1024
/** Up to this length, an ASCII loop is faster than a native call. */
const ASCII_LENGTH_MAX = 40
/** Up to this length, a loop copies bytes faster than `set`. */
const LOOP_BYTES_MAX = 16
const STRING_BYTES_MAX = 0x7fff
const FRAME_SIZE_BYTES = 4
const NOTHING = Buffer.alloc(0)

/** The position of a reserved size prefix. */
export interface SizeMark {
  readonly chunk: number
  readonly position: number
  readonly start: number
}

const TWO_31 = 0x8000_0000

/**
 * Writes Kafka's primitive types into a list of chunks. Out-of-range values throw `WireError`.
 * Large buffers passed to `bytes` are not copied and must not be modified afterwards.
 */
export class Writer {
  private readonly chunks: Buffer[] = []
  private chunksBytes = 0
  private buffer: Buffer
  private position = 0
  private nextChunkBytes: number

  constructor(sizeHint = FIRST_CHUNK_BYTES) {
    this.buffer = Buffer.allocUnsafe(sizeHint)
    this.nextChunkBytes = sizeHint * 2
  }

  /** The number of bytes written. */
  get size(): number {
    return this.chunksBytes + this.position
  }

  boolean(value: boolean): void {
    this.uint8(value ? 1 : 0)
  }

  uint8(value: number): void {
    if ((value & 0xff) !== value) throw rangeError('uint8', value)
    const at = this.reserve(1)
    this.buffer[at] = value
  }

  int8(value: number): void {
    if ((value << 24) >> 24 !== value) throw rangeError('int8', value)
    const at = this.reserve(1)
    this.buffer[at] = value
  }

  uint16(value: number): void {
    if ((value & 0xffff) !== value) throw rangeError('uint16', value)
    this.put16(value)
  }

  int16(value: number): void {
    if ((value << 16) >> 16 !== value) throw rangeError('int16', value)
    this.put16(value)
  }

  int32(value: number): void {
    if ((value | 0) !== value) throw rangeError('int32', value)
    this.put32(value)
  }

  uint32(value: number): void {
    if (value >>> 0 !== value) throw rangeError('uint32', value)
    this.put32(value)
  }

  /** `Infinity` is Long.MAX_VALUE, `-Infinity` Long.MIN_VALUE. */
  int64(value: number): void {
    this.exactInt64(value)
  }

  exactInt64(value: ExactInt64): void {
    if (typeof value === 'number' && Number.isSafeInteger(value)) {
      this.put32(Math.floor(value / TWO_32))
      this.put32(value)
    } else this.bits64(toBigInt64(value))
  }

  bits64(value: bigint): void {
    const at = this.reserve(8)
    this.buffer.writeBigInt64BE(value, at)
  }

  float64(value: number): void {
    const at = this.reserve(8)
    this.buffer.writeDoubleBE(value, at)
  }

  uuid(value: Uuid): void {
    const at = this.reserve(16)
    if (value === ZERO_UUID) this.buffer.fill(0, at, at + 16)
    else if (value.length !== 22 || !writeUuid(this.buffer, at, value)) {
      throw new WireError(`invalid UUID ${JSON.stringify(value)}`)
    }
  }

  unsignedVarint(value: number): void {
    let left = value >>> 0
    if (left !== value) throw rangeError('unsigned varint', value)
    let at = this.reserve(5)
    const { buffer } = this
    while (left > 0x7f) {
      buffer[at++] = (left & 0x7f) | 0x80
      left >>>= 7
    }
    buffer[at++] = left
    this.position = at
  }

  /** Writes a zigzag-encoded int32, as used in records. */
  varint(value: number): void {
    if ((value | 0) !== value) throw rangeError('varint', value)
    this.unsignedVarint(((value << 1) ^ (value >> 31)) >>> 0)
  }

  /** Writes a zigzag-encoded int64, as used in records. Accepts the same range as `int64`. */
  varlong(value: ExactInt64): void {
    const isSafe = typeof value === 'number' && Number.isSafeInteger(value)
    const high = isSafe ? Math.floor(value / TWO_32) | 0 : Number(toBigInt64(value) >> 32n)
    const low = isSafe ? value | 0 : Number(BigInt.asIntN(32, toBigInt64(value)))
    const sign = high >> 31
    this.unsignedVarlong(((high << 1) | (low >>> 31)) ^ sign, (low << 1) ^ sign)
  }

  /** Writes raw bytes without a length prefix. */
  bytes(value: Buffer): void {
    const { length } = value
    if (length >= REFERENCE_BYTES_MIN) {
      this.sealChunk()
      this.chunks.push(value)
      this.chunksBytes += length
      return
    }
    const at = this.reserve(length)
    const { buffer } = this
    if (length > LOOP_BYTES_MAX) buffer.set(value, at)
    else for (let index = 0; index < length; index += 1) buffer[at + index] = value[index] as number
  }

  string(value: string): void {
    this.text(value, false)
  }

  nullableString(value: string | null): void {
    if (value === null) this.put16(-1)
    else this.text(value, false)
  }

  compactString(value: string): void {
    this.text(value, true)
  }

  compactNullableString(value: string | null): void {
    if (value === null) this.uint8(0)
    else this.text(value, true)
  }

  sizedBytes(value: Buffer): void {
    this.int32(value.length)
    this.bytes(value)
  }

  nullableBytes(value: Buffer | null): void {
    if (value === null) this.put32(-1)
    else this.sizedBytes(value)
  }

  compactBytes(value: Buffer): void {
    this.unsignedVarint(value.length + 1)
    this.bytes(value)
  }

  compactNullableBytes(value: Buffer | null): void {
    if (value === null) this.uint8(0)
    else this.compactBytes(value)
  }

  arrayLength(count: number): void {
    this.int32(count)
  }

  compactArrayLength(count: number): void {
    this.unsignedVarint(count + 1)
  }

  /**
   * Reserves an unsigned varint for the size of everything written until the matching `endSized`.
   * Pairs may be nested. Only one byte is reserved, which is nearly always enough.
   */
  beginSized(): SizeMark {
    const position = this.reserve(1)
    return { chunk: this.chunks.length, position, start: this.chunksBytes + position + 1 }
  }

  endSized({ chunk, position, start }: SizeMark): void {
    const size = this.size - start
    if (size > 0x7f) this.insertSize(chunk, position, size)
    else (this.chunks[chunk] ?? this.buffer)[position] = size
  }

  /** Reserves the int32 size prefix that `toFrame` fills in. It must be the first write. */
  beginFrame(): void {
    this.reserve(FRAME_SIZE_BYTES)
  }

  /** Returns the frame without copying. The writer must not be used afterwards. */
  toFrame(): Buffer[] {
    const first = this.chunks[0] ?? this.buffer
    first.writeInt32BE(this.size - FRAME_SIZE_BYTES, 0)
    return this.toBuffers()
  }

  /** Returns the chunks without copying. The writer must not be used afterwards. */
  toBuffers(): Buffer[] {
    if (this.position > 0) this.chunks.push(this.buffer.subarray(0, this.position))
    return this.chunks
  }

  /** Returns one contiguous buffer. The writer must not be used afterwards. */
  toBuffer(): Buffer {
    if (this.chunks.length === 0) return this.buffer.subarray(0, this.position)
    return Buffer.concat(this.toBuffers())
  }

  /** Widens the reserved byte to a longer varint, by moving data or splitting the chunk. */
  private insertSize(chunk: number, position: number, size: number): void {
    const bytes: number[] = []
    for (let left = size; left > 0; left >>>= 7)
      bytes.push(left > 0x7f ? (left & 0x7f) | 0x80 : left)
    const kept = this.chunks[chunk]
    if (kept === undefined) {
      const end = this.reserve(bytes.length - 1)
      // If `reserve` started a new chunk, the reserved byte is in the previous one.
      if (this.chunks.length === chunk) {
        this.buffer.copyWithin(position + bytes.length, position + 1, end)
        this.buffer.set(bytes, position)
        return
      }
      this.position -= bytes.length - 1
    }
    const original = this.chunks[chunk] ?? NOTHING
    const parts = [
      original.subarray(0, position),
      Buffer.from(bytes),
      original.subarray(position + 1),
    ]
    this.chunks.splice(chunk, 1, ...parts.filter((part) => part.length > 0))
    this.chunksBytes += bytes.length - 1
  }

  private put16(value: number): void {
    const at = this.reserve(2)
    this.buffer[at] = value >> 8
    this.buffer[at + 1] = value
  }

  private put32(value: number): void {
    const at = this.reserve(4)
    const { buffer } = this
    buffer[at] = value >>> 24
    buffer[at + 1] = value >>> 16
    buffer[at + 2] = value >>> 8
    buffer[at + 3] = value
  }

  private unsignedVarlong(high: number, low: number): void {
    let at = this.reserve(10)
    const { buffer } = this
    while (high !== 0 || low >>> 0 > 0x7f) {
      buffer[at++] = (low & 0x7f) | 0x80
      low = (low >>> 7) | (high << 25)
      high >>>= 7
    }
    buffer[at++] = low
    this.position = at
  }

  private text(value: string, isCompact: boolean): void {
    const { length } = value
    if (length <= ASCII_LENGTH_MAX && this.asciiText(value, length, isCompact)) return
    const bytes = Buffer.byteLength(value)
    if (bytes > STRING_BYTES_MAX) throw new WireError(`string length ${bytes} exceeds 32767 bytes`)
    this.textLength(bytes, isCompact)
    const at = this.reserve(bytes)
    this.buffer.write(value, at, bytes, 'utf8')
  }

  private asciiText(value: string, length: number, isCompact: boolean): boolean {
    const start = this.reserve(length + 2)
    const { buffer } = this
    let at = start + (isCompact ? 1 : 2)
    for (let index = 0; index < length; index += 1) {
      const unit = value.charCodeAt(index)
      if (unit > 0x7f) {
        this.position = start
        return false
      }
      buffer[at++] = unit
    }
    if (isCompact) buffer[start] = length + 1
    else {
      buffer[start] = 0
      buffer[start + 1] = length
    }
    this.position = at
    return true
  }

  private textLength(bytes: number, isCompact: boolean): void {
    if (isCompact) this.unsignedVarint(bytes + 1)
    else this.put16(bytes)
  }

  /** Reserves `count` bytes and returns their start position. */
  private reserve(count: number): number {
    if (this.position + count > this.buffer.length) this.grow(count)
    const at = this.position
    this.position = at + count
    return at
  }

  private grow(count: number): void {
    this.sealChunk()
    this.buffer = Buffer.allocUnsafe(Math.max(this.nextChunkBytes, count))
    this.nextChunkBytes = Math.min(this.nextChunkBytes * 2, CHUNK_BYTES_MAX)
  }

  private sealChunk(): void {
    if (this.position === 0) return
    this.chunks.push(this.buffer.subarray(0, this.position))
    this.chunksBytes += this.position
    this.buffer = this.buffer.subarray(this.position)
    this.position = 0
  }
}

function rangeError(type: string, value: unknown): WireError {
  return new WireError(`${String(value)} is not a valid ${type}`)
}

export function unsignedVarintBytes(value: number): number {
  if (value < 0x80) return 1
  if (value < 0x4000) return 2
  if (value < 0x20_0000) return 3
  return value < 0x1000_0000 ? 4 : 5
}

/** Returns the size of a zigzag-encoded int32. */
export function varintBytes(value: number): number {
  return unsignedVarintBytes(((value << 1) ^ (value >> 31)) >>> 0)
}

/** Returns the size of a zigzag-encoded int64. Also accepts `Infinity` and `-Infinity`. */
export function varlongBytes(value: ExactInt64): number {
  if (typeof value === 'number' && value >= -TWO_31 && value < TWO_31) return varintBytes(value)
  const long = toBigInt64(value)
  let bytes = 1
  for (let rest = (long < 0n ? ~long : long) >> 6n; rest > 0n; rest >>= 7n) bytes += 1
  return bytes
}

import type { Uuid } from '../base/uuid.ts'
import { WireError } from '../base/errors.ts'
import { roundInt64, toExactInt64, type ExactInt64 } from '../base/int64.ts'
import { SHORT_TEXT_MAX, shortText } from './short-text.ts'
import { readUuid } from './uuid-bytes.ts'

const TWO_32 = 0x1_0000_0000
/** A safe integer's high 32 bits are within this range. */
const SAFE_HIGH_MAX = 0x1f_ffff
const SAFE_HIGH_MIN = -0x20_0000
const STRING_BYTES_MAX = 0x7fff
/** Kafka's limits since 4.4, which bound the memory that a small message can claim. */
const ARRAY_LENGTH_MAX = 1_000_000
const TAGGED_FIELDS_MAX = 10_000

/**
 * Reads Kafka's primitive types from a range of a buffer. Every method throws `WireError` for
 * invalid data or a read past `end`. Returned buffers share memory with the source.
 */
export class Reader {
  readonly buffer: Buffer
  position: number
  end: number

  constructor(buffer: Buffer, position = 0, end = buffer.length) {
    if (position < 0 || end > buffer.length || position > end) {
      throw new WireError(`cannot read [${position}, ${end}) of ${buffer.length} bytes`)
    }
    this.buffer = buffer
    this.position = position
    this.end = end
  }

  get remaining(): number {
    return this.end - this.position
  }

  /** Skips `count` bytes and returns their start position. */
  advance(count: number): number {
    const at = this.position
    if (count < 0 || count > this.end - at) throw underflowError(count, this.end - at)
    this.position = at + count
    return at
  }

  boolean(): boolean {
    return this.uint8() !== 0
  }

  uint8(): number {
    const at = this.position
    if (at >= this.end) throw underflowError(1, 0)
    this.position = at + 1
    return this.buffer[at] as number
  }

  int8(): number {
    return (this.uint8() << 24) >> 24
  }

  uint16(): number {
    const at = this.advance(2)
    const { buffer } = this
    return ((buffer[at] as number) << 8) | (buffer[at + 1] as number)
  }

  int16(): number {
    return (this.uint16() << 16) >> 16
  }

  int32(): number {
    const at = this.advance(4)
    const { buffer } = this
    return (
      ((buffer[at] as number) << 24) |
      ((buffer[at + 1] as number) << 16) |
      ((buffer[at + 2] as number) << 8) |
      (buffer[at + 3] as number)
    )
  }

  uint32(): number {
    return this.int32() >>> 0
  }

  /** Long.MAX_VALUE is `Infinity`, Long.MIN_VALUE `-Infinity`; other unsafe values are rounded. */
  int64(): number {
    return roundInt64(this.exactInt64())
  }

  exactInt64(): ExactInt64 {
    const high = this.int32()
    return joinHalves(high, this.int32() >>> 0)
  }

  /** Reads an int64 as a bigint. */
  bits64(): bigint {
    return this.buffer.readBigInt64BE(this.advance(8))
  }

  float64(): number {
    return this.buffer.readDoubleBE(this.advance(8))
  }

  uuid(): Uuid {
    const at = this.advance(16)
    return readUuid(this.buffer, at)
  }

  unsignedVarint(): number {
    let value = 0
    for (let shift = 0; shift < 35; shift += 7) {
      const byte = this.uint8()
      value |= (byte & 0x7f) << shift
      if (byte < 0x80) return value >>> 0
    }
    throw new WireError('the varint is longer than 5 bytes')
  }

  /** Reads a zigzag-encoded int32, as used in records. */
  varint(): number {
    const raw = this.unsignedVarint()
    return (raw >>> 1) ^ -(raw & 1)
  }

  /** Reads a zigzag-encoded int64, as used in records. */
  varlong(): ExactInt64 {
    let low = 0
    let high = 0
    for (let shift = 0; shift < 70; shift += 7) {
      const byte = this.uint8()
      const bits = byte & 0x7f
      if (shift < 28) low |= bits << shift
      else if (shift === 28) {
        low |= bits << 28
        high = bits >>> 4
      } else high |= bits << (shift - 32)
      if (byte < 0x80) return joinZigzag(high, low)
    }
    throw new WireError('the varlong is longer than 10 bytes')
  }

  bytes(count: number): Buffer {
    const at = this.advance(count)
    return this.buffer.subarray(at, at + count)
  }

  /** Decodes `count` bytes as UTF-8. */
  text(count: number): string {
    const at = this.advance(count)
    if (count <= SHORT_TEXT_MAX) return shortText(this.buffer, at, count)
    return this.buffer.toString('utf8', at, at + count)
  }

  string(): string {
    const length = this.int16()
    if (length < 0) throw nullNotAllowed('string')
    return this.text(length)
  }

  nullableString(): string | null {
    const length = this.int16()
    return length < 0 ? checkNull(length) : this.text(length)
  }

  compactString(): string {
    const text = this.compactNullableString()
    if (text === null) throw nullNotAllowed('string')
    return text
  }

  compactNullableString(): string | null {
    const length = this.unsignedVarint() - 1
    if (length > STRING_BYTES_MAX)
      throw new WireError(`string length ${length} exceeds 32767 bytes`)
    return length < 0 ? null : this.text(length)
  }

  sizedBytes(): Buffer {
    const length = this.int32()
    if (length < 0) throw nullNotAllowed('bytes')
    return this.bytes(length)
  }

  nullableBytes(): Buffer | null {
    const length = this.int32()
    return length < 0 ? checkNull(length) : this.bytes(length)
  }

  compactBytes(): Buffer {
    const length = this.unsignedVarint() - 1
    if (length < 0) throw nullNotAllowed('bytes')
    return this.bytes(length)
  }

  compactNullableBytes(): Buffer | null {
    const length = this.unsignedVarint() - 1
    return length < 0 ? null : this.bytes(length)
  }

  /** Returns -1 for a null array. Throws if the elements cannot fit in the remaining bytes. */
  arrayLength(elementBytesMin: number): number {
    return this.checkCount(this.int32(), elementBytesMin)
  }

  compactArrayLength(elementBytesMin: number): number {
    return this.checkCount(this.unsignedVarint() - 1, elementBytesMin)
  }

  tagCount(): number {
    const count = this.unsignedVarint()
    if (count <= TAGGED_FIELDS_MAX) return count
    throw new WireError(`${count} tagged fields exceed the limit of ${TAGGED_FIELDS_MAX}`)
  }

  /** Skips all tagged fields. */
  skipTags(): void {
    for (let left = this.tagCount(); left > 0; left -= 1) {
      this.unsignedVarint()
      this.advance(this.unsignedVarint())
    }
  }

  private checkCount(count: number, elementBytesMin: number): number {
    if (count < -1) throw new WireError(`invalid array length ${count}`)
    if (count * elementBytesMin > this.end - this.position) {
      throw new WireError(`${count} array elements cannot fit in ${this.end - this.position} bytes`)
    }
    if (count > ARRAY_LENGTH_MAX) {
      throw new WireError(`${count} array elements exceed the limit of ${ARRAY_LENGTH_MAX}`)
    }
    return count
  }
}

function joinHalves(high: number, low: number): ExactInt64 {
  if (high > SAFE_HIGH_MAX || high < SAFE_HIGH_MIN || (high === SAFE_HIGH_MIN && low === 0)) {
    return toExactInt64((BigInt(high) << 32n) + BigInt(low))
  }
  return high * TWO_32 + low
}

function joinZigzag(high: number, low: number): ExactInt64 {
  const sign = -(low & 1)
  const shiftedLow = ((low >>> 1) | (high << 31)) ^ sign
  return joinHalves((high >>> 1) ^ sign, shiftedLow >>> 0)
}

function checkNull(length: number): null {
  if (length !== -1) throw new WireError(`invalid length ${length}`)
  return null
}

function underflowError(needed: number, remaining: number): WireError {
  return new WireError(`expected ${needed} bytes, but only ${remaining} remain`)
}

function nullNotAllowed(what: string): WireError {
  return new WireError(`a non-nullable ${what} field is null`)
}

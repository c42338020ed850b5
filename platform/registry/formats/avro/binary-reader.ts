// avsc's decoder is not used: it throws on a long above 2^53 by default, accepts an int beyond 32
// bits, and does not bound an array, so that five bytes can expand to millions of nulls.
import {
  hasReplacedBytes,
  INVALID_UTF8,
  acceptLoss,
  reportLoss,
} from '../../../../src/base/data-loss.ts'
import { MAX_VALUE_DEPTH } from '../schema-format.ts'
import { ValueError } from './value-error.ts'

// Nulls and empty records occupy no bytes, so the size of a payload does not bound its values.
const BASE_VALUES = 500_000
const VALUES_PER_BYTE = 3
/** A slice keeps the text of its whole payload alive. */
const MAX_SLICED_BYTES = 512

/** Reads Avro's binary encoding from untrusted bytes. The methods throw `ValueError`. */
export class BinaryReader {
  readonly #bytes: Buffer
  #position: number
  #valuesLeft: number
  #depth = 0
  /** The payload as Latin-1. Slicing it is cheaper than decoding each short string. */
  #text: string | null = null

  constructor(bytes: Buffer, offset: number) {
    this.#bytes = bytes
    this.#position = offset
    this.#valuesLeft = BASE_VALUES + VALUES_PER_BYTE * (bytes.length - offset)
  }

  get position(): number {
    return this.#position
  }

  /** Returns the payload's value. Like Java's reader, it ignores any bytes after the value. */
  finish<T>(value: T): T {
    if (this.#position < this.#bytes.length)
      reportLoss('bytes after the end of an Avro value were dropped')
    return value
  }

  boolean(): boolean {
    const byte = this.#byte()
    if (byte > 1) throw new ValueError(`expected a boolean, found the byte ${byte}`)
    return byte === 1
  }

  int(): number {
    const value = this.long()
    if (typeof value === 'number' && (value | 0) === value) return value
    throw new ValueError(`${value} is out of range for an int`)
  }

  /** Returns a bigint only outside the safe range. */
  long(): number | bigint {
    const first = this.#byte()
    if (first < 0x80) return (first >> 1) ^ -(first & 1)
    const start = this.#position - 1
    // The sign bit is dropped first, so that seven bytes always fit in a number.
    let magnitude = (first & 0x7f) >> 1
    for (let factor = 64; factor < 2 ** 48; factor *= 128) {
      const byte = this.#byte()
      magnitude += (byte & 0x7f) * factor
      if (byte < 0x80) return (first & 1) === 0 ? magnitude : -magnitude - 1
    }
    this.#position = start
    return this.#wideLong()
  }

  float(): number {
    return this.#bytes.readFloatLE(this.#advance(4))
  }

  double(): number {
    return this.#bytes.readDoubleLE(this.#advance(8))
  }

  string(): string {
    const start = this.#advance(this.int())
    if (this.#bytes.length <= MAX_SLICED_BYTES && isAscii(this.#bytes, start, this.#position)) {
      return (this.#text ??= this.#bytes.toString('latin1')).slice(start, this.#position)
    }

    const text = this.#bytes.toString(undefined, start, this.#position)
    if (!hasReplacedBytes(text, this.#bytes, start, this.#position) || acceptLoss(INVALID_UTF8))
      return text
    throw new ValueError('the string is not valid UTF-8')
  }

  skipString(): void {
    this.#advance(this.int())
  }

  bytes(): Buffer {
    return this.fixed(this.int())
  }

  /** Returns a copy, so that a value does not retain a whole fetch response. */
  fixed(size: number): Buffer {
    const start = this.#advance(size)
    return Buffer.from(this.#bytes.subarray(start, this.#position))
  }

  /** Reads the index of a union branch or enum symbol, and returns that choice. */
  choice<Choice>(choices: readonly Choice[]): Choice {
    const index = this.int()
    const choice = choices[index]
    if (choice !== undefined) return choice
    throw new ValueError(`expected a union or enum index below ${choices.length}, found ${index}`)
  }

  /** Returns the number of items in the next block of an array or map, or 0 at its end. */
  block(): number {
    const count = Number(this.long())
    // A negative count is followed by the size of the block in bytes.
    if (count < 0) this.long()
    this.spend(Math.abs(count))
    return Math.abs(count)
  }

  /** Starts a record, array or map. `fields` counts towards the limit on values. */
  enter(fields: number): void {
    this.spend(fields)
    this.#depth += 1
    if (this.#depth > MAX_VALUE_DEPTH) {
      throw new ValueError(`the value is nested more than ${MAX_VALUE_DEPTH} deep`)
    }
  }

  leave(): void {
    this.#depth -= 1
  }

  spend(values: number): void {
    this.#valuesLeft -= values
    if (this.#valuesLeft < 0) throw new ValueError('the payload has too many values for its size')
  }

  #wideLong(): number | bigint {
    let zigzag = 0n
    for (let shift = 0n; shift < 64n; shift += 7n) {
      const byte = this.#byte()
      zigzag |= BigInt(byte & 0x7f) << shift
      if (byte >= 0x80) continue
      if (zigzag >> 64n !== 0n) break
      const value = (zigzag >> 1n) ^ -(zigzag & 1n)
      return Number.isSafeInteger(Number(value)) ? Number(value) : value
    }
    throw new ValueError('an integer has more than 64 bits')
  }

  #byte(): number {
    const byte = this.#bytes[this.#position]
    if (byte === undefined) throw new ValueError('the payload is truncated')
    this.#position += 1
    return byte
  }

  /** Skips `size` bytes and returns their start. */
  #advance(size: number): number {
    const start = this.#position
    if (size < 0) throw new ValueError(`the length ${size} is negative`)
    if (start + size > this.#bytes.length) throw new ValueError('the payload is truncated')
    this.#position += size
    return start
  }
}

function isAscii(bytes: Buffer, start: number, end: number): boolean {
  for (let at = start; at < end; at += 1) if ((bytes[at] ?? 0) > 0x7f) return false
  return true
}

import {
  canEncode,
  exceedsFloat,
  acceptLoss,
  ROUNDED_NUMBER,
} from '../../../../src/base/data-loss.ts'
import { InvalidDataError } from '../schema-format.ts'
import { avsc, type Tap } from './avsc.ts'
import { ValueError } from './value-error.ts'

const INITIAL_BYTES = 1024
const MAX_RETAINED_BYTES = 1024 * 1024
const MAX_PAYLOAD_BYTES = 64 * 1024 * 1024
const MAX_VARINT_BYTES = 10
/** The longest string whose length takes one byte. */
const MAX_SHORT_LENGTH = 63

/** Writes Avro's binary encoding to a growing buffer. The caller validates the types. */
export class BinaryWriter {
  readonly #tap: Tap = new (avsc().Tap)(Buffer.allocUnsafe(INITIAL_BYTES))

  get length(): number {
    return this.#tap.pos
  }

  truncate(length: number): void {
    this.#tap.pos = length
  }

  /** Empties the writer for the next value, and releases an unusually large buffer. */
  reset(): void {
    this.#tap.pos = 0
    if (this.#tap.buf.length > MAX_RETAINED_BYTES) this.#tap.buf = Buffer.allocUnsafe(INITIAL_BYTES)
  }

  copy(start = 0): Buffer {
    const { buf, pos } = this.#tap
    const bytes = Buffer.allocUnsafe(pos - start)
    buf.copy(bytes, 0, start, pos)
    return bytes
  }

  boolean(value: boolean): void {
    this.#reserve(1).writeBoolean(value)
  }

  /** Also writes an int, which has the same encoding. */
  long(value: number | bigint): void {
    const tap = this.#reserve(MAX_VARINT_BYTES)
    if (typeof value === 'number' && Math.abs(value) < 2 ** 52) {
      tap.writeLong(value)
      return
    }
    const exact = BigInt(value)
    let zigzag = (exact << 1n) ^ (exact >> 63n)
    for (; zigzag > 0x7fn; zigzag >>= 7n) tap.buf[tap.pos++] = Number(zigzag & 0x7fn) | 0x80
    tap.buf[tap.pos++] = Number(zigzag)
  }

  float(value: number): void {
    if (exceedsFloat(value) && !acceptLoss(ROUNDED_NUMBER)) {
      throw new ValueError(`${value} is out of range for a float`)
    }
    this.#reserve(4).writeFloat(value)
  }

  double(value: number): void {
    this.#reserve(8).writeDouble(value)
  }

  string(value: string): void {
    if (value.length <= MAX_SHORT_LENGTH && this.#shortAscii(value)) return
    if (!canEncode(value)) throw new ValueError('the string has an unpaired surrogate')
    // avsc would write a lone surrogate as invalid UTF-8. Java writes a question mark.
    const text = value.isWellFormed() ? value : value.replaceAll(/\p{Cs}/gu, '?')
    const maxBytes = text.length < INITIAL_BYTES ? 3 * text.length : Buffer.byteLength(text)
    this.#reserve(MAX_VARINT_BYTES + maxBytes).writeString(text)
  }

  bytes(value: Uint8Array): void {
    this.long(value.length)
    this.fixed(value)
  }

  fixed(value: Uint8Array): void {
    const tap = this.#reserve(value.length)
    tap.buf.set(value, tap.pos)
    tap.pos += value.length
  }

  /** Starts an array or map of `count` items. `long(0)` ends it. */
  block(count: number): void {
    if (count > 0) this.long(count)
  }

  /** Writes nothing and returns false unless the text is ASCII. */
  #shortAscii(text: string): boolean {
    const tap = this.#reserve(1 + text.length)
    const { buf, pos } = tap
    for (let at = 0; at < text.length; at += 1) {
      const code = text.charCodeAt(at)
      if (code > 0x7f) return false
      buf[pos + 1 + at] = code
    }
    buf[pos] = 2 * text.length
    tap.pos = pos + 1 + text.length
    return true
  }

  #reserve(bytes: number): Tap {
    const tap = this.#tap
    const needed = tap.pos + bytes
    if (needed <= tap.buf.length) return tap
    checkPayloadSize(needed)
    const grown = Buffer.allocUnsafe(Math.min(2 * needed, MAX_PAYLOAD_BYTES))
    tap.buf.copy(grown, 0, 0, tap.pos)
    tap.buf = grown
    return tap
  }
}

export function checkPayloadSize(bytes: number): void {
  if (bytes > MAX_PAYLOAD_BYTES) {
    throw new InvalidDataError(`The Avro payload would exceed ${MAX_PAYLOAD_BYTES} bytes`)
  }
}

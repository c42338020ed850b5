/** Reads little-endian fields in sequence. Reading past the end throws a `RangeError`. */
export class Cursor {
  readonly bytes: Buffer
  at: number

  constructor(bytes: Buffer, at = 0) {
    this.bytes = bytes
    this.at = at
  }

  /** Advances by `length` bytes, and returns the previous position. */
  skip(length: number): number {
    const start = this.at
    this.at += length
    if (this.at > this.bytes.length) throw new RangeError('The event is shorter than its contents')
    return start
  }

  /** `length` is between 1 and 6. */
  uint(length: number): number {
    return this.bytes.readUIntLE(this.skip(length), length)
  }

  uintBigEndian(length: number): number {
    return length === 0 ? 0 : this.bytes.readUIntBE(this.skip(length), length)
  }

  /** The client protocol's length-encoded integer. */
  packed(): number {
    const first = this.uint(1)
    if (first < 0xfb) return first
    if (first === 0xfe) return Number(this.bytes.readBigUInt64LE(this.skip(8)))
    return this.uint(first === 0xfc ? 2 : 3)
  }

  /** Returns a view, not a copy. */
  slice(length: number): Buffer {
    return this.bytes.subarray(this.skip(length), this.at)
  }

  text(length: number): string {
    return this.bytes.toString('utf8', this.skip(length), this.at)
  }
}

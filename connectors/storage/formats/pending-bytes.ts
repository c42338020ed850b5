const EMPTY = Buffer.alloc(0)
const INITIAL_BYTES = 1024

/** Collects records in one growing buffer, so that they do not retain their source buffers. */
export class PendingBytes {
  #buffer = EMPTY
  #length = 0

  get length(): number {
    return this.#length
  }

  /** Text is written as UTF-8. */
  append(data: Buffer | string): void {
    const isText = typeof data === 'string'
    const needed = this.#length + (isText ? Buffer.byteLength(data) : data.length)
    if (needed > this.#buffer.length) {
      const grown = Buffer.allocUnsafeSlow(Math.max(needed, 2 * this.#buffer.length, INITIAL_BYTES))
      this.#buffer.copy(grown, 0, 0, this.#length)
      this.#buffer = grown
    }
    if (isText) this.#buffer.write(data, this.#length)
    else this.#buffer.set(data, this.#length)
    this.#length = needed
  }

  /** Removes the bytes and returns them in a buffer of their own. */
  take(): Buffer {
    const bytes = Buffer.from(this.#buffer.subarray(0, this.#length))
    this.#length = 0
    return bytes
  }
}

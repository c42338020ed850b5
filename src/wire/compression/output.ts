import { OutputTooLargeError } from './compression-errors.ts'

const INITIAL_BYTES = 64 * 1024
/** Larger memory serves one batch only, so that a rare large batch does not stay resident. */
export const RETAINED_BYTES_MAX = 8 * 1024 * 1024

/** Decompression is synchronous, so all batches of a thread can use the same memory. */
let retained: Buffer | null = null

/** Collects the decompressed bytes of one batch in memory that the next batch overwrites. */
export class DecompressedOutput {
  readonly #codec: string
  readonly #maxBytes: number
  #memory = (retained ??= Buffer.allocUnsafeSlow(INITIAL_BYTES))
  length = 0

  constructor(codec: string, maxBytes: number) {
    this.#codec = codec
    this.#maxBytes = maxBytes
  }

  /** The number of further bytes that the limit allows. */
  get allowedBytes(): number {
    return this.#maxBytes - this.length
  }

  /** Returns the memory, with room for at least `count` bytes after `length`. */
  reserve(count: number): Buffer {
    const neededBytes = this.length + count
    if (neededBytes <= this.#memory.length) return this.#memory

    // One byte beyond the limit shows that a decoder would exceed it.
    const doubledBytes = Math.min(2 * this.#memory.length, this.#maxBytes + 1)
    const larger = Buffer.allocUnsafeSlow(Math.max(neededBytes, doubledBytes))
    this.#memory.copy(larger, 0, 0, this.length)
    this.#memory = larger
    if (larger.length <= RETAINED_BYTES_MAX) retained = larger
    return larger
  }

  /** Counts bytes that were written to the reserved memory. Throws `OutputTooLargeError`. */
  advance(count: number): void {
    if (count > this.allowedBytes) throw new OutputTooLargeError(this.#codec)
    this.length += count
  }

  append(bytes: Uint8Array): void {
    if (bytes.length > this.allowedBytes) throw new OutputTooLargeError(this.#codec)
    this.reserve(bytes.length).set(bytes, this.length)
    this.length += bytes.length
  }

  /** Valid until the thread decompresses another batch. */
  borrow(): Buffer {
    return this.#memory.subarray(0, this.length)
  }

  /** Like `borrow`, but the caller may keep the bytes. */
  take(): Buffer {
    return this.#memory === retained ? Buffer.from(this.borrow()) : this.borrow()
  }
}

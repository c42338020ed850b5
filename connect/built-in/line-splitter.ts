import { hasReplacedBytes } from '../../src/base/data-loss.ts'
import { ConnectError } from '../api/errors.ts'

const LF = 0x0a
const CR = 0x0d
const EMPTY = Buffer.alloc(0)
const MAX_LINE_BYTES = 256 * 1024 * 1024

/**
 * Splits bytes into lines terminated by `\n`, `\r\n` or `\r`. An unterminated line is buffered,
 * and so is a line ending in `\r` until the next byte arrives.
 */
export class LineSplitter {
  /** The position of the first line that was not valid UTF-8. */
  firstInvalidLine: number | null = null
  /** The file position of the start of `#bytes`. */
  #start: number
  #bytes: Buffer = EMPTY
  /** The index in `#bytes` of the next line. */
  #at = 0
  /** The search for a line terminator resumes at this index. */
  #searched = 0
  /** The index of the next `\r`: -1 if there is none, or null before the search. */
  #nextCr: number | null = null
  /** Chunks of an unterminated line. Joining them late avoids recopying a long line. */
  #chunks: Buffer[] = []
  #chunkBytes = 0

  constructor(position: number) {
    this.#start = position
  }

  /** The byte position after the last line returned. */
  get position(): number {
    return this.#start + this.#at
  }

  /** The byte position of the next chunk to `add`. */
  get readPosition(): number {
    return this.#start + this.#bytes.length + this.#chunkBytes
  }

  /** Call after `next` has returned null. Throws `ConnectError` if a line exceeds 256 MiB. */
  add(bytes: Buffer): void {
    const hasEnd = bytes.includes(LF) || bytes.includes(CR) || this.#bytes.at(-1) === CR
    this.#chunks.push(bytes)
    this.#chunkBytes += bytes.length
    if (hasEnd) this.#join()
    else if (this.#chunkBytes > MAX_LINE_BYTES) {
      throw new ConnectError(
        `A line at byte ${this.position} is longer than ${MAX_LINE_BYTES} bytes`,
      )
    }
  }

  /** Returns the next complete line without its terminator, or null. */
  next(): string | null {
    const bytes = this.#bytes
    const lf = bytes.indexOf(LF, this.#searched)
    this.#nextCr ??= bytes.indexOf(CR, this.#searched)
    const cr = this.#nextCr
    const end = cr !== -1 && (lf === -1 || cr < lf) ? cr : lf
    if (end === -1 || (bytes[end] === CR && end + 1 === bytes.length)) {
      this.#searched = end === -1 ? bytes.length : end
      return null
    }
    const line = bytes.toString('utf8', this.#at, end)
    if (hasReplacedBytes(line, bytes, this.#at, end)) this.firstInvalidLine ??= this.position
    const isPair = bytes[end] === CR && bytes[end + 1] === LF
    this.#at = end + (isPair ? 2 : 1)
    this.#searched = this.#at
    if (cr !== -1 && cr < this.#at) this.#nextCr = null
    return line
  }

  #join(): void {
    const rest = this.#bytes.subarray(this.#at)
    const searched = Math.max(0, this.#searched - this.#at)
    this.#start += this.#at
    this.#bytes = Buffer.concat([rest, ...this.#chunks])
    this.#chunks = []
    this.#chunkBytes = 0
    this.#at = 0
    this.#searched = Math.min(searched, rest.length)
    this.#nextCr = null
  }
}

import { clearTimeout, setTimeout } from '../../src/real/system-timers.ts'

const EMPTY = Buffer.alloc(0)
/** The stream is paused when this many bytes are buffered. */
const MAX_BUFFERED_BYTES = 1_048_576

/** Buffers standard input for a single reader. */
export class StandardInput {
  readonly #waitMs: number
  readonly #signal: AbortSignal
  #chunks: Buffer[] = []
  #bufferedBytes = 0
  #onBytes: (() => void) | null = null
  #hasBegun = false

  constructor(waitMs: number, signal: AbortSignal) {
    this.#waitMs = waitMs
    this.#signal = signal
  }

  /**
   * Returns the buffered bytes. If there are none, waits up to `waitMs` or until the task stops.
   */
  async read(): Promise<Buffer | null> {
    if (!this.#hasBegun) this.#begin()
    if (this.#bufferedBytes === 0 && !this.#signal.aborted) await this.#wait()
    if (this.#bufferedBytes === 0) return null
    const bytes =
      this.#chunks.length === 1 ? (this.#chunks[0] ?? EMPTY) : Buffer.concat(this.#chunks)
    this.#chunks = []
    this.#bufferedBytes = 0
    process.stdin.resume()
    return bytes
  }

  /** Destroys the stream, which would otherwise keep the process alive. */
  close(): Promise<void> {
    if (this.#hasBegun) process.stdin.destroy()
    return Promise.resolve()
  }

  #begin(): void {
    this.#hasBegun = true
    process.stdin.on('data', (bytes: Buffer) => {
      this.#chunks.push(bytes)
      this.#bufferedBytes += bytes.length
      if (this.#bufferedBytes >= MAX_BUFFERED_BYTES) process.stdin.pause()
      this.#onBytes?.()
    })
    process.stdin.on('error', () => this.#onBytes?.())
  }

  #wait(): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer)
        this.#signal.removeEventListener('abort', end)
        this.#onBytes = null
        resolve()
      }
      const timer = setTimeout(end, this.#waitMs)
      this.#signal.addEventListener('abort', end)
      this.#onBytes = end
    })
  }
}

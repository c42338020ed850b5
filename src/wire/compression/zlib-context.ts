import type { InflateRaw, ZstdDecompress } from 'node:zlib'
import { DecompressedOutput, RETAINED_BYTES_MAX } from './output.ts'

const SAMPLE = Buffer.from('The context is tried on this text.')

type Stream = (InflateRaw | ZstdDecompress) & Internals

/** The undocumented members through which `node:zlib`'s own synchronous functions work. */
interface Internals {
  readonly _handle?: Partial<Handle> | null
  /** The unused bytes of the output and of the input, after a write. */
  readonly _writeState?: Uint32Array
}

interface Handle {
  writeSync(
    flush: number,
    input: Buffer,
    inputAt: number,
    inputBytes: number,
    output: Buffer,
    outputAt: number,
    outputBytes: number,
  ): void
  reset(): void
}

export interface ZlibFormat {
  readonly createStream: () => Stream
  /** The flush mode that declares the input complete. */
  readonly finish: number
  /** False if the context is ready for the next input without a reset. */
  readonly needsReset: boolean
  readonly compressSync: (input: Buffer) => Buffer
  /** The documented function, which creates a context and its buffers for every call. */
  readonly decompressSync: (
    input: Buffer,
    options: { maxOutputLength: number; info: true },
  ) => unknown
}

/** The result of the documented function with `info`, which Node's types do not declare. */
interface ResultWithInfo {
  readonly buffer: Buffer
  readonly engine: { readonly bytesWritten: number }
}

/**
 * Decompresses with one context of `node:zlib`, because creating a context costs more than a
 * typical batch. Node documents no synchronous way to do so. The documented function therefore
 * repeats any input that the context cannot read, and reports the error. It reads
 * every input if the context fails on a sample.
 */
export class ZlibContext {
  readonly #format: ZlibFormat
  #stream: Stream | null = null
  /** Undefined until the first input. */
  #isUsable: boolean | undefined

  constructor(format: ZlibFormat) {
    this.#format = format
  }

  /** Reads one stream from the start of `input`, and returns the number of bytes that it has. */
  decompress(input: Buffer, output: DecompressedOutput): number {
    this.#isUsable ??= this.#trySample()

    const start = output.length
    const readBytes = this.#isUsable ? this.#decompressInContext(input, output) : null
    if (readBytes !== null) return readBytes

    output.length = start
    const maxOutputLength = Math.max(1, output.allowedBytes)
    const result = this.#format.decompressSync(input, { maxOutputLength, info: true })
    const { buffer, engine } = result as ResultWithInfo
    output.append(buffer)
    return engine.bytesWritten
  }

  /** Uses the context twice. It runs before the first input, so the caller's output is still empty. */
  #trySample(): boolean {
    const input = this.#format.compressSync(SAMPLE)
    const output = new DecompressedOutput('sample', 2 * SAMPLE.length)
    try {
      const isRead = [input, input].every(
        (each) => this.#decompressInContext(each, output) === each.length,
      )
      return isRead && output.borrow().equals(Buffer.concat([SAMPLE, SAMPLE]))
    } catch {
      return false
    }
  }

  /** Returns null unless the context has reached the end of the stream. */
  #decompressInContext(input: Buffer, output: DecompressedOutput): number | null {
    const stream = this.#stream ?? this.#format.createStream().on('error', () => undefined)
    const start = output.length

    // After an error, the context is in the middle of its input.
    this.#stream = null
    let readBytes: number | null = null
    try {
      readBytes = this.#write(stream, input, output)
    } finally {
      // A context keeps the window that its largest input needed.
      if (readBytes !== null && output.length - start <= RETAINED_BYTES_MAX) this.#stream = stream
      else stream.destroy()
    }
    return readBytes
  }

  #write(stream: Stream, input: Buffer, output: DecompressedOutput): number | null {
    const { _handle: handle, _writeState: unused } = stream
    if (handle?.writeSync === undefined || handle.reset === undefined || !unused) return null

    const { finish, needsReset } = this.#format
    let inputBytes = input.length
    let isFull = true
    while (isFull) {
      const memory = output.reserve(1)
      const roomBytes = memory.length - output.length
      const inputAt = input.length - inputBytes
      handle.writeSync(finish, input, inputAt, inputBytes, memory, output.length, roomBytes)
      if (stream.destroyed) return null

      output.advance(roomBytes - (unused[0] as number))
      inputBytes = unused[1] as number
      isFull = unused[0] === 0
    }

    if (needsReset) handle.reset()
    return input.length - inputBytes
  }
}

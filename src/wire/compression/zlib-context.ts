import type { Gunzip, ZstdDecompress } from 'node:zlib'
import { RETAINED_BYTES_MAX, type Output } from './output.ts'

type Stream = (Gunzip | ZstdDecompress) & Internals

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
  /** The documented function, which creates a context and its buffers for every call. */
  readonly decompressSync: (input: Buffer, options: { maxOutputLength: number }) => Buffer
}

/**
 * Decompresses with one context of `node:zlib`, because creating a context costs more than a
 * typical batch. Node documents no synchronous way to do so. The documented function therefore
 * repeats any input that the context does not read completely, and reports the error.
 */
export class ZlibContext {
  readonly #format: ZlibFormat
  #stream: Stream | null = null

  constructor(format: ZlibFormat) {
    this.#format = format
  }

  decompress(input: Buffer, output: Output): void {
    const start = output.length
    const stream = this.#stream ?? this.#format.createStream().on('error', () => undefined)

    // After an error, the context is in the middle of its input.
    this.#stream = null
    let isComplete = false
    try {
      isComplete = this.#write(stream, input, output)
    } finally {
      // A context keeps the window that its largest input needed.
      if (isComplete && output.length <= RETAINED_BYTES_MAX) this.#stream = stream
      else stream.destroy()
    }
    if (isComplete) return

    output.length = start
    const maxOutputLength = Math.max(1, output.allowedBytes)
    output.append(this.#format.decompressSync(input, { maxOutputLength }))
  }

  #write(stream: Stream, input: Buffer, output: Output): boolean {
    const { _handle: handle, _writeState: unused } = stream
    if (handle?.writeSync === undefined || handle.reset === undefined || !unused) return false

    const { finish, needsReset } = this.#format
    const start = output.length
    let inputBytes = input.length
    let isFull = true
    while (isFull) {
      const memory = output.reserve(1)
      const roomBytes = memory.length - output.length
      const inputAt = input.length - inputBytes
      handle.writeSync(finish, input, inputAt, inputBytes, memory, output.length, roomBytes)
      if (stream.destroyed) return false

      output.advance(roomBytes - (unused[0] as number))
      inputBytes = unused[1] as number
      isFull = unused[0] === 0
    }

    if (needsReset) handle.reset()
    return inputBytes === 0 && output.length > start
  }
}

// Decompresses one LZ4 block. lz4-napi allocates and clears the largest possible block for each
// call, so the reference C library does the work, as WebAssembly with one context and fixed memory.
import { readFileSync } from 'node:fs'
import type * as Lz4 from 'lz4-napi'
import { copyInto } from '../../base/buffer-pool.ts'
import { lazyPackage, packageFilePath } from '../../base/lazy-package.ts'
import type { DecompressedOutput } from './output.ts'

const WORD_BYTES = 4
/** An upper bound on the format's compression ratio. */
const EXPANSION_MAX = 256
/** The library reads only frames. By block size: a header for independent blocks without checksums. */
const FRAME_HEADERS: ReadonlyMap<number, Buffer> = new Map([
  [64 * 1024, Buffer.from('04224d18604082', 'hex')],
  [256 * 1024, Buffer.from('04224d186050fb', 'hex')],
  [1024 * 1024, Buffer.from('04224d18606051', 'hex')],
  [4 * 1024 * 1024, Buffer.from('04224d18607073', 'hex')],
])
const HEADER_BYTES = 7
/** The header, the block's size and the end mark. */
const FRAMING_BYTES = HEADER_BYTES + 2 * WORD_BYTES

/** An Emscripten module. */
interface Library {
  readonly HEAPU8: Uint8Array
  _malloc(bytes: number): number
  _createDecompressionContext(): number
  /** Returns the size of the output, or -1. */
  _decompressFrame(context: number, to: number, room: number, from: number, bytes: number): number
}

/** Node's types do not declare it. */
declare const WebAssembly: {
  readonly Module: new (bytes: Uint8Array) => object
  readonly Instance: new (module: object, imports: object) => object
}

const addon = lazyPackage<typeof Lz4>('lz4-napi')
const emscripten = lazyPackage<(module: object) => unknown>('@foxglove/wasm-lz4/dist/wasm-lz4.js')

let compiled: object | undefined
/** Null if WebAssembly, or the address space for its memory, is unavailable. */
let decoder: BlockDecoder | null | undefined

/** Throws the library's error for an invalid block. */
export function decompressLz4Block(
  block: Buffer,
  blockBytesMax: number,
  output: DecompressedOutput,
): void {
  if (decoder === undefined || (decoder !== null && decoder.blockBytesMax < blockBytesMax)) {
    decoder = createDecoder(blockBytesMax)
  }

  if (decoder !== null) {
    const bytes = decoder.decode(block, blockBytesMax)
    if (bytes !== null) return output.append(bytes)

    // The library cannot reset a context after an error, and does not say what was wrong.
    decoder = undefined
  }

  // The addon expects the block to be prefixed with its maximum decompressed size.
  const prefixed = Buffer.allocUnsafe(WORD_BYTES + block.length)
  prefixed.writeUInt32LE(Math.min(blockBytesMax, block.length * EXPANSION_MAX))
  block.copy(prefixed, WORD_BYTES)
  output.append(addon().uncompressSync(prefixed))
}

class BlockDecoder {
  readonly blockBytesMax: number
  readonly #library: Library
  readonly #context: number
  readonly #inputAt: number
  readonly #outputAt: number
  #memory = Buffer.alloc(0) as Buffer

  constructor(library: Library, blockBytesMax: number) {
    this.blockBytesMax = blockBytesMax
    this.#library = library
    this.#context = library._createDecompressionContext()
    this.#inputAt = library._malloc(blockBytesMax + FRAMING_BYTES)
    this.#outputAt = library._malloc(blockBytesMax)
  }

  /** The result is valid until the next call. Returns null for an invalid block. */
  decode(block: Buffer, blockBytesMax: number): Uint8Array | null {
    const library = this.#library
    // Growing the library's memory detaches its old buffer.
    if (this.#memory.length === 0) this.#memory = Buffer.from(library.HEAPU8.buffer)

    const memory = this.#memory
    const from = this.#inputAt
    memory.set(FRAME_HEADERS.get(blockBytesMax) as Buffer, from)
    const blockAt = memory.writeUInt32LE(block.length, from + HEADER_BYTES)
    copyInto(memory, blockAt, block)
    memory.writeUInt32LE(0, blockAt + block.length)

    const to = this.#outputAt
    const frameBytes = block.length + FRAMING_BYTES
    const count = library._decompressFrame(this.#context, to, blockBytesMax, from, frameBytes)
    return count < 0 ? null : library.HEAPU8.subarray(to, to + count)
  }
}

/** Emscripten's hook makes the module start synchronously. */
function createDecoder(blockBytesMax: number): BlockDecoder | null {
  const module: Partial<Library> & { instantiateWasm: unknown } = {
    instantiateWasm(imports: object, receive: (instance: object) => void): void {
      try {
        receive(new WebAssembly.Instance(compiled as object, imports))
      } catch {
        // The module stays without memory.
      }
    },
  }

  try {
    const path = packageFilePath('@foxglove/wasm-lz4/dist/wasm-lz4.wasm')
    compiled ??= new WebAssembly.Module(readFileSync(path))

    emscripten()(module)
    return module.HEAPU8 === undefined ? null : new BlockDecoder(module as Library, blockBytesMax)
  } catch {
    return null
  }
}

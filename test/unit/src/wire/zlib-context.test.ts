import {
  constants,
  createZstdDecompress,
  zstdCompressSync,
  zstdDecompressSync,
  type ZstdDecompress,
} from 'node:zlib'
import { expect, it } from 'vitest'
import { DecompressedOutput, RETAINED_BYTES_MAX } from '../../../../src/wire/compression/output.ts'
import { ZlibContext } from '../../../../src/wire/compression/zlib-context.ts'

type WriteSync = (...args: unknown[]) => void

/** Decompresses the frames of one batch, with a context whose handle writes through `wrap`. */
function decompressAll(parts: readonly Buffer[], wrap = (write: WriteSync): WriteSync => write) {
  let streamCount = 0
  const createStream = (): ZstdDecompress => {
    const stream = createZstdDecompress()
    const handle = Reflect.get(stream, '_handle') as { writeSync: WriteSync }
    handle.writeSync = wrap(handle.writeSync.bind(handle))
    streamCount += 1
    return stream
  }
  const context = new ZlibContext({
    createStream,
    finish: constants.ZSTD_e_end,
    needsReset: false,
    compressSync: zstdCompressSync,
    decompressSync: zstdDecompressSync,
  })

  const output = new DecompressedOutput('zstd', 2 * RETAINED_BYTES_MAX)
  for (const part of parts) context.decompress(zstdCompressSync(part), output)
  return { isIntact: output.borrow().equals(Buffer.concat(parts)), streamCount }
}

const TEXTS = ['one', 'two', 'three'].map((text) => Buffer.from(text))

it('uses one context for frames with and without content', () => {
  const parts = TEXTS.flatMap((text) => [Buffer.alloc(0), text])

  expect(decompressAll(parts)).toEqual({ isIntact: true, streamCount: 1 })
})

it('replaces the context once after a very large frame', () => {
  const parts = [Buffer.alloc(RETAINED_BYTES_MAX + 1), ...TEXTS]

  expect(decompressAll(parts)).toEqual({ isIntact: true, streamCount: 2 })
})

it('uses the documented function if the handle throws', () => {
  const result = decompressAll(TEXTS, () => () => {
    throw new TypeError('The arguments have changed')
  })

  expect(result).toEqual({ isIntact: true, streamCount: 1 })
})

it('uses the documented function if the handle writes other bytes', () => {
  const result = decompressAll(TEXTS, (write) => (...args) => {
    const [, , , , memory, at] = args as [number, Buffer, number, number, Buffer, number]
    write(...args)
    memory[at]! ^= 1
  })

  expect(result).toEqual({ isIntact: true, streamCount: 1 })
})

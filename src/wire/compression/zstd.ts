import { constants, createZstdDecompress, zstdCompressSync, zstdDecompressSync } from 'node:zlib'
import { WireError } from '../../base/errors.ts'
import type { DecompressedOutput } from './output.ts'
import { ZlibContext } from './zlib-context.ts'

const FRAME_MAGIC = 0xfd2f_b528
/** The low four bits of a skippable frame's magic number may have any value. */
const SKIPPABLE_MAGIC = 0x184d_2a50
const WORD_BYTES = 4
const BLOCK_HEADER_BYTES = 3
const RLE_BLOCK = 1
const RESERVED_BLOCK = 3
const DICTIONARY_ID_BYTES = [0, 1, 2, 4] as const
const CONTENT_SIZE_BYTES = [0, 2, 4, 8] as const
/** zstd-jni reads its input in parts of this size. */
const JAVA_READ_BYTES = 128 * 1024 + BLOCK_HEADER_BYTES

const context = new ZlibContext({
  createStream: createZstdDecompress,
  finish: constants.ZSTD_e_end,
  needsReset: false,
  compressSync: zstdCompressSync,
  decompressSync: zstdDecompressSync,
})

export function compressZstd(bytes: Buffer, level?: number): Buffer {
  if (level === undefined) return zstdCompressSync(bytes)
  return zstdCompressSync(bytes, { params: { [constants.ZSTD_c_compressionLevel]: level } })
}

/** Accepts concatenated and skippable frames, whereas `node:zlib` stops after the first frame. */
export function decompressZstd(bytes: Buffer, output: DecompressedOutput): void {
  let position = 0
  do {
    const end = frameEnd(bytes, position)
    if (end > bytes.length) return readTruncatedFrame(bytes, position, output)

    if (bytes.readUInt32LE(position) === FRAME_MAGIC) {
      context.decompress(bytes.subarray(position, end), output)
    }
    position = end
  } while (position < bytes.length)
}

/** zstd-jni does not notice the truncation if another frame ends in the last part that it reads. */
function readTruncatedFrame(bytes: Buffer, position: number, output: DecompressedOutput): void {
  const lastPartAt = Math.max(0, Math.ceil(bytes.length / JAVA_READ_BYTES) - 1) * JAVA_READ_BYTES
  if (position <= lastPartAt) throw new WireError('zstd frame is truncated')

  const maxOutputLength = Math.max(1, output.allowedBytes)
  const options = { finishFlush: constants.ZSTD_e_flush, maxOutputLength }
  output.append(zstdDecompressSync(bytes.subarray(position), options))
}

/**
 * Finds the end of a frame by walking its block headers (RFC 8878, section 3.1.1). The end of a
 * truncated frame is beyond the bytes.
 */
function frameEnd(bytes: Buffer, position: number): number {
  // No frame is shorter than an empty skippable one.
  if (position + 2 * WORD_BYTES > bytes.length) return Infinity

  const magic = bytes.readUInt32LE(position)
  if ((magic & 0xffff_fff0) >>> 0 === SKIPPABLE_MAGIC) {
    return position + 2 * WORD_BYTES + bytes.readUInt32LE(position + WORD_BYTES)
  }
  if (magic !== FRAME_MAGIC) throw new WireError('invalid zstd frame magic number')
  const descriptor = bytes.readUInt8(position + WORD_BYTES)
  const hasChecksum = (descriptor & 0x04) !== 0
  let at = position + WORD_BYTES + 1 + frameHeaderBytes(descriptor)
  while (at + BLOCK_HEADER_BYTES <= bytes.length) {
    const header = bytes.readUIntLE(at, BLOCK_HEADER_BYTES)
    const type = (header >>> 1) & 0x03
    if (type === RESERVED_BLOCK) throw new WireError('zstd block has the reserved type')
    at += BLOCK_HEADER_BYTES + (type === RLE_BLOCK ? 1 : header >>> 3)
    if ((header & 1) === 1) return hasChecksum ? at + WORD_BYTES : at
  }
  return Infinity
}

/** Bytes between the frame's descriptor and its first block. */
function frameHeaderBytes(descriptor: number): number {
  const isSingleSegment = (descriptor & 0x20) !== 0
  const contentSizeFlag = (descriptor >>> 6) as 0 | 1 | 2 | 3
  const dictionaryIdFlag = (descriptor & 0x03) as 0 | 1 | 2 | 3
  const contentSizeBytes =
    contentSizeFlag === 0 && isSingleSegment ? 1 : CONTENT_SIZE_BYTES[contentSizeFlag]
  const windowBytes = isSingleSegment ? 0 : 1
  return windowBytes + DICTIONARY_ID_BYTES[dictionaryIdFlag] + contentSizeBytes
}

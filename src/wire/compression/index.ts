import type { CodecId } from '../batch-header.ts'
import { CODEC_NAMES } from '../../base/codec-names.ts'
import { ConfigError, WireError } from '../../base/errors.ts'
import {
  compressLz4,
  compressSnappy,
  compressZstd,
  decompressLz4,
  decompressSnappy,
  decompressZstd,
  gunzip,
  gzip,
} from '#compression'
import { toWireError } from './compression-errors.ts'
import { DecompressedOutput } from './output.ts'

export { OutputTooLargeError } from './compression-errors.ts'

/** The default limit for the decompressed size of one batch. */
export const DECOMPRESSED_BYTES_MAX = 100 * 1024 * 1024

/**
 * Compresses a batch's records in the framing that the Java client reads. `level` applies to gzip
 * and zstd only: snappy has no levels, and the LZ4 library supports just one.
 */
export function compress(codec: CodecId, bytes: Buffer, level?: number): Buffer {
  switch (codec) {
    case 0:
      return bytes
    case 1:
      return gzip(bytes, level)
    case 2:
      return compressSnappy(bytes)
    case 3:
      return compressLz4(bytes)
    case 4:
      return compressZstd(bytes, level)
  }
}

/**
 * Throws `WireError` for an unknown codec or invalid data, and `OutputTooLargeError` if the output
 * exceeds `maxBytes`.
 */
export function decompress(
  codec: number,
  bytes: Buffer,
  maxBytes: number = DECOMPRESSED_BYTES_MAX,
): Buffer {
  return codec === 0 ? bytes : decompressToOutput(codec, bytes, maxBytes).take()
}

/** Like `decompress`, without a copy. The result is valid until the thread decompresses again. */
export function decompressBorrowed(
  codec: number,
  bytes: Buffer,
  maxBytes: number = DECOMPRESSED_BYTES_MAX,
): Buffer {
  return codec === 0 ? bytes : decompressToOutput(codec, bytes, maxBytes).borrow()
}

function decompressToOutput(codec: number, bytes: Buffer, maxBytes: number): DecompressedOutput {
  const name = CODEC_NAMES[codec]
  if (name === undefined) throw new WireError(`unknown compression codec ${codec}`)

  const output = new DecompressedOutput(name, maxBytes)
  try {
    if (name === 'gzip') gunzip(bytes, output)
    else if (name === 'snappy') decompressSnappy(bytes, output)
    else if (name === 'lz4') decompressLz4(bytes, output)
    else decompressZstd(bytes, output)
  } catch (error) {
    throw error instanceof ConfigError ? error : toWireError(name, error)
  }
  return output
}

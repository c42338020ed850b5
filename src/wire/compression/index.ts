import type { CodecId } from '../batch-header.ts'
import { WireError } from '../../base/errors.ts'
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
  switch (codec) {
    case 0:
      return bytes
    case 1:
      return gunzip(bytes, maxBytes)
    case 2:
      return decompressSnappy(bytes, maxBytes)
    case 3:
      return decompressLz4(bytes, maxBytes)
    case 4:
      return decompressZstd(bytes, maxBytes)
    default:
      throw new WireError(`unknown compression codec ${codec}`)
  }
}

import type * as Lz4 from 'lz4-napi'
import { WireError } from '../../base/errors.ts'
import { lazyPackage } from '../../base/lazy-package.ts'
import { xxhash32 } from '../../base/xxhash.ts'
import { decompressLz4Block } from './lz4-block.ts'
import type { DecompressedOutput } from './output.ts'

const lz4 = lazyPackage<typeof Lz4>('lz4-napi')
const MAGIC = 0x184d_2204
const MAGIC_BYTES = 4
const WORD_BYTES = 4
const CONTENT_SIZE_BYTES = 8
const CONTENT_SIZE_BIT = 0x08
const CONTENT_CHECKSUM_BIT = 0x04
const UNCOMPRESSED_BIT = 0x8000_0000
/** Indexed by the block size ID in the frame header. */
const BLOCK_BYTES_MAX: Readonly<Record<number, number>> = {
  4: 64 * 1024,
  5: 256 * 1024,
  6: 1024 * 1024,
  7: 4 * 1024 * 1024,
}

interface FrameHeader {
  readonly blockBytesMax: number
  readonly hasBlockChecksum: boolean
  readonly hasContentChecksum: boolean
  /** The position of the first block. */
  readonly blocksAt: number
}

/** Writes one frame of independent blocks without block or content checksums, as Kafka does. */
export function compressLz4(bytes: Buffer): Buffer {
  return lz4().compressFrameSync(bytes)
}

/** A copy of the frame with another header checksum. The broken one includes the magic number. */
export function withLz4Checksum(frame: Buffer, kind: 'standard' | 'broken'): Buffer {
  const hasContentSize = ((frame[MAGIC_BYTES] ?? 0) & CONTENT_SIZE_BIT) !== 0
  const checksumAt = MAGIC_BYTES + 2 + (hasContentSize ? CONTENT_SIZE_BYTES : 0)
  const covered = frame.subarray(kind === 'broken' ? 0 : MAGIC_BYTES, checksumAt)

  const copy = Buffer.from(frame)
  copy[checksumAt] = (xxhash32(covered) >>> 8) & 0xff
  return copy
}

/**
 * Reads one frame. As in Kafka, blocks must be independent, header and block checksums are
 * verified, and the value of the content checksum is ignored. The first block without content ends
 * the frame, and the bytes after the frame are ignored.
 */
export function decompressLz4(bytes: Buffer, output: DecompressedOutput): void {
  const header = readFrameHeader(bytes)
  let position = header.blocksAt
  for (;;) {
    const word = bytes.readUInt32LE(position)
    position += WORD_BYTES

    const isCompressed = word < UNCOMPRESSED_BIT
    const size = isCompressed ? word : word - UNCOMPRESSED_BIT
    if (size === 0) {
      if (header.hasContentChecksum && position + WORD_BYTES > bytes.length) {
        throw new WireError('lz4 content checksum is truncated')
      }
      return
    }
    if (size > header.blockBytesMax || size > bytes.length - position) {
      throw new WireError(`lz4 block size ${size} exceeds the frame or its block size limit`)
    }

    const block = bytes.subarray(position, position + size)
    position += size
    if (header.hasBlockChecksum) {
      if (bytes.readUInt32LE(position) !== xxhash32(block)) {
        throw new WireError('lz4 block checksum mismatch')
      }
      position += WORD_BYTES
    }

    const start = output.length
    if (isCompressed) decompressLz4Block(block, header.blockBytesMax, output)
    else output.append(block)
    if (output.length === start) return
  }
}

function readFrameHeader(bytes: Buffer): FrameHeader {
  if (bytes.readUInt32LE(0) !== MAGIC) throw new WireError('invalid lz4 frame magic number')
  const flags = bytes.readUInt8(MAGIC_BYTES)
  const blockDescriptor = bytes.readUInt8(MAGIC_BYTES + 1)
  if (flags >>> 6 !== 1) throw new WireError(`unsupported lz4 frame version ${flags >>> 6}`)
  if ((flags & 0x20) === 0) throw new WireError('dependent lz4 blocks are not supported')
  if ((flags & 0x03) !== 0 || (blockDescriptor & 0x8f) !== 0) {
    throw new WireError('lz4 frames with a dictionary or reserved bits are not supported')
  }
  const blockBytesMax = BLOCK_BYTES_MAX[blockDescriptor >>> 4]
  if (blockBytesMax === undefined) throw new WireError('invalid lz4 block size ID')
  const contentSizeBytes = (flags & CONTENT_SIZE_BIT) === 0 ? 0 : CONTENT_SIZE_BYTES
  const checksumAt = MAGIC_BYTES + 2 + contentSizeBytes
  const checksum = (xxhash32(bytes.subarray(MAGIC_BYTES, checksumAt)) >>> 8) & 0xff
  if (bytes.readUInt8(checksumAt) !== checksum) {
    throw new WireError('lz4 frame header checksum mismatch')
  }
  return {
    blockBytesMax,
    hasBlockChecksum: (flags & 0x10) !== 0,
    hasContentChecksum: (flags & CONTENT_CHECKSUM_BIT) !== 0,
    blocksAt: checksumAt + 1,
  }
}

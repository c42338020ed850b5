// The framing of gzip (RFC 1952), as Java's GZIPInputStream reads it. zlib and pako have other
// rules for reserved flags and for the bytes after a member.
import { crc32 } from '#crc'
import { WireError } from '../../base/errors.ts'
import type { DecompressedOutput } from './output.ts'

/** The two ID bytes and the deflate method. */
const MAGIC = 0x1f_8b08
const MAGIC_BYTES = 3
const FIXED_HEADER_BYTES = 10
const HEADER_CRC = 0x02
const EXTRA = 0x04
const NAME = 0x08
const COMMENT = 0x10
const TRAILER_BYTES = 8

/** Appends the raw deflate stream at the start of `bytes`, and returns its compressed size. */
export type Inflate = (bytes: Buffer, output: DecompressedOutput) => number

/** Reads members until no valid header follows, and ignores the remaining bytes. */
export function readGzipMembers(bytes: Buffer, output: DecompressedOutput, inflate: Inflate): void {
  let bodyAt = headerEnd(bytes, 0)
  if (bodyAt === null) throw new WireError('cannot decompress gzip data: invalid header')

  while (bodyAt !== null) {
    const start = output.length
    const trailerAt: number = bodyAt + inflate(bytes.subarray(bodyAt), output)
    if (trailerAt + TRAILER_BYTES > bytes.length) {
      throw new WireError('cannot decompress gzip data: the trailer is truncated')
    }

    const content = output.borrow().subarray(start)
    const hasSize = bytes.readUInt32LE(trailerAt + 4) === content.length
    if (!hasSize || bytes.readUInt32LE(trailerAt) !== crc32(content)) {
      throw new WireError('cannot decompress gzip data: the trailer does not match the content')
    }
    bodyAt = headerEnd(bytes, trailerAt + TRAILER_BYTES)
  }
}

/** Null unless a complete and valid header begins at `start`. */
function headerEnd(bytes: Buffer, start: number): number | null {
  let end = start + FIXED_HEADER_BYTES
  if (end > bytes.length || bytes.readUIntBE(start, MAGIC_BYTES) !== MAGIC) return null

  const flags = bytes.readUInt8(start + MAGIC_BYTES)
  if ((flags & EXTRA) !== 0) end += 2 + (end + 2 > bytes.length ? 0 : bytes.readUInt16LE(end))
  if ((flags & NAME) !== 0) end = textEnd(bytes, end)
  if ((flags & COMMENT) !== 0) end = textEnd(bytes, end)
  if ((flags & HEADER_CRC) === 0) return end > bytes.length ? null : end

  if (end + 2 > bytes.length) return null
  return bytes.readUInt16LE(end) === (crc32(bytes.subarray(start, end)) & 0xffff) ? end + 2 : null
}

/** The position after a zero-terminated text, which is beyond the bytes if it has no end. */
function textEnd(bytes: Buffer, start: number): number {
  const zeroAt = bytes.indexOf(0, start)
  return (zeroAt < 0 ? bytes.length : zeroAt) + 1
}

// Raw Snappy in JavaScript, for CPUs that cannot run the addon. A block is its uncompressed size,
// followed by elements. The low two bits of an element's tag give its kind.
import { WireError } from '../../base/errors.ts'
import { Reader } from '../reader.ts'

const LITERAL = 0
const SHORT_COPY = 1
/** This copy has a two-byte offset, and the remaining kind a four-byte offset. */
const MEDIUM_COPY = 2
/** The length of a longer literal follows its tag, in one to four bytes. */
const MAX_SHORT_LITERAL_BYTES = 60
const MIN_COPY_BYTES = 4
const MAX_COPY_BYTES = 64
const MAX_MEDIUM_OFFSET = 0xffff
const HASH_BITS = 14
const HASH_FACTOR = 0x9e3779b1

export function compressPortably(bytes: Buffer): Buffer {
  // Only a long literal grows by more than the copy after it saves.
  const block = Buffer.allocUnsafe(bytes.length + (bytes.length >>> 3) + 16)
  let size = 0
  let rest = bytes.length
  for (; rest > 0x7f; rest >>>= 7) size = block.writeUInt8((rest & 0x7f) | 0x80, size)
  size = block.writeUInt8(rest, size)

  const lastPositions = new Uint32Array(1 << HASH_BITS)
  let literalStart = 0
  let position = 1
  while (position + MIN_COPY_BYTES <= bytes.length) {
    const hash = Math.imul(bytes.readInt32LE(position), HASH_FACTOR) >>> (32 - HASH_BITS)
    const earlier = lastPositions[hash] ?? 0
    lastPositions[hash] = position

    let length = 0
    while (length < MAX_COPY_BYTES && bytes[earlier + length] === bytes[position + length]) length++
    if (length < MIN_COPY_BYTES || position - earlier > MAX_MEDIUM_OFFSET) {
      position += 1
      continue
    }

    size = writeLiteral(bytes.subarray(literalStart, position), block, size)
    size = block.writeUInt8(((length - 1) << 2) | MEDIUM_COPY, size)
    size = block.writeUInt16LE(position - earlier, size)
    position += length
    literalStart = position
  }
  return block.subarray(0, writeLiteral(bytes.subarray(literalStart), block, size))
}

/** Returns the position after the literal. */
function writeLiteral(literal: Buffer, block: Buffer, start: number): number {
  if (literal.length === 0) return start

  const isShort = literal.length <= MAX_SHORT_LITERAL_BYTES
  const tagLength = isShort ? literal.length : MAX_SHORT_LITERAL_BYTES + 4
  let position = block.writeUInt8(((tagLength - 1) << 2) | LITERAL, start)
  if (!isShort) position = block.writeUInt32LE(literal.length - 1, position)
  return position + literal.copy(block, position)
}

export function decompressPortably(block: Buffer): Buffer {
  const reader = new Reader(block)
  const bytes = Buffer.allocUnsafe(reader.unsignedVarint())
  const readNumber = (width: number): number => block.readUIntLE(reader.advance(width), width)

  let size = 0
  while (reader.remaining > 0 && size <= bytes.length) {
    const tag = readNumber(1)
    const kind = tag & 3
    let length = kind === SHORT_COPY ? ((tag >> 2) & 7) + MIN_COPY_BYTES : (tag >> 2) + 1

    if (kind === LITERAL) {
      const width = length - MAX_SHORT_LITERAL_BYTES
      if (width > 0) length = readNumber(width) + 1
      const start = reader.advance(length)
      block.copy(bytes, size, start, start + length)
    } else {
      const highBits = kind === SHORT_COPY ? (tag >> 5) << 8 : 0
      const offset = highBits + readNumber(2 ** (kind - 1))
      if (offset === 0 || offset > size) throw new WireError('snappy block has an invalid offset')
      // A copy may overlap its own output.
      for (let index = size; index < size + length; index++) {
        bytes[index] = bytes[index - offset] ?? 0
      }
    }
    size += length
  }

  if (size !== bytes.length) throw new WireError('snappy block does not have its declared size')
  return bytes
}

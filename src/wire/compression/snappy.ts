import { WireError } from '../../base/errors.ts'
import { Reader } from '../reader.ts'
import type { DecompressedOutput } from './output.ts'
import { compressSnappyBlock, decompressSnappyBlock } from './snappy-block.ts'

/** The snappy-java stream header: the magic, the version and the minimum compatible version. */
const XERIAL_HEADER = Buffer.from('82534e41505059000000000100000001', 'hex')
const XERIAL_MAGIC_BYTES = 8
const BLOCK_BYTES = 32 * 1024
const SIZE_BYTES = 4
/** An upper bound on the format's compression ratio; a larger declared size is invalid. */
const EXPANSION_MAX = 64

/** Writes a snappy-java stream, which the Java client, KafkaJS, Sarama and librdkafka all read. */
export function compressSnappy(bytes: Buffer): Buffer {
  const chunks: Buffer[] = [XERIAL_HEADER]
  for (let position = 0; position < bytes.length; position += BLOCK_BYTES) {
    const block = compressSnappyBlock(bytes.subarray(position, position + BLOCK_BYTES))
    const size = Buffer.allocUnsafe(SIZE_BYTES)
    size.writeInt32BE(block.length)
    chunks.push(size, block)
  }
  return Buffer.concat(chunks)
}

/** Reads a snappy-java stream, or a single raw block as sent by librdkafka and franz-go. */
export function decompressSnappy(bytes: Buffer, output: DecompressedOutput): void {
  if (isXerial(bytes, 0)) decompressXerial(bytes, output)
  else decompressBlock(bytes, output)
}

function isXerial(bytes: Buffer, position: number): boolean {
  const magicEnd = position + XERIAL_MAGIC_BYTES
  if (bytes.length < magicEnd) return false
  // With the buffers swapped, Deno 2.9 rejects the range.
  return bytes.compare(XERIAL_HEADER, 0, XERIAL_MAGIC_BYTES, position, magicEnd) === 0
}

/** Like snappy-java, ignores a truncated block size, and the version in the first header. */
function decompressXerial(bytes: Buffer, output: DecompressedOutput): void {
  const reader = new Reader(bytes)
  reader.advance(XERIAL_HEADER.length)
  while (reader.remaining >= SIZE_BYTES) {
    if (!isXerial(bytes, reader.position)) {
      decompressBlock(reader.sizedBytes(), output)
      continue
    }

    const version = bytes.readInt32BE(reader.advance(XERIAL_HEADER.length) + XERIAL_MAGIC_BYTES)
    if (version < 1) throw new WireError(`unsupported snappy stream version ${version}`)
  }
}

function decompressBlock(bytes: Buffer, output: DecompressedOutput): void {
  const outputBytes = new Reader(bytes).unsignedVarint()
  if (outputBytes > output.allowedBytes || outputBytes > bytes.length * EXPANSION_MAX) {
    throw new WireError(`snappy block declares an excessive size of ${outputBytes} bytes`)
  }
  output.append(decompressSnappyBlock(bytes))
}

// Java's format for the metadata of a committed offset, so that either library can continue where
// the other stopped: base64 of a version, the partition time, and optionally named int64 values.
import { readInt64, writeInt64 } from '../../../src/base/int64.ts'

const VERSION = 2
const HEADER_BYTES = 9

export interface CommitMetadata {
  readonly partitionTimeMs: number
  readonly values: ReadonlyMap<string, number>
}

export function encodeCommitMetadata({ partitionTimeMs, values }: CommitMetadata): string {
  const header = Buffer.alloc(values.size === 0 ? HEADER_BYTES : HEADER_BYTES + 4)
  header[0] = VERSION
  writeInt64(header, 1, partitionTimeMs)
  if (values.size > 0) header.writeInt32BE(values.size, HEADER_BYTES)
  const entries = [...values].map(([name, value]) => {
    const length = Buffer.byteLength(name)
    const entry = Buffer.alloc(4 + length + 8)
    entry.writeInt32BE(length)
    entry.write(name, 4)
    writeInt64(entry, 4 + length, value)
    return entry
  })
  return Buffer.concat([header, ...entries]).toString('base64')
}

/** Returns null for metadata that something other than Kafka Streams committed. */
export function decodeCommitMetadata(text: string): CommitMetadata | null {
  const bytes = Buffer.from(text, 'base64')
  if (bytes.length < HEADER_BYTES || (bytes[0] !== 1 && bytes[0] !== VERSION)) return null
  const values = new Map<string, number>()
  for (let position = HEADER_BYTES + 4; position < bytes.length;) {
    if (position + 4 > bytes.length) return null
    const end = position + 4 + bytes.readUInt32BE(position)
    if (end + 8 > bytes.length) return null
    values.set(bytes.toString('utf8', position + 4, end), readInt64(bytes, end))
    position = end + 8
  }
  return { partitionTimeMs: readInt64(bytes, 1), values }
}

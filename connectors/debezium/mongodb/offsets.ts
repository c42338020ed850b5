// Debezium's source offsets for MongoDB. The source partition is {"server_id": topic.prefix}.
import type { SourceMap } from '../../../connect/api/index.ts'
import { encodeDocument } from '../../databases/bson/bson-values.ts'

/** The offset of a position that is not a change. `token` is an encoded resume token. */
export function offsetAt(token: Uint8Array): SourceMap {
  return { sec: -1, ord: -1, resume_token: Buffer.from(token).toString('base64') }
}

export function isInSnapshot(offset: SourceMap): boolean {
  return String(offset['initsync']) === 'true'
}

/** Returns null if the offset has no valid resume token. */
export function tokenOf(offset: SourceMap): Buffer | null {
  const text = offset['resume_token']
  if (typeof text !== 'string') return null
  const bytes = Buffer.from(text, 'base64')
  if (bytes.length > 4 && bytes.readInt32LE() === bytes.length) return bytes
  // Older releases stored only the token's `_data`.
  return /^[\dA-F]+$/i.test(text) ? encodeDocument([['_data', text]]) : null
}

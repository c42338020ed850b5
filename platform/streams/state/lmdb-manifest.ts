import { createHash } from 'node:crypto'
import { toBuffer, toByteString } from './byte-strings.ts'

/** Increase it when a key or value layout changes. State of another version is wiped and restored. */
const FORMAT_VERSION = 1
const CHECKSUM_BYTES = 32

/** Sorts before all stores, whose numbers start at 1. */
export const MANIFEST_KEY = '\0'

export interface StoreEntry {
  readonly name: string
  readonly layout: string
  readonly attributes: Record<string, number>
}

/** Describes a task's LMDB file. Every transaction rewrites it. */
export interface Manifest {
  /** A store's keys start with its position in this list, plus one. */
  readonly stores: readonly StoreEntry[]
  /** Null until the first checkpoint. */
  readonly offsets: readonly (readonly [string, number])[] | null
  readonly hasUncheckpointedWrites: boolean
}

function checksumOf(bytes: string): string {
  return createHash('sha256').update(bytes, 'latin1').digest('binary')
}

/** A version byte, JSON, and a checksum of both. */
export function encodeManifest(manifest: Manifest): string {
  const json = toByteString(Buffer.from(JSON.stringify(manifest)))
  const content = String.fromCharCode(FORMAT_VERSION) + json
  return content + checksumOf(content)
}

/** Returns null if the manifest is missing, corrupt or of another version. */
export function decodeManifest(bytes: string | null): Manifest | null {
  if (bytes === null || bytes.charCodeAt(0) !== FORMAT_VERSION) return null
  const content = bytes.slice(0, -CHECKSUM_BYTES)
  if (checksumOf(content) !== bytes.slice(-CHECKSUM_BYTES)) return null
  return JSON.parse(toBuffer(content.slice(1)).toString()) as Manifest
}

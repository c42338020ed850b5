import { gunzipSync, gzipSync } from 'node:zlib'
import { toWireError } from './compression-errors.ts'

export function gzip(bytes: Buffer, level?: number): Buffer {
  return level === undefined ? gzipSync(bytes) : gzipSync(bytes, { level })
}

export function gunzip(bytes: Buffer, maxBytes: number): Buffer {
  try {
    return gunzipSync(bytes, { maxOutputLength: Math.max(1, maxBytes) })
  } catch (error) {
    throw toWireError('gzip', error)
  }
}

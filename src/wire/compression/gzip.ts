import { constants, createGunzip, gunzipSync, gzipSync } from 'node:zlib'
import type { DecompressedOutput } from './output.ts'
import { ZlibContext } from './zlib-context.ts'

const context = new ZlibContext({
  createStream: createGunzip,
  finish: constants.Z_FINISH,
  needsReset: true,
  compressSync: gzipSync,
  decompressSync: gunzipSync,
})

export function gzip(bytes: Buffer, level?: number): Buffer {
  return level === undefined ? gzipSync(bytes) : gzipSync(bytes, { level })
}

export function gunzip(bytes: Buffer, output: DecompressedOutput): void {
  context.decompress(bytes, output)
}

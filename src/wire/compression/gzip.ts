import { constants, createInflateRaw, deflateRawSync, gzipSync, inflateRawSync } from 'node:zlib'
import { readGzipMembers, type Inflate } from './gzip-members.ts'
import type { DecompressedOutput } from './output.ts'
import { ZlibContext } from './zlib-context.ts'

const context = new ZlibContext({
  createStream: createInflateRaw,
  finish: constants.Z_FINISH,
  needsReset: true,
  compressSync: deflateRawSync,
  decompressSync: inflateRawSync,
})
const inflate: Inflate = (bytes, output) => context.decompress(bytes, output)

export function gzip(bytes: Buffer, level?: number): Buffer {
  return level === undefined ? gzipSync(bytes) : gzipSync(bytes, { level })
}

export function gunzip(bytes: Buffer, output: DecompressedOutput): void {
  readGzipMembers(bytes, output, inflate)
}

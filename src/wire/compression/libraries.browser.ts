// pako writes the same bytes as Node's zlib. No JavaScript library does so for the other codecs,
// and different bytes would change a simulation's trace.
import { gzip as deflate, Inflate } from 'pako3'
import { ConfigError, WireError } from '../../base/errors.ts'
import { readGzipMembers } from './gzip-members.ts'
import type { DecompressedOutput } from './output.ts'

export const [compressSnappy, decompressSnappy] = [reject('snappy'), reject('snappy')]
export const [compressLz4, decompressLz4] = [reject('lz4'), reject('lz4')]
export const withLz4Checksum = reject('lz4')
export const [compressZstd, decompressZstd] = [reject('zstd'), reject('zstd')]

export function gzip(bytes: Buffer, level = -1): Buffer {
  return Buffer.from(deflate(bytes, { level }))
}

export function gunzip(bytes: Buffer, output: DecompressedOutput): void {
  readGzipMembers(bytes, output, inflateRaw)
}

function inflateRaw(bytes: Buffer, output: DecompressedOutput): number {
  let stream = { next_in: 0 }
  const inflate = new Inflate({ raw: true })
  inflate.onStart = (started) => (stream = started)
  inflate.onData = (chunk) => output.append(chunk)
  inflate.push(bytes, true)
  if (inflate.err !== 0) throw new WireError(`cannot decompress gzip data: ${inflate.msg}`)
  return stream.next_in
}

function reject(codec: string): () => never {
  return () => {
    throw new ConfigError(`${codec} compression is not available in a browser; use gzip or none`)
  }
}

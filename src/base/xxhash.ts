import type * as Xxhash from '@node-rs/xxhash'
import { lazyPackage } from './lazy-package.ts'

const library = lazyPackage<typeof Xxhash>('@node-rs/xxhash')

/** Unsigned 64-bit XXH3 with seed 0, which Kafka's group coordinator uses for topic hashes. */
export function xxh3(bytes: Buffer): bigint {
  return library().xxh3.xxh64(bytes)
}

/** Unsigned XXH32 with seed 0, the checksum of LZ4 frames. */
export function xxhash32(bytes: Buffer): number {
  return library().xxh32(bytes)
}

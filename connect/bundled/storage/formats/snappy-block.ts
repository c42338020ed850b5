import type * as Snappy from 'snappy'
import { lazyPackage } from '../../../../src/base/lazy-package.ts'

const snappy = lazyPackage<typeof Snappy>('snappy')

/** Raw Snappy, without the framing that Kafka's record batches use. */
export function compressSnappy(bytes: Uint8Array): Buffer {
  return snappy().compressSync(bytes)
}

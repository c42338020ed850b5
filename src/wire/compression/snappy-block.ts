// Raw Snappy, without the framing that Kafka's record batches use.
import type * as Snappy from 'snappy'
import { lacksArmAtomics } from '../../base/arm-atomics.ts'
import { lazyPackage } from '../../base/lazy-package.ts'
import { compressPortably, decompressPortably } from './snappy-portable.ts'

/** On ARMv8.0, such as a Raspberry Pi 4, loading the addon kills the process with SIGILL. */
const addon = lazyPackage<typeof Snappy>('snappy')

export function compressSnappyBlock(bytes: Uint8Array): Buffer {
  return lacksArmAtomics() ? compressPortably(Buffer.from(bytes)) : addon().compressSync(bytes)
}

export function decompressSnappyBlock(block: Buffer): Buffer {
  if (lacksArmAtomics()) return decompressPortably(block)
  // The finalizer of an external buffer costs more than a copy.
  return addon().uncompressSync(block, { asBuffer: true, copyOutputData: true }) as Buffer
}

import type * as NativeCrc from '@node-rs/crc32'
import { withFolding } from './crc-folding.ts'
import { CASTAGNOLI, computeCrc, createCrcTable } from './crc-table.ts'
import { messageOf } from './errors.ts'
import { lazyPackage } from './lazy-package.ts'

export { crc32 } from 'node:zlib'

/** JavaScript checks this much in less time than loading the addon takes. Many tests write less. */
const BYTES_BEFORE_ADDON = 256 * 1024
const TABLE = createCrcTable(CASTAGNOLI)

const library = lazyPackage<typeof NativeCrc>('@node-rs/crc32')
let checkedBytes = 0
let fastest: ((bytes: Buffer) => number) | null = null

/** CRC-32C (Castagnoli) as an unsigned 32-bit number. */
export function crc32c(bytes: Buffer): number {
  if (fastest === null) {
    checkedBytes += bytes.length
    if (checkedBytes <= BYTES_BEFORE_ADDON) return computeCrc(TABLE, bytes)
    fastest = loadAddon()
  }
  return fastest(bytes)
}

/** The caller is validating a batch, which must not be rejected for a missing addon. */
function loadAddon(): (bytes: Buffer) => number {
  try {
    return withFolding(library().crc32c)
  } catch (error) {
    // oxlint-disable-next-line no-restricted-globals -- a browser has crc.browser.ts
    process.emitWarning(
      `Checksums are slow, because @node-rs/crc32 cannot be loaded: ${messageOf(error)}`,
      { type: 'KafketteWarning', code: 'KAFKETTE_SLOW_CRC' },
    )
    return (bytes) => computeCrc(TABLE, bytes)
  }
}

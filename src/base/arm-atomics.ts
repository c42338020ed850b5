import { readFileSync } from 'node:fs'
import { arch, platform } from 'node:process'

/** Each entry of Linux's auxiliary vector is a 64-bit type and a 64-bit value. */
const WORD_BYTES = 8
const AT_HWCAP = 16
const HWCAP_ATOMICS = 1 << 8

let isLacking: boolean | undefined

/** Whether this is Linux on an arm64 CPU that is not known to have ARMv8.1's atomic instructions. */
export function lacksArmAtomics(): boolean {
  isLacking ??=
    arch === 'arm64' && platform === 'linux' && (readCapabilities() & HWCAP_ATOMICS) === 0
  return isLacking
}

function readCapabilities(): number {
  try {
    const vector = readFileSync('/proc/self/auxv')
    for (let position = 0; position < vector.length; position += 2 * WORD_BYTES) {
      const type = vector.readUInt32LE(position)
      if (type === AT_HWCAP) return vector.readUInt32LE(position + WORD_BYTES)
    }
  } catch {
    // A container may have no /proc.
  }
  return 0
}

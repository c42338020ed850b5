import { toBigInt64, type ExactInt64 } from '../base/int64.ts'

const TWO_31 = 0x8000_0000

export function unsignedVarintBytes(value: number): number {
  if (value < 0x80) return 1
  if (value < 0x4000) return 2
  if (value < 0x20_0000) return 3
  return value < 0x1000_0000 ? 4 : 5
}

/** Returns the size of a zigzag-encoded int32. */
export function varintBytes(value: number): number {
  return unsignedVarintBytes(((value << 1) ^ (value >> 31)) >>> 0)
}

/** Returns the size of a zigzag-encoded int64. Also accepts `Infinity` and `-Infinity`. */
export function varlongBytes(value: ExactInt64): number {
  if (typeof value === 'number' && value >= -TWO_31 && value < TWO_31) return varintBytes(value)
  const long = toBigInt64(value)
  let bytes = 1
  for (let rest = (long < 0n ? ~long : long) >> 6n; rest > 0n; rest >>= 7n) bytes += 1
  return bytes
}

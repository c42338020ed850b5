import { WireError } from './errors.ts'

// Most int64 fields are JavaScript numbers: Long.MAX_VALUE is Infinity, Long.MIN_VALUE is
// -Infinity, and other values beyond 2^53 are rounded. Rounding does not change how they compare
// with real offsets, IDs and times. Values that clients store and read back use `ExactInt64`.

/** A safe integer or an infinity where that is exact, otherwise a bigint, so `===` works. */
export type ExactInt64 = number | bigint

const LONG_MAX = 0x7fff_ffff_ffff_ffffn
const LONG_MIN = -0x8000_0000_0000_0000n
/** The largest double below 2^63. */
const ROUNDED_MAX = 2 ** 63 - 1024

export function isInt64(value: bigint): boolean {
  return value >= LONG_MIN && value <= LONG_MAX
}

/** Java's Byte.parseByte to Long.parseLong. Returns null for invalid or out-of-range input. */
export function parseInteger(text: string, bits: 8 | 16 | 32 | 64): number | bigint | null {
  if (!/^[+-]?0*\d{1,19}$/.test(text)) return null

  const exact = BigInt(text)
  if (BigInt.asIntN(bits, exact) !== exact) return null
  return isSafe(Number(exact)) ? Number(exact) : exact
}

/** The nearest number that is still an int64. */
export function roundInt64(value: ExactInt64): number {
  if (typeof value === 'number') return value
  if (value === LONG_MAX) return Infinity
  if (value === LONG_MIN) return -Infinity
  return Math.max(-ROUNDED_MAX, Math.min(Number(value), ROUNDED_MAX))
}

/** Whether a decoded int64 may have lost its lowest bits. */
export function isRounded(value: number): boolean {
  return !Number.isSafeInteger(value) && Number.isFinite(value)
}

export function toExactInt64(value: bigint): ExactInt64 {
  const rounded = roundInt64(value)
  return isRounded(rounded) ? value : rounded
}

/** Throws `WireError` unless `value` is an int64. */
export function toBigInt64(value: ExactInt64): bigint {
  if (value === Infinity) return LONG_MAX
  if (value === -Infinity) return LONG_MIN
  const isInteger = typeof value === 'bigint' || Number.isInteger(value)
  if (!isInteger || !isInt64(BigInt(value))) throw new WireError(`${value} is not an int64`)
  return BigInt(value)
}

/** Wraps around on overflow, like a Java long. */
export function addInt64(a: ExactInt64, b: ExactInt64): ExactInt64 {
  if (isSafe(a) && isSafe(b) && Number.isSafeInteger(a + b)) return a + b
  return toExactInt64(BigInt.asIntN(64, toBigInt64(a) + toBigInt64(b)))
}

/** Wraps around on overflow, like a Java long. */
export function subtractInt64(a: ExactInt64, b: ExactInt64): ExactInt64 {
  if (isSafe(a) && isSafe(b) && Number.isSafeInteger(a - b)) return a - b
  return toExactInt64(BigInt.asIntN(64, toBigInt64(a) - toBigInt64(b)))
}

/** Reads a big-endian int64, rounded beyond 2^53. */
export function readInt64(bytes: Buffer, position: number): number {
  const value = bytes.readInt32BE(position) * 2 ** 32 + bytes.readUInt32BE(position + 4)
  return Number.isSafeInteger(value) ? value : roundInt64(bytes.readBigInt64BE(position))
}

/** Writes a big-endian int64. Throws `WireError` unless `value` is one. */
export function writeInt64(bytes: Buffer, position: number, value: ExactInt64): void {
  if (isSafe(value)) {
    bytes.writeInt32BE(Math.floor(value / 2 ** 32), position)
    bytes.writeUInt32BE(value >>> 0, position + 4)
  } else bytes.writeBigInt64BE(toBigInt64(value), position)
}

function isSafe(value: ExactInt64): value is number {
  return Number.isSafeInteger(value)
}

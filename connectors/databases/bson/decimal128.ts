// IEEE 754 decimal128 with a binary significand, as BSON stores it.
import { DataError, Decimal, decimalText } from '../../../connect/api/index.ts'

const EXPONENT_BIAS = 6176
const MAX_EXPONENT = 6111
const SIGNIFICAND_LIMIT = 10n ** 34n
/** Bounds the work of removing trailing zeros. */
const INPUT_LIMIT = 10n ** 1000n
const SIGN = 1n << 63n
const INFINITY = 0x78n << 56n
const NAN = 0x7cn << 56n

/** Returns null for NaN and the infinities. Negative zero loses its sign. */
export function decodeDecimal128(bytes: Buffer): Decimal | null {
  const high = bytes.readBigUInt64LE(8)
  if ((high & INFINITY) === INFINITY) return null
  // With both bits set, the exponent is shifted and the significand is out of range, which means 0.
  const isShifted = ((high >> 61n) & 3n) === 3n
  const exponent = Number((high >> (isShifted ? 47n : 49n)) & 0x3fffn) - EXPONENT_BIAS
  const stored = (BigInt.asUintN(49, high) << 64n) | bytes.readBigUInt64LE(0)
  const significand = isShifted || stored >= SIGNIFICAND_LIMIT ? 0n : stored
  return new Decimal(high >= SIGN ? -significand : significand, 0 - exponent)
}

export function decimal128Text(bytes: Buffer): string {
  const decimal = decodeDecimal128(bytes)
  const high = bytes.readBigUInt64LE(8)
  const sign = high >= SIGN ? '-' : ''
  if (decimal === null) return (high & NAN) === NAN ? 'NaN' : `${sign}Infinity`
  return (decimal.unscaled === 0n ? sign : '') + decimalText(decimal)
}

/** Throws `DataError` if the value cannot be stored exactly. */
export function encodeDecimal128(decimal: Decimal, isNegative = decimal.unscaled < 0n): Buffer {
  let significand = decimal.unscaled < 0n ? -decimal.unscaled : decimal.unscaled
  let exponent = -decimal.scale
  if (significand === 0n) exponent = Math.min(Math.max(exponent, -EXPONENT_BIAS), MAX_EXPONENT)
  for (; exponent > MAX_EXPONENT && significand < SIGNIFICAND_LIMIT; exponent -= 1)
    significand *= 10n
  const needsFewerDigits = (): boolean =>
    significand >= SIGNIFICAND_LIMIT || exponent < -EXPONENT_BIAS
  if (significand < INPUT_LIMIT) {
    for (; needsFewerDigits() && significand % 10n === 0n; exponent += 1) significand /= 10n
  }
  if (needsFewerDigits() || exponent > MAX_EXPONENT)
    throw new DataError('A decimal does not fit in a Decimal128, which has 34 digits')
  const high = (BigInt(exponent + EXPONENT_BIAS) << 49n) | (significand >> 64n)
  return pack(isNegative ? high | SIGN : high, BigInt.asUintN(64, significand))
}

/** Throws `DataError`. */
export function parseDecimal128(text: string): Buffer {
  const isNegative = text.startsWith('-')
  const sign = isNegative ? SIGN : 0n
  if (/^[+-]?nan$/i.test(text)) return pack(NAN | sign, 0n)
  if (/^[+-]?inf(?:inity)?$/i.test(text)) return pack(INFINITY | sign, 0n)
  return encodeDecimal128(Decimal.parse(text), isNegative)
}

function pack(high: bigint, low: bigint): Buffer {
  const bytes = Buffer.allocUnsafe(16)
  bytes.writeBigUInt64LE(low, 0)
  bytes.writeBigUInt64LE(high, 8)
  return bytes
}

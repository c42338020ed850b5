import { toBigInt64 } from '../../../src/base/int64.ts'
import { plainInteger } from '../../../src/base/numbers.ts'
import { Decimal } from './logical.ts'
import { attempt } from '../../../src/base/attempt.ts'
import { trimValue } from '../../../src/base/config-value.ts'
import { warnOnce } from '../differences.ts'
import type { PluginContext } from '../plugin-context.ts'

const INT32_LIMIT = 2 ** 31
const INT64_LIMIT = 1n << 63n
const FLOAT_TEXT = /^[+-]?(?:NaN|Infinity|(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?[fFdD]?)$/
const LONG_EXPONENT = /^[+-]?[\d.]+[eE][+-]?\d{7,10}$/
const HEX_FLOAT_TEXT = /^([+-]?)0x(?=\.?[\da-f])([\da-f]*)(?:\.([\da-f]*))?p([+-]?\d+)[fd]?$/i

/**
 * Java's narrowing conversion. Integers lose their upper bits. Floats are first truncated and
 * clamped to the range of int or long.
 */
export function narrowInteger(
  value: number | bigint | Decimal,
  isFloat: boolean,
  bits: 8 | 16 | 32 | 64,
): number | bigint {
  if (value instanceof Decimal) return plainInteger(BigInt.asIntN(bits, integerPart(value)))
  if (typeof value === 'bigint') return plainInteger(BigInt.asIntN(bits, value))
  if ((value | 0) === value) return bits === 64 ? value | 0 : (value << (32 - bits)) >> (32 - bits)
  if (!isFloat) return plainInteger(BigInt.asIntN(bits, BigInt(value)))
  if (Number.isNaN(value)) return 0
  const truncated = Math.trunc(value)
  if (bits === 64) {
    if (truncated >= Number(INT64_LIMIT)) return INT64_LIMIT - 1n
    return truncated <= -Number(INT64_LIMIT) ? -INT64_LIMIT : plainInteger(BigInt(truncated))
  }
  const int = Math.min(Math.max(truncated, -INT32_LIMIT), INT32_LIMIT - 1)
  return Number(BigInt.asIntN(bits, BigInt(int)))
}

/** Java's Double.parseDouble. Returns null for invalid input. */
export function parseFloating(text: string): number | null {
  const trimmed = trimValue(text)
  if (FLOAT_TEXT.test(trimmed)) return Number(trimmed.replace(/[fFdD]$/, ''))

  const [, sign, whole = '', fraction = '', exponent] = HEX_FLOAT_TEXT.exec(trimmed) ?? []
  if (exponent === undefined) return null
  const size = Number(`0x${whole}${fraction}`) * 2 ** (Number(exponent) - 4 * fraction.length)
  return sign === '-' ? -size : size
}

/**
 * Rounds a number to a 32-bit float. `double` is the nearest double to `text`. If that lies exactly
 * between two floats, only the text tells which of them is nearer.
 */
export function nearestFloat(double: number, text: string): number {
  const float = Math.fround(double)
  const other = 2 * double - float
  const isTie = Number.isFinite(other) && other !== float && Math.fround(other) === other
  const exact = isTie ? attempt(() => Decimal.parse(trimValue(text).replace(/[fFdD]$/, ''))) : null
  if (exact === null) return float

  // Every tie is a multiple of 2^-150.
  const tie = BigInt(double * 2 ** 150) * 10n ** BigInt(Math.max(exact.scale, 0))
  const scaled = (exact.unscaled << 150n) * 10n ** BigInt(Math.max(-exact.scale, 0))
  if (scaled === tie) return float
  return scaled > tie ? Math.max(float, other) : Math.min(float, other)
}

/** `Decimal.parse` rejects such a number, whose plain notation would take megabytes. */
export function warnOfLongExponent(text: string, context: PluginContext): void {
  if (LONG_EXPONENT.test(text)) warnOnce(context, 'An exponent has at most six digits here')
}

/** An int64 from the wire as Connect data: a bigint beyond 2^53, where a number means a float. */
export function exactInteger(int64: number): number | bigint {
  return Math.abs(int64) > Number.MAX_SAFE_INTEGER ? toBigInt64(int64) : int64
}

/** Exact in the low 64 bits. The scale comes from the record, so the power must be bounded. */
function integerPart({ unscaled, scale }: Decimal): bigint {
  if (scale <= 0) return unscaled * 10n ** BigInt(Math.min(-scale, 64))
  const maxDigits = 2 * unscaled.toString(16).length
  return scale > maxDigits ? 0n : unscaled / 10n ** BigInt(scale)
}

import { toBigInt64 } from '../../../src/base/int64.ts'
import { plainInteger } from '../../../src/base/numbers.ts'
import { Decimal } from './logical.ts'

const INT32_LIMIT = 2 ** 31
const INT64_LIMIT = 1n << 63n
const FLOAT_TEXT = /^[+-]?(?:NaN|Infinity|(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?[fFdD]?)$/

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

/** Java's Double.parseDouble, without hexadecimal floats. Returns null for invalid input. */
export function parseFloating(text: string): number | null {
  const trimmed = text.trim()
  return FLOAT_TEXT.test(trimmed) ? Number(trimmed.replace(/[fFdD]$/, '')) : null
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

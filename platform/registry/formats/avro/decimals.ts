import { bytesOfInteger, integerOfBytes } from '../../../../src/base/numbers.ts'
import type { DecimalType } from './avro-type.ts'
import { checkPayloadSize } from './binary-writer.ts'
import { mismatch, ValueError } from './value-error.ts'

/** Bounds the cost of conversion, because a schema may declare any precision. */
const MAX_DIGITS = 1000
const DECIMAL = /^([+-]?)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d{1,3}))?$/

/** Converts a decimal string, number or bigint to two's complement. Never rounds. */
export function encodeDecimal(value: unknown, { precision, scale }: DecimalType): Buffer {
  const isScalar = ['string', 'number', 'bigint'].includes(typeof value)
  const parts = isScalar ? DECIMAL.exec(String(value)) : null
  const [, sign, whole = '', fraction = '', exponent = '0'] = parts ?? []
  const digits = whole + fraction
  if (digits === '') throw mismatch('a decimal such as "12.50"', value)
  checkDigits(Math.max(digits.length - 1, scale))
  const shift = scale - fraction.length + Number(exponent)
  const power = 10n ** BigInt(Math.abs(shift))
  if (shift < 0 && BigInt(digits) % power !== 0n) {
    throw new ValueError(`the decimal has more than ${scale} digits after the point`)
  }
  const magnitude = shift < 0 ? BigInt(digits) / power : BigInt(digits) * power
  const { length } = String(magnitude)
  if (length > precision) throw new ValueError(`the decimal exceeds the precision ${precision}`)
  checkDigits(length)
  return bytesOfInteger(sign === '-' ? -magnitude : magnitude)
}

/** Returns a string with exactly `scale` digits after the point. */
export function decodeDecimal(bytes: Buffer, { scale }: DecimalType): string {
  // A byte holds more than two digits.
  checkDigits(Math.max(2 * bytes.length, scale))
  const unscaled = integerOfBytes(bytes)
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0')
  const text = scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`
  return unscaled < 0n ? `-${text}` : text
}

/** Extends a two's complement integer to the size of a fixed type. */
export function signExtend(bytes: Buffer, size: number): Buffer {
  if (bytes.length > size) throw new ValueError(`the decimal does not fit in ${size} bytes`)
  checkPayloadSize(size)
  const extended = Buffer.alloc(size, (bytes[0] ?? 0) < 0x80 ? 0 : 0xff)
  extended.set(bytes, size - bytes.length)
  return extended
}

function checkDigits(digits: number): void {
  if (digits > MAX_DIGITS) throw new ValueError(`the decimal has more than ${MAX_DIGITS} digits`)
}

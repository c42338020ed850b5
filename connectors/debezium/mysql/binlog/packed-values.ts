// The storage formats of DECIMAL, UUID and the temporal types.
import type { Cursor } from './cursor.ts'

const GROUP_DIGITS = 9
const BYTES_BY_DIGITS = [0, 1, 1, 2, 2, 3, 3, 4, 4, 4]

/** The digits are stored in groups of nine. A negative number has all its bits inverted. */
export function readDecimal(cursor: Cursor, precision: number, scale: number): string {
  const isNegative = cursor.bytes.readUInt8(cursor.at) < 0x80
  const start = cursor.at
  let whole = ''
  for (let left = precision - scale; left > 0;) {
    const digits = left % GROUP_DIGITS || GROUP_DIGITS
    const group = readGroup(cursor, digits, isNegative, cursor.at === start)
    if (whole !== '') whole += String(group).padStart(digits, '0')
    else if (group !== 0) whole = String(group)
    left -= digits
  }
  let fraction = scale === 0 ? '' : '.'
  for (let left = scale; left > 0; left -= GROUP_DIGITS) {
    const digits = Math.min(left, GROUP_DIGITS)
    const group = readGroup(cursor, digits, isNegative, cursor.at === start)
    fraction += String(group).padStart(digits, '0')
  }
  return `${isNegative ? '-' : ''}${whole || '0'}${fraction}`
}

function readGroup(cursor: Cursor, digits: number, isNegative: boolean, hasSign: boolean): number {
  const length = BYTES_BY_DIGITS[digits] ?? 0
  const range = 2 ** (8 * length)
  const stored = cursor.uintBigEndian(length)
  const value = isNegative ? range - 1 - stored : stored
  return hasSign ? value - range / 2 : value
}

/** Reads the fractional seconds of a DATETIME or TIMESTAMP, in microseconds. */
export function readFraction(cursor: Cursor, precision: number): number {
  const length = (precision + 1) >> 1
  return cursor.uintBigEndian(length) * 100 ** (3 - length)
}

/** Returns microseconds. The whole and fractional parts form one offset binary number. */
export function readTime(cursor: Cursor, precision: number): number {
  const length = (precision + 1) >> 1
  const fractionRange = 2 ** (8 * length)
  const signed = cursor.uintBigEndian(3 + length) - 0x80_0000 * fractionRange
  const magnitude = Math.abs(signed)
  const seconds = secondsOf(Math.floor(magnitude / fractionRange))
  const micros = seconds * 1e6 + (magnitude % fractionRange) * 100 ** (3 - length)
  return signed < 0 ? -micros : micros
}

/** Unpacks hours, minutes and seconds, of which the last two have six bits each. */
export function secondsOf(clock: number): number {
  return (clock >> 12) * 3600 + ((clock >> 6) & 63) * 60 + (clock & 63)
}

export function uuidTextOf(bytes: Buffer): string {
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

// Parses the text form of values, which snapshot queries and column defaults use.
import { plainInteger } from '../../../src/base/numbers.ts'
import type { Column } from './catalog.ts'
import { dateCell, type Cell } from './cells.ts'
import type { MysqlColumnType } from './column-types.ts'

export const BINARY_TYPES: ReadonlySet<MysqlColumnType> = new Set([
  'bit',
  'binary',
  'varbinary',
  'blob',
  'vector',
  'point',
  'geometry',
])
const DATE_TIME = /^(\d+)-(\d+)-(\d+)(?:[ T](.+))?$/
const TIME = /^(-?)(\d+):(\d+)(?::(\d+)(?:\.(\d{1,6})\d*)?)?$/
/** Every integer with this many digits is exact as a `number`. */
const SAFE_DIGITS = 15
const HYPHEN = 0x2d
const POINT = 0x2e
const ZERO = 0x30

/** Returns a parser for the column's values in a result set whose text is UTF-8. */
export function resultParserOf(column: Column, adjustsYears: boolean): (bytes: Buffer) => Cell {
  // The value is copied, because the bytes are part of a network buffer.
  if (BINARY_TYPES.has(column.type)) return (bytes) => Buffer.from(bytes)
  const parse = textParserOf(column, adjustsYears)
  if (column.type.endsWith('int')) {
    return (bytes) => {
      const value = bytes.length > SAFE_DIGITS ? NaN : digitsAt(bytes, 0, bytes.length)
      return Number.isNaN(value) ? parse(bytes.toString()) : value
    }
  }
  if (column.type === 'datetime' || column.type === 'timestamp') {
    return (bytes) => readDateTime(bytes, adjustsYears) ?? parse(bytes.toString())
  }
  return (bytes) => parse(bytes.toString())
}

/** Reads `YYYY-MM-DD hh:mm:ss.ffffff` without creating strings. Returns null for any other text. */
function readDateTime(bytes: Buffer, adjustsYears: boolean): Cell {
  const fractionDigits = bytes.length - 20
  if (fractionDigits > 6 || bytes[4] !== HYPHEN || (bytes[19] ?? POINT) !== POINT) return null

  const year = digitsAt(bytes, 0, 4)
  const month = digitsAt(bytes, 5, 2)
  const day = digitsAt(bytes, 8, 2)
  const seconds =
    digitsAt(bytes, 11, 2) * 3600 + digitsAt(bytes, 14, 2) * 60 + digitsAt(bytes, 17, 2)
  const micros = seconds * 1e6 + digitsAt(bytes, 20, fractionDigits) * 10 ** (6 - fractionDigits)
  return Number.isNaN(year + month + day + micros)
    ? null
    : dateCell(year, month, day, micros, adjustsYears)
}

/** Returns NaN unless all of the bytes are decimal digits. */
function digitsAt(bytes: Buffer, start: number, count: number): number {
  let value = 0
  for (let at = start; at < start + count; at += 1) {
    const digit = (bytes[at] ?? 0) - ZERO
    if (digit < 0 || digit > 9) return NaN
    value = value * 10 + digit
  }
  return value
}

export function textParserOf({ type }: Column, adjustsYears: boolean): (text: string) => Cell {
  if (type === 'float') return (text) => Math.fround(Number(text))
  if (type === 'double' || type === 'real') return Number
  if (type === 'time') return parseTime
  if (type === 'year') return (text) => parseIntegerCell(text) || (adjustsYears ? 2000 : 0)
  if (type.endsWith('int') || type === 'boolean') return parseIntegerCell
  if (type !== 'date' && type !== 'datetime' && type !== 'timestamp') return (text) => text
  return (text) => {
    const [, year, month, day, time] = DATE_TIME.exec(text) ?? fail('date')
    const micros = time === undefined ? 0 : parseTime(time)
    return dateCell(Number(year), Number(month), Number(day), micros, adjustsYears)
  }
}

function parseIntegerCell(text: string): Cell {
  if (text.length > SAFE_DIGITS) return plainInteger(BigInt(text))
  const value = Math.round(Number(text))
  return Number.isSafeInteger(value) ? value : fail('integer')
}

function parseTime(text: string): number {
  const [, sign, hours, minutes, seconds = 0, fraction = ''] = TIME.exec(text) ?? fail('time')
  const whole = Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)
  const micros = whole * 1e6 + Number(fraction.padEnd(6, '0'))
  return sign === '-' ? -micros : micros
}

function fail(expected: string): never {
  throw new RangeError(`The value is not a valid ${expected}`)
}

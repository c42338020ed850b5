// Evaluates the literal of a DEFAULT clause for its column.
import { Decimal } from '../../../connect/api/index.ts'
import { roundHalfUp } from '../common/semantic-types.ts'
import type { Column } from './catalog.ts'
import type { Cell } from './cells.ts'
import { BINARY_TYPES, textParserOf } from './text-cells.ts'

/** Throws if the default is in a notation that the server accepts but does not itself use. */
export function defaultCellOf(column: Column, adjustsYears: boolean): Cell {
  const { type, length = 1, members = [] } = column
  if (column.default === undefined) return null
  const { kind, text } = column.default
  if (kind === 'now')
    return type === 'timestamp' && column.isOptional ? null : { days: 0, micros: 0 }

  const isText = kind === 'text' || kind === 'verbatim'
  const bytes = isText ? Buffer.from(text) : bytesOf(text, kind)
  const digits = isText ? digitsOf(text) : BigInt(`0x0${bytes.toString('hex')}`).toString()
  if (type === 'bit') {
    const bits = kind === 'verbatim' ? digits : BigInt(digits).toString(2)
    return bytesOf(bits.padStart(length, '0'), 'bits')
  }

  if (type === 'binary' && kind !== 'verbatim') return Buffer.concat([bytes], length)
  if (BINARY_TYPES.has(type)) return bytes
  if (type === 'enum' && kind !== 'verbatim')
    return members.find((member) => member.toLowerCase() === text.toLowerCase()) ?? text
  return column.charset === undefined
    ? numericCellOf(column, digits, adjustsYears)
    : bytes.toString()
}

/** Evaluates the default of a numeric, date or time column. */
function numericCellOf(column: Column, digits: string, adjustsYears: boolean): Cell {
  const { type, scale } = column
  if (type === 'decimal') return roundHalfUp(Decimal.parse(digits), scale ?? 0).toString()
  // The schema of FLOAT(M,D) is FLOAT64.
  if (type === 'float' && scale !== undefined) return Number(digits)
  if (digits === '0' && /^(?:date|time)/.test(type)) return null

  const year = type === 'year' ? Number(digits) : 0
  if (year > 0 && year < 100) return year + (year < 70 ? 2000 : 1900)
  return textParserOf(column, adjustsYears)(digits)
}

function digitsOf(text: string): string {
  return text
    .trim()
    .replace(/^true$/i, '1')
    .replace(/^false$/i, '0')
}

function bytesOf(digits: string, kind: 'hex' | 'bits'): Buffer {
  const length = Math.ceil(digits.length / (kind === 'hex' ? 2 : 8))
  const hex = kind === 'hex' ? digits : BigInt(`0b0${digits}`).toString(16)
  return Buffer.from(hex.padStart(length * 2, '0'), 'hex')
}

import { plainInteger } from '../../../../src/base/numbers.ts'
import { dateTimeOf } from '../../common/temporal-types.ts'
import type { Column, Table, TableName } from '../catalog.ts'
import { dateCell, type Cell } from '../cells.ts'
import type { Charsets } from '../charsets.ts'
import { COLUMN_TYPES, Wire } from '../column-types.ts'
import { printBinaryJson } from './binary-json.ts'
import { Cursor } from './cursor.ts'
import { readDecimal, readFraction, readTime, secondsOf, uuidTextOf } from './packed-values.ts'

/** A table map event, which describes the storage format of the row events after it. */
export interface TableMap extends TableName {
  readonly id: number
  /** The column count, types and type parameters. */
  readonly layout: Buffer
}

export interface WireColumn {
  readonly wire: number
  /** A length or a precision. */
  readonly size: number
  readonly scale: number
}

export interface DecoderOptions {
  readonly charsets: Charsets
  readonly adjustsYears: boolean
}

type CellReader = (cursor: Cursor) => Cell

const INTEGER_BYTES: ReadonlyMap<number, number> = new Map([
  [Wire.TINY, 1],
  [Wire.SHORT, 2],
  [Wire.INT24, 3],
  [Wire.LONG, 4],
])
const WITH_ONE_PARAMETER: ReadonlySet<number> = new Set([
  Wire.FLOAT,
  Wire.DOUBLE,
  Wire.TIMESTAMP2,
  Wire.DATETIME2,
  Wire.TIME2,
  Wire.VECTOR,
  Wire.JSON,
  Wire.BLOB,
  Wire.GEOMETRY,
])
const UUID_BYTES = 16

export function readTableMap(body: Buffer): TableMap {
  const cursor = new Cursor(body)
  const id = cursor.uint(6)
  cursor.skip(2)
  const database = cursor.text(cursor.uint(1) + 1).slice(0, -1)
  const name = cursor.text(cursor.uint(1) + 1).slice(0, -1)
  return { id, database, name, layout: body.subarray(cursor.at) }
}

export function wireColumnsOf({ layout }: TableMap): WireColumn[] {
  const cursor = new Cursor(layout)
  const types = cursor.slice(cursor.packed())
  const parameters = new Cursor(cursor.slice(cursor.packed()))
  return [...types].map((wire) => {
    if (WITH_ONE_PARAMETER.has(wire)) return { wire, size: parameters.uint(1), scale: 0 }
    if (wire === Wire.VARCHAR) return { wire, size: parameters.uint(2), scale: 0 }
    if (wire !== Wire.DECIMAL && wire !== Wire.BIT && wire !== Wire.STRING) {
      return { wire, size: 0, scale: 0 }
    }
    const [first, second] = [parameters.uint(1), parameters.uint(1)]
    if (wire === Wire.DECIMAL) return { wire, size: first, scale: second }
    if (wire === Wire.BIT) return { wire, size: second * 8 + first, scale: 0 }
    // The first byte is the real type, with two inverted bits of the length mixed in.
    return { wire: first | 0x30, size: second | (((first & 0x30) ^ 0x30) << 4), scale: 0 }
  })
}

/** Returns how a table map contradicts a table definition, or null if it does not. */
export function findMismatch(table: Table, wireColumns: readonly WireColumn[]): string | null {
  if (table.columns.length !== wireColumns.length) {
    return `the binlog has ${wireColumns.length} columns, but the definition has ${table.columns.length}`
  }
  const mismatched = table.columns.find((column, index) => {
    const { wire, size, scale } = wireColumns[index] ?? {}
    if (wire !== COLUMN_TYPES[column.type].wire) return true
    if (wire === Wire.DECIMAL) return size !== column.length || scale !== column.scale
    const isTemporal = wire === Wire.DATETIME2 || wire === Wire.TIMESTAMP2 || wire === Wire.TIME2
    return (isTemporal || wire === Wire.BIT) && size !== (column.length ?? 0)
  })
  if (mismatched === undefined) return null
  return `column "${mismatched.name}" is not stored as ${mismatched.typeName} in the binlog`
}

/** Decodes the full row images of one table. */
export class RowDecoder {
  readonly #readers: readonly CellReader[]

  /** `findMismatch` must have accepted the arguments. */
  constructor(table: Table, wireColumns: readonly WireColumn[], options: DecoderOptions) {
    this.#readers = wireColumns.map((wire, index) =>
      cellReaderOf(table.columns[index] as Column, wire, options),
    )
  }

  read(cursor: Cursor): Cell[] {
    const readers = this.#readers
    const nulls = cursor.skip((readers.length + 7) >> 3)
    const cells: Cell[] = []
    for (let index = 0; index < readers.length; index++) {
      const isNull = ((cursor.bytes[nulls + (index >> 3)] ?? 0) >> (index & 7)) & 1
      cells.push(isNull === 1 ? null : (readers[index] as CellReader)(cursor))
    }
    return cells
  }
}

function cellReaderOf(column: Column, wireColumn: WireColumn, options: DecoderOptions): CellReader {
  const { wire, size, scale } = wireColumn
  const width = INTEGER_BYTES.get(wire)
  if (width !== undefined) {
    if (column.isUnsigned) return (cursor) => cursor.uint(width)
    return (cursor) => cursor.bytes.readIntLE(cursor.skip(width), width)
  }
  switch (wire) {
    case Wire.LONGLONG:
      return (cursor) => readBigint(cursor, column.isUnsigned)
    case Wire.FLOAT:
      return (cursor) => cursor.bytes.readFloatLE(cursor.skip(4))
    case Wire.DOUBLE:
      return (cursor) => cursor.bytes.readDoubleLE(cursor.skip(8))
    case Wire.DECIMAL:
      return (cursor) => readDecimal(cursor, size, scale)
    case Wire.BIT:
      return (cursor) => cursor.slice((size + 7) >> 3)
    case Wire.ENUM:
      return (cursor) => readEnum(cursor, size, column)
    case Wire.SET:
      return (cursor) => readSet(cursor, size, column)
    case Wire.JSON:
      return (cursor) => {
        const bytes = cursor.slice(cursor.uint(size))
        return bytes.length === 0 ? null : printBinaryJson(bytes)
      }
    case Wire.STRING:
    case Wire.VARCHAR:
      return stringReaderOf(column, size > 255 ? 2 : 1, options)
    case Wire.BLOB:
    case Wire.GEOMETRY:
    case Wire.VECTOR:
      return stringReaderOf(column, size, options)
    default:
      return temporalReaderOf(wireColumn, options.adjustsYears)
  }
}

function stringReaderOf(column: Column, lengthBytes: number, options: DecoderOptions): CellReader {
  const { type, charset = 'binary' } = column
  if (type === 'char' || type === 'varchar' || type === 'text') {
    const decode = options.charsets.decodingOf(charset)
    return (cursor) => decode(cursor.bytes, cursor.skip(cursor.uint(lengthBytes)), cursor.at)
  }
  if (type !== 'binary' && type !== 'uuid')
    return (cursor) => cursor.slice(cursor.uint(lengthBytes))
  // The binlog omits the trailing zero bytes of a fixed-length value.
  const length = type === 'uuid' ? UUID_BYTES : (column.length ?? 1)
  return (cursor) => {
    const padded = Buffer.concat([cursor.slice(cursor.uint(lengthBytes))], length)
    return type === 'uuid' ? uuidTextOf(padded) : padded
  }
}

function temporalReaderOf({ wire, size }: WireColumn, adjustsYears: boolean): CellReader {
  if (wire === Wire.YEAR) return (cursor) => 1900 + cursor.uint(1)
  if (wire === Wire.TIME2) return (cursor) => readTime(cursor, size)
  if (wire === Wire.DATE) {
    return (cursor) => {
      const date = cursor.uint(3)
      return dateCell(date >> 9, (date >> 5) & 15, date & 31, 0, adjustsYears)
    }
  }
  if (wire === Wire.TIMESTAMP2) {
    return (cursor) => {
      const micros = cursor.uintBigEndian(4) * 1e6 + readFraction(cursor, size)
      return micros === 0 ? null : { ...dateTimeOf(0, micros), isPadded: true }
    }
  }
  return (cursor) => {
    const packed = cursor.uintBigEndian(5) - 2 ** 39
    const date = Math.floor(packed / 2 ** 17)
    const months = date >> 5
    const micros = secondsOf(packed % 2 ** 17) * 1e6 + readFraction(cursor, size)
    return dateCell(Math.floor(months / 13), months % 13, date & 31, micros, adjustsYears)
  }
}

function readBigint(cursor: Cursor, isUnsigned: boolean): Cell {
  const { bytes } = cursor
  const at = cursor.skip(8)
  const high = bytes.readUInt32LE(at + 4)
  if (high < 2 ** 21) return high * 2 ** 32 + bytes.readUInt32LE(at)
  return plainInteger(isUnsigned ? bytes.readBigUInt64LE(at) : bytes.readBigInt64LE(at))
}

/** Index 0 is the empty string that the server stores for an invalid value. */
function readEnum(cursor: Cursor, length: number, { name, members = [] }: Column): string {
  const index = cursor.uint(length)
  const member = index === 0 ? '' : members[index - 1]
  if (member === undefined) throw new RangeError(`Column "${name}" has no member ${index}`)
  return member
}

function readSet(cursor: Cursor, length: number, { members = [] }: Column): string {
  const bits = cursor.slice(length)
  return members.filter((_, index) => ((bits[index >> 3] ?? 0) >> (index & 7)) & 1).join(',')
}

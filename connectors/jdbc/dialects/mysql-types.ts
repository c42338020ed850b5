// Maps the types of a MySQL result as Connector/J does.
import type { FieldPacket } from 'mysql2/promise'
import { daysFromCivil } from '../../../src/base/dates/calendar.ts'
import type { Cell, ColumnMapping, ResultColumn } from '../dialect.ts'
import type { MysqlTarget } from '../jdbc-url.ts'
import { BIT_STRING } from './common-sql.ts'

const NOT_NULL_FLAG = 1
const UNSIGNED_FLAG = 32
const BINARY_CHARSET = 63
const ROUNDED_FLOAT =
  "has six significant digits here, but Confluent's JDBC source reads all of them with useCursorFetch or useServerPrepStmts"
const ZERO_YEAR = "has the year 0000, which Confluent's JDBC source reads as 2000"
/** The type codes of the protocol. */
const TYPE = {
  tiny: 1,
  short: 2,
  long: 3,
  float: 4,
  double: 5,
  null: 6,
  timestamp: 7,
  longLong: 8,
  int24: 9,
  date: 10,
  time: 11,
  datetime: 12,
  year: 13,
  bit: 16,
  json: 245,
  decimal: 246,
} as const

export function describeMysqlField(
  field: FieldPacket,
  target: MysqlTarget,
): ResultColumn & { readonly isBinary: boolean } {
  const mapping = mappingOf(field, target)
  const isRequired = (Number(field.flags) & NOT_NULL_FLAG) !== 0
  return {
    name: field.name,
    isOptional: !isRequired,
    isBinary: mapping.type === 'BYTES' || field.columnType === TYPE.bit,
    ...mapping,
  }
}

function mappingOf(field: FieldPacket, target: MysqlTarget): ColumnMapping {
  const { columnLength: length = 0, decimals } = field
  const isUnsigned = (Number(field.flags) & UNSIGNED_FLAG) !== 0
  const normalize = (cell: Cell): Cell => normalizeZeroDate(String(cell), target)
  switch (field.columnType) {
    case TYPE.tiny:
      if (isUnsigned) return { type: 'INT16' }
      if (length !== 1 || !target.isTinyIntBit) return { type: 'INT8' }
      if (!target.isTinyIntBoolean) return { type: target.bitType }
      return { type: 'BOOLEAN', normalize: (cell) => Number(cell) > 0 || cell === '-1' }
    case TYPE.short:
      return { type: isUnsigned ? 'INT32' : 'INT16' }
    case TYPE.int24:
    case TYPE.long:
      return { type: isUnsigned ? 'INT64' : 'INT32' }
    case TYPE.longLong:
      return { type: 'INT64' }
    case TYPE.float:
      return { type: 'FLOAT32', ...(target.hasBinaryResults && { difference: ROUNDED_FLOAT }) }
    case TYPE.double:
      return { type: 'FLOAT64' }
    case TYPE.decimal: {
      // The length includes the sign and the decimal point.
      const precision = length - (isUnsigned ? 0 : 1) - (decimals > 0 ? 1 : 0)
      return { type: 'DECIMAL', precision, scale: decimals }
    }
    case TYPE.bit:
      if (length > 8) return { type: 'BYTES', difference: BIT_STRING }
      return { type: length === 1 ? target.bitType : 'INT8', normalize: parseBits }
    case TYPE.year:
      if (!target.isYearDate) return { type: 'INT32' }
      return {
        type: 'DATE',
        normalize: (cell) => `${String(cell)}-01-01`,
        differenceOf: (cell) => (cell === '0000' ? ZERO_YEAR : null),
      }
    case TYPE.date:
      return { type: 'DATE', normalize, differenceOf: dateDifferenceOf }
    case TYPE.timestamp:
    case TYPE.datetime:
      return { type: 'TIMESTAMP', normalize, differenceOf: dateDifferenceOf }
    case TYPE.time:
      return { type: 'TIME', ...(!target.isMariadb && { differenceOf: timeDifferenceOf }) }
    case TYPE.null:
      return { type: null }
    case TYPE.json:
      return { type: 'STRING' }
    default:
      return { type: field.characterSet === BINARY_CHARSET ? 'BYTES' : 'STRING' }
  }
}

function parseBits(cell: Cell): Cell {
  return Buffer.isBuffer(cell) && cell.length === 1 ? cell.readInt8() : String(cell)
}

/** With `exception`, the text stays as it is and is rejected as an invalid date. */
function normalizeZeroDate(text: string, { zeroDates }: MysqlTarget): Cell {
  if (zeroDates === 'exception' || !text.startsWith('0000-00-00')) return text
  return zeroDates === 'null' ? null : '0001-01-01'
}

/** Some SQL modes allow a day or a month of 0, and dates such as 31 February. */
function dateDifferenceOf(cell: Cell): string | null {
  const text = String(cell)
  const days = daysFromCivil(
    Number(text.slice(0, 4)),
    Number(text.slice(5, 7)),
    Number(text.slice(8, 10)),
  )
  if (days !== null || text.startsWith('0000-00-00')) return null
  return "has a date that does not exist. It fails the task here, but Confluent's JDBC source reads a nearby date."
}

function timeDifferenceOf(cell: Cell): string | null {
  return Number.parseInt(String(cell), 10) >= 24
    ? "has a duration of 24 hours or more, which the driver of Confluent's JDBC source fails on. Cast it to text."
    : null
}

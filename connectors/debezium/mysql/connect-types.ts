// Maps MySQL's columns to Debezium's schemas and values.
import {
  BOOLEAN_SCHEMA,
  FLOAT32_SCHEMA,
  FLOAT64_SCHEMA,
  INT16_SCHEMA,
  INT32_SCHEMA,
  INT64_SCHEMA,
  INT8_SCHEMA,
  Schema,
  type Value,
} from '../../../connect/api/index.ts'
import type { ExactInt64 } from '../../../src/base/int64.ts'
import { plainInteger } from '../../../src/base/numbers.ts'
import type { TableDefinition } from '../common/captured-table.ts'
import { structOf } from '../common/envelope.ts'
import {
  binaryType,
  decimalType,
  GEOMETRY,
  parsedWith,
  POINT,
  semanticSchema,
  stringType,
  type ColumnType,
} from '../common/semantic-types.ts'
import {
  dateType,
  timestampType,
  timeType,
  zonedTimestampType,
  type DateTime,
} from '../common/temporal-types.ts'
import type { Column, Table } from './catalog.ts'
import type { Cell, Timestamp } from './cells.ts'
import { defaultCellOf } from './default-cells.ts'
import type { MysqlValues } from './mysql-settings.ts'

const VECTOR = new Schema('ARRAY', {
  valueSchema: FLOAT32_SCHEMA,
  name: 'io.debezium.data.FloatVector',
  version: 1,
})

export function definitionOf(table: Table, values: MysqlValues): TableDefinition<Cell> {
  const columns = table.columns.map((column) => {
    // The column's type determines the form of its cells.
    const type = typeOf(column, values) as ColumnType<Cell> | null
    return {
      name: column.name,
      typeName: column.typeName,
      length: column.length ?? null,
      scale: column.scale ?? null,
      comment: values['include.schema.comments'] ? (column.comment ?? null) : null,
      isOptional: column.isOptional,
      type,
      defaultValue: type === null ? null : defaultOf(column, type, values),
    }
  })
  return { namespace: table.database, name: table.name, columns, primaryKey: table.key }
}

function defaultOf(column: Column, type: ColumnType<Cell>, values: MysqlValues): Value {
  if (column.default === undefined) return null
  try {
    const cell = defaultCellOf(column, values['enable.time.adjuster'])
    if (cell !== null) return type.convert(cell)
    return column.isOptional ? null : type.zero
  } catch {
    // Rows always have their own values, so an unreadable default is only left out of the schema.
    return null
  }
}

function typeOf(column: Column, values: MysqlValues): ColumnType<never> | null {
  const { type, length = 0, scale = 0, isUnsigned, members = [] } = column
  const timeMode = values['time.precision.mode']
  const allowed = members.map((member) => member.replaceAll(/[\\,]/g, '\\$&')).join(',')
  switch (type) {
    case 'boolean':
      return { schema: BOOLEAN_SCHEMA, convert: (value: number) => value !== 0, zero: false }
    case 'tinyint':
      return numberType(isUnsigned ? INT16_SCHEMA : INT8_SCHEMA)
    case 'smallint':
      return numberType(isUnsigned ? INT32_SCHEMA : INT16_SCHEMA)
    case 'mediumint':
      return numberType(INT32_SCHEMA)
    case 'int':
      return numberType(isUnsigned ? INT64_SCHEMA : INT32_SCHEMA)
    case 'bigint':
      return isUnsigned ? unsignedBigintType(values) : numberType(INT64_SCHEMA)
    case 'float':
      return numberType(column.scale === undefined ? FLOAT32_SCHEMA : FLOAT64_SCHEMA)
    case 'double':
      return numberType(FLOAT64_SCHEMA)
    case 'real':
      return parsedWith(numberType(FLOAT32_SCHEMA), Math.fround)
    case 'decimal':
      return decimalType(values['decimal.handling.mode'], length, scale)
    case 'bit':
      return bitType(length)
    case 'year':
      return numberType(semanticSchema('INT32', 'time.Year'))
    case 'date':
      return parsedWith(dateType(timeMode), ({ days }: DateTime) => days)
    case 'time':
      return timeType(timeMode, length)
    case 'datetime':
      return timestampType(timeMode, length)
    case 'timestamp':
      return zonedType(length)
    case 'char':
    case 'varchar':
    case 'text':
    case 'uuid':
      return stringType()
    case 'binary':
    case 'varbinary':
    case 'blob':
      return binaryType(values['binary.handling.mode'])
    case 'enum':
      return stringType(semanticSchema('STRING', 'data.Enum', { allowed }))
    case 'set':
      return stringType(semanticSchema('STRING', 'data.EnumSet', { allowed }))
    case 'json':
      return { ...stringType(semanticSchema('STRING', 'data.Json')), zero: '{}' }
    case 'vector':
      return { schema: VECTOR, convert: floatsOf, zero: [] }
    case 'point':
    case 'geometry':
      return geometryType(type === 'point' ? POINT : GEOMETRY)
    case 'omitted':
      return null
  }
}

function numberType(schema: Schema): ColumnType<ExactInt64> {
  return { schema, convert: (value) => value, zero: 0 }
}

/** As in Debezium, `long` keeps the 64 bits, so values from 2^63 become negative. */
function unsignedBigintType(values: MysqlValues): ColumnType<ExactInt64> {
  if (values['bigint.unsigned.handling.mode'] === 'precise') {
    return parsedWith(decimalType('precise', 20, 0), String)
  }
  return parsedWith(numberType(INT64_SCHEMA), (value: ExactInt64) =>
    typeof value === 'bigint' ? plainInteger(BigInt.asIntN(64, value)) : value,
  )
}

function zonedType(precision: number): ColumnType<Timestamp> {
  const [shortest, padded] = [zonedTimestampType(0), zonedTimestampType(precision)]
  return { ...shortest, convert: (at) => (at.isPadded === true ? padded : shortest).convert(at) }
}

function bitType(length: number): ColumnType<Buffer> {
  if (length === 1) return { schema: BOOLEAN_SCHEMA, convert: ([bit]) => bit === 1, zero: false }
  return {
    schema: semanticSchema('BYTES', 'data.Bits', { length: String(length) }),
    convert: (bytes) => Buffer.from(bytes.toReversed()),
    zero: Buffer.alloc(0),
  }
}

function floatsOf(bytes: Buffer): Value {
  return Array.from({ length: bytes.length >> 2 }, (_, index) => bytes.readFloatLE(index * 4))
}

/** The server stores a four-byte SRID, followed by little-endian well-known binary. */
function geometryType(schema: Schema): ColumnType<Buffer> {
  const convert = (bytes: Buffer): Value => {
    const own = [bytes.subarray(4), bytes.readInt32LE(0) || null]
    if (schema === GEOMETRY) return structOf(schema, own)
    return structOf(schema, [bytes.readDoubleLE(9), bytes.readDoubleLE(17), ...own])
  }
  return { schema, convert, zero: null }
}

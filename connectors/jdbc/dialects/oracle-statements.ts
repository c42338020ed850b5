// The driver converts numbers to doubles, and dates to milliseconds in the process's time zone.
// Both therefore travel as text, and the SQL converts them.
import type Driver from 'oracledb'
import type { Parameter, ValueType, WriteStatement, WrittenColumn } from '../dialect.ts'
import { changeRowSql, intoSql, listOf } from './common-sql.ts'

const DATE_FORMAT = "'SYYYY-MM-DD HH24:MI:SS'"
export const TIMESTAMP_FORMAT = "'SYYYY-MM-DD HH24:MI:SS.FF9'"
/** Longer values must be bound as LOBs, except in the VALUES of an INSERT. */
const MAX_VARCHAR_BYTES = 4000
const MAX_RAW_BYTES = 2000
/** The driver declares four times the size of a national string. */
const MAX_NVARCHAR_BYTES = MAX_VARCHAR_BYTES / 4

type Bound = string | number | Buffer | null

/** The arguments of the driver's `executeMany`. */
export interface OracleBatch {
  readonly sql: string
  readonly binds: Bound[][]
  readonly bindDefs: Driver.BindDefinition[]
}

/** Converts an expression that has a value's text to the value's type. */
export function convertSql(text: string, type: ValueType): string {
  if (type === 'TIMESTAMP') return `TO_TIMESTAMP(${text}, ${TIMESTAMP_FORMAT})`
  if (type === 'DATE' || type === 'TIME') return `TO_DATE(${text}, ${DATE_FORMAT})`
  return /^(?:INT|DECIMAL|BOOLEAN)/.test(type) ? `TO_NUMBER(${text})` : text
}

export function createOracleBatch(
  statement: WriteStatement,
  rows: readonly (readonly Parameter[])[],
  driver: typeof Driver,
): OracleBatch {
  // Oracle binds by the position in the SQL text, whatever the placeholders are called.
  const order: (readonly [column: WrittenColumn, indexInRow: number])[] = []
  const sql = oracleWriteSql(statement, (column, index) =>
    convertSql(`:${order.push([column, index])}`, column.type),
  )
  const binds = rows.map((row) => order.map(([{ type }, index]) => bind(row[index] ?? null, type)))
  const bindDefs = order.map(([column], position): Driver.BindDefinition => {
    if (column.type === 'FLOAT32') return { type: driver.DB_TYPE_BINARY_FLOAT }
    if (column.type === 'FLOAT64') return { type: driver.DB_TYPE_BINARY_DOUBLE }
    const sizeOf = (row: Bound[]): number =>
      Buffer.byteLength((row[position] ?? '') as string | Buffer)
    const maxSize = binds.reduce((size, row) => Math.max(size, sizeOf(row)), 1)
    if (column.type === 'BYTES') {
      return maxSize > MAX_RAW_BYTES && column.typeName === 'BLOB'
        ? { type: driver.DB_TYPE_BLOB }
        : { type: driver.DB_TYPE_RAW, maxSize }
    }
    const isNational = /^N(?:CHAR|VARCHAR|CLOB)/.test(column.typeName)
    if (
      maxSize > (isNational ? MAX_NVARCHAR_BYTES : MAX_VARCHAR_BYTES) &&
      column.typeName.endsWith('CLOB')
    ) {
      return { type: isNational ? driver.DB_TYPE_NCLOB : driver.DB_TYPE_CLOB }
    }
    return { type: isNational ? driver.DB_TYPE_NVARCHAR : driver.DB_TYPE_VARCHAR, maxSize }
  })
  return { sql, binds, bindDefs }
}

function bind(value: Parameter, type: ValueType): Bound {
  if (value === null || Buffer.isBuffer(value)) return value
  if (typeof value === 'boolean') return value ? '1' : '0'
  return type.startsWith('FLOAT') ? Number(value) : String(value)
}

export function oracleWriteSql(
  statement: WriteStatement,
  placeholderOf: (column: WrittenColumn, indexInRow: number) => string,
): string {
  const { kind, table, keys, values } = statement
  const columns = [...keys, ...values]
  if (kind === 'update' || kind === 'delete') return changeRowSql(statement, placeholderOf)
  if (kind === 'insert') return `INSERT ${intoSql(statement)}(${columns.map(placeholderOf).join()})`
  const selected = columns.map((column, index) => `${placeholderOf(column, index)} ${column.name}`)
  const equal = (name: string): string => `existing.${name} = incoming.${name}`
  return [
    `MERGE INTO ${table} existing USING (SELECT ${selected.join()} FROM dual) incoming`,
    `ON (${listOf(keys, equal, ' AND ')})`,
    ...(values.length === 0 ? [] : [`WHEN MATCHED THEN UPDATE SET ${listOf(values, equal)}`]),
    `WHEN NOT MATCHED THEN INSERT (${listOf(columns)}) VALUES (${listOf(columns, (name) => `incoming.${name}`)})`,
  ].join(' ')
}

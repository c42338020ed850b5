// The SQL of PostgreSQL's writes, and their arrays of parameters.
import type { Parameter, WriteBatch, WriteStatement, WrittenColumn } from '../dialect.ts'
import { applyExpression, changeRowSql, intoSql, isParameterList, listOf } from './common-sql.ts'

const NEEDS_ESCAPE = /["\\]/

/** The parameters are numbered in the order of the rows' values. */
export function postgresWriteSql(statement: WriteStatement, rowCount: number): string {
  const { kind, keys, values } = statement
  if (kind === 'update' || kind === 'delete') {
    return changeRowSql(statement, (column, index) => applyExpression(column, `$${index + 1}`))
  }

  const columns = [...keys, ...values]
  let parameter = 0
  const next = (column: WrittenColumn): string => applyExpression(column, `$${++parameter}`)
  const rows = Array.from({ length: rowCount }, () => `(${columns.map(next).join()})`).join()
  if (kind === 'insert') return `INSERT ${intoSql(statement)}${rows}`
  return upsertSql(statement, `VALUES ${rows}`)
}

/** Writes any number of rows, in no particular order. Each column's parameter is an array. */
export function arrayWriteSql(statement: WriteStatement): string {
  const { kind, table, keys, values } = statement
  const columns = [...keys, ...values]
  // COALESCE gives a parameter without a cast the type of its column.
  const arrays = columns.map(({ name, expression }, at) =>
    expression ? `$${at + 1}::text[]` : `COALESCE($${at + 1}, ARRAY[(NULL::${table}).${name}])`,
  )
  const source = `unnest(${arrays.join()}) AS source(${columns.map((_, at) => `c${at}`).join()})`
  const items = columns.map((column, at) => applyExpression(column, `source.c${at}`))
  const select = `SELECT ${items.join()} FROM ${source}`
  if (kind === 'insert') return `INSERT INTO ${table} (${listOf(columns)}) ${select}`
  if (kind === 'upsert') return upsertSql(statement, select)

  const pairs = columns.map(({ name }, at) => `${name} = ${items[at]}`)
  const where = `target.${pairs.slice(0, keys.length).join(' AND target.')}`
  if (kind === 'update') {
    return `UPDATE ${table} AS target SET ${pairs.slice(keys.length).join()} FROM ${source} WHERE ${where}`
  }
  if (keys.length > 1) return `DELETE FROM ${table} AS target USING ${source} WHERE ${where}`
  return `DELETE FROM ${table} WHERE ${listOf(keys)} = ANY(${keys[0]?.expression ? `ARRAY(${select})` : '$1'})`
}

/** Returns the parameters of `arrayWriteSql`, or null if an array cannot hold one of the values. */
export function columnArraysOf({ statement, rows }: WriteBatch): string[] | null {
  const arrays: string[] = []
  for (const { typeName } of [...statement.keys, ...statement.values]) {
    // An array of arrays would be flattened, and boxes have another delimiter.
    if (typeName.startsWith('_') || typeName === 'box') return null

    let text = ''
    for (const row of rows) {
      const element = elementOf(row[arrays.length] ?? null, typeName)
      if (element === null) return null
      text += text === '' ? element : `,${element}`
    }
    arrays.push(`{${text}}`)
  }
  return arrays
}

function elementOf(value: Parameter, typeName: string): string | null {
  if (typeof value === 'string') {
    return `"${NEEDS_ESCAPE.test(value) ? value.replaceAll(/["\\]/g, '\\$&') : value}"`
  }
  if (typeof value !== 'object' || value === null) return Object.is(value, -0) ? '-0' : `${value}`
  // Other types read a parameter of bytes as their binary format.
  if (Buffer.isBuffer(value)) return typeName === 'bytea' ? `\\\\x${value.toString('hex')}` : null
  return isParameterList(value) ? null : value.toString()
}

function upsertSql({ table, keys, values }: WriteStatement, rows: string): string {
  const changes = listOf(values, (name) => `${name} = EXCLUDED.${name}`)
  const action = values.length === 0 ? 'NOTHING' : `UPDATE SET ${changes}`
  return `INSERT INTO ${table} AS target (${listOf([...keys, ...values])}) ${rows} ON CONFLICT (${listOf(keys)}) DO ${action}`
}

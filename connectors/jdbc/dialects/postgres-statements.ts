// The SQL of PostgreSQL's writes. The parameters are numbered in the order of the rows' values.
import type { WriteStatement, WrittenColumn } from '../dialect.ts'
import { applyExpression, changeRowSql, intoSql, listOf } from './common-sql.ts'

export function postgresWriteSql(statement: WriteStatement, rowCount: number): string {
  const { kind, table, keys, values } = statement
  const isChange = kind === 'update' || kind === 'delete'
  if (isChange && rowCount === 1) {
    return changeRowSql(statement, (column, index) => applyExpression(column, `$${index + 1}`))
  }

  const columns = [...keys, ...values]
  let parameter = 0
  const next = (column: WrittenColumn): string => applyExpression(column, `$${++parameter}`)
  const rows = Array.from({ length: rowCount }, () => `(${columns.map(next).join()})`).join()
  if (isChange) return changeRowsSql(statement, rows)
  if (kind === 'insert') return `INSERT ${intoSql(statement)}${rows}`

  const changes = listOf(values, (name) => `${name} = EXCLUDED.${name}`)
  const action = values.length === 0 ? 'NOTHING' : `UPDATE SET ${changes}`
  return `INSERT INTO ${table} AS target (${listOf(columns)}) VALUES ${rows} ON CONFLICT (${listOf(keys)}) DO ${action}`
}

/** Its one parameter is an array of the keys. */
export function deleteAnySql(table: string, key: WrittenColumn): string {
  const array =
    key.expression === undefined
      ? '$1'
      : `ARRAY(SELECT ${key.expression('item')} FROM unnest($1::text[]) item)`
  return `DELETE FROM ${table} WHERE ${key.name} = ANY(${array})`
}

function changeRowsSql({ kind, table, keys, values }: WriteStatement, rows: string): string {
  // This row matches nothing. It gives a parameter without a cast the type of its column.
  const nulls = [...keys, ...values].map(
    ({ name, expression }) => expression?.('NULL') ?? `(NULL::${table}).${name}`,
  )
  const source = `(VALUES (${nulls.join()}),${rows}) AS source`
  const where = keys.map(({ name }, at) => `target.${name} = source.column${at + 1}`).join(' AND ')
  if (kind === 'delete') return `DELETE FROM ${table} AS target USING ${source} WHERE ${where}`

  const changes = values.map(({ name }, at) => `${name} = source.column${keys.length + at + 1}`)
  return `UPDATE ${table} AS target SET ${changes.join()} FROM ${source} WHERE ${where}`
}

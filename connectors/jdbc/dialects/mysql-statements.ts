// The SQL of MySQL's literals and writes.
import { javaDouble } from '../../../src/base/java-double.ts'
import { DataError } from '../../../connect/api/index.ts'
import type { Parameter, WriteStatement, WrittenColumn } from '../dialect.ts'
import {
  applyExpression,
  changeRowSql,
  intoSql,
  isParameterList,
  listOf,
  stringLiteral,
} from './common-sql.ts'

/** A batch is divided into statements of about this length. */
export const STATEMENT_CHARS = 32_000
/** The meaning of a backslash depends on `sql_mode`, so strings with these are sent in hex. */
const NEEDS_HEX = /[\\\0]/

/** A list is a function's arguments. Throws `DataError` for a number that MySQL cannot store. */
export function mysqlLiteral(value: Parameter): string {
  if (typeof value === 'string') {
    return NEEDS_HEX.test(value)
      ? `_utf8mb4 X'${Buffer.from(value).toString('hex')}'`
      : stringLiteral(value)
  }
  if (typeof value === 'number' && !Number.isFinite(value)) {
    throw new DataError(`MySQL cannot store the number ${value}`)
  }
  if (isParameterList(value)) return value.map(mysqlLiteral).join()
  if (typeof value === 'boolean') return value ? '1' : '0'
  return Buffer.isBuffer(value) ? `X'${value.toString('hex')}'` : String(value)
}

/** MySQL applies the rows of an INSERT in order, each with its constraints and triggers. */
export function* mysqlWriteSql(
  statement: WriteStatement,
  rows: readonly (readonly Parameter[])[],
): Generator<string> {
  const { kind, keys, values } = statement
  if (kind === 'update' || kind === 'delete') {
    for (const row of rows) {
      yield changeRowSql(statement, (column, index) => valueSql(column, row[index] ?? null))
    }
    return
  }

  const changes = listOf(values.length === 0 ? keys : values, (name) => `${name} = VALUES(${name})`)
  const prefix = `INSERT ${intoSql(statement)}`
  const suffix = kind === 'upsert' ? ` ON DUPLICATE KEY UPDATE ${changes}` : ''
  for (const list of tupleListsOf([...keys, ...values], rows)) yield prefix + list + suffix
}

/** MySQL takes a literal's type from its notation, so a float is written as Java writes it. */
export function valueSql(column: WrittenColumn | undefined, value: Parameter): string {
  const isFloat = column?.type === 'FLOAT64' || column?.type === 'FLOAT32'
  const literal =
    isFloat && Number.isFinite(value) ? javaDouble(Number(value)) : mysqlLiteral(value)
  return applyExpression(column, literal)
}

function* tupleListsOf(
  columns: readonly WrittenColumn[],
  rows: readonly (readonly Parameter[])[],
): Generator<string> {
  let list = ''
  for (const row of rows) {
    let tuple = '('
    for (let index = 0; index < row.length; index++) {
      tuple += (index === 0 ? '' : ',') + valueSql(columns[index], row[index] ?? null)
    }
    if (list !== '' && list.length + tuple.length > STATEMENT_CHARS) {
      yield list
      list = ''
    }
    list += list === '' ? `${tuple})` : `,${tuple})`
  }
  yield list
}

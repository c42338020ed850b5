import type { DatabaseSync, SQLInputValue, StatementSync } from 'node:sqlite'
import { Decimal } from '../../../connect/api/index.ts'
import type { Parameter, ValueType, WriteStatement } from '../dialect.ts'
import { changeRowSql, intoSql, listOf } from './common-sql.ts'

/** Inserts are grouped into statements with at most this many parameters. */
const GROUP_PARAMETERS = 300

/** Runs one kind of write on one table. */
export class SqliteWriter {
  readonly #types: readonly ValueType[]
  readonly #groupRows: number
  readonly #single: StatementSync
  readonly #group: StatementSync

  constructor(database: DatabaseSync, statement: WriteStatement) {
    const columns = [...statement.keys, ...statement.values]
    this.#types = columns.map(({ type }) => type)

    // SQLite checks foreign keys at the end of a statement.
    const checksKeys = database.prepare('PRAGMA foreign_keys').get()?.foreign_keys === 1
    const isInsert = statement.kind === 'insert' || statement.kind === 'upsert'
    this.#groupRows =
      isInsert && !checksKeys ? Math.max(1, Math.floor(GROUP_PARAMETERS / columns.length)) : 1
    this.#single = database.prepare(sqliteWriteSql(statement, 1))
    this.#group = database.prepare(sqliteWriteSql(statement, this.#groupRows))
  }

  write(rows: readonly (readonly Parameter[])[]): void {
    for (let start = 0; start < rows.length;) {
      const isGroup = rows.length - start >= this.#groupRows
      const end = start + (isGroup ? this.#groupRows : 1)
      const values: SQLInputValue[] = []
      for (const row of rows.slice(start, end)) {
        let column = 0
        for (const value of row) values.push(bind(value, this.#types[column++]))
      }
      const prepared = isGroup ? this.#group : this.#single
      prepared.run(...values)
      start = end
    }
  }
}

function bind(value: Parameter, type: ValueType | undefined): SQLInputValue {
  if (typeof value === 'number') {
    // The JDBC driver widens a float, and Node binds every number as a real.
    if (type === 'FLOAT32') return Math.fround(value)
    return type === 'FLOAT64' ? value : BigInt(value)
  }
  if (typeof value === 'boolean') return value ? 1n : 0n
  if (typeof value !== 'object') return value
  return value instanceof Decimal ? value.toString() : (value as SQLInputValue)
}

export function sqliteWriteSql(statement: WriteStatement, rowCount: number): string {
  const { kind, keys, values } = statement
  if (kind === 'update' || kind === 'delete')
    return changeRowSql(statement, (_, index) => `?${index + 1}`)
  const verb = kind === 'upsert' ? 'INSERT OR REPLACE' : 'INSERT'
  const row = `(${listOf([...keys, ...values], () => '?')})`
  return `${verb} ${intoSql(statement)}${Array.from({ length: rowCount }, () => row).join()}`
}

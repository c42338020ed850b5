import type { DatabaseSync, SQLInputValue, StatementSync } from 'node:sqlite'
import { Decimal } from '../../../api/data/logical.ts'
import type { Parameter, WriteStatement } from '../dialect.ts'
import { changeRowSql, intoSql, listOf } from './common-sql.ts'

/** Inserts are grouped into statements with at most this many parameters. */
const GROUP_PARAMETERS = 300

/** Runs one kind of write on one table. */
export class SqliteWriter {
  readonly #isFloat: readonly boolean[]
  readonly #groupRows: number
  readonly #single: StatementSync
  readonly #group: StatementSync

  constructor(database: DatabaseSync, statement: WriteStatement) {
    const columns = [...statement.keys, ...statement.values]
    this.#isFloat = columns.map(({ type }) => type.startsWith('FLOAT'))
    const isInsert = statement.kind === 'insert' || statement.kind === 'upsert'
    this.#groupRows = isInsert ? Math.max(1, Math.floor(GROUP_PARAMETERS / columns.length)) : 1
    this.#single = database.prepare(writeSql(statement, 1))
    this.#group = database.prepare(writeSql(statement, this.#groupRows))
  }

  write(rows: readonly (readonly Parameter[])[]): void {
    for (let start = 0; start < rows.length;) {
      const isGroup = rows.length - start >= this.#groupRows
      const end = start + (isGroup ? this.#groupRows : 1)
      const values: SQLInputValue[] = []
      for (const row of rows.slice(start, end)) {
        let column = 0
        for (const value of row) values.push(bind(value, this.#isFloat[column++] === true))
      }
      const prepared = isGroup ? this.#group : this.#single
      prepared.run(...values)
      start = end
    }
  }
}

function bind(value: Parameter, isFloat: boolean): SQLInputValue {
  // Node binds every number as a real.
  if (typeof value === 'number') return isFloat ? value : BigInt(value)
  if (typeof value === 'boolean') return value ? 1n : 0n
  if (typeof value !== 'object') return value
  return value instanceof Decimal ? value.toString() : (value as SQLInputValue)
}

function writeSql(statement: WriteStatement, rowCount: number): string {
  const { kind, keys, values } = statement
  if (kind === 'update' || kind === 'delete')
    return changeRowSql(statement, (_, index) => `?${index + 1}`)
  const verb = kind === 'upsert' ? 'INSERT OR REPLACE' : 'INSERT'
  const row = `(${listOf([...keys, ...values], () => '?')})`
  return `${verb} ${intoSql(statement)}${Array.from({ length: rowCount }, () => row).join()}`
}

// A stub of a sink's database. It has the table that one record needs, and collects the SQL.
import type { PreviewWrite } from '../../../connect/api/index.ts'
import type { ConnectionValues } from '../connection-settings.ts'
import { Database } from '../database.ts'
import type {
  SqlCursor,
  ListedTable,
  Parameter,
  SqlRow,
  Session,
  TableDefinition,
  TableId,
  WriteStatement,
} from '../dialect.ts'
import { isParameterList, stringLiteral } from '../dialects/common-sql.ts'
import { mysqlWriteSql } from '../dialects/mysql-statements.ts'
import { convertSql, oracleWriteSql } from '../dialects/oracle-statements.ts'
import { postgresWriteSql } from '../dialects/postgres-statements.ts'
import { sqliteWriteSql } from '../dialects/sqlite-writer.ts'
import type { JdbcTarget } from '../jdbc-url.ts'
import { RejectedRowError, UnusableTableError } from '../sink/write-errors.ts'
import { timestampOfMs, type Timestamp } from '../sql-calendar.ts'
import { plainNameOf } from '../table-names.ts'
import { UNKNOWN_DATABASE, type OfflineConnection } from './offline-connection.ts'
import { isReservedWord } from './reserved-words.ts'
import { columnProblem, nameProblem, valueProblem, type AssumedColumn } from './server-limits.ts'

export interface AssumedTable {
  /** Whether the table is missing until the sink has run its first statement. */
  readonly isNew: boolean
  /** As in `table.types`. Default: TABLE. */
  readonly type?: string
  /** The keys are first, as in a row. */
  readonly columns: readonly AssumedColumn[]
  /** The one value that a catalog query returns. By default it is the session's schema. */
  readonly lookupResult?: string
}

export class OfflineDatabase extends Database {
  readonly connection: OfflineConnection

  constructor(values: ConnectionValues, connection: OfflineConnection) {
    super(values, {})
    this.connection = connection
  }

  override isOwnCatalog(name: string): boolean {
    if (this.connection.isGuessed || super.isOwnCatalog(UNKNOWN_DATABASE)) return true
    return super.isOwnCatalog(name)
  }

  override async isReserved(name: string): Promise<boolean> {
    return isReservedWord(name, this.target)
  }

  /** The columns are assumed to accept the types of their fields. */
  override async errorOf(): Promise<null> {
    return null
  }
}

export class OfflineSession implements Session {
  readonly schema: string | null
  readonly writes: PreviewWrite[] = []
  readonly table: AssumedTable
  /** The latest statement, with the key of its row as text. */
  written: { readonly statement: WriteStatement; readonly key: string } | null = null
  readonly #target: JdbcTarget
  readonly #isGuessed: boolean
  #exists: boolean
  #tableName = ''

  constructor({ target, connection }: OfflineDatabase, table: AssumedTable) {
    this.schema = defaultSchemaOf(target)
    this.table = table
    this.#target = target
    this.#isGuessed = connection.isGuessed
    this.#exists = !table.isNew
  }

  async listTables(): Promise<readonly ListedTable[]> {
    return []
  }

  async describe({ schema, name }: TableId): Promise<TableDefinition | null> {
    this.#tableName = plainNameOf({ schema: schema === this.schema ? null : schema, name })
    this.#reject(nameProblem(name, this.#target))
    if (!this.#exists) return null

    const columns = this.table.columns.map((column) => {
      this.#reject(columnProblem(column, this.table.isNew, this.#target))
      return { name: column.name, typeName: '', isOptional: true, isAutoIncrement: false }
    })
    return { type: this.table.type ?? 'TABLE', columns }
  }

  async currentTime(): Promise<Timestamp> {
    return timestampOfMs(0)
  }

  async openCursor(): Promise<SqlCursor> {
    const rows: SqlRow[] = [[this.table.lookupResult ?? this.schema]]
    return { columns: [], read: async () => rows.splice(0) }
  }

  async execute(sql: string): Promise<void> {
    this.#exists = true
    if (!this.#isGuessed || !this.table.isNew) this.writes.push({ name: 'sql', text: sql })
  }

  async begin(): Promise<void> {}

  async write(statement: WriteStatement, rows: readonly (readonly Parameter[])[]): Promise<void> {
    const { kind, keys } = statement
    for (const row of rows) {
      this.written = { statement, key: parameterText(row.slice(0, keys.length)) }
      if (this.#isGuessed) {
        const names = this.table.columns.slice(0, row.length).map(({ name }) => name)
        this.writes.push({ name: kind, text: `${this.#tableName} (${names.join(', ')})` })
      } else {
        this.#checkRow(statement, row)
        this.writes.push(...describeWrite(statement, row, this.#target))
      }
    }
  }

  #checkRow({ table, keys, values }: WriteStatement, row: readonly Parameter[]): void {
    if (this.#target.kind === 'mysql' && this.schema === null && !table.includes('.')) {
      this.#reject('MySQL needs the name of a database in connection.url')
    }

    // PostgreSQL accepts any word after a schema, which a new table's name may lack.
    const created =
      this.table.isNew && table.endsWith(`.${this.#tableName}`) ? [this.#tableName] : []
    const names = [table, ...created, ...[...keys, ...values].map(({ name }) => name)]
    const reserved = names.find((name) => isReservedWord(name, this.#target))
    if (reserved !== undefined) {
      this.#reject(`The name ${reserved} is a reserved word. Set quote.identifiers=true.`)
    }

    const { columns, isNew } = this.table
    for (const [index, column] of columns.slice(0, row.length).entries()) {
      const problem = valueProblem(row[index] ?? null, column, isNew, this.#target)
      if (problem !== null) throw new RejectedRowError(problem)
    }
  }

  #reject(problem: string | null): void {
    if (problem !== null && !this.#isGuessed) throw new UnusableTableError(problem)
  }
}

function defaultSchemaOf(target: JdbcTarget): string | null {
  if (target.kind === 'mysql') return target.login.database
  if (target.kind !== 'postgres') return null
  return new Map(target.settings).get('search_path')?.split(',')[0] ?? 'public'
}

function describeWrite(
  statement: WriteStatement,
  row: readonly Parameter[],
  { kind }: JdbcTarget,
): readonly PreviewWrite[] {
  const withParameters = (text: string): readonly PreviewWrite[] => [
    { name: 'sql', text },
    { name: 'parameters', text: row.map(parameterText).join(', ') },
  ]
  switch (kind) {
    case 'mysql':
      return Array.from(mysqlWriteSql(statement, [row]), (text) => ({ name: 'sql', text }))
    case 'postgres':
      return withParameters(postgresWriteSql(statement, 1))
    case 'sqlite':
      return withParameters(sqliteWriteSql(statement, 1))
    case 'oracle':
      return withParameters(
        oracleWriteSql(statement, ({ type }, index) => convertSql(`:${index + 1}`, type)),
      )
  }
}

function parameterText(value: Parameter): string {
  if (isParameterList(value)) return `[${value.map(parameterText).join(', ')}]`
  if (Buffer.isBuffer(value)) return `X'${value.toString('hex')}'`
  return typeof value === 'string' ? stringLiteral(value) : String(value)
}

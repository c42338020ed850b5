import type { Connection as CoreConnection } from 'mysql2'
import type { Connection, FieldPacket } from 'mysql2/promise'
import { javaDouble } from '../../../src/base/java-double.ts'
import { DataError } from '../../../connect/api/index.ts'
import type {
  Cell,
  SqlCursor,
  ListedTable,
  Parameter,
  ResultColumn,
  SqlRow,
  Session,
  TableDefinition,
  TableId,
  WriteStatement,
  WrittenColumn,
} from '../dialect.ts'
import type { MysqlTarget } from '../jdbc-url.ts'
import type { SqlCalendar, Timestamp } from '../sql-calendar.ts'
import {
  applyExpression,
  changeRowSql,
  intoSql,
  isParameterList,
  listOf,
  stringLiteral,
} from './common-sql.ts'
import { describeMysqlField } from './mysql-types.ts'

/** A batch is divided into statements of about this length. */
const STATEMENT_CHARS = 32_000
/** The meaning of a backslash depends on `sql_mode`, so strings with these are sent in hex. */
const NEEDS_HEX = /[\\\0]/
const SYSTEM_DATABASES = "('information_schema', 'mysql', 'performance_schema', 'sys')"
const TABLE_TYPE = "IF(table_type = 'VIEW', 'VIEW', 'TABLE')"

export class MysqlSession implements Session {
  readonly schema: string | null
  readonly #connection: Connection
  readonly #target: MysqlTarget
  readonly #calendar: SqlCalendar
  #maxPacketBytes = 0

  private constructor(connection: Connection, target: MysqlTarget, calendar: SqlCalendar) {
    this.schema = target.login.database
    this.#connection = connection
    this.#target = target
    this.#calendar = calendar
  }

  static async open(
    connection: Connection,
    target: MysqlTarget,
    calendar: SqlCalendar,
  ): Promise<Session> {
    const session = new MysqlSession(connection, target, calendar)
    const [row] = await session.#select('SELECT @@max_allowed_packet')
    session.#maxPacketBytes = Number(row?.[0])
    return session
  }

  async listTables(): Promise<readonly ListedTable[]> {
    const isScoped = this.#target.listsOnlyCurrentDatabase && this.schema !== null
    const rows = await this.#select(
      `SELECT table_schema, table_name, ${TABLE_TYPE} FROM information_schema.tables
      WHERE table_type <> 'SEQUENCE' AND table_schema ${isScoped ? '= DATABASE()' : `NOT IN ${SYSTEM_DATABASES}`}
      ORDER BY 1, 2`,
    )
    return rows.map(([schema = '', name = '', type = '']) => ({ schema, name, type }))
  }

  async describe({ schema, name }: TableId): Promise<TableDefinition | null> {
    const where = `WHERE table_schema = ${mysqlLiteral(schema)} AND table_name = ${mysqlLiteral(name)}`
    const [table] = await this.#select(
      `SELECT ${TABLE_TYPE}, EXISTS (SELECT 1 FROM information_schema.table_constraints ${where}
        AND constraint_type = 'FOREIGN KEY') FROM information_schema.tables ${where}`,
    )
    if (table === undefined) return null
    const rows = await this.#select(
      `SELECT column_name, data_type, is_nullable, extra FROM information_schema.columns ${where}
      ORDER BY ordinal_position`,
    )
    const columns = rows.map(([column = '', typeName = '', isNullable, extra = '']) => ({
      name: column,
      typeName,
      isOptional: isNullable === 'YES',
      isAutoIncrement: extra.includes('auto_increment'),
    }))
    return { type: table[0] ?? '', columns, hasForeignKey: table[1] === '1' }
  }

  /** Returns whole seconds, so that no row is skipped in a column without fractions. */
  async currentTime(): Promise<Timestamp> {
    const [row] = await this.#select('SELECT CURRENT_TIMESTAMP')
    return this.#calendar.parse(row?.[0] ?? '')
  }

  async openCursor(sql: string, batchRows: number): Promise<SqlCursor> {
    const { connection } = this.#connection as unknown as { connection: CoreConnection }
    const cursor = new StreamedResult(connection, sql, batchRows, this.#target)
    await cursor.fill()
    return cursor
  }

  async execute(sql: string): Promise<void> {
    // The server would close the connection instead of reporting the error.
    const isLong = sql.length * 3 >= this.#maxPacketBytes
    if (isLong && Buffer.byteLength(sql) + 16 >= this.#maxPacketBytes) {
      throw new DataError(
        `The row is larger than max_allowed_packet (${this.#maxPacketBytes} bytes)`,
      )
    }
    await this.#connection.query(sql)
  }

  async begin(): Promise<void> {
    await this.execute('BEGIN')
  }

  async write(statement: WriteStatement, rows: readonly (readonly Parameter[])[]): Promise<void> {
    let running: Promise<void> | undefined
    try {
      // The server runs one statement while the next one is built.
      for (const sql of mysqlWriteSql(statement, rows)) {
        await running
        running = this.execute(sql)
      }
    } finally {
      await running
    }
  }

  async #select(sql: string): Promise<readonly (readonly string[])[]> {
    const [rows] = await this.#connection.query({ sql, rowsAsArray: true, typeCast: false })
    return (rows as unknown as (Buffer | null)[][]).map((row) =>
      row.map((cell) => cell?.toString() ?? ''),
    )
  }
}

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

/**
 * MySQL applies the rows of an INSERT in order, each with its constraints and triggers. A DELETE of
 * several rows would visit them in the order of an index.
 */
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
function valueSql(column: WrittenColumn | undefined, value: Parameter): string {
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

/** Pauses the connection whenever it holds a full batch. */
class StreamedResult implements SqlCursor {
  columns: readonly ResultColumn[] = []
  readonly #connection: CoreConnection
  readonly #batchRows: number
  #isBinary: readonly boolean[] = []
  #rows: SqlRow[] = []
  #hasEnded = false
  #failure: Error | null = null
  #wake: () => void = () => undefined

  constructor(connection: CoreConnection, sql: string, batchRows: number, target: MysqlTarget) {
    this.#connection = connection
    this.#batchRows = batchRows
    const end = (error: Error | null = null): void => {
      connection.off('error', end)
      this.#failure ??= error
      this.#hasEnded = true
      this.#wake()
    }
    // A streamed query is not notified that its connection was lost.
    connection.on('error', end)
    const query = connection.query({ sql, rowsAsArray: true, typeCast: false })
    query.on('fields', (fields: FieldPacket[] | undefined) => {
      const described = (fields ?? []).map((field) => describeMysqlField(field, target))
      this.columns = described
      this.#isBinary = described.map(({ isBinary }) => isBinary)
    })
    query.on('result', (row: unknown) => this.#add(row))
    query.on('error', end)
    query.on('end', () => end())
  }

  /** Waits for a full batch or the end of the result. */
  async fill(): Promise<void> {
    if (!this.#hasEnded && this.#rows.length < this.#batchRows) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve
        this.#connection.resume()
      })
    }
    if (this.#failure !== null) throw this.#failure
  }

  async read(): Promise<readonly SqlRow[]> {
    await this.fill()
    const rows = this.#rows
    this.#rows = []
    return rows
  }

  #add(row: unknown): void {
    if (!Array.isArray(row)) return
    const decode = (cell: Buffer | null, index: number): Cell =>
      cell === null || this.#isBinary[index] === true ? cell : cell.toString()
    if (this.#rows.push((row as (Buffer | null)[]).map(decode)) < this.#batchRows) return
    this.#connection.pause()
    this.#wake()
  }
}

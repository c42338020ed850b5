import type { Connection as CoreConnection } from 'mysql2'
import type { Connection, FieldPacket, ResultSetHeader } from 'mysql2/promise'
import { DataError } from '../../../connect/api/index.ts'
import type {
  Cell,
  Dialect,
  SqlCursor,
  ListedTable,
  Parameter,
  ResultColumn,
  SqlRow,
  Session,
  TableDefinition,
  TableId,
  WriteStatement,
} from '../dialect.ts'
import type { MysqlTarget } from '../jdbc-url.ts'
import type { SqlCalendar, Timestamp } from '../sql-calendar.ts'
import { MIN_MERGED_ROWS } from './merged-rows.ts'
import {
  allowsAnyOrderSql,
  HAS_INDEX_HINT,
  mergeChanges,
  ORDERED_ROWS,
  type MergedChange,
} from './mysql-merging.ts'
import { mysqlLiteral, mysqlWriteSql } from './mysql-statements.ts'
import { describeMysqlField } from './mysql-types.ts'

/** SERVER_STATUS_IN_TRANS. */
const IN_TRANSACTION = 1
const SYSTEM_DATABASES = "('information_schema', 'mysql', 'performance_schema', 'sys')"
const TABLE_TYPE = "IF(table_type = 'VIEW', 'VIEW', 'TABLE')"

export class MysqlSession implements Session {
  readonly schema: string | null
  readonly #connection: Connection
  readonly #target: MysqlTarget
  readonly #calendar: SqlCalendar
  readonly #dialect: Dialect
  /** The results of catalog queries. They last for one transaction, because a table can change. */
  readonly #inspected = new Map<string, readonly (readonly string[])[]>()
  #maxPacketBytes = 0
  #hasIndexHint = false

  private constructor(
    connection: Connection,
    dialect: Dialect,
    target: MysqlTarget,
    calendar: SqlCalendar,
  ) {
    this.schema = target.login.database
    this.#connection = connection
    this.#dialect = dialect
    this.#target = target
    this.#calendar = calendar
  }

  static async open(
    connection: Connection,
    dialect: Dialect,
    target: MysqlTarget,
    calendar: SqlCalendar,
  ): Promise<Session> {
    const session = new MysqlSession(connection, dialect, target, calendar)
    const [row] = await session.#select(`SELECT @@max_allowed_packet, ${HAS_INDEX_HINT}`)
    session.#hasIndexHint = row?.[1] === '1'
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
    await this.#execute(sql)
  }

  async begin(): Promise<void> {
    this.#inspected.clear()
    await this.execute('BEGIN')
  }

  async write(statement: WriteStatement, rows: readonly (readonly Parameter[])[]): Promise<void> {
    const isChange = statement.kind === 'update' || statement.kind === 'delete'
    if (!isChange || !this.#hasIndexHint || rows.length < MIN_MERGED_ROWS) {
      return await this.#send(statement, rows)
    }

    const { kind, table } = statement
    const columns = await this.#inspect(`SHOW COLUMNS FROM ${table}`)
    // For fewer rows, ORDER BY takes less time than this query.
    const isLong = kind === 'delete' && rows.length > ORDERED_ROWS
    const allowsAnyOrder = isLong && (await this.#inspect(allowsAnyOrderSql(table)))[0]?.[0] === '1'
    const changes = mergeChanges(statement, rows, columns, !allowsAnyOrder)
    await runInOrder(changes, (change) => this.#sendMerged(statement, change))
  }

  async #send(statement: WriteStatement, rows: readonly (readonly Parameter[])[]): Promise<void> {
    await runInOrder(mysqlWriteSql(statement, rows), (sql) => this.execute(sql))
  }

  /** If the merged statement fails, one statement for each row finds the first error, if any. */
  async #sendMerged(statement: WriteStatement, { sql, rows }: MergedChange): Promise<void> {
    if (sql === null) return await this.#send(statement, rows)
    try {
      // A DELETE stops silently at a row that one of its cascades has removed, so it is repeated.
      for (let left = rows.length; left > 0;) {
        const { affectedRows } = await this.#execute(sql)
        left = statement.kind === 'delete' && affectedRows > 0 ? left - affectedRows : 0
      }
    } catch (error) {
      if (this.#dialect.classify(error) === 'transient') throw error
      // Most errors roll back only their statement, but some end the transaction.
      const { serverStatus } = await this.#execute('DO 0')
      if ((serverStatus & IN_TRANSACTION) === 0) throw error
      await this.#send(statement, rows)
    }
  }

  /** If the table or a privilege is missing, this returns no rows, and the write reports it. */
  async #inspect(sql: string): Promise<readonly (readonly string[])[]> {
    let rows = this.#inspected.get(sql)
    rows ??= await this.#select(sql).catch((error: unknown) => {
      if (this.#dialect.classify(error) === 'transient') throw error
      return []
    })
    this.#inspected.set(sql, rows)
    return rows
  }

  async #execute(sql: string): Promise<ResultSetHeader> {
    // The server would close the connection instead of reporting the error.
    const isLong = sql.length * 3 >= this.#maxPacketBytes
    if (isLong && Buffer.byteLength(sql) + 16 >= this.#maxPacketBytes) {
      throw new DataError(
        `The row is larger than max_allowed_packet (${this.#maxPacketBytes} bytes)`,
      )
    }
    return (await this.#connection.query<ResultSetHeader>(sql))[0]
  }

  async #select(sql: string): Promise<readonly (readonly string[])[]> {
    const [rows] = await this.#connection.query({ sql, rowsAsArray: true, typeCast: false })
    return (rows as unknown as (Buffer | null)[][]).map((row) =>
      row.map((cell) => cell?.toString() ?? ''),
    )
  }
}

/** The server runs one statement while the next one is built. */
async function runInOrder<T>(items: Iterable<T>, run: (item: T) => Promise<void>): Promise<void> {
  let running: Promise<void> | undefined
  try {
    for (const item of items) {
      await running
      running = run(item)
    }
  } finally {
    await running
  }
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

import type { DatabaseSync, SQLInputValue, StatementColumnMetadata } from 'node:sqlite'
import { DataError, Decimal } from '../../../connect/api/index.ts'
import { isError } from '../../../src/base/errors.ts'
import { monotonicMs, nextTurn, sleep, wallClockMs } from '../../../src/real/system-timers.ts'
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
  ValueType,
  WriteStatement,
} from '../dialect.ts'
import { timestampOfMs, type Timestamp } from '../sql-calendar.ts'
import { doubleQuote } from './common-sql.ts'
import { SqliteWriter } from './sqlite-writer.ts'

const SQLITE_BUSY = 5
const BUSY_RETRY_MS = 10
/** The JDBC driver reports most integer types as unsigned, so they map to a wider type. */
const DECLARED_TYPES = new Map<string, ValueType>(
  Object.entries({
    BOOLEAN: ['BOOLEAN'],
    INT16: ['TINYINT'],
    INT32: ['INTEGER', 'SMALLINT', 'INT2'],
    INT64: ['INT', 'MEDIUMINT', 'BIGINT', 'INT8', 'UNSIGNED BIG INT'],
    FLOAT64: ['REAL', 'FLOAT', 'DOUBLE', 'DOUBLE PRECISION'],
    STRING: ['TEXT', 'CLOB', 'CHAR', 'CHARACTER', 'NCHAR', 'VARCHAR', 'NVARCHAR'],
    BYTES: ['BLOB', 'BINARY'],
    DATE: ['DATE'],
    TIMESTAMP: ['DATETIME', 'TIMESTAMP'],
  }).flatMap(([type, names]) => names.map((name) => [name, type as ValueType] as const)),
)
const DIFFERENCES = new Map([
  [
    'REAL',
    "is FLOAT64 here, but Confluent's JDBC source reads REAL as FLOAT32; declare it as DOUBLE",
  ],
  [
    'DATETIME',
    "is a Timestamp here, but Confluent's JDBC source reads DATETIME as a Date; declare it as TIMESTAMP",
  ],
])
/** The types are ordered from narrow to wide. A column has the first that holds all of its values. */
const STORED_TYPES = ['INT32', 'INT64', 'FLOAT64', 'STRING', 'BYTES'] as const

export class SqliteSession implements Session {
  readonly schema = null
  readonly #database: DatabaseSync
  readonly #busyTimeoutMs: number
  readonly #writers = new WeakMap<WriteStatement, SqliteWriter>()
  /** An index into STORED_TYPES for each column, so that a column's type never narrows again. */
  readonly #widths = new Map<string, number>()

  constructor(database: DatabaseSync, busyTimeoutMs: number) {
    this.#database = database
    this.#busyTimeoutMs = busyTimeoutMs
  }

  async listTables(): Promise<readonly ListedTable[]> {
    const rows = await this.#select(
      `SELECT name, upper(type) FROM sqlite_schema
      WHERE type IN ('table', 'view') AND substr(name, 1, 7) <> 'sqlite_' ORDER BY name`,
    )
    return rows.map(([name, type]) => ({ schema: null, name: String(name), type: String(type) }))
  }

  async describe({ schema, name }: TableId): Promise<TableDefinition | null> {
    if (schema !== null && schema !== 'main') {
      throw new DataError(
        `SQLite has no schema ${schema}. Quote a name with dots, as in table.name.format="\${topic}".`,
      )
    }
    const rows = await this.#select(
      `SELECT upper(t.type), c.name, c.type, c."notnull", c.pk
      FROM sqlite_schema t, pragma_table_xinfo(t.name) c
      WHERE t.name = ? COLLATE NOCASE AND t.type IN ('table', 'view') ORDER BY c.cid`,
      name,
    )
    const hasOneKey = rows.filter((row) => row[4] !== 0n).length === 1
    const columns = rows.map(([, column, type, isRequired, key]) => ({
      name: String(column),
      typeName: String(type),
      isOptional: isRequired === 0n && key === 0n,
      isAutoIncrement: hasOneKey && key === 1n && String(type).toUpperCase() === 'INTEGER',
    }))
    return rows.length === 0 ? null : { type: String(rows[0]?.[0]), columns }
  }

  /** Returns whole seconds, so that no row is skipped in a column that defaults to CURRENT_TIMESTAMP. */
  currentTime(): Promise<Timestamp> {
    return Promise.resolve(timestampOfMs(Math.floor(wallClockMs() / 1000) * 1000))
  }

  /** Copies the result to a temporary table, because an open statement would block all writers. */
  async openCursor(sql: string, batchRows: number): Promise<SqlCursor> {
    const fields = await this.#whenUnlocked(() => this.#database.prepare(sql).columns())
    const names = fields.map((_, index) => `c${index}`)
    await this.execute(`CREATE TEMP TABLE "polled rows" (${names.join()})`)
    await this.#whenUnlocked(() => this.#database.prepare(`INSERT INTO "polled rows" ${sql}`).run())
    const [widths = []] = await this.#select(
      `SELECT ${names.map(widthSql).join()} FROM "polled rows"`,
    )
    const columns: ResultColumn[] = []
    for (const [index, field] of fields.entries()) {
      columns.push(await this.#describeField(field, Number(widths[index] ?? -1)))
    }
    let position = 0
    const read = async (): Promise<readonly SqlRow[]> => {
      // Lets the rest of the process run between batches.
      await nextTurn()
      const rows = await this.#select(
        `SELECT * FROM "polled rows" WHERE rowid > ? LIMIT ?`,
        position,
        batchRows,
      )
      position += rows.length
      if (rows.length === 0) await this.execute('DROP TABLE temp."polled rows"')
      return rows
    }
    return { columns, read }
  }

  async execute(sql: string): Promise<void> {
    await this.#whenUnlocked(() => this.#database.exec(sql))
  }

  async begin(): Promise<void> {
    await this.execute('BEGIN IMMEDIATE')
  }

  write(statement: WriteStatement, rows: readonly (readonly Parameter[])[]): Promise<void> {
    const writer = this.#writers.get(statement) ?? new SqliteWriter(this.#database, statement)
    this.#writers.set(statement, writer)
    writer.write(rows)
    return Promise.resolve()
  }

  async #describeField(field: StatementColumnMetadata, foundWidth: number): Promise<ResultColumn> {
    const { name, table, column } = field
    const [constraint] = await this.#select(
      'SELECT "notnull" FROM pragma_table_xinfo(?) WHERE name = ?',
      table,
      column,
    )
    const base = { name, isOptional: constraint?.[0] !== 1n }
    const [, typeName = '', precision, scale = 0] =
      /^([^(]*?)\s*(?:\(\s*(\d+)\s*(?:,\s*(\d+)\s*)?\))?$/.exec(field.type?.toUpperCase() ?? '') ??
      []
    if ((typeName === 'NUMERIC' || typeName === 'DECIMAL') && precision !== undefined) {
      const digits = Number(scale)
      // SQLite stores these as binary floating-point numbers.
      const normalize = (cell: Cell): Cell =>
        typeof cell === 'number' ? roundReal(cell, digits) : cell
      return { ...base, type: typeName, precision: Number(precision), scale: digits, normalize }
    }
    const key = `${table === null ? '' : doubleQuote(table)}.${name}`
    const width = Math.max(foundWidth, this.#widths.get(key) ?? -1)
    this.#widths.set(key, width)
    const declared = DECLARED_TYPES.get(typeName)
    const isTooNarrow = (declared === 'INT32' || declared === 'INT16') && width > 0
    const type =
      declared === undefined || isTooNarrow ? (STORED_TYPES[width] ?? 'STRING') : declared
    return { ...base, type, difference: DIFFERENCES.get(typeName) }
  }

  async #select(sql: string, ...parameters: SQLInputValue[]): Promise<readonly SqlRow[]> {
    const rows = await this.#whenUnlocked(() => {
      const statement = this.#database.prepare(sql)
      statement.setReadBigInts(true)
      statement.setReturnArrays(true)
      return statement.all(...parameters) as unknown as (Cell | Uint8Array)[][]
    })
    return rows.map((row) =>
      row.map((cell) =>
        typeof cell === 'object' && cell !== null
          ? Buffer.from(cell.buffer, cell.byteOffset, cell.length)
          : cell,
      ),
    )
  }

  /** SQLite's own timeout would block the thread, on which the lock's owner may be running. */
  async #whenUnlocked<T>(action: () => T): Promise<T> {
    const deadlineMs = monotonicMs() + this.#busyTimeoutMs
    for (;;) {
      try {
        return action()
      } catch (error) {
        if (!isBusy(error) || monotonicMs() >= deadlineMs) throw error
      }
      await sleep(BUSY_RETRY_MS)
    }
  }
}

/** The primary result code, or 0 for an error that is not SQLite's. */
export function resultCodeOf(error: unknown): number {
  return isError(error) && 'errcode' in error ? Number(error.errcode) & 0xff : 0
}

export function isBusy(error: unknown): boolean {
  return resultCodeOf(error) === SQLITE_BUSY
}

/** Rounds the shortest decimal form, because `toFixed` alone shows the binary error at large scales. */
function roundReal(value: number, scale: number): string {
  const text = String(value)
  return Decimal.parse(text).scale <= scale ? text : value.toFixed(Math.min(scale, 100))
}

/** The index in STORED_TYPES of a column's widest value. */
function widthSql(column: string): string {
  return `max(CASE typeof(${column}) WHEN 'integer' THEN ${column} NOT BETWEEN -2147483648 AND 2147483647
    WHEN 'real' THEN 2 WHEN 'text' THEN 3 WHEN 'blob' THEN 4 END)`
}

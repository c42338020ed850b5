import type * as Sqlite from 'node:sqlite'
import { ConnectError, DataError } from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import {
  Dialect,
  type Cell,
  type ErrorKind,
  type NewColumn,
  type Parameter,
  type Session,
  type ValueType,
} from '../dialect.ts'
import type { SqliteTarget } from '../jdbc-url.ts'
import {
  dateTextOf,
  epochMicrosOf,
  timestampOfMs,
  type SqlCalendar,
  type TemporalType,
  type Timestamp,
} from '../sql-calendar.ts'
import { doubleQuote, stringLiteral } from './common-sql.ts'
import { isBusy, resultCodeOf, SqliteSession } from './sqlite-session.ts'

/** SQLITE_TOOBIG, SQLITE_CONSTRAINT and SQLITE_MISMATCH. */
const DATA_CODES = new Set([18, 19, 20])
const EPOCH_JULIAN_DAY = 2_440_587.5
/** A column may hold its timestamps as text or as numbers. This SQL function makes them comparable. */
const MICROS_FUNCTION = 'connect_epoch_micros'
const COLUMN_TYPES: Readonly<Partial<Record<ValueType, string>>> = {
  INT8: 'INTEGER',
  INT16: 'INTEGER',
  INT32: 'INTEGER',
  INT64: 'INTEGER',
  BOOLEAN: 'INTEGER',
  FLOAT32: 'REAL',
  FLOAT64: 'REAL',
  STRING: 'TEXT',
  BYTES: 'BLOB',
}

export class SqliteDialect extends Dialect<SqliteTarget> {
  readonly schemaSetting = null
  readonly hasArrays = false
  readonly hasTemporalTypes = false
  readonly quote = doubleQuote

  async connect(closed: AbortSignal): Promise<Session> {
    const { path, pragmas, busyTimeoutMs } = this.target
    try {
      const database = new (loadSqlite().DatabaseSync)(path, { enableForeignKeyConstraints: false })
      closed.addEventListener('abort', () => database.close())
      database.function(
        MICROS_FUNCTION,
        { deterministic: true, useBigIntArguments: true },
        (cell) =>
          cell === null ? null : epochMicrosOf(this.readTimestamp(cell as Cell, this.calendar)),
      )
      const session = new SqliteSession(database, busyTimeoutMs)
      for (const pragma of pragmas) await session.execute(pragma)
      return session
    } catch (error) {
      throw new ConnectError(`Cannot open the SQLite database ${path}: ${messageOf(error)}`)
    }
  }

  classify(error: unknown): ErrorKind {
    if (isBusy(error)) return 'transient'
    return DATA_CODES.has(resultCodeOf(error)) ? 'data' : 'other'
  }

  isolationSql(): null {
    return null
  }

  /** As in SQLite's JDBC driver, an integer counts from the epoch and a real is a Julian day. */
  override readTimestamp(cell: Cell, calendar: SqlCalendar): Timestamp {
    if (typeof cell === 'string') return calendar.parse(cell)
    const isReal = typeof cell === 'number'
    const unitMs = isReal ? 86_400_000 : this.target.dateUnitMs
    const epochMs = Math.round((isReal ? cell - EPOCH_JULIAN_DAY : Number(cell)) * unitMs)
    if (typeof cell !== 'object' && Number.isSafeInteger(epochMs)) return timestampOfMs(epochMs)
    throw new DataError('A date must be stored as text or as a number')
  }

  writeTimestamp(value: Timestamp, _type: TemporalType, calendar: SqlCalendar): Cell {
    const { writesDatesAsText, dateUnitMs } = this.target
    if (!writesDatesAsText) return BigInt(Math.floor(value.epochMs / dateUnitMs))
    const local = calendar.localTimeOf(value)
    return `${dateTextOf(local)} ${local.time.replace(/(?:000){1,2}$/, '')}`
  }

  override timestampOperand(sql: string): string {
    return `${MICROS_FUNCTION}(${sql})`
  }

  override timestampLiteral(value: Timestamp): string {
    return String(epochMicrosOf(value))
  }

  columnType({ type }: NewColumn): string {
    return COLUMN_TYPES[type] ?? 'NUMERIC'
  }

  defaultLiteral(value: Parameter): string {
    if (Buffer.isBuffer(value)) return `x'${value.toString('hex')}'`
    if (typeof value === 'boolean') return value ? '1' : '0'
    return typeof value === 'string' ? stringLiteral(value) : String(value)
  }

  override addColumnsSql(table: string, definitions: readonly string[]): readonly string[] {
    return definitions.map((definition) => `ALTER TABLE ${table} ADD ${definition}`)
  }
}

/** Some versions of Node print an ExperimentalWarning when the module is first loaded. */
export function loadSqlite(): typeof Sqlite {
  const emitWarning: unknown = Reflect.get(process, 'emitWarning')
  process.emitWarning = () => undefined
  try {
    return process.getBuiltinModule('node:sqlite')
  } finally {
    Reflect.set(process, 'emitWarning', emitWarning)
  }
}

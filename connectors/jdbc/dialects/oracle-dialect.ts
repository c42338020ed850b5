import type Driver from 'oracledb'
import { ConnectError, DataError } from '../../../connect/api/errors.ts'
import { isError, messageOf } from '../../../src/base/errors.ts'
import { isSocketFailure } from '../../common/driver-errors.ts'
import { loadDriver } from '../../common/drivers.ts'
import type {
  Cell,
  Dialect,
  ErrorKind,
  NewColumn,
  Parameter,
  Session,
  ValueType,
} from '../dialect.ts'
import type { OracleTarget } from '../jdbc-url.ts'
import { dateTextOf, type SqlCalendar, type TemporalType, type Timestamp } from '../sql-calendar.ts'
import { stringLiteral } from './common-sql.ts'
import { OracleSession, untilAborted } from './oracle-session.ts'
import { convertSql } from './oracle-statements.ts'

/** Lost and refused connections, startup and shutdown, busy resources and deadlocks. */
const TRANSIENT_CODES =
  /^(?:NJS-(?:003|50[013]|51[018]|521)|ORA-(?:000(?:18|20|28|54|60)|010(?:12|33|34|89|92)|0311[34]|03135|08177|125(?:14|16|20|28|37|41)))/
/** Constraint violations, values that are invalid or too large, and errors from triggers. */
const DATA_CODES =
  /^ORA-(?:00001|00932|014(?:00|02|07|26|38|61|65)|01722|018\d\d|0229[012]|12899|14400|20\d{3})/
const COLUMN_TYPES: Readonly<Record<Exclude<ValueType, 'DECIMAL' | 'TIMESTAMP'>, string>> = {
  INT8: 'NUMBER(3,0)',
  INT16: 'NUMBER(5,0)',
  INT32: 'NUMBER(10,0)',
  INT64: 'NUMBER(19,0)',
  FLOAT32: 'BINARY_FLOAT',
  FLOAT64: 'BINARY_DOUBLE',
  BOOLEAN: 'NUMBER(1,0)',
  STRING: 'VARCHAR2(4000)',
  BYTES: 'BLOB',
  DATE: 'DATE',
  TIME: 'DATE',
}

export class OracleDialect implements Dialect {
  readonly schemaSetting = 'schema.pattern'
  readonly hasArrays = false
  readonly hasTemporalTypes = true
  readonly #target: OracleTarget
  readonly #calendar: SqlCalendar

  constructor(target: OracleTarget, calendar: SqlCalendar) {
    this.#target = target
    this.#calendar = calendar
  }

  async connect(closed: AbortSignal): Promise<Session> {
    const { default: driver } = await loadDriver<{ default: typeof Driver }>('Oracle', 'oracledb')
    const { user, password, connectString, configDir } = this.#target
    const connecting = driver.getConnection({ user, password, connectString, configDir })
    // The driver cannot drop a connection. It interrupts the pending call and logs off.
    const close = (): void =>
      void connecting
        .then((connection) =>
          connection.break().finally(() => void connection.close().catch(() => undefined)),
        )
        .catch(() => undefined)
    if (closed.aborted) close()
    else closed.addEventListener('abort', close)
    try {
      const connection = await untilAborted(connecting, closed)
      return await OracleSession.open({ driver, connection, closed, calendar: this.#calendar })
    } catch (error) {
      const message = `Cannot connect to Oracle at ${connectString} as user "${user}": ${messageOf(error)}`
      throw new ConnectError(message, { cause: error })
    }
  }

  classify(error: unknown): ErrorKind {
    if (!isError(error)) return 'other'
    if (TRANSIENT_CODES.test(error.message) || isSocketFailure(error)) return 'transient'
    return DATA_CODES.test(error.message) ? 'data' : this.classify(error.cause)
  }

  quote(name: string): string {
    if (name.includes('"'))
      throw new DataError(`Oracle does not allow the double quote in the name ${name}`)
    return `"${name}"`
  }

  storedName(name: string, isQuoted: boolean): string {
    return isQuoted ? name : name.toUpperCase()
  }

  isolationSql(level: string): string | null {
    const isSupported = level === 'READ COMMITTED' || level === 'SERIALIZABLE'
    return isSupported ? `ALTER SESSION SET ISOLATION_LEVEL = ${level}` : null
  }

  readTimestamp(cell: Cell, calendar: SqlCalendar): Timestamp {
    return calendar.parse(String(cell).trimStart())
  }

  /** Oracle has no TIME type, so a time is a DATE on 1 January 1970. */
  writeTimestamp(value: Timestamp, type: TemporalType, calendar: SqlCalendar): string {
    const local = calendar.localTimeOf(value)
    if (type === 'DATE') return `${dateTextOf(local)} 00:00:00`
    return type === 'TIME'
      ? `1970-01-01 ${local.time.slice(0, 8)}`
      : `${dateTextOf(local)} ${local.time}`
  }

  timestampOperand(sql: string): string {
    return sql
  }

  timestampLiteral(value: Timestamp): string {
    return `TIMESTAMP '${this.writeTimestamp(value, 'TIMESTAMP', this.#calendar)}'`
  }

  columnType({ type, scale, fractionDigits }: NewColumn): string {
    if (type === 'DECIMAL') return `NUMBER(*,${scale})`
    if (type === 'TIMESTAMP') return fractionDigits === 9 ? 'TIMESTAMP(9)' : 'TIMESTAMP'
    return COLUMN_TYPES[type]
  }

  defaultLiteral(value: Parameter, type: ValueType): string {
    if (Buffer.isBuffer(value)) return `HEXTORAW('${value.toString('hex')}')`
    if (typeof value === 'boolean') return value ? '1' : '0'
    return typeof value === 'string' ? convertSql(stringLiteral(value), type) : String(value)
  }

  addColumnsSql(table: string, definitions: readonly string[]): readonly string[] {
    return [`ALTER TABLE ${table} ADD (${definitions.join(', ')})`]
  }
}

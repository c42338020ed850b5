import type { Socket } from 'node:net'
import { isError } from '../../../src/base/errors.ts'
import { hasDriverCode, isUnknownHost } from '../../common/driver-errors.ts'
import { connectMysql, isMysqlUnavailable, quoteMysqlName } from '../../databases/mysql.ts'
import {
  Dialect,
  type ErrorKind,
  type NewColumn,
  type Parameter,
  type Session,
  type ValueType,
} from '../dialect.ts'
import type { MysqlTarget } from '../jdbc-url.ts'
import { dateTextOf, type SqlCalendar, type TemporalType, type Timestamp } from '../sql-calendar.ts'
import { MysqlSession } from './mysql-session.ts'
import { mysqlLiteral } from './mysql-statements.ts'
import { addressOf, createSocket } from './server-connection.ts'

const CONFLICT_CODES = ['ER_LOCK_DEADLOCK', 'ER_LOCK_WAIT_TIMEOUT', 'ER_QUERY_INTERRUPTED']
/** After a failover, only a new connection reaches the new primary. */
const READ_ONLY_CODES = ['ER_OPTION_PREVENTS_STATEMENT', 'ER_READ_ONLY_MODE']
/** Data exceptions, constraint violations, view checks and errors from triggers. */
const DATA_STATES = /^(?:22|23|44|45)/
/** Rejected values whose SQLSTATE is a generic one. */
const DATA_CODES = [
  'WARN_DATA_TRUNCATED',
  'ER_TRUNCATED_WRONG_VALUE_FOR_FIELD',
  'ER_NO_DEFAULT_FOR_FIELD',
  'ER_CHECK_CONSTRAINT_VIOLATED',
  'ER_INVALID_CHARACTER_STRING',
  'ER_NO_PARTITION_FOR_GIVEN_VALUE',
]
/**
 * The write timeout lets a result wait while Kafka is unavailable or the task is paused. Without
 * autocommit, every poll would read the snapshot of the first one.
 */
const SESSION_SETUP = 'SET SESSION net_write_timeout = 3600, autocommit = 1'
/** The drivers set STRICT_TRANS_TABLES, which in MyISAM checks only a statement's first row. */
const REJECT_TRUNCATION = "sql_mode = CONCAT_WS(',', NULLIF(@@sql_mode, ''), 'STRICT_ALL_TABLES')"
const COLUMN_TYPES: Readonly<Record<Exclude<ValueType, 'DECIMAL' | 'TIMESTAMP'>, string>> = {
  INT8: 'TINYINT',
  INT16: 'SMALLINT',
  INT32: 'INT',
  INT64: 'BIGINT',
  FLOAT32: 'FLOAT',
  FLOAT64: 'DOUBLE',
  BOOLEAN: 'TINYINT',
  STRING: 'TEXT',
  BYTES: 'VARBINARY(1024)',
  DATE: 'DATE',
  TIME: 'TIME(3)',
}

export class MysqlDialect extends Dialect<MysqlTarget> {
  readonly schemaSetting = 'catalog.pattern'
  readonly hasArrays = false
  readonly hasTemporalTypes = true
  readonly quote = quoteMysqlName

  async connect(closed: AbortSignal): Promise<Session> {
    const { login, createsDatabase, sessionVariables, allowPublicKeyRetrieval } = this.target
    const address = { ...addressOf(login), database: createsDatabase ? null : login.database }
    const stream = (): Socket =>
      createSocket(closed).setNoDelay().setKeepAlive(true).connect(login.port, login.host)
    const connection = await connectMysql(address, {
      stream,
      allowPublicKeyRetrieval,
      flags: ['-LOCAL_FILES'],
    })
    closed.addEventListener('abort', () => void connection.end().catch(() => undefined))
    if (createsDatabase && login.database !== null) {
      await connection.query(`CREATE DATABASE IF NOT EXISTS ${this.quote(login.database)}`)
      await connection.query(`USE ${this.quote(login.database)}`)
    }
    if (sessionVariables !== null) await connection.query(`SET ${sessionVariables}`)

    const { rejectsTruncation, sessionTimeZone } = this.target
    const setup = [SESSION_SETUP]
    if (rejectsTruncation) setup.push(REJECT_TRUNCATION)
    if (sessionTimeZone !== null) setup.push(`time_zone = ${mysqlLiteral(sessionTimeZone)}`)
    await connection.query(setup.join())
    return await MysqlSession.open(connection, this, this.target, this.calendar)
  }

  classify(error: unknown): ErrorKind {
    if (isMysqlUnavailable(error) || isUnknownHost(error)) return 'transient'
    if (hasDriverCode(error, ...CONFLICT_CODES, ...READ_ONLY_CODES)) return 'transient'
    const state = isError(error) && 'sqlState' in error ? String(error.sqlState) : ''
    return DATA_STATES.test(state) || hasDriverCode(error, ...DATA_CODES) ? 'data' : 'other'
  }

  isolationSql(level: string): string {
    return `SET SESSION TRANSACTION ISOLATION LEVEL ${level}`
  }

  /** This is the JDBC driver's notation, which a text column keeps. */
  writeTimestamp(value: Timestamp, type: TemporalType, calendar: SqlCalendar): string {
    const local = calendar.localTimeOf(value)
    if (type === 'DATE') return dateTextOf(local)

    const padding = type === 'TIME' ? /\.0+$|000$/ : /\.?0*$/
    const time = local.time.slice(0, -3).replace(this.target.isMariadb ? /\.0+$/ : padding, '')
    return type === 'TIME' ? time : `${dateTextOf(local)} ${time}`
  }

  columnType({ type, scale, isKey, fractionDigits }: NewColumn): string {
    if (type === 'DECIMAL') return `DECIMAL(65,${Math.max(scale, 0)})`
    if (type === 'TIMESTAMP') return `DATETIME(${Math.min(fractionDigits, 6)})`
    // TEXT cannot be a key, and the default collation would merge keys that differ only in case.
    return type === 'STRING' && isKey ? 'VARCHAR(256) COLLATE utf8mb4_bin' : COLUMN_TYPES[type]
  }

  /**
   * MySQL accepts a default for TEXT only as an expression. MariaDB stores such an expression as
   * SQL without escaping a literal that names its character set, so special characters stay in hex.
   */
  defaultLiteral(value: Parameter, type: ValueType): string {
    if (type !== 'STRING' || typeof value !== 'string') return mysqlLiteral(value)
    if (/^[\w .,:-]*$/.test(value)) return `('${value}')`
    return `(CONVERT(X'${Buffer.from(value).toString('hex')}' USING utf8mb4))`
  }
}

import { Decimal, decimalText } from '../../../connect/api/index.ts'
import { isError } from '../../../src/base/errors.ts'
import { hasDriverCode, isUnknownHost } from '../../common/driver-errors.ts'
import {
  connectPostgres,
  isPostgresUnavailable,
  OUTPUT_FORMATS,
  quotePostgresName,
} from '../../databases/postgres.ts'
import {
  Dialect,
  type ErrorKind,
  type NewColumn,
  type Parameter,
  type Session,
  type ValueType,
} from '../dialect.ts'
import type { PostgresTarget } from '../jdbc-url.ts'
import { clockText, type SqlCalendar, type TemporalType, type Timestamp } from '../sql-calendar.ts'
import { isParameterList, stringLiteral } from './common-sql.ts'
import { PostgresSession } from './postgres-session.ts'
import { addressOf, createSocket } from './server-connection.ts'

const MAX_NAME_BYTES = 63
/** A serialization failure, a deadlock, a lock timeout and a cancelled statement. */
const CONFLICT_STATES = ['40001', '40P01', '55P03', '57014']
/** After a failover, only a new connection reaches the new primary. */
const READ_ONLY_STATE = '25006'
/** Data exceptions, constraint violations, view checks, errors from triggers and oversized rows. */
const DATA_STATES = /^(?:22|23|44|P0|54000)/
const COLUMN_TYPES: Readonly<Record<ValueType, string>> = {
  INT8: 'SMALLINT',
  INT16: 'SMALLINT',
  INT32: 'INT',
  INT64: 'BIGINT',
  FLOAT32: 'REAL',
  FLOAT64: 'DOUBLE PRECISION',
  BOOLEAN: 'BOOLEAN',
  STRING: 'TEXT',
  BYTES: 'BYTEA',
  DECIMAL: 'DECIMAL',
  DATE: 'DATE',
  TIME: 'TIME',
  TIMESTAMP: 'TIMESTAMP',
}

export class PostgresDialect extends Dialect<PostgresTarget> {
  readonly schemaSetting = 'schema.pattern'
  readonly hasArrays = true
  readonly hasTemporalTypes = true
  readonly quote = quotePostgresName

  async connect(closed: AbortSignal): Promise<Session> {
    const stream = (): ReturnType<typeof createSocket> => createSocket(closed)
    const address = addressOf(this.target.login)
    const client = await connectPostgres(address, { stream, pipeline: true })
    closed.addEventListener('abort', () => void client.end())
    // Ends a statement whose client has timed out. Servers before 14 or on Windows reject this.
    await client.query('SET client_connection_check_interval = 1000').catch((error: unknown) => {
      if (this.classify(error) === 'transient') throw error
    })
    for (const setting of this.target.settings) {
      await client.query('SELECT set_config($1, $2, false)', [...setting])
    }
    // The output formats are set again, because the URL's parameters must not override them.
    await client.query(OUTPUT_FORMATS)
    const { rows } = await client.query<{ name: string | null }>('SELECT current_schema() AS name')
    return new PostgresSession(client, rows[0]?.name ?? null, this.calendar, this, this.target)
  }

  classify(error: unknown): ErrorKind {
    if (isPostgresUnavailable(error) || isUnknownHost(error)) return 'transient'
    if (hasDriverCode(error, ...CONFLICT_STATES, READ_ONLY_STATE)) return 'transient'
    return isError(error) && 'code' in error && DATA_STATES.test(String(error.code))
      ? 'data'
      : 'other'
  }

  override storedName(name: string, isQuoted: boolean): string {
    const folded = isQuoted ? name : name.replaceAll(/[A-Z]+/g, (text) => text.toLowerCase())
    if (Buffer.byteLength(folded) <= MAX_NAME_BYTES) return folded

    const { read } = new TextEncoder().encodeInto(folded, new Uint8Array(MAX_NAME_BYTES))
    return folded.slice(0, read)
  }

  isolationSql(level: string): string {
    return `SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL ${level}`
  }

  /**
   * This is pgJDBC's notation, which a text column keeps. A column without a time zone ignores the
   * offset.
   */
  writeTimestamp(value: Timestamp, type: TemporalType, calendar: SqlCalendar): string {
    // pgJDBC rounds half a microsecond up, whereas the server would round it to even.
    const rounded = value.nanos % 1000 === 500 ? { ...value, nanos: value.nanos + 1 } : value
    const { year, monthDay, time, offsetMs } = calendar.localTimeOf(rounded)
    const date = `${String(year > 0 ? year : 1 - year).padStart(4, '0')}${monthDay}`
    const era = year > 0 ? '' : ' BC'
    const zone = offsetText(offsetMs)
    if (type === 'DATE') return `${date}${era} ${zone}`

    const clock = time.replace(/\.?0*$/, '')
    return type === 'TIME' ? clock + zone : `${date} ${clock}${zone}${era}`
  }

  override timestampLiteral(value: Timestamp): string {
    return `'${this.writeTimestamp(value, 'TIMESTAMP', this.calendar)}'`
  }

  columnType({ type }: NewColumn): string {
    return COLUMN_TYPES[type]
  }

  defaultLiteral(value: Parameter, type: ValueType): string {
    if (value === null) return 'NULL'
    if (isParameterList(value)) {
      const items = value.map((item) => this.defaultLiteral(item, type))
      return `ARRAY[${items.join()}]::${COLUMN_TYPES[type]}[]`
    }
    if (value instanceof Decimal) return decimalText(value)
    if (Number.isFinite(value)) return String(value)
    const text = Buffer.isBuffer(value) ? `\\x${value.toString('hex')}` : String(value)
    return `E${stringLiteral(text.replaceAll('\\', '\\\\'))}`
  }

  override addColumnsSql(table: string, definitions: readonly string[]): readonly string[] {
    return [`ALTER TABLE ${table} ADD ${definitions.join(', ADD ')}`]
  }
}

function offsetText(offsetMs: number): string {
  if (offsetMs === 0) return '+00'
  return (offsetMs < 0 ? '-' : '+') + clockText(Math.abs(offsetMs)).replace(/(?::00)+$/, '')
}

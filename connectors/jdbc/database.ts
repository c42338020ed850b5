import { ConnectError, type Properties, type TaskContext } from '../../connect/api/index.ts'
import { ConnectionError, isError, messageOf } from '../../src/base/errors.ts'
import { clearTimeout, setTimeout } from '../../src/real/system-timers.ts'
import { within } from '../../src/real/until.ts'
import { targetOf, type ConnectionValues } from './connection-settings.ts'
import type { Dialect, SqlRow, Session } from './dialect.ts'
import { MysqlDialect } from './dialects/mysql-dialect.ts'
import { OracleDialect } from './dialects/oracle-dialect.ts'
import { PostgresDialect } from './dialects/postgres-dialect.ts'
import { connectInChild } from './dialects/sqlite-child-session.ts'
import { SqliteDialect } from './dialects/sqlite-dialect.ts'
import type { JdbcTarget } from './jdbc-url.ts'
import { calendarOf, type SqlCalendar } from './sql-calendar.ts'

const DEFAULT_TIMEOUT_MS = 600_000
/** The extra time to connect, if the URL has no connect timeout. */
const CONNECT_MS = 30_000
const SMALL_RESULT_ROWS = 100
/** How long a stopping task lets its last transaction run. */
const STOP_GRACE_MS = 2000

/** The connection has been closed, which rolls back its transaction. */
export class QueryTimeoutError extends ConnectError {}

/** The database of a connector or a task, with at most one open session. */
export class Database {
  readonly target: JdbcTarget
  readonly calendar: SqlCalendar
  readonly dialect: Dialect
  readonly #values: ConnectionValues
  /** The query timeout, or 0 for none. */
  readonly #timeoutMs: number
  #session: Session | null = null
  #connection = new AbortController()
  #isClosed = false
  #closeTimer: ReturnType<typeof setTimeout> | undefined

  constructor(values: ConnectionValues, properties: Properties) {
    this.#values = values
    this.target = targetOf(values, properties)
    this.calendar = calendarOf(values)
    const { kind, socketTimeoutMs = kind === 'sqlite' ? 0 : DEFAULT_TIMEOUT_MS } = this.target
    this.#timeoutMs = values['query.timeout.ms'] ?? socketTimeoutMs
    this.dialect = createDialect(this.target, this.calendar)
  }

  get isConnected(): boolean {
    return this.#session !== null
  }

  /** Returns the open session or connects. With a `context`, it follows `connection.attempts`. */
  async session(context?: TaskContext): Promise<Session> {
    for (let attempt = 1; this.#session === null; attempt++) {
      if (this.#isClosed) throw new ConnectError('The connection was closed')
      const { signal } = this.#connection
      try {
        const session = await this.#connect(signal)
        if (!signal.aborted) this.#session = session
      } catch (error) {
        this.disconnect()
        const isLast = attempt >= this.#values['connection.attempts']
        if (isLast || !this.isTransient(error)) throw error
        if (context === undefined || context.signal.aborted) throw error
        context.warn(`${messageOf(error)}. Retrying.`)
        await context.sleep(this.#values['connection.backoff.ms'])
      }
    }
    return this.#session
  }

  /** Whether a table name of three parts may start with `name`. */
  isOwnCatalog(name: string): boolean {
    return this.target.kind === 'postgres' && name === this.target.login.database
  }

  /** Whether a plain name needs quotes. It is not known for Oracle. */
  async isReserved(name: string): Promise<boolean> {
    if (this.target.kind === 'oracle') return false
    return (await this.errorOf(`SELECT 1 FROM (SELECT 1 AS one) AS ${name}`)) !== null
  }

  /** Runs a statement outside a transaction. Returns null if it succeeds, and rejects on an outage. */
  async errorOf(sql: string): Promise<unknown> {
    const session = await this.session()
    try {
      await session.execute(sql)
      return null
    } catch (error) {
      if (this.isTransient(error)) throw error
      return error
    }
  }

  isTransient(error: unknown): boolean {
    // `ConnectionError` means that the child process of a SQLite session has ended.
    const isLost = error instanceof QueryTimeoutError || error instanceof ConnectionError
    return isLost || this.dialect.classify(error) === 'transient'
  }

  /** Rolls back any transaction and fails any pending call, without waiting for the server. */
  disconnect(): void {
    this.#session = null
    this.#connection.abort()
    this.#connection = new AbortController()
  }

  close(): void {
    this.#isClosed = true
    clearTimeout(this.#closeTimer)
    this.disconnect()
  }

  /** Keeps a blocked statement from delaying a task that has been asked to stop. */
  closeSoonAfter(stopping: AbortSignal): void {
    stopping.addEventListener('abort', () => {
      if (!this.#isClosed) this.#closeTimer = setTimeout(() => this.close(), STOP_GRACE_MS).unref()
    })
  }

  async #connect(signal: AbortSignal): Promise<Session> {
    const { target, dialect } = this
    if (this.#timeoutMs === 0) return await dialect.connect(signal)
    const limit = async <T>(call: Promise<T>, timeoutMs = this.#timeoutMs): Promise<T> => {
      const result = await within(
        { timeoutMs, signal },
        call.then((value) => ({ value })),
      )
      if (result !== undefined) return result.value
      this.disconnect()
      throw new QueryTimeoutError(
        `The database did not respond within ${timeoutMs} ms. If it needs longer, raise query.timeout.ms`,
      )
    }
    // A driver's connect timeout does not cover the statements that set up the session.
    const session = await limit(
      target.kind === 'sqlite'
        ? connectInChild(target, this.#values, signal)
        : dialect.connect(signal),
      this.#timeoutMs + ('login' in target ? target.login.connectTimeoutMs : CONNECT_MS),
    )
    const writeAll = session.writeAll?.bind(session)
    return {
      schema: session.schema,
      listTables: () => limit(session.listTables()),
      describe: (table) => limit(session.describe(table)),
      currentTime: () => limit(session.currentTime()),
      execute: (sql) => limit(session.execute(sql)),
      begin: () => limit(session.begin()),
      write: (statement, rows) => limit(session.write(statement, rows)),
      writeAll: writeAll && ((batches) => limit(writeAll(batches))),
      openCursor: async (sql, batchRows) => {
        const cursor = await limit(session.openCursor(sql, batchRows))
        return { columns: cursor.columns, read: () => limit(cursor.read()) }
      },
    }
  }
}

/** Runs a query whose result is small, outside a transaction. */
export async function selectAll(session: Session, sql: string): Promise<readonly SqlRow[]> {
  const cursor = await session.openCursor(sql, SMALL_RESULT_ROWS)
  const all: SqlRow[] = []
  for (let rows = await cursor.read(); rows.length > 0; rows = await cursor.read())
    all.push(...rows)
  return all
}

/** A database's message may quote SQL or values, so a masked error shows only its code. */
export function describeError(error: unknown, isMasked: boolean): string {
  if (!isMasked || !isError(error) || error instanceof ConnectError) return messageOf(error)
  return `database error ${'code' in error ? String(error.code) : 'without a code'}`
}

function createDialect(target: JdbcTarget, calendar: SqlCalendar): Dialect {
  switch (target.kind) {
    case 'postgres':
      return new PostgresDialect(target, calendar)
    case 'mysql':
      return new MysqlDialect(target, calendar)
    case 'sqlite':
      return new SqliteDialect(target, calendar)
    case 'oracle':
      return new OracleDialect(target, calendar)
  }
}

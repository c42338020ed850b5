import {
  ConnectError,
  rejectDifference,
  warnOnce,
  type Properties,
  type SourceRecord,
  type SourceTask,
  type SourceTaskContext,
} from '../../../connect/api/index.ts'
import { isError } from '../../../src/base/errors.ts'
import { Database, describeError, QueryTimeoutError } from '../database.ts'
import type { Session, TableId } from '../dialect.ts'
import { findOffsetColumns } from './offset-columns.ts'
import { PolledQuery } from './polled-query.ts'
import { queryOf, sourceSettings, type SourceValues } from './source-settings.ts'

/** `poll` returns at least this often, so that the worker can pause the task. */
const MAX_WAIT_MS = 1000
/** Keeps a failing query from looping when `poll.interval.ms` is 0. */
const MIN_RETRY_MS = 100
/** Connector/J throws SQLNonTransientException for these SQL states, and pgJDBC never does. */
const PERMANENT_MYSQL_STATES = /^(?:23|42)/

interface Scheduled {
  readonly query: PolledQuery
  dueMs: number
  failures: number
  hasSucceeded: boolean
}

export class JdbcSourceTask implements SourceTask {
  #values!: SourceValues
  #context!: SourceTaskContext
  #database!: Database
  /** The first query is running or runs next. */
  readonly #queue: Scheduled[] = []
  #configured: Session | null = null
  readonly #closed = new AbortController()

  async start(properties: Properties, context: SourceTaskContext): Promise<void> {
    const values = sourceSettings.read(properties)
    const database = new Database(values, properties)
    this.#values = values
    this.#context = context
    this.#database = database
    this.#closed.signal.addEventListener('abort', () => database.close())
    context.signal.addEventListener('abort', () => this.stop())
    if (context.signal.aborted) return
    const tables = JSON.parse(properties.tables ?? '[]') as readonly TableId[]
    try {
      const session = await this.#connect()
      if (tables.length === 0 && properties['tables.fetched'] === 'true') throw noTables(values)
      for (const table of queryOf(values) === '' ? tables : [null]) {
        const input = { table, values, database, context }
        const query = new PolledQuery({
          ...input,
          columns: await findOffsetColumns(input, session),
        })
        await query.restoreOffset(session, context)
        this.#queue.push({ query, dueMs: 0, failures: 0, hasSucceeded: false })
      }
    } catch (error) {
      if (!this.#closed.signal.aborted) throw error
    }
  }

  async poll(): Promise<readonly SourceRecord[] | null> {
    const next = this.#queue[0]
    const waitMs = next === undefined ? MAX_WAIT_MS : next.dueMs - this.#context.nowMs()
    if (next === undefined || waitMs > 0 || this.#closed.signal.aborted) {
      await this.#context.sleep(Math.min(Math.max(waitMs, 1), MAX_WAIT_MS))
      return null
    }
    try {
      const records = await next.query.read(await this.#connect())
      next.hasSucceeded = true
      if (next.query.isRunning) return records
      next.failures = 0
      this.#requeue(next, Math.max(this.#values['poll.interval.ms'], 1))
      return records
    } catch (error) {
      if (!this.#closed.signal.aborted) this.#onFailure(next, error)
      return null
    }
  }

  stop(): void {
    this.#closed.abort()
  }

  onWorkerKill(): void {
    this.stop()
  }

  async #connect(): Promise<Session> {
    const session = await this.#database.session(this.#context)
    const mode = this.#values['transaction.isolation.mode']
    if (session === this.#configured || mode === 'DEFAULT') return session
    const sql = this.#database.dialect.isolationSql(mode.replace('_', ' '))
    if (sql !== null) await session.execute(sql)
    else
      warnOnce(this.#context, `transaction.isolation.mode=${mode} has no effect with this database`)
    this.#configured = session
    return session
  }

  /** An error in a query that has never worked is a mistake in the configuration. */
  #onFailure(failed: Scheduled, error: unknown): void {
    const couldNotConnect = !this.#database.isConnected && !(error instanceof QueryTimeoutError)
    failed.query.reset()
    this.#database.disconnect()
    failed.failures += 1
    const reason = describeError(error, this.#values['query.masked'] !== '')
    const message = `Cannot read ${failed.query.description}: ${reason}`
    const isTransient = this.#database.isTransient(error)
    const isRetriable = isTransient || (failed.hasSucceeded && !(error instanceof ConnectError))
    const limit = this.#values['query.retry.attempts']
    if (!isTransient && !(error instanceof ConnectError))
      this.#compareRetries(message, error, isRetriable)
    if (!isRetriable || (limit > 0 && failed.failures >= limit)) throw new ConnectError(message)

    if (couldNotConnect) {
      rejectDifference(
        this.#context,
        "The task keeps reconnecting here, but Confluent's JDBC source fails after connection.attempts",
      )
    }
    this.#context.warn(`${message}. Retrying.`)
    this.#requeue(failed, Math.max(this.#values['poll.interval.ms'], MIN_RETRY_MS))
  }

  /** Confluent's source retries every SQL error that its driver does not mark as permanent. */
  #compareRetries(message: string, error: unknown, isRetriable: boolean): void {
    const state = isError(error) && 'sqlState' in error ? String(error.sqlState) : ''
    const isPermanent = PERMANENT_MYSQL_STATES.test(state)
    if (isRetriable && isPermanent) {
      rejectDifference(
        this.#context,
        `${message}. The task retries here, but Confluent's JDBC source fails.`,
      )
    }

    const retriesForever = !isPermanent && this.#values['query.retry.attempts'] <= 0
    if (!isRetriable && retriesForever && this.#context.strict === true) {
      rejectDifference(
        this.#context,
        `${message}. The task fails here. Unless its validation rejects the query, Confluent's JDBC source stays RUNNING and repeats the error.`,
      )
    }
  }

  #requeue(first: Scheduled, delayMs: number): void {
    first.dueMs = this.#context.nowMs() + delayMs
    this.#queue.shift()
    this.#queue.push(first)
  }
}

function noTables(values: SourceValues): ConnectError {
  const filters = Object.entries(values)
    .filter(([name]) => /^table\.(?:types|.*list)$|\.pattern$/.test(name))
    .filter(([, value]) => value !== null && String(value) !== '')
    .map(([name, value]) => `${name}=${String(value)}`)
  return new ConnectError(`The database has no table that matches ${filters.join(' and ')}`)
}

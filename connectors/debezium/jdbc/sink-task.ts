import {
  ConnectError,
  rejectDifference,
  RetriableConnectError,
  warnOnce,
  type Properties,
  type SinkRecord,
  type SinkTask,
  type SinkTaskContext,
} from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { hasDriverCode, isUnknownHost } from '../../common/driver-errors.ts'
import { isMysqlUnavailable } from '../../databases/mysql.ts'
import { isPostgresUnavailable } from '../../databases/postgres.ts'
import { Database, QueryTimeoutError } from '../../jdbc/database.ts'
import type { Session } from '../../jdbc/dialect.ts'
import { rewriteDifferenceOf } from '../../jdbc/dialects/merged-rows.ts'
import { ChangeBuffer } from './change-buffer.ts'
import { ChangeReader, type SinkChange, type KeyedChange } from './change-reader.ts'
import { connectionValuesOf, debeziumJdbcSettings, type SinkValues } from './sink-settings.ts'
import { describeWriteFailure, TargetTables } from './target-tables.ts'

/** Debezium retries these on MySQL and MariaDB, but no conflict on PostgreSQL. */
const LOCK_CODES = ['ER_LOCK_DEADLOCK', 'ER_LOCK_WAIT_TIMEOUT']

/**
 * Each batch of one table is a transaction, and `put` returns when all are committed. As in
 * Debezium, a record that cannot be written fails the task whatever `errors.tolerance` is.
 */
export class DebeziumJdbcSinkTask implements SinkTask {
  #values!: SinkValues
  #context!: SinkTaskContext
  #database: Database | undefined
  #reader!: ChangeReader
  #tables!: TargetTables
  /** By table name, in the order of their first changes. They are empty between calls of `put`. */
  readonly #buffers = {
    write: new Map<string, ChangeBuffer>(),
    delete: new Map<string, ChangeBuffer>(),
  }

  async start(properties: Properties, context: SinkTaskContext): Promise<void> {
    this.#values = debeziumJdbcSettings.read(properties, context)
    this.#context = context
    const database = openDatabase(this.#values)
    this.#database = database
    database.closeSoonAfter(context.signal)
    for (const warning of database.target.warnings) warnOnce(context, warning)
    this.#reader = new ChangeReader(this.#values, (message) => warnOnce(context, message))
    this.#tables = new TargetTables(this.#values, database, context)
    await database.session().catch((error: unknown) => {
      if (!context.signal.aborted) throw error
    })
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    if (records.length === 0) return
    try {
      await this.#dropBrokenConnection()
      for (const record of records) {
        const change = withPosition(record, () => this.#reader.read(record))
        if (change?.kind === 'truncate') await this.#truncate(change)
        else if (change !== null) await this.#add(change, change.kind)
      }
      await this.#flushAll()
    } catch (error) {
      // The records of a task that is stopped in the middle of a write are delivered again.
      throw this.#context.signal.aborted ? new RetriableConnectError(messageOf(error)) : error
    } finally {
      this.#buffers.write.clear()
      this.#buffers.delete.clear()
    }
  }

  stop(): void {
    this.#database?.close()
  }

  onWorkerKill(): void {
    this.stop()
  }

  async #add(unkeyed: SinkChange, kind: 'write' | 'delete'): Promise<void> {
    const change = withPosition(unkeyed.record, () => this.#reader.withKey(unkeyed))
    const reduces = this.#values['use.reduction.buffer'] && change.layout.keys.length > 0
    const opposite = this.#buffers[kind === 'write' ? 'delete' : 'write'].get(change.table)
    if (reduces) opposite?.discard(change)
    else if (opposite !== undefined && opposite.size > 0) await this.#flush(opposite)
    let buffer = this.#buffers[kind].get(change.table)
    if (buffer === undefined) {
      buffer = new ChangeBuffer(await this.#prepare(change), reduces)
      this.#buffers[kind].set(change.table, buffer)
    } else if (!buffer.accepts(change) || buffer.size === 0) {
      await this.#flush(buffer)
      if (this.#tables.lacksColumns(buffer.table, change))
        buffer.table = await this.#prepare(change)
    }
    buffer.add(change)
    if (buffer.size >= this.#values['batch.size']) await this.#flush(buffer)
  }

  async #prepare(change: KeyedChange): ReturnType<TargetTables['prepare']> {
    return await this.#retry(change.table, (session) => this.#tables.prepare(session, change))
  }

  async #truncate({ table }: SinkChange): Promise<void> {
    await this.#flushAll()
    await this.#retry(table, (session) => this.#tables.truncate(session, table))
  }

  async #flushAll(): Promise<void> {
    for (const buffers of [this.#buffers.write, this.#buffers.delete]) {
      for (const buffer of buffers.values()) await this.#flush(buffer)
    }
  }

  async #flush(buffer: ChangeBuffer): Promise<void> {
    const changes = buffer.take()
    const [first] = changes
    if (first === undefined) return
    await this.#retry(first.table, async (session) => {
      const { statement, rows } = this.#tables.batchOf(buffer.table, first, changes)
      const difference = rewriteDifferenceOf(statement, rows, (this.#database as Database).target)
      if (difference !== null) rejectDifference(this.#context, difference)

      await session.begin()
      try {
        await session.write(statement, rows)
      } catch (error) {
        await session.execute('ROLLBACK').catch(() => this.#database?.disconnect())
        throw error
      }
      await session.execute('COMMIT')
    })
  }

  async #retry<T>(table: string, action: (session: Session) => Promise<T>): Promise<T> {
    const database = this.#database as Database
    for (let retries = 0; ; retries++) {
      try {
        return await action(await database.session())
      } catch (error) {
        const isLost = isConnectionFailure(error)
        if (isLost) database.disconnect()
        const mayReconnect = this.#values['connection.restart.on.errors']
        const isRetriable = isLost ? mayReconnect : hasDriverCode(error, ...LOCK_CODES)
        const message = describeWriteFailure(table, error)
        if (isLost && !mayReconnect) {
          throw new ConnectError(`${message}. To retry, set connection.restart.on.errors=true.`)
        }
        if (!isRetriable || this.#context.signal.aborted)
          throw new ConnectError(message, { cause: error })
        if (retries >= this.#values['flush.max.retries']) {
          throw new ConnectError(`${message}. All ${retries} retries of flush.max.retries failed.`)
        }
        this.#context.warn(`${message}. Retrying.`)
        await this.#context.sleep(this.#values['flush.retry.delay.ms'])
      }
    }
  }

  /** Debezium's pool validates a connection before it is used, so an idle one may break. */
  async #dropBrokenConnection(): Promise<void> {
    const database = this.#database
    if (database?.isConnected !== true) return
    await (await database.session()).execute('SELECT 1').catch(() => database.disconnect())
  }
}

function openDatabase(values: SinkValues): Database {
  const password = values['connection.password']
  return new Database(connectionValuesOf(values), {
    'connection.user': values['connection.username'],
    ...(password !== null && password !== '' && { 'connection.password': password }),
  })
}

function isConnectionFailure(error: unknown): boolean {
  if (error instanceof QueryTimeoutError || isUnknownHost(error)) return true
  return isPostgresUnavailable(error) || isMysqlUnavailable(error)
}

function withPosition<T>(record: SinkRecord, read: () => T): T {
  try {
    return read()
  } catch (error) {
    if (!(error instanceof ConnectError)) throw error
    const { offset, originalTopic, originalPartition } = record
    const position = `offset ${offset} of ${originalTopic}-${originalPartition}`
    throw new ConnectError(`Cannot write ${position}: ${error.message}`)
  }
}

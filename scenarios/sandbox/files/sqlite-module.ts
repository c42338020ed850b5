// Builds `node:sqlite` for one process.
import type { DatabaseSyncOptions, StatementSync } from 'node:sqlite'
import type { Runtime } from '../runtime.ts'
import { codedError } from '../coded-errors.ts'
import { escapeMissing } from '../module-copy.ts'
import { toPath } from './fs-arguments.ts'
import { invalidType } from './fs-errors.ts'
import type { Overlay } from './overlay.ts'
import { SqliteConnection } from './sqlite-connection.ts'
import { loadSqlite } from './sqlite-files.ts'
import { summarize } from './sqlite-text.ts'

type Method = (...args: unknown[]) => unknown

/** The methods of a database that neither run a statement nor name a file. */
const FORWARDED = [
  'function',
  'aggregate',
  'createSession',
  'setAuthorizer',
  'enableDefensive',
  'serialize',
]

/** The open connections of one process. */
class Connections {
  readonly #overlay: Overlay
  readonly #runtime: Runtime
  readonly #own = new Set<SqliteConnection>()
  readonly #all: Set<SqliteConnection>

  constructor(overlay: Overlay, runtime: Runtime, all: Set<SqliteConnection>) {
    this.#overlay = overlay
    this.#runtime = runtime
    this.#all = all
    runtime.onExit(() => this.#own.forEach((connection) => this.close(connection)))
  }

  open(location: string, options: DatabaseSyncOptions): SqliteConnection {
    if (!this.#runtime.isAlive) throw codedError('ERR_INVALID_STATE', 'The process has ended')

    const connection = new SqliteConnection(this.#overlay, this.#runtime, location, options)
    this.#own.add(connection)
    this.#all.add(connection)
    return connection
  }

  close(connection: SqliteConnection): void {
    connection.release()
    this.#own.delete(connection)
    this.#all.delete(connection)
  }
}

class Database {
  readonly #connections: Connections
  readonly #location: string
  readonly #options: DatabaseSyncOptions
  #current: SqliteConnection | null = null

  static {
    for (const name of FORWARDED) {
      Reflect.set(this.prototype, name, function (this: Database, ...args: unknown[]) {
        const { native } = this.#connection
        return (Reflect.get(native, name) as Method).apply(native, args)
      })
    }
  }

  constructor(connections: Connections, location: unknown, options: DatabaseSyncOptions) {
    this.#connections = connections
    this.#location = location instanceof URL ? location.href : toPath(location)
    this.#options = options
    if (options.open !== false) this.open()
  }

  get #connection(): SqliteConnection {
    if (this.#current === null) throw codedError('ERR_INVALID_STATE', 'database is not open')
    return this.#current
  }

  get isOpen(): boolean {
    return this.#current !== null
  }

  get isTransaction(): boolean {
    return this.#connection.native.isTransaction
  }

  get limits(): unknown {
    return Reflect.get(this.#connection.native, 'limits')
  }

  open(): void {
    if (this.isOpen) throw codedError('ERR_INVALID_STATE', 'database is already open')
    this.#current = this.#connections.open(this.#location, this.#options)
  }

  close(): void {
    this.#connections.close(this.#connection)
    this.#current = null
  }

  location(name = 'main'): string | null {
    return name === 'main' ? this.#connection.path : null
  }

  exec(sql: unknown): void {
    this.#connection.exec(toSql(sql))
  }

  prepare(sql: unknown, ...options: []): StatementSync {
    return reportEffects(this.#connection, this.#connection.prepare(toSql(sql), ...options))
  }

  applyChangeset(...args: [Uint8Array]): boolean {
    const connection = this.#connection
    return connection.perform('apply a changeset', [], () =>
      connection.native.applyChangeset(...args),
    )
  }

  [Symbol.dispose](): void {
    if (this.isOpen) this.close()
  }
}

/** `all` holds the open connections of every process. */
export function createSqliteModule(
  overlay: Overlay,
  runtime: Runtime,
  all: Set<SqliteConnection>,
): object {
  const real = loadSqlite()
  const connections = new Connections(overlay, runtime, all)

  class DatabaseSync extends Database {
    constructor(location: unknown, options: DatabaseSyncOptions = {}) {
      super(connections, location, options)
    }
  }
  escapeMissing(DatabaseSync.prototype, real.DatabaseSync.prototype, 'DatabaseSync', runtime)

  const { StatementSync, constants } = real
  const sqlite = { DatabaseSync, StatementSync, constants, Session: Reflect.get(real, 'Session') }
  escapeMissing(sqlite, real, 'sqlite', runtime)
  return sqlite
}

function reportEffects(connection: SqliteConnection, statement: StatementSync): StatementSync {
  const summary = summarize(statement.sourceSQL)

  for (const name of ['run', 'get', 'all']) {
    intercept(statement, name, (run, args) => connection.perform(summary, args, run))
  }

  intercept(statement, 'iterate', (run, args) => {
    const iterator = connection.perform(summary, args, run) as object
    connection.iterated.add(statement)
    intercept(iterator, 'next', (step) => connection.resume(summary, step))
    intercept(iterator, 'return', (step) => connection.resume(summary, step))
    return iterator
  })
  return statement
}

function intercept(
  target: object,
  name: string,
  around: (run: () => unknown, args: unknown[]) => unknown,
): void {
  const method = Reflect.get(target, name) as Method
  const value: Method = (...args) => around(() => method.apply(target, args), args)
  Object.defineProperty(target, name, { value, writable: true, configurable: true })
}

function toSql(sql: unknown): string {
  if (typeof sql !== 'string') throw invalidType('sql', 'a string', sql)
  return sql
}

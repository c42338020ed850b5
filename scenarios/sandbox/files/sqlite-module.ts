import type { DatabaseSync as Native, DatabaseSyncOptions, StatementSync } from 'node:sqlite'
import { fileURLToPath } from 'node:url'
import type { Runtime } from '../runtime.ts'
import { codedError } from '../coded-errors.ts'
import { escapeMissing } from '../module-copy.ts'
import { toPath } from './fs-arguments.ts'
import { invalidType } from './fs-errors.ts'
import {
  reportEffects,
  type SqliteConnections,
  type DatabaseLocation,
  type SqliteConnection,
  type SqliteEngine,
} from './sqlite-connection.ts'
import { loadSqlite } from './sqlite-files.ts'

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

class Database {
  readonly #connections: SqliteConnections
  readonly #location: DatabaseLocation
  readonly #engine: SqliteEngine<Native>
  #current: SqliteConnection<Native> | null = null

  static {
    for (const name of FORWARDED) {
      Reflect.set(this.prototype, name, function (this: Database, ...args: unknown[]) {
        const { native } = this.#connection
        return (Reflect.get(native, name) as Method).apply(native, args)
      })
    }
  }

  constructor(
    connections: SqliteConnections,
    location: DatabaseLocation,
    options: DatabaseSyncOptions,
  ) {
    this.#connections = connections
    this.#location = location
    this.#engine = createEngine(options)
    if (options.open !== false) this.open()
  }

  get #connection(): SqliteConnection<Native> {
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
    this.#current = this.#connections.open(this.#engine, this.#location)
  }

  close(): void {
    this.#connections.close(this.#connection)
    this.#current = null
  }

  location(name = 'main'): string | null {
    return name === 'main' ? this.#connection.path : null
  }

  exec(script: unknown): void {
    const connection = this.#connection
    connection.exec(toSql(script), (sql) => connection.native.exec(sql))
  }

  prepare(text: unknown, ...options: []): StatementSync {
    const connection = this.#connection
    const sql = toSql(text)
    const statement = connection.prepare(sql, () => connection.native.prepare(sql, ...options))
    return reportEffects(connection, statement, statement.sourceSQL)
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

export function createSqliteModule(connections: SqliteConnections, runtime: Runtime): object {
  const real = loadSqlite()

  class DatabaseSync extends Database {
    constructor(location: unknown, options: DatabaseSyncOptions = {}) {
      const text = location instanceof URL ? location.href : toPath(location)
      const { path, mode } = parseLocation(text, runtime)
      const isReadOnly = options.readOnly === true && mode !== 'memory'
      super(connections, { path, mode: isReadOnly ? 'ro' : mode }, options)
    }
  }
  escapeMissing(DatabaseSync.prototype, real.DatabaseSync.prototype, 'DatabaseSync', runtime)

  const { StatementSync, constants } = real
  const sqlite = { DatabaseSync, StatementSync, constants, Session: Reflect.get(real, 'Session') }
  escapeMissing(sqlite, real, 'sqlite', runtime)
  return sqlite
}

function createEngine(options: DatabaseSyncOptions): SqliteEngine<Native> {
  const library = loadSqlite()
  const overrides = { open: true, timeout: 0, allowExtension: false }

  return {
    library,
    open: (path, readOnly) =>
      new library.DatabaseSync(path, { ...options, ...overrides, readOnly }),
    createError: ({ errcode, message }) =>
      Object.assign(codedError('ERR_SQLITE_ERROR', message), { errcode, errstr: message }),
  }
}

function parseLocation(location: string, runtime: Runtime): DatabaseLocation {
  const uri = /^file:([^?#]*)\??([^#]*)/.exec(location)
  if (uri === null) return { path: location, mode: 'rwc' }

  const [, path = '', query = ''] = uri
  if (!/^(?:mode=(?:ro|rw|rwc|memory))?$/.test(query)) {
    runtime.escape(`SQLite URI parameters other than "mode" (${location})`)
  }
  return {
    path: path.startsWith('/') ? fileURLToPath(`file:${path}`) : decodeURIComponent(path),
    mode: query.slice('mode='.length) || 'rwc',
  }
}

function toSql(sql: unknown): string {
  if (typeof sql !== 'string') throw invalidType('sql', 'a string', sql)
  return sql
}

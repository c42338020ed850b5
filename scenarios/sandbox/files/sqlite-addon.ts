// Replaces the native addon of better-sqlite3 in one process. The real addon opens the private copy
// of the file and runs every statement, so values and errors are exact.
import { escaping, type Members } from '../module-copy.ts'
import type { Runtime } from '../runtime.ts'
import {
  reportEffects,
  type SqliteConnections,
  type NativeDatabase,
  type SqliteEngine,
} from './sqlite-connection.ts'

type Method = (...args: unknown[]) => unknown
type ErrorClass = new (message: string, code: string) => Error

interface AddonDatabase {
  readonly open: boolean
  readonly inTransaction: boolean
  readonly prepare: (sql: string, ...options: unknown[]) => object
  readonly exec: Method
  readonly close: Method
  readonly function: Method
}

export interface SqliteAddon extends Members {
  readonly Database: new (...args: unknown[]) => AddonDatabase
}

/** The package passes its `SqliteError` to one of these, depending on its version. */
const INITIALIZERS = ['initialize', 'setErrorConstructor']
/** The methods of a database that neither run a statement nor name a file. */
const FORWARDED = new Set([
  'constructor',
  'function',
  'aggregate',
  'table',
  'serialize',
  'defaultSafeIntegers',
  'unsafeMode',
])

class AddonConnection implements NativeDatabase {
  /** Hides the simulator's own statements from the `verbose` option. */
  isInternal = false
  readonly database: AddonDatabase
  readonly #methods: AddonDatabase

  constructor(database: AddonDatabase) {
    this.database = database
    this.#methods = Object.getPrototypeOf(database) as AddonDatabase
  }

  get isOpen(): boolean {
    return this.database.open
  }

  get isTransaction(): boolean {
    return this.database.inTransaction
  }

  call(name: 'prepare' | 'exec' | 'close' | 'function', ...args: unknown[]): unknown {
    return (this.#methods[name] as Method).apply(this.database, args)
  }

  exec(sql: string): void {
    this.isInternal = true
    try {
      this.call('exec', sql)
    } finally {
      this.isInternal = false
    }
  }

  close(): void {
    this.call('close')
  }

  function(...[name, options, fn]: Parameters<NativeDatabase['function']>): void {
    const { varargs = false, useBigIntArguments = false, deterministic = false } = options
    const count = varargs ? -1 : fn.length
    this.call('function', fn, name, count, Number(useBigIntArguments), deterministic, false)
  }
}

export function adaptSqliteAddon(
  real: SqliteAddon,
  connections: SqliteConnections,
  runtime: Runtime,
): object {
  const initializer = INITIALIZERS.find((name) => name in real)
  if (initializer === undefined) runtime.escape('a version of better-sqlite3 from 7 to 13')
  let classes: unknown[] = []

  // All processes share the real addon, but each has its own error class.
  const enter = (): void => void (real[initializer] as Method)(...classes)

  function Database(path: string, ...args: unknown[]): object {
    const [name, isAnonymous, readOnly, mustExist, , logger, buffer, fd, ...rest] = args
    if (typeof fd === 'number') runtime.escape('a SQLite database on a file descriptor')
    if (path.startsWith('file:')) runtime.escape(`a SQLite URI for better-sqlite3 (${path})`)

    const engine: SqliteEngine<AddonConnection> = {
      library: real,
      enter,
      createError: ({ message, code }) => new (classes[0] as ErrorClass)(message, code),
      open(file, isReadOnly) {
        const log = (sql: unknown): unknown => native.isInternal || (logger as Method)(sql)
        const verbose = logger && lend(log, runtime)
        const flags = [isAnonymous, isReadOnly, mustExist, 0, verbose, buffer]
        const native = new AddonConnection(new real.Database(file, name, ...flags, fd, ...rest))
        return native
      },
    }
    const mode = readOnly ? 'ro' : mustExist ? 'rw' : 'rwc'
    const connection = connections.open(engine, { path, mode })
    const { native } = connection

    for (const key of Object.getOwnPropertyNames(real.Database.prototype)) {
      if (!FORWARDED.has(key))
        Reflect.set(native.database, key, escaping(runtime, `better-sqlite3's ${key}()`))
    }
    return Object.assign(native.database, {
      prepare(sql: unknown, ...options: unknown[]): object {
        const prepare = (): object => native.call('prepare', sql, ...options) as object
        if (typeof sql !== 'string') return prepare() // Throws the addon's error.
        return reportEffects(connection, connection.prepare(sql, prepare), sql)
      },
      exec(script: unknown): void {
        if (typeof script !== 'string') native.call('exec', script)
        else connection.exec(script, (sql) => native.call('exec', sql))
      },
      close(): void {
        native.close()
        connections.close(connection)
      },
    })
  }

  function initialize(errorClass: unknown, ...factories: Method[]): void {
    classes = [errorClass, ...factories.map((factory) => lend(factory, runtime))]
  }

  return { Database, [initializer]: initialize }
}

/**
 * A native object holds its callbacks as roots. They reference the process, which references that
 * object, so neither would ever be collected.
 */
function lend(callback: Method, runtime: Runtime): Method {
  const { proxy, revoke } = Proxy.revocable(callback, {})
  runtime.onExit(revoke)
  return proxy
}

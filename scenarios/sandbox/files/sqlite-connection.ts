// A real SQLite connection to a database in the overlay, on which each statement is an effect.
import { constants } from 'node:fs'
import { inspect } from 'node:util'
import { attempt } from '../../../src/base/attempt.ts'
import type { Runtime } from '../runtime.ts'
import { codedError } from '../coded-errors.ts'
import { permits, type FileInode } from './inode.ts'
import type { Overlay } from './overlay.ts'
import { adoptDatabase } from './sqlite-files.ts'
import { replaceFunctions, type FunctionRegistry } from './sqlite-functions.ts'
import { isWrite, splitStatements, summarize, usesRealPath } from './sqlite-text.ts'

type Method = (...args: unknown[]) => unknown

const CANTOPEN = { code: 'SQLITE_CANTOPEN', errcode: 14, message: 'unable to open database file' }
const IOERR_READ = { code: 'SQLITE_IOERR_READ', errcode: 266, message: 'disk I/O error' }
const IOERR_WRITE = { code: 'SQLITE_IOERR_WRITE', errcode: 778, message: 'disk I/O error' }

/**
 * A busy wait could never succeed, because the lock's holder runs on this thread. Column defaults can
 * call the replaced functions only in a trusted schema.
 */
const SETTINGS = `PRAGMA busy_timeout = 0; PRAGMA trusted_schema = ON;
  PRAGMA cache_spill = OFF; PRAGMA synchronous = OFF`

/** The part of `DatabaseSync` that the simulator itself uses. */
export interface NativeDatabase extends FunctionRegistry {
  readonly isOpen: boolean
  readonly isTransaction: boolean
  exec(sql: string): void
  close(): void
}

/** `node:sqlite` or an addon, each of which has its own copy of SQLite. */
export interface SqliteEngine<Native extends NativeDatabase> {
  readonly library: object
  /** Called before each use of the library. */
  enter?(): void
  open(path: string, readOnly: boolean): Native
  createError(failure: typeof CANTOPEN): Error
}

export interface DatabaseLocation {
  readonly path: string
  /** As in a SQLite URI: `ro`, `rw`, `rwc` or `memory`. */
  readonly mode: string
}

export class SqliteConnection<Native extends NativeDatabase = NativeDatabase> {
  readonly native: Native
  /** The service's path of the database, or null if it is in memory. */
  readonly path: string | null = null
  /** Ends each statement's last iterator, whose garbage collection would release its lock at a random time. */
  readonly iterators = new Map<object, () => unknown>()
  readonly #file: FileInode | null = null
  readonly #overlay: Overlay
  readonly #runtime: Runtime
  readonly #engine: SqliteEngine<Native>
  #needsSettings = true
  #callDepth = 0
  #isReleased = false

  constructor(
    overlay: Overlay,
    runtime: Runtime,
    engine: SqliteEngine<Native>,
    location: DatabaseLocation,
  ) {
    this.#overlay = overlay
    this.#runtime = runtime
    this.#engine = engine
    const { path, mode } = location
    let readOnly = mode === 'ro'
    let nativePath = ':memory:'

    if (path !== '' && path !== ':memory:' && mode !== 'memory') {
      const entry = overlay.tryLocate(runtime.cwd(), path)
      let file = entry?.inode
      if (entry && !file && mode === 'rwc' && permits(entry.parent, constants.W_OK)) {
        file = overlay.createFile(entry, 0o644, runtime.clock.wallMs())
      }
      if (!entry || file?.kind !== 'file' || !permits(file, constants.R_OK)) {
        throw engine.createError(CANTOPEN)
      }

      // Within one real process, two copies of SQLite do not see each other's locks.
      if ((file.library ??= engine.library) !== engine.library)
        runtime.escape(`two SQLite libraries on one file (${path})`)

      this.path = entry.path
      this.#file = file
      readOnly ||= !permits(file, constants.W_OK)
      nativePath = adoptDatabase(overlay, entry, file)
    }

    engine.enter?.()
    this.native = engine.open(nativePath, readOnly)
    replaceFunctions(this.native, runtime)
    this.#applySettings()
  }

  prepare<Statement>(sql: string, prepare: () => Statement): Statement {
    return this.#call(this.#admit(sql), prepare)
  }

  exec(script: string, run: (sql: string) => unknown): void {
    for (const sql of splitStatements(script)) this.perform(this.#admit(sql), [], () => run(sql))
  }

  /** Runs a statement as an effect. */
  perform<T>(summary: string, parameters: readonly unknown[], run: () => T): T {
    if (this.#file === null || !this.native.isOpen) return this.#call(summary, run)

    const data = parameters.length === 0 ? summary : parameters.map(describeParameter).join(', ')
    const effect = { kind: 'statement', summary, data, isWrite: isWrite(summary) } as const
    if (this.#runtime.beforeEffect(effect) === 'proceed') return this.resume(summary, run)

    // SQLite rolls back a transaction that it fails to end. Otherwise only the statement fails.
    const endsTransaction = /^(?:COMMIT|END|ROLLBACK)\b/i.test(summary)
    if (endsTransaction && this.native.isTransaction) this.native.exec('ROLLBACK')
    throw this.#engine.createError(effect.isWrite ? IOERR_WRITE : IOERR_READ)
  }

  /** Runs a statement whose effect has already been reported. */
  resume<T>(summary: string, run: () => T): T {
    if (this.#file && isWrite(summary))
      this.#overlay.update(this.#file, this.#runtime.clock.wallMs())
    return this.#call(summary, run)
  }

  /** Rolls back and unlocks. Inside a user-defined function, this waits for its statement to end. */
  release(): void {
    this.#isReleased = true
    if (this.#callDepth > 0 || !this.native.isOpen) return

    for (const end of this.iterators.values()) attempt(end)
    this.#applySettings()
    this.native.close()
  }

  #admit(sql: string): string {
    const summary = summarize(sql)
    if (usesRealPath(summary)) {
      this.#runtime.escape(`a SQLite statement that uses a file path (${summary.slice(0, 80)})`)
    }
    return summary
  }

  #call<T>(summary: string, run: () => T): T {
    this.#engine.enter?.()
    this.#applySettings()
    this.#callDepth++
    try {
      return run()
    } finally {
      this.#callDepth--
      this.#needsSettings ||= /^(?:EXPLAIN )?PRAGMA\b/i.test(summary)
      if (this.#isReleased) this.release()
    }
  }

  #applySettings(): void {
    if (!this.#needsSettings) return
    try {
      this.native.exec(SETTINGS)
      this.#needsSettings = false
    } catch {
      // `synchronous` cannot be set in a transaction or on a locked file. The next call tries again.
    }
  }
}

/** The open connections of one process. */
export class SqliteConnections {
  readonly #overlay: Overlay
  readonly #runtime: Runtime
  readonly #own = new Set<SqliteConnection>()
  readonly #all: Set<SqliteConnection>

  /** `all` holds the open connections of every process. */
  constructor(overlay: Overlay, runtime: Runtime, all: Set<SqliteConnection>) {
    this.#overlay = overlay
    this.#runtime = runtime
    this.#all = all
    runtime.onExit(() => this.#own.forEach((connection) => this.close(connection)))
  }

  open<Native extends NativeDatabase>(
    engine: SqliteEngine<Native>,
    location: DatabaseLocation,
  ): SqliteConnection<Native> {
    if (!this.#runtime.isAlive) throw codedError('ERR_INVALID_STATE', 'The process has ended')

    const connection = new SqliteConnection(this.#overlay, this.#runtime, engine, location)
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

/** Makes each execution of a prepared statement an effect. */
export function reportEffects<Statement extends object>(
  connection: SqliteConnection,
  statement: Statement,
  sql: string,
): Statement {
  const summary = summarize(sql)
  let bound: unknown[] | undefined

  if ('bind' in statement) {
    intercept(statement, 'bind', (run, args) => {
      const result = run()
      bound = args
      return result
    })
  }

  for (const name of ['run', 'get', 'all']) {
    intercept(statement, name, (run, args) => connection.perform(summary, bound ?? args, run))
  }

  intercept(statement, 'iterate', (run, args) => {
    const iterator = connection.perform(summary, bound ?? args, run) as Required<Iterator<unknown>>
    connection.iterators.set(statement, iterator.return.bind(iterator))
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

function describeParameter(value: unknown): string {
  if (value instanceof Uint8Array) return Buffer.from(value.subarray(0, 4096)).toString()
  if (typeof value === 'string' || typeof value === 'bigint') return String(value)
  if (typeof value !== 'object' || value === null) return inspect(value)
  return Object.values(value).map(describeParameter).join(', ')
}

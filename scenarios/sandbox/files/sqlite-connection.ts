// A real SQLite connection to a database in the overlay, on which each statement is an effect.
import { constants } from 'node:fs'
import type { DatabaseSync, DatabaseSyncOptions, StatementSync } from 'node:sqlite'
import { fileURLToPath } from 'node:url'
import { inspect } from 'node:util'
import type { Runtime } from '../runtime.ts'
import { codedError } from '../coded-errors.ts'
import { permits, type FileInode } from './inode.ts'
import type { Overlay } from './overlay.ts'
import { adoptDatabase, loadSqlite } from './sqlite-files.ts'
import { replaceFunctions } from './sqlite-functions.ts'
import { isWrite, skipTrivia, summarize, usesRealPath } from './sqlite-text.ts'

const SQLITE_CANTOPEN = 14
const SQLITE_IOERR_READ = 266
const SQLITE_IOERR_WRITE = 778

/**
 * A busy wait could never succeed, because the lock's holder runs on this thread. Column defaults can
 * call the replaced functions only in a trusted schema.
 */
const SETTINGS = `PRAGMA busy_timeout = 0; PRAGMA trusted_schema = ON;
  PRAGMA cache_spill = OFF; PRAGMA synchronous = OFF`

export class SqliteConnection {
  readonly native: DatabaseSync
  /** The service's path of the database, or null if it is in memory. */
  readonly path: string | null = null
  /** Garbage collection of an unfinished iterator would release its lock at a random time. */
  readonly iterated = new Set<StatementSync>()
  readonly #file: FileInode | null = null
  readonly #overlay: Overlay
  readonly #runtime: Runtime
  #needsSettings = true
  #callDepth = 0
  #isReleased = false

  constructor(overlay: Overlay, runtime: Runtime, location: string, options: DatabaseSyncOptions) {
    this.#overlay = overlay
    this.#runtime = runtime
    const { path, mode } = parseLocation(location, runtime)
    let readOnly = options.readOnly === true || mode === 'ro'
    let nativePath = ':memory:'

    if (path !== '' && path !== ':memory:' && mode !== 'memory') {
      const entry = overlay.tryLocate(runtime.cwd(), path)
      let file = entry?.inode
      if (entry && !file && !readOnly && mode === 'rwc' && permits(entry.parent, constants.W_OK)) {
        file = overlay.createFile(entry, 0o644, runtime.clock.wallMs())
      }
      if (!entry || file?.kind !== 'file' || !permits(file, constants.R_OK)) {
        throw sqliteError(SQLITE_CANTOPEN, 'unable to open database file')
      }

      this.path = entry.path
      this.#file = file
      readOnly ||= !permits(file, constants.W_OK)
      nativePath = adoptDatabase(overlay, entry, file)
    }

    const overrides = { readOnly, open: true, timeout: 0, allowExtension: false }
    this.native = new (loadSqlite().DatabaseSync)(nativePath, { ...options, ...overrides })
    replaceFunctions(this.native, runtime)
    this.#applySettings()
  }

  prepare(sql: string, ...options: []): StatementSync {
    const summary = this.#admit(sql)
    return this.#call(summary, () => this.native.prepare(sql, ...options))
  }

  exec(script: string): void {
    let rest = skipTrivia(script.replace(/\0[^]*/, ''))
    while (rest !== '') {
      const sql = this.#firstStatement(rest)
      this.perform(this.#admit(sql), [], () => this.native.exec(sql))
      rest = skipTrivia(rest.slice(sql.length))
    }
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
    throw sqliteError(effect.isWrite ? SQLITE_IOERR_WRITE : SQLITE_IOERR_READ, 'disk I/O error')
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

    this.#applySettings()
    this.native.close()
  }

  /** SQLite finds the end, because the body of a trigger also has semicolons. */
  #firstStatement(script: string): string {
    if (!/;\s*\S/.test(script)) return script

    // Only a pragma can take effect while it is prepared.
    const mayAct = /^(?:PRAGMA|EXPLAIN)\b/i.test(script)
    return (mayAct ? this.prepare(script) : this.native.prepare(script)).sourceSQL
  }

  #admit(sql: string): string {
    const summary = summarize(sql)
    if (usesRealPath(summary)) {
      this.#runtime.escape(`a SQLite statement that uses a file path (${summary.slice(0, 80)})`)
    }
    return summary
  }

  #call<T>(summary: string, run: () => T): T {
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

function parseLocation(location: string, runtime: Runtime): { path: string; mode: string } {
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

function describeParameter(value: unknown): string {
  if (value instanceof Uint8Array) return Buffer.from(value.subarray(0, 4096)).toString()
  if (typeof value === 'string' || typeof value === 'bigint') return String(value)
  if (typeof value !== 'object' || value === null) return inspect(value)
  return Object.values(value).map(describeParameter).join(', ')
}

function sqliteError(errcode: number, errstr: string): Error {
  return Object.assign(codedError('ERR_SQLITE_ERROR', errstr), { errcode, errstr })
}

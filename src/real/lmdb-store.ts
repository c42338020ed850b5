import { serialize } from 'node:v8'
import type * as Lmdb from 'lmdb'
import { assert } from '../base/assert.ts'
import { CorruptionError, KafketteError, messageOf } from '../base/errors.ts'
import { lazyPackage } from '../base/lazy-package.ts'
import { clonePlainData } from '../base/plain-value.ts'
import type { Store } from '../ports/store.ts'
import { prepareLmdbFiles, reserveLmdbSpace } from './lmdb-files.ts'
import { setImmediate } from './system-timers.ts'

const lmdb = lazyPackage<typeof Lmdb>('lmdb')

const OPTIONS = {
  noSubdir: true,
  // A commit completes when it is durable, not as soon as it is visible.
  overlappingSync: false,
  // lmdb's own batching creates a promise that callers cannot reach, and that a failed commit
  // rejects. This class batches instead.
  eventTurnBatching: false,
  txnStartThreshold: -1,
}

/**
 * A store in an LMDB file, with values encoded by msgpackr. All values are also kept in memory, so
 * `get` sees a put immediately. After a failed commit, nothing more is written and every sync
 * fails.
 */
export class LmdbStore implements Store {
  readonly #path: string
  readonly #database: Lmdb.RootDatabase<unknown, string>
  readonly #values = new Map<string, unknown>()
  readonly #changedKeys = new Set<string>()
  readonly #failed = Promise.withResolvers<Error>()
  #lastCommit: Promise<void> = Promise.resolve()
  #failure: Error | null = null
  #closing: Promise<void> | null = null

  /** Opens or creates the file, which must not be open elsewhere. Throws `KafketteError` STORE. */
  static open(path: string): LmdbStore {
    try {
      prepareLmdbFiles(path)
      return new LmdbStore(path)
    } catch (error) {
      const reason =
        error instanceof CorruptionError
          ? `the file is corrupt (${error.message}); ` +
            'restore it, or delete it to recover from the logs'
          : messageOf(error)
      throw new KafketteError('STORE', `the store ${path} cannot be opened: ${reason}`, {
        cause: error,
      })
    }
  }

  private constructor(path: string) {
    this.#path = path
    this.#database = lmdb().open({ path, ...OPTIONS })
    try {
      for (const { key, value } of this.#database.getRange({})) {
        if (typeof key !== 'string') throw new CorruptionError('a key is not a string')
        this.#values.set(key, value)
      }
    } catch (error) {
      this.close()
      throw new CorruptionError(messageOf(error))
    }
  }

  /** Resolves with the error of the first failed commit. */
  get failed(): Promise<Error> {
    return this.#failed.promise
  }

  get(key: string): unknown {
    return this.#values.get(key)
  }

  put(key: string, value: unknown): void {
    this.#assertOpen(key)
    assert(value !== undefined, `cannot put ${key} without a value`)
    this.#values.set(key, clonePlainData(value))
    this.#scheduleCommit(key)
  }

  delete(key: string): void {
    this.#assertOpen(key)
    if (this.#values.delete(key)) this.#scheduleCommit(key)
  }

  keys(prefix: string): readonly string[] {
    return [...this.#values.keys()].filter((key) => key.startsWith(prefix)).sort()
  }

  sync(done: (error: Error | null) => void): void {
    void this.#lastCommit.then(() => setImmediate(() => done(this.#failure)))
  }

  /** Starts to close the store; pending changes are still written. `closed` waits for the end. */
  close(): void {
    void this.closed()
  }

  /** Closes the store, and resolves when the file may be opened again. */
  closed(): Promise<void> {
    this.#closing ??= this.#lastCommit
      .then(() => this.#database.close())
      .catch((error: unknown) => this.#fail(error))
    return this.#closing
  }

  /** One commit runs at a time. It takes all changes made until the end of the event loop turn. */
  #scheduleCommit(key: string): void {
    if (this.#changedKeys.size === 0) {
      this.#lastCommit = this.#lastCommit
        .then(() => new Promise((resolve) => setImmediate(resolve)))
        .then(() => this.#commit())
        .catch((error: unknown) => this.#fail(error))
    }
    this.#changedKeys.add(key)
  }

  async #commit(): Promise<void> {
    if (this.#failure !== null) return
    const database = this.#database
    const changes = [...this.#changedKeys].map((key) => [key, this.#values.get(key)] as const)
    this.#changedKeys.clear()
    reserveLmdbSpace(this.#path, database.getStats(), serialize(changes).length, Infinity)
    const writes: Promise<unknown>[] = []
    const batch = database.batch(() => {
      for (const [key, value] of changes) {
        writes.push(value === undefined ? database.remove(key) : database.put(key, value))
      }
    })
    // lmdb would start the commit from the global setImmediate, which a test may have faked. With
    // our txnStartThreshold, a second operation starts it immediately.
    writes.push(
      batch,
      database.batch(() => undefined),
    )
    await Promise.all(writes.map((write) => write.catch((error: unknown) => this.#fail(error))))
  }

  #fail(error: unknown): void {
    // lmdb prints the cause of a failed commit, and also rejects this promise with it.
    const { commitError } = error as { readonly commitError?: Promise<never> }
    commitError?.catch(() => undefined)
    const reason = commitError === undefined ? messageOf(error) : 'the commit failed'
    this.#failure ??= new KafketteError(
      'STORE',
      `cannot write to the store ${this.#path}: ${reason}`,
      { cause: error },
    )
    this.#failed.resolve(this.#failure)
  }

  #assertOpen(key: string): void {
    assert(this.#closing === null, `cannot change ${key} in a closed store`)
  }
}

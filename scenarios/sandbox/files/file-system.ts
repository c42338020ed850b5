// The files of one schedule, which all instances and restarts of the service share.
import { resolve } from 'node:path'
import type * as Lmdb from 'lmdb'
import { restrictedCopyOf } from '../module-copy.ts'
import type { Factories, Runtime } from '../runtime.ts'
import { Descriptors } from './descriptors.ts'
import { createFsModule, type FsModule } from './fs-module.ts'
import { createLmdbModule } from './lmdb-module.ts'
import { mirrorDirectory } from './mirror.ts'
import { FileNamespace } from './namespace.ts'
import { Overlay } from './overlay.ts'
import { adaptSqliteAddon, type SqliteAddon } from './sqlite-addon.ts'
import { SqliteConnections, type SqliteConnection } from './sqlite-connection.ts'
import { queryCommitted, type QueryResult } from './sqlite-files.ts'
import { createSqliteModule } from './sqlite-module.ts'

export class FileSystem {
  readonly #overlay = new Overlay()
  readonly #connections = new Set<SqliteConnection>()

  /** Grows with each change to a file or a SQLite database. */
  get version(): number {
    return this.#overlay.version
  }

  /** Each process has its own module objects, because libraries such as graceful-fs patch them. */
  modulesFor(runtime: Runtime): Factories {
    const namespace = new FileNamespace(this.#overlay, runtime)
    const descriptors = new Descriptors(namespace)
    const connections = new SqliteConnections(this.#overlay, runtime, this.#connections)
    let fs: FsModule | undefined
    const loadFs = (): FsModule => (fs ??= createFsModule(namespace, descriptors))
    const tryLock = (fd: number, ...range: unknown[]): boolean =>
      range.length === 0 ? descriptors.tryLock(fd) : runtime.escape('a shared or partial file lock')

    return {
      fs: loadFs,
      'fs/promises': () => loadFs().promises,
      sqlite: () => createSqliteModule(connections, runtime),
      // The adapters of native addons, which take the addon's real exports.
      'better-sqlite3': () => (real: SqliteAddon) => adaptSqliteAddon(real, connections, runtime),
      lmdb: () => (real: typeof Lmdb) => createLmdbModule(real, namespace, descriptors),
      'fs-native-extensions': () => (real: object) =>
        restrictedCopyOf(runtime, 'fs-native-extensions', real, { simulated: { tryLock } }),
    }
  }

  /** Reads committed rows, with integers as bigints. Returns null if the file does not exist. */
  query(path: string, sql: string): QueryResult | null {
    return queryCommitted(this.#overlay, resolve(path), sql)
  }

  /** Returns a snapshot of a directory as the service sees it, which lasts until `dispose`. */
  mirror(directory: string): string {
    return mirrorDirectory(this.#overlay, resolve(directory))
  }

  dispose(): void {
    for (const connection of this.#connections) connection.release()
    this.#overlay.scratch.remove()
  }
}

// The files of one schedule, which all instances and restarts of the service share.
import { resolve } from 'node:path'
import type { Factories, Runtime } from '../runtime.ts'
import { createFsModule, type FsModule } from './fs-module.ts'
import { mirrorDirectory } from './mirror.ts'
import { Overlay } from './overlay.ts'
import type { SqliteConnection } from './sqlite-connection.ts'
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
    let fs: FsModule | undefined
    const loadFs = (): FsModule => (fs ??= createFsModule(this.#overlay, runtime))

    return {
      fs: loadFs,
      'fs/promises': () => loadFs().promises,
      sqlite: () => createSqliteModule(this.#overlay, runtime, this.#connections),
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

// The result of `fs.opendir`.
import type { Runtime } from '../runtime.ts'
import { codedError } from '../coded-errors.ts'
import { runAsPromise, runLater, type Callback } from './operation-runner.ts'

export class Dir {
  readonly path: string
  readonly #runtime: Runtime
  readonly #entries: unknown[]
  #isClosed = false

  constructor(runtime: Runtime, path: string, entries: unknown[]) {
    this.path = path
    this.#runtime = runtime
    this.#entries = entries
  }

  readSync(): unknown {
    this.#checkOpen()
    return this.#entries.shift() ?? null
  }

  closeSync(): void {
    this.#checkOpen()
    this.#isClosed = true
  }

  read(callback?: Callback): unknown {
    return this.#run(() => this.readSync(), callback)
  }

  close(callback?: Callback): unknown {
    return this.#run(() => this.closeSync(), callback)
  }

  async *[Symbol.asyncIterator](): AsyncGenerator {
    try {
      for (let entry = await this.read(); entry !== null; entry = await this.read()) yield entry
    } finally {
      await this.close()
    }
  }

  [Symbol.dispose](): void {
    this.#isClosed = true
  }

  #run(operation: () => unknown, callback?: Callback): unknown {
    if (callback === undefined) return runAsPromise(this.#runtime, operation)
    return runLater(this.#runtime, operation, callback)
  }

  #checkOpen(): void {
    if (this.#isClosed) throw codedError('ERR_DIR_CLOSED', 'Directory handle was closed')
  }
}

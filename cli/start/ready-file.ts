import { accessSync, constants, lstatSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { writeAtomically } from '../../src/real/detached-cluster.ts'
import { removeFile } from '../../src/real/remove-files.ts'

/** A file that exists only while the cluster is ready. */
export class ReadyFile {
  readonly #path: string

  /** Removes the file of an earlier run. Throws `ConfigError` if it could not be written later. */
  constructor(path: string) {
    this.#path = resolve(path)
    this.#checked(() => {
      accessSync(dirname(this.#path), constants.W_OK)
      if (lstatSync(this.#path, { throwIfNoEntry: false })?.isFile() === false) {
        throw new Error('it is not a regular file')
      }
      this.remove()
    })
  }

  write(ready: object): void {
    this.#checked(() => writeAtomically(this.#path, `${JSON.stringify(ready)}\n`))
  }

  remove(): void {
    removeFile(this.#path)
  }

  #checked(action: () => void): void {
    try {
      action()
    } catch (error) {
      throw new ConfigError(`cannot write --ready-file ${this.#path}: ${messageOf(error)}`)
    }
  }
}

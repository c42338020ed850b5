import { lstatSync } from 'node:fs'
import { resolve } from 'node:path'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { writeAtomically } from '../../src/real/detached-cluster.ts'
import { removeFile } from '../../src/real/remove-files.ts'
import { checkWritable } from '../../src/real/output-file.ts'

/** A file that exists only while the cluster is ready. */
export class ReadyFile {
  readonly #path: string

  /** Removes the file of an earlier run. Throws `ConfigError` if it could not be written later. */
  constructor(path: string) {
    this.#path = resolve(path)
    checkWritable('--ready-file', path)
    this.#checked(() => {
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

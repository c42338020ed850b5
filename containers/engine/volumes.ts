// The named volumes of one command. A volume keeps the files and log directories that lie in it.
import { join } from 'node:path'
import { ConfigError, KafketteError } from '../../src/base/errors.ts'
import { removeDirectory } from '../../src/real/data-directory.ts'
import { directoryOfVolume } from '../model/volume-directories.ts'
import type { Container } from './container.ts'

/** Docker's rule, with a length that fits in the name of a directory. */
const NAME = /^[a-zA-Z0-9][\w.-]{1,239}$/

export interface Volume {
  readonly name: string
  readonly labels: Readonly<Record<string, string>>
  readonly createdAt: Date
}

export class Volumes {
  /** Has a directory for each volume that holds data. */
  readonly directory: string
  readonly #byName = new Map<string, Volume>()
  readonly #containers: ReadonlySet<Container>

  constructor(scratch: string, containers: ReadonlySet<Container>) {
    this.directory = join(scratch, 'volumes')
    this.#containers = containers
  }

  get all(): Volume[] {
    return [...this.#byName.values()]
  }

  /** Returns the volume of that name if there is one. Throws `ConfigError` for an invalid name. */
  create(name: string, labels: Volume['labels'] = {}): Volume {
    if (!NAME.test(name)) throw new ConfigError(`Invalid volume name "${name}"`)

    const volume = this.#byName.get(name) ?? { name, labels, createdAt: new Date() }
    this.#byName.set(name, volume)
    return volume
  }

  /** Throws `KafketteError` NOT_FOUND. */
  find(name: string): Volume {
    const volume = this.#byName.get(name)
    if (volume === undefined) throw new KafketteError('NOT_FOUND', `get ${name}: no such volume`)
    return volume
  }

  /** The containers that mount it, whether they are running or not. */
  usersOf({ name }: Volume): Container[] {
    return [...this.#containers].filter(({ spec }) => spec.files.volumes.includes(name))
  }

  /** Deletes its data. Throws `KafketteError` NOT_FOUND, or CONTAINER_STATE if it is in use. */
  remove(name: string): void {
    const users = this.usersOf(this.find(name)).map(({ id }) => id)
    if (users.length > 0) {
      const text = `remove ${name}: volume is in use - [${users.join(', ')}]`
      throw new KafketteError('CONTAINER_STATE', text)
    }

    this.#byName.delete(name)
    removeDirectory(directoryOfVolume(this.directory, name))
  }
}

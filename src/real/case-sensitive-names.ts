import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { diskErrorOf } from './node-file.ts'
import { DiskError } from '../base/errors.ts'

/** The directory is listed again after this many new names, so deleted names do not pile up. */
const MAX_NEW_NAMES = 10_000
const MAX_NAME_LENGTH = 255
/** No topic name contains these, and every file system accepts them. */
const MARKS = '+=@#%&~^!,;$'

/**
 * Keeps the entries of one directory apart when their names differ only in case. The topics
 * `orders` and `Orders` are distinct, but macOS and Windows would give them the same partition
 * directories. There, the later name is stored under an alias that is not a valid topic name.
 */
export class CaseSensitiveNames {
  readonly #directory: string
  /** The only spelling seen for each lowercase name; null if the directory has to be consulted. */
  readonly #spellings = new Map<string, string | null>()
  #capacity = 0

  constructor(directory: string) {
    this.#directory = directory
  }

  /** The name under which an entry is stored, or will be. */
  storedName(name: string): string {
    if (this.#spellings.size >= this.#capacity) this.#reload()
    if (this.#recordSpelling(name)) return name
    const entries = this.#entries()
    const aliases = aliasesOf(name)
    const stored =
      [...aliases, name].find((each) => entries.includes(each)) ??
      [name, ...aliases].find((each) => !existsSync(join(this.#directory, each)))
    if (stored !== undefined) return stored

    throw new DiskError(
      'EIO',
      `${this.#directory} has too many names that differ from ${name} only in case`,
    )
  }

  /** Returns whether this is the only spelling seen so far. */
  #recordSpelling(name: string): boolean {
    const key = name.toLowerCase()
    const known = this.#spellings.get(key)
    const isUnique = known === undefined || known === name
    this.#spellings.set(key, isUnique ? name : null)
    return isUnique
  }

  #reload(): void {
    this.#spellings.clear()
    for (const stored of this.#entries()) {
      const name = originalName(stored)
      if (name === stored) this.#recordSpelling(name)
      else this.#spellings.set(name.toLowerCase(), null)
    }
    this.#capacity = this.#spellings.size + MAX_NEW_NAMES
  }

  #entries(): readonly string[] {
    try {
      return readdirSync(this.#directory)
    } catch (error) {
      // Without the directory there is nothing to collide with, and the operation itself fails.
      const { code } = error as NodeJS.ErrnoException
      if (code === 'ENOENT' || code === 'ENOTDIR') return []
      throw diskErrorOf(error, `cannot list ${this.#directory}`)
    }
  }
}

/** The inverse of `CaseSensitiveNames.storedName`. */
export function originalName(stored: string): string {
  const [prefix = stored, suffix] = stored.split(/[^\w.-]/)
  if (suffix === undefined) return stored

  return [prefix, `${prefix}-${suffix}`].find((name) => aliasesOf(name).includes(stored)) ?? stored
}

/** If a checksum does not fit, a mark replaces the hyphen before the partition number. */
function aliasesOf(name: string): readonly string[] {
  const alias = `${name}+${crc32(name).toString(16)}`
  if (alias.length <= MAX_NAME_LENGTH) return [alias]

  return MARKS.split('').map((mark) => name.replace(/-(?=[^-]*$)/, () => mark))
}

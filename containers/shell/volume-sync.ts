// Exchanges the files of a container's named volumes with the directories that hold them.
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, posix, relative, sep } from 'node:path'
import type { InMemoryFs } from 'just-bash/browser'
import { removeDirectory } from '../../src/real/data-directory.ts'
import type { ContainerFiles } from '../model/container-files.ts'

/** On Windows, such a name could lead out of the directory. */
const UNSAFE_NAME = /[\\:]/

type Contents = ReadonlyMap<string, Buffer>

type OwnFiles = InMemoryFs & { contentsOf(directory: string): Contents }

/** Only regular files are shared. If two containers change one, the later exchange wins. */
export class VolumeSync {
  readonly #mounts: ContainerFiles
  readonly #files: OwnFiles
  /** The content of each file after the last exchange, by its path in the container. */
  readonly #known = new Map<string, Buffer | undefined>()

  constructor(mounts: ContainerFiles, files: OwnFiles) {
    this.#mounts = mounts
    this.#files = files
  }

  async exchange(): Promise<void> {
    for (const [target, { volume, path: directory }] of this.#mounts.mounts) {
      if (volume === undefined || directory === undefined) continue

      const own = this.#files.contentsOf(target)
      const stored = readDirectory(directory)
      for (const name of new Set([...stored.keys(), ...own.keys()])) {
        const path = posix.join(target, name)
        const isInVolume = this.#mounts.mountOf(path)?.relativePath === name
        if (isInVolume && !UNSAFE_NAME.test(name))
          await this.#exchangeFile(path, own.get(name), join(directory, name), stored.get(name))
      }
    }
  }

  async #exchangeFile(
    path: string,
    own: Buffer | undefined,
    hostPath: string,
    stored: Buffer | undefined,
  ): Promise<void> {
    const known = this.#known.get(path)
    if (!isSame(own, known)) {
      this.#known.set(path, own)
      if (stored === undefined) removeDirectory(hostPath)
      else unlinkSync(hostPath)
      if (own === undefined) return

      mkdirSync(dirname(hostPath), { recursive: true })
      writeFileSync(hostPath, own, { mode: 0o600 })
    } else if (!isSame(stored, known)) {
      this.#known.set(path, stored)
      if (stored === undefined) await this.#files.rm(path, { force: true })
      else this.#files.writeFileSync(path, stored, undefined, { mode: 0o755 })
    }
  }
}

function readDirectory(directory: string): Contents {
  if (!existsSync(directory)) return new Map()

  const paths = readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
  return new Map(
    paths.map((path) => [relative(directory, path).replaceAll(sep, '/'), readFileSync(path)]),
  )
}

function isSame(a: Buffer | undefined, b: Buffer | undefined): boolean {
  return a === undefined || b === undefined ? a === b : a.equals(b)
}

// The bytes of files. Writes go only to numbered files in a private directory, so no path that the
// service names is ever opened for writing.
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assert } from '../../../src/base/assert.ts'
import { removeTree } from '../../../src/real/remove-files.ts'

/** A private directory that is created on first use. */
export class Scratch {
  #directory: string | null = null
  #pathCount = 0
  #isRemoved = false

  newPath(): string {
    assert(!this.#isRemoved, 'The simulated file system was used after its schedule ended')
    this.#directory ??= fs.mkdtempSync(join(tmpdir(), 'kafkette-files-'))
    return join(this.#directory, String(this.#pathCount++))
  }

  remove(): void {
    this.#isRemoved = true
    if (this.#directory !== null) removeTree(this.#directory)
  }
}

export class FileContent {
  readonly #scratch: Scratch
  /** Null for an empty file that has not been written. */
  #path: string | null
  #isPrivate = false

  constructor(scratch: Scratch, source: string | null) {
    this.#scratch = scratch
    this.#path = source
  }

  get size(): number {
    return this.#path === null ? 0 : fs.statSync(this.#path).size
  }

  /** Copies a real file on the first call. */
  privatePath(): string {
    if (this.#isPrivate && this.#path !== null) return this.#path

    const path = this.#scratch.newPath()
    this.copyTo(path)
    this.#path = path
    this.#isPrivate = true
    return path
  }

  copyTo(path: string): void {
    // `copyFile` truncates its target, after which ext4 flushes the data when the file is closed.
    const data = this.#path === null ? '' : fs.readFileSync(this.#path)
    fs.writeFileSync(path, data, { flag: 'wx' })
  }

  read(target: Buffer, position: number): number {
    if (this.#path === null) return 0
    return withFile(this.#path, 'r', (fd) => fs.readSync(fd, target, 0, target.length, position))
  }

  write(data: Buffer, position: number): void {
    withFile(this.privatePath(), 'r+', (fd) => {
      for (let offset = 0; offset < data.length;) {
        offset += fs.writeSync(fd, data, offset, data.length - offset, position + offset)
      }
    })
  }

  truncate(size: number): void {
    if (size === 0 && !this.#isPrivate) this.#path = null
    else fs.truncateSync(this.privatePath(), size)
  }
}

function withFile<T>(path: string, flags: string, use: (fd: number) => T): T {
  const fd = fs.openSync(path, flags)
  try {
    return use(fd)
  } finally {
    fs.closeSync(fd)
  }
}

import { assert } from '../base/assert.ts'
import type { DiskErrorCode } from '../base/errors.ts'
import type { Disk, DiskFile } from '../ports/disk.ts'
import { peekFile } from '../ports/peek-file.ts'

/**
 * Presents a directory of a simulated disk as an additional log directory. A power cut affects all
 * of a node's log directories, and `SimDisk.failFolder` fails a single one.
 */
export class FolderDisk implements Disk {
  readonly #disk: Disk
  readonly #folder: string

  constructor(disk: Disk, folder: string) {
    this.#disk = disk
    this.#folder = folder
  }

  open(path: string): DiskFile {
    const file = this.#disk.open(this.#path(path))
    return {
      // Callers remove and rename the file by this path, so it must be relative to this disk.
      path,
      size: () => file.size(),
      append: (chunks) => file.append(chunks),
      read: (position, length, used) => file.read(position, length, used),
      truncate: (size) => file.truncate(size),
      fsync: (done) => file.fsync(done),
      close: () => file.close(),
    }
  }

  exists(path: string): boolean {
    return this.#disk.exists(this.#path(path))
  }

  list(directory: string): readonly string[] {
    return this.#disk.list(this.#path(directory))
  }

  makeDirectory(path: string): void {
    this.#disk.makeDirectory(this.#path(path))
  }

  rename(from: string, to: string): void {
    this.#disk.rename(this.#path(from), this.#path(to))
  }

  remove(path: string): void {
    assert(path !== '', 'the root of a disk cannot be removed')
    this.#disk.remove(this.#path(path))
  }

  syncDirectory(directory: string, done: (error: DiskErrorCode | null) => void): void {
    this.#disk.syncDirectory(this.#path(directory), done)
  }

  peek(path: string, position: number, length: number): Buffer {
    return peekFile(this.#disk, this.#path(path), position, length)
  }

  space(): null {
    return null
  }

  #path(path: string): string {
    return path === '' ? this.#folder : `${this.#folder}/${path}`
  }
}

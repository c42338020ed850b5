import { randomUUID } from 'node:crypto'
import {
  close,
  existsSync,
  fsync,
  mkdirSync,
  open,
  readdirSync,
  renameSync,
  statfsSync,
} from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { assert } from '../base/assert.ts'
import { isBusyError } from '../base/busy-files.ts'
import { DiskError, type DiskErrorCode } from '../base/errors.ts'
import { pathParts } from '../base/file-tree.ts'
import type { Disk, DiskFile, DiskSpace } from '../ports/disk.ts'
import { CaseSensitiveNames, originalName } from './case-sensitive-names.ts'
import { diskErrorCodeOf, diskErrorOf, NODE_WRITE_CALLS, NodeFile } from './node-file.ts'
import { notePoolProgress } from './thread-pool.ts'
import type { WriteCalls } from './node-file.ts'
import { OpenFiles } from './open-files.ts'
import { removeTree, retryWhileBusy } from './remove-files.ts'

/** How Windows, and some network and FUSE file systems, say that they cannot sync a directory. */
const DIRECTORY_SYNC_UNSUPPORTED: ReadonlySet<unknown> = new Set([
  'EPERM',
  'EISDIR',
  'EINVAL',
  'ENOTSUP',
])
const UNLINKED_PREFIX = '.kafkette-unlinked-'

export interface NodeDiskOptions {
  readonly writeCalls?: WriteCalls
}

/**
 * The files under one directory of the real file system. All handles on a file share one descriptor
 * and one cached size, so no other process may write to the directory.
 */
export class NodeDisk implements Disk {
  readonly #root: string
  readonly #calls: WriteCalls
  readonly #names: CaseSensitiveNames
  readonly #files = new OpenFiles()

  constructor(rootDirectory: string, options: NodeDiskOptions = {}) {
    this.#root = resolve(rootDirectory)
    this.#names = new CaseSensitiveNames(this.#root)
    this.#calls = options.writeCalls ?? NODE_WRITE_CALLS
    attempt('create', this.#root, () => mkdirSync(this.#root, { recursive: true }))
  }

  open(path: string): DiskFile {
    const full = this.#entryPath(path)
    const node = this.#files.at(pathParts(path))
    try {
      const file = node.file?.isHeld === true ? node.file : this.#openFile(full)
      node.file = file
      return new NodeDiskFile(path, file, () => this.#files.release(node))
    } catch (error) {
      this.#files.release(node)
      throw error
    }
  }

  exists(path: string): boolean {
    return existsSync(this.#fullPath(path))
  }

  list(directory: string): readonly string[] {
    const full = this.#fullPath(directory)
    try {
      return readdirSync(full)
        .filter((name) => !name.startsWith(UNLINKED_PREFIX))
        .map(originalName)
        .sort()
    } catch (error) {
      if (diskErrorCodeOf(error) === 'ENOENT') return []
      throw diskErrorOf(error, `cannot list ${full}`)
    }
  }

  makeDirectory(path: string): void {
    const full = this.#fullPath(path)
    attempt('create', full, () => mkdirSync(full, { recursive: true }))
  }

  rename(from: string, to: string): void {
    const source = this.#entryPath(from)
    const target = this.#entryPath(to)
    attempt('rename', source, () => {
      try {
        renameSync(source, target)
      } catch (error) {
        if (!isBusyError(error)) throw error
        this.#renameOpenFiles(from, to)
      }
    })
    if (source !== target) this.#files.move(pathParts(from), pathParts(to))
  }

  remove(path: string): void {
    const full = this.#entryPath(path)
    attempt('remove', full, () => {
      // On some Windows file systems, a deleted file keeps its name until it is closed.
      if (process.platform === 'win32') {
        for (const { parts } of this.#files.under(pathParts(path))) {
          removeTree(this.#moveAside(join(full, ...parts)))
        }
      }
      removeTree(full)
    })
    this.#files.forget(pathParts(path))
  }

  syncDirectory(directory: string, done: (error: DiskErrorCode | null) => void): void {
    open(this.#fullPath(directory), 'r', (openError, fd) => {
      if (openError !== null) {
        done(directorySyncError(openError))
        return
      }
      fsync(fd, (syncError) => {
        notePoolProgress()
        close(fd, () => done(directorySyncError(syncError)))
      })
    })
  }

  space(): DiskSpace | null {
    try {
      const { blocks, bavail, bsize } = statfsSync(this.#root)
      return { totalBytes: blocks * bsize, usableBytes: bavail * bsize }
    } catch {
      return null
    }
  }

  /** Windows neither renames a directory that contains open files nor replaces an open file. */
  #renameOpenFiles(from: string, to: string): void {
    const [source, target] = [this.#entryPath(from), this.#entryPath(to)]
    const moved = this.#files.under(pathParts(from))
    const replaced = this.#files.under(pathParts(to)).find(({ parts }) => parts.length === 0)?.file
    // Replacing stays atomic unless a handle still needs the old content.
    const aside = replaced?.hasHandles === true ? this.#moveAside(target) : null
    const suspendedTarget = aside === null ? replaced : undefined
    suspendedTarget?.suspend()
    for (const { file } of moved) file.suspend()
    let location = source
    try {
      retryWhileBusy(() => renameSync(source, target))
      location = target
    } catch (error) {
      if (aside !== null) renameSync(aside, target)
      suspendedTarget?.resume(target)
      throw error
    } finally {
      for (const { file, parts } of moved) file.resume(join(location, ...parts))
    }
    if (aside !== null) removeTree(aside)
  }

  /** Frees the name of an open file, and returns the file's new path. */
  #moveAside(full: string): string {
    const aside = join(this.#root, UNLINKED_PREFIX + randomUUID())
    retryWhileBusy(() => renameSync(full, aside))
    return aside
  }

  #openFile(full: string): NodeFile {
    try {
      return new NodeFile(full, this.#calls)
    } catch (error) {
      if (diskErrorCodeOf(error) !== 'ENOENT') throw diskErrorOf(error, `cannot open ${full}`)
    }
    return attempt('open', full, () => {
      mkdirSync(dirname(full), { recursive: true })
      return new NodeFile(full, this.#calls)
    })
  }

  #fullPath(path: string): string {
    const [first, ...rest] = pathParts(path)
    // Only top-level names contain topic names.
    return first === undefined
      ? this.#root
      : join(this.#root, this.#names.storedName(first), ...rest)
  }

  /** The full path of an entry to open, rename or remove. Asserts that it is not the root. */
  #entryPath(path: string): string {
    const full = this.#fullPath(path)
    assert(full !== this.#root, 'the root of a disk cannot be opened, renamed or removed')
    return full
  }
}

class NodeDiskFile implements DiskFile {
  readonly path: string
  readonly #file: NodeFile
  readonly #onClosed: () => void
  #isClosed = false

  constructor(path: string, file: NodeFile, onClosed: () => void) {
    this.path = path
    this.#file = file
    this.#onClosed = onClosed
    file.hold()
  }

  get truncations(): number {
    return this.#file.truncations
  }

  descriptor(end: number): number {
    return this.#open().descriptor(end)
  }

  size(): number {
    return this.#open().size
  }

  append(chunks: readonly Uint8Array[]): number {
    return this.#open().append(chunks)
  }

  appendInBackground(
    chunks: readonly Uint8Array[],
    done: (error: DiskError | null) => void,
  ): boolean {
    return this.#open().appendInBackground(chunks, done)
  }

  read(position: number, length: number, used?: Buffer): Buffer {
    return this.#open().read(position, length, used)
  }

  truncate(size: number): void {
    this.#open().truncate(size)
  }

  fsync(done: (error: DiskErrorCode | null) => void): void {
    this.#open().fsync(done)
  }

  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#file.release()
    this.#onClosed()
  }

  #open(): NodeFile {
    if (this.#isClosed) throw new DiskError('EBADF', `${this.path} is closed`)
    return this.#file
  }
}

/** Kafka also skips the directory sync on Windows (KAFKA-13391). */
function directorySyncError(error: NodeJS.ErrnoException | null): DiskErrorCode | null {
  if (error === null || DIRECTORY_SYNC_UNSUPPORTED.has(error.code)) return null
  return diskErrorCodeOf(error)
}

function attempt<T>(verb: string, path: string, action: () => T): T {
  try {
    return action()
  } catch (error) {
    throw diskErrorOf(error, `cannot ${verb} ${path}`)
  }
}

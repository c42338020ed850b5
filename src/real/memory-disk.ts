import { assert } from '../base/assert.ts'
import { ChunkedBytes, totalBytes } from '../base/chunked-bytes.ts'
import { DiskError, type DiskErrorCode } from '../base/errors.ts'
import { FileTree } from '../base/file-tree.ts'
import type { Disk, DiskFile } from '../ports/disk.ts'
import { setImmediate } from './system-timers.ts'

export interface MemoryDiskOptions {
  /** Schedules `fn` asynchronously. Default: `setImmediate`. */
  readonly defer?: (fn: () => void) => void
  /** The limit for all files together; an append beyond it fails with ENOSPC. Default: none. */
  readonly capacityBytes?: number
}

/**
 * The in-memory disk of embedded clusters. The cluster owns it, so a killed broker finds its files
 * again on restart, as after a SIGKILL that leaves the page cache intact.
 */
export class MemoryDisk implements Disk {
  /** May be changed at any time. */
  capacityBytes: number
  readonly #tree: FileTree<ChunkedBytes>
  readonly #defer: (fn: () => void) => void

  constructor(options: MemoryDiskOptions = {}, tree = new FileTree(() => new ChunkedBytes())) {
    this.#tree = tree
    this.#defer = options.defer ?? setImmediate
    this.capacityBytes = options.capacityBytes ?? Infinity
  }

  open(path: string): DiskFile {
    return new MemoryFile(this, path, this.#tree.open(path), this.#defer)
  }

  exists(path: string): boolean {
    return this.#tree.exists(path)
  }

  list(directory: string): readonly string[] {
    return this.#tree.list(directory)
  }

  makeDirectory(path: string): void {
    this.#tree.makeDirectory(path)
  }

  rename(from: string, to: string): void {
    this.#tree.rename(from, to)
  }

  remove(path: string): void {
    this.#tree.remove(path)
  }

  syncDirectory(directory: string, done: (error: DiskErrorCode | null) => void): void {
    const error = this.#tree.isDirectory(directory) ? null : 'ENOENT'
    this.#defer(() => done(error))
  }

  space(): null {
    return null
  }

  /** An independent copy that shares the memory of the existing data. */
  clone(): MemoryDisk {
    const tree = this.#tree.clone((bytes) => bytes.clone())
    return new MemoryDisk({ defer: this.#defer, capacityBytes: this.capacityBytes }, tree)
  }

  usedBytes(): number {
    let used = 0
    for (const [, bytes] of this.#tree.files()) used += bytes.size
    return used
  }

  hasRoomFor(bytes: number): boolean {
    return this.capacityBytes === Infinity || this.usedBytes() + bytes <= this.capacityBytes
  }
}

class MemoryFile implements DiskFile {
  readonly path: string
  readonly #disk: MemoryDisk
  readonly #bytes: ChunkedBytes
  readonly #defer: (fn: () => void) => void
  #isClosed = false

  constructor(
    disk: MemoryDisk,
    path: string,
    bytes: ChunkedBytes,
    defer: (fn: () => void) => void,
  ) {
    this.path = path
    this.#disk = disk
    this.#bytes = bytes
    this.#defer = defer
  }

  size(): number {
    return this.#open().size
  }

  append(chunks: readonly Uint8Array[]): number {
    const bytes = this.#open()
    if (!this.#disk.hasRoomFor(totalBytes(chunks))) {
      throw new DiskError('ENOSPC', `${this.path}: the memory disk is full`)
    }
    return bytes.append(chunks)
  }

  read(position: number, length: number): Buffer {
    return this.#open().read(position, length)
  }

  truncate(size: number): void {
    const bytes = this.#open()
    assert(
      size >= 0 && size <= bytes.size,
      `${this.path}: cannot truncate to ${size} of ${bytes.size}`,
    )
    bytes.truncate(size)
  }

  fsync(done: (error: DiskErrorCode | null) => void): void {
    this.#open()
    this.#defer(() => done(null))
  }

  close(): void {
    this.#isClosed = true
  }

  #open(): ChunkedBytes {
    if (this.#isClosed) throw new DiskError('EBADF', `${this.path} is closed`)
    return this.#bytes
  }
}

import type { DiskError, DiskErrorCode } from '../base/errors.ts'

/**
 * The files of one node. Reads, writes and directory operations are synchronous and act on the page
 * cache; only the asynchronous `fsync` and `syncDirectory` make them durable. Operations throw
 * `DiskError`. Paths are relative to the node's root and use `/`.
 */
export interface Disk {
  /** Opens for reading and appending; creates the file and its directories when missing. */
  open(path: string): DiskFile
  exists(path: string): boolean
  /** The entry names, sorted by code unit. Returns an empty list if the directory is missing. */
  list(directory: string): readonly string[]
  makeDirectory(path: string): void
  /** Replaces an existing target atomically. Open handles of `from` stay usable. */
  rename(from: string, to: string): void
  /** Removes a file or a directory tree, if it exists. Open handles stay usable. */
  remove(path: string): void
  /** Makes creations, renames and removals in `directory` durable. */
  syncDirectory(directory: string, done: (error: DiskErrorCode | null) => void): void
  /**
   * Reads bytes as they were written, for an observer. It neither triggers nor consumes an injected
   * fault. Only disks that inject faults or wrap another disk have it; call it through `peekFile`.
   */
  peek?(path: string, position: number, length: number): Buffer
  /** The capacity of the underlying volume, or null if it is unknown. */
  space(): DiskSpace | null
}

export interface DiskSpace {
  readonly totalBytes: number
  readonly usableBytes: number
}

/** Bytes of a file that have not been read. They are valid until it is truncated or closed. */
export interface FileRegion {
  readonly file: DiskFile
  readonly position: number
  readonly length: number
}

export interface DiskFile {
  readonly path: string
  /** The operating system's descriptor, for a network that reads the bytes before `end` itself. */
  descriptor?(end: number): number
  /** Counts truncations, so that such a network can tell whether a region is still valid. */
  readonly truncations?: number
  /** Includes bytes that are not yet durable. */
  size(): number
  /** Returns the position of the first appended byte. A failed append leaves the size unchanged. */
  append(chunks: readonly Uint8Array[]): number
  /**
   * Like `append`, but the bytes may not be in the page cache until `done` is called, which is
   * always asynchronous. Other operations on the file wait for them as necessary. After a failure,
   * every later operation fails too. Returns false, and does nothing, if `append` would be faster.
   */
  appendInBackground?(
    chunks: readonly Uint8Array[],
    done: (error: DiskError | null) => void,
  ): boolean
  /**
   * Reads `length` bytes, or fewer at the end of the file. The result may share memory with the
   * disk; do not modify it. To save an allocation, pass a spare buffer or the result of an earlier
   * read of this file as `used`, which may then be overwritten.
   */
  read(position: number, length: number, used?: Buffer): Buffer
  /** `size` must not exceed the current size. */
  truncate(size: number): void
  /**
   * Makes all earlier writes durable. `done` is always called asynchronously, even if the file is
   * closed in the meantime. Do not retry after an error: the unsynced bytes may already be lost.
   */
  fsync(done: (error: DiskErrorCode | null) => void): void
  /** Safe to call twice; any other use of a closed file throws EBADF. */
  close(): void
}

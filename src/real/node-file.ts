import {
  closeSync,
  constants,
  fdatasync,
  fdatasyncSync,
  fstatSync,
  ftruncateSync,
  openSync,
  readSync,
  writeSync,
  writevSync,
} from 'node:fs'
import { assert } from '../base/assert.ts'
import { notePoolProgress } from './thread-pool.ts'
import { totalBytes } from '../base/chunked-bytes.ts'
import { DiskError, type DiskErrorCode } from '../base/errors.ts'
import { backgroundWriter } from './background-writer.ts'
import { diskPressure } from './disk-pressure.ts'
import { monotonicMs, nextTick } from './system-timers.ts'

const CHUNKS_PER_WRITE = 1024
/** Node accepts this descriptor, and the operating system fails every call on it with EBADF. */
const NO_DESCRIPTOR = 2 ** 31 - 1

/** The system calls for writing. Tests replace them to inject short writes and full disks. */
export interface WriteCalls {
  write(fd: number, bytes: Uint8Array, from: number, position: number): number
  writev(fd: number, chunks: readonly Uint8Array[], position: number): number
}

export const NODE_WRITE_CALLS: WriteCalls = {
  write: (fd, bytes, from, position) =>
    writeSync(fd, bytes, from, bytes.byteLength - from, position),
  writev: (fd, chunks, position) => writevSync(fd, chunks, position),
}

/**
 * An open file, shared by all its handles. The descriptor is closed when the last handle is
 * released and no fsync is in progress.
 */
export class NodeFile {
  truncations = 0
  readonly #path: string
  readonly #calls: WriteCalls
  #fd: number
  #size: number
  /** The bytes at the end of the file that are still being written in the background. */
  #unwrittenBytes = 0
  #backgroundFailure: DiskError | null = null
  #holders = 0
  #isSyncing = false
  /** Replaces the result of a running fsync whose descriptor `suspend` has closed. */
  #suspendedSync: { error: DiskErrorCode | null } | null = null
  /** The callbacks of the running fsync. */
  #syncing: ((error: DiskErrorCode | null) => void)[] = []
  /** The callbacks of requests made during the running fsync. The next fsync covers them all. */
  #waiting: ((error: DiskErrorCode | null) => void)[] = []

  constructor(path: string, calls: WriteCalls) {
    this.#path = path
    this.#calls = calls
    this.#fd = openSync(path, constants.O_RDWR | constants.O_CREAT, 0o644)
    try {
      this.#size = fstatSync(this.#fd).size
    } catch (error) {
      closeSync(this.#fd)
      throw error
    }
  }

  get size(): number {
    return this.#size
  }

  /** The descriptor, from which the bytes before `end` can be read. */
  descriptor(end: number): number {
    this.#requireWritten(Math.min(end, this.#size))
    return this.#fd
  }

  /** False once the descriptor is closed. */
  get isHeld(): boolean {
    return this.#holders > 0 || this.#isSyncing
  }

  get hasHandles(): boolean {
    return this.#holders > 0
  }

  hold(): void {
    this.#holders += 1
  }

  release(): void {
    assert(this.#holders > 0, `${this.#path} was released more often than it was held`)
    this.#holders -= 1
    if (!this.isHeld) this.#close()
  }

  /** Closes the descriptor until `resume`, so that Windows can rename the file or its directory. */
  suspend(): void {
    this.#finishWrites()
    if (this.#isSyncing) {
      this.#suspendedSync ??= { error: null }
      // This sync also covers the requests that are waiting for the next one.
      this.#syncing = [...this.#syncing, ...this.#waiting.splice(0)]
      try {
        fdatasyncSync(this.#fd)
      } catch (error) {
        this.#suspendedSync.error = diskErrorCodeOf(error)
      }
    }
    this.#close()
    this.#fd = NO_DESCRIPTOR
  }

  resume(path: string): void {
    this.#fd = openSync(path, constants.O_RDWR)
  }

  append(chunks: readonly Uint8Array[]): number {
    this.#requireWritten()
    const position = this.#size
    const startMs = monotonicMs()
    try {
      this.#size += this.#writeAll(chunks, position)
    } catch (error) {
      this.#restoreSize(position)
      throw diskErrorOf(error, `cannot append to ${this.#path}`)
    }
    diskPressure.onWrite(this.#size - position, monotonicMs() - startMs)
    return position
  }

  appendInBackground(
    chunks: readonly Uint8Array[],
    done: (error: DiskError | null) => void,
  ): boolean {
    if (this.#backgroundFailure !== null) return false
    const length = totalBytes(chunks)
    const position = this.#size
    const isQueued = backgroundWriter.write(
      [this.#fd, position, chunks],
      this.#unwrittenBytes > 0 || diskPressure.isBusy,
      (unwritten) => {
        this.#unwrittenBytes -= length
        if (unwritten !== null) this.#backgroundFailure ??= this.#repeatWrite(unwritten, position)
        const failure = this.#backgroundFailure
        // This may run inside another operation that is waiting for the write.
        nextTick(() => done(failure))
      },
    )
    if (!isQueued) return false
    this.#size += length
    this.#unwrittenBytes += length
    diskPressure.onWrite(length, 0)
    return true
  }

  read(position: number, length: number, used?: Buffer): Buffer {
    if (!(position >= 0 && length >= 0))
      assert(false, `invalid read of ${length} bytes at ${position}`)
    const wanted = Math.min(length, this.#size - position)
    if (wanted <= 0) return Buffer.alloc(0)
    this.#requireWritten(position + wanted)
    const isEnough = used !== undefined && used.length >= wanted
    const bytes = isEnough ? used.subarray(0, wanted) : Buffer.allocUnsafe(wanted)
    let filled = 0
    try {
      while (filled < wanted) {
        const count = readSync(this.#fd, bytes, filled, wanted - filled, position + filled)
        if (count === 0) break
        filled += count
      }
    } catch (error) {
      throw diskErrorOf(error, `cannot read ${this.#path}`)
    }
    return filled === wanted ? bytes : bytes.subarray(0, filled)
  }

  truncate(size: number): void {
    assert(
      size >= 0 && size <= this.#size,
      `${this.#path}: cannot truncate to ${size} of ${this.#size}`,
    )
    this.#requireWritten()
    this.truncations += 1
    try {
      ftruncateSync(this.#fd, size)
    } catch (error) {
      throw diskErrorOf(error, `cannot truncate ${this.#path}`)
    }
    this.#size = size
  }

  fsync(done: (error: DiskErrorCode | null) => void): void {
    this.#waiting.push(done)
    if (!this.#isSyncing) this.#sync()
  }

  /** Repeats a write that failed on the write thread, which shows whether the disk is at fault. */
  #repeatWrite(bytes: Buffer, position: number): DiskError | null {
    try {
      this.#writeAll([bytes], position)
    } catch (error) {
      return diskErrorOf(error, `cannot append to ${this.#path}`)
    }

    backgroundWriter.disable(`the write thread could not write to ${this.#path}`)
    return null
  }

  /** Blocks until the background writes of the bytes before `end` have finished. */
  #finishWrites(end = this.#size): void {
    while (this.#size - this.#unwrittenBytes < end) backgroundWriter.waitForNext()
  }

  #requireWritten(end = this.#size): void {
    this.#finishWrites(end)
    if (this.#backgroundFailure !== null) throw this.#backgroundFailure
  }

  #sync(): void {
    this.#finishWrites()
    this.#syncing = this.#waiting
    this.#waiting = []
    this.#isSyncing = true
    fdatasync(this.#fd, (error) => {
      notePoolProgress()
      const result = this.#suspendedSync ?? {
        error: error === null ? null : diskErrorCodeOf(error),
      }
      const callbacks = this.#syncing.splice(0)
      this.#suspendedSync = null
      this.#isSyncing = false
      if (this.#waiting.length > 0) this.#sync()
      else if (!this.isHeld) this.#close()
      completeAll(callbacks, this.#backgroundFailure?.code ?? result.error)
    })
  }

  /** Closes synchronously, which is faster than the thread pool. A failed close undoes no write. */
  #close(): void {
    if (this.#fd === NO_DESCRIPTOR) return
    this.#finishWrites()
    try {
      closeSync(this.#fd)
    } catch (error) {
      if (diskErrorCodeOf(error) === 'EBADF') throw error
    }
  }

  /** Writes all chunks, continuing after short writes, and returns their total size. */
  #writeAll(chunks: readonly Uint8Array[], position: number): number {
    let written = 0
    for (let index = 0; index < chunks.length; index += CHUNKS_PER_WRITE) {
      const group = chunks.slice(index, index + CHUNKS_PER_WRITE)
      let count = group.length === 1 ? 0 : this.#calls.writev(this.#fd, group, position + written)
      for (const chunk of group) {
        const isWritten = count >= chunk.byteLength
        if (!isWritten) this.#writeRest(chunk, count, position + written)
        count = isWritten ? count - chunk.byteLength : 0
        written += chunk.byteLength
      }
    }
    return written
  }

  #writeRest(chunk: Uint8Array, from: number, chunkPosition: number): void {
    let done = from
    while (done < chunk.byteLength) {
      const count = this.#calls.write(this.#fd, chunk, done, chunkPosition + done)
      if (count <= 0) throw new DiskError('EIO', `${this.#path}: a write made no progress`)
      done += count
    }
  }

  /** Removes the partial data of a failed append. */
  #restoreSize(size: number): void {
    try {
      ftruncateSync(this.#fd, size)
    } catch (error) {
      throw diskErrorOf(error, `cannot undo a failed append to ${this.#path}`)
    }
  }
}

/** Converts a file system error to a `DiskError`. */
export function diskErrorOf(error: unknown, what: string): DiskError {
  if (error instanceof DiskError) return error
  const code = diskErrorCodeOf(error)
  const message = error instanceof Error ? error.message : String(error)
  return new DiskError(code, `${what}: ${message}`, { cause: error })
}

export function diskErrorCodeOf(error: unknown): DiskErrorCode {
  switch ((error as NodeJS.ErrnoException | null)?.code) {
    case 'ENOSPC':
    case 'EDQUOT':
    case 'EFBIG':
      return 'ENOSPC'
    case 'ENOENT':
      return 'ENOENT'
    case 'EACCES':
    case 'EPERM':
    case 'EROFS':
      return 'EACCES'
    case 'EBADF':
      return 'EBADF'
    default:
      return 'EIO'
  }
}

function completeAll(
  waiting: readonly ((error: DiskErrorCode | null) => void)[],
  error: DiskErrorCode | null,
): void {
  for (const done of waiting) done(error)
}

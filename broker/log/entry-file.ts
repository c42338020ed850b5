import { assert } from '../../src/base/assert.ts'
import { CorruptionError, type DiskErrorCode } from '../../src/base/errors.ts'
import { readInt64 } from '../../src/base/int64.ts'
import type { Disk, DiskFile } from '../../src/ports/disk.ts'
import { peekFile } from '../../src/ports/peek-file.ts'

const FIRST_CAPACITY_ENTRIES = 16
/** Appended entries are buffered until they reach this size. */
const PENDING_BYTES_MAX = 4096

/**
 * A file of fixed-size entries, used for a segment's offset, time and transaction indexes. While
 * the segment is active, entries stay in memory and are written in groups; recovery rebuilds any
 * that a crash loses. `release` frees the memory after a roll. To save file descriptors, the file
 * stays open only once it has been used for lookups.
 */
export class EntryFile {
  readonly path: string
  readonly #disk: Disk
  readonly #entryBytes: number
  /** Opened for lookups after `release`. */
  #reader: DiskFile | null = null
  #isStored: boolean
  #storedBytes = 0
  #count: number
  #storedCount: number
  /** All entries, or null when they are only in the file. */
  #memory: Buffer | null

  /** Reads only the file size. A missing file has no entries. */
  constructor(disk: Disk, path: string, entryBytes: number) {
    this.#disk = disk
    this.path = path
    this.#entryBytes = entryBytes
    this.#isStored = disk.exists(path)
    if (this.#isStored) this.#storedBytes = this.#using((file) => file.size())
    this.#storedCount = Math.floor(this.#storedBytes / entryBytes)
    this.#count = this.#storedCount
    this.#memory = this.#count === 0 ? Buffer.alloc(0) : null
  }

  get count(): number {
    return this.#count
  }

  get isStored(): boolean {
    return this.#isStored
  }

  /** False if the file ends with a partial entry. */
  get isAligned(): boolean {
    return this.#storedBytes === this.#storedCount * this.#entryBytes
  }

  int16At(slot: number, field: number): number {
    return this.#entry(slot).readInt16BE(this.#offset(slot) + field)
  }

  int32At(slot: number, field: number): number {
    return this.#entry(slot).readInt32BE(this.#offset(slot) + field)
  }

  int64At(slot: number, field: number): number {
    return readInt64(this.#entry(slot), this.#offset(slot) + field)
  }

  /** Adds an entry in memory. The caller must immediately fill in its bytes at `position`. */
  grow(): { readonly bytes: Buffer; readonly position: number } {
    const position = this.#count * this.#entryBytes
    const bytes = this.#reserve(this.load(), position + this.#entryBytes)
    this.#count += 1
    return { bytes, position }
  }

  /** Writes the buffered entries if there are enough. On `DiskError` they stay buffered. */
  persistIfMany(): void {
    const pendingBytes = (this.#count - this.#storedCount) * this.#entryBytes
    if (pendingBytes >= PENDING_BYTES_MAX) this.persist()
  }

  /** Writes all buffered entries, creating the file if necessary. Throws `DiskError`. */
  persist(): void {
    if (this.#isStored && this.#storedCount === this.#count) return
    const bytes = this.load().subarray(
      this.#storedCount * this.#entryBytes,
      this.#count * this.#entryBytes,
    )
    this.#using((file) => {
      this.#isStored = true
      if (bytes.length > 0) file.append([bytes])
    })
    this.#storedCount = this.#count
    this.#storedBytes += bytes.length
  }

  /** Keeps the first `count` entries. */
  truncate(count: number): void {
    assert(
      count >= 0 && count <= this.#count,
      `${this.path}: cannot keep ${count} of ${this.#count} entries`,
    )
    this.#count = count
    if (this.#storedCount <= count && this.isAligned) return
    this.#storedCount = Math.min(this.#storedCount, count)
    if (!this.#isStored) return
    const bytes = this.#storedCount * this.#entryBytes
    this.#using((file) => file.truncate(bytes))
    this.#storedBytes = bytes
  }

  load(): Buffer {
    if (this.#memory === null) {
      const bytes = this.#using((file) => file.read(0, this.#count * this.#entryBytes))
      if (bytes.length < this.#count * this.#entryBytes) throw this.#truncatedError()
      this.#memory = Buffer.from(bytes)
      this.close()
    }
    return this.#memory
  }

  /** The last `count` entries, for an observer. See `Disk.peek`. */
  peekLast(count: number): Buffer {
    const end = this.#count * this.#entryBytes
    const start = Math.max(0, end - count * this.#entryBytes)
    return this.#memory?.subarray(start, end) ?? peekFile(this.#disk, this.path, start, end - start)
  }

  /** Frees the memory, so that lookups read the file. Call `persist` first. */
  release(): void {
    if (this.#storedCount === this.#count && this.#count > 0) this.#memory = null
  }

  /** Call only if `isStored`. */
  fsync(done: (error: DiskErrorCode | null) => void): void {
    const file = this.#disk.open(this.path)
    file.fsync((error) => {
      file.close()
      done(error)
    })
  }

  close(): void {
    this.#reader?.close()
    this.#reader = null
  }

  remove(): void {
    this.close()
    this.#isStored = false
    this.#disk.remove(this.path)
  }

  /** Opens or creates the file for the duration of `action`. */
  #using<T>(action: (file: DiskFile) => T): T {
    if (this.#reader !== null) return action(this.#reader)
    const file = this.#disk.open(this.path)
    try {
      return action(file)
    } finally {
      file.close()
    }
  }

  #entry(slot: number): Buffer {
    if (!(slot >= 0 && slot < this.#count)) {
      assert(false, `${this.path}: entry ${slot} is out of range (${this.#count} entries)`)
    }
    if (this.#memory !== null) return this.#memory
    this.#reader ??= this.#disk.open(this.path)
    const bytes = this.#reader.read(slot * this.#entryBytes, this.#entryBytes)
    if (bytes.length < this.#entryBytes) throw this.#truncatedError()
    return bytes
  }

  #truncatedError(): CorruptionError {
    return new CorruptionError(`${this.path} is shorter than when it was opened`)
  }

  #offset(slot: number): number {
    return this.#memory === null ? 0 : slot * this.#entryBytes
  }

  #reserve(memory: Buffer, bytes: number): Buffer {
    if (memory.length >= bytes) return memory
    const capacity = Math.max(FIRST_CAPACITY_ENTRIES * this.#entryBytes, memory.length * 2, bytes)
    const grown = Buffer.alloc(capacity)
    memory.copy(grown)
    this.#memory = grown
    return grown
  }
}

import { assert } from '../../src/base/assert.ts'
import { CorruptionError, type DiskErrorCode } from '../../src/base/errors.ts'
import { readInt64 } from '../../src/base/int64.ts'
import type { Disk, DiskFile } from '../../src/ports/disk.ts'

const FIRST_CAPACITY_ENTRIES = 16
/** Appended entries are written together when this many bytes wait. */
const PENDING_BYTES_MAX = 4096

/**
 * A file of fixed-size entries: the offset index, the time index and the transaction index of a
 * segment. While the segment is active all entries are in memory and reach the file in groups; a
 * crash loses only entries of segments that recovery rebuilds anyway. `release` drops the memory
 * once the segment is done. The file is open only while entries are looked up in it: a broker has as
 * many segments as the system lets it have files.
 */
export class EntryFile {
  readonly path: string
  readonly #disk: Disk
  readonly #entryBytes: number
  /** Open for look-ups after `release`. */
  #reader: DiskFile | null = null
  #isStored: boolean
  #storedBytes = 0
  #count: number
  #storedCount: number
  /** All entries, or null when they are only in the file. */
  #memory: Buffer | null

  /** Takes what is stored, reading nothing; a file that is missing has no entries. */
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

  /** Whether the file is whole entries; a torn one has a rest. */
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

  /**
   * Adds an entry in memory. The caller fills in all its bytes, which begin at `position`, at once.
   */
  grow(): { readonly bytes: Buffer; readonly position: number } {
    const position = this.#count * this.#entryBytes
    const bytes = this.#reserve(this.load(), position + this.#entryBytes)
    this.#count += 1
    return { bytes, position }
  }

  /** Writes waiting entries when there are many. Throws `DiskError`; the entries then wait on. */
  persistIfMany(): void {
    const pendingBytes = (this.#count - this.#storedCount) * this.#entryBytes
    if (pendingBytes >= PENDING_BYTES_MAX) this.persist()
  }

  /** Writes all waiting entries, making the file when it is missing. Throws `DiskError`. */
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
    assert(count >= 0 && count <= this.#count, `${this.path}: ${count} of ${this.#count} entries`)
    this.#count = count
    if (this.#storedCount <= count && this.isAligned) return
    this.#storedCount = Math.min(this.#storedCount, count)
    if (!this.#isStored) return
    const bytes = this.#storedCount * this.#entryBytes
    this.#using((file) => file.truncate(bytes))
    this.#storedBytes = bytes
  }

  /** All entries in memory. */
  load(): Buffer {
    if (this.#memory === null) {
      const bytes = this.#using((file) => file.read(0, this.#count * this.#entryBytes))
      if (bytes.length < this.#count * this.#entryBytes) throw this.#cutShort()
      this.#memory = Buffer.from(bytes)
      this.close()
    }
    return this.#memory
  }

  /** Drops the memory; look-ups read the file from now on. Call `persist` before. */
  release(): void {
    if (this.#storedCount === this.#count && this.#count > 0) this.#memory = null
  }

  /** Of a file that is stored: see `DiskFile.fsync`. */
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

  /** Opens the file, which is made when it is missing, for one action. */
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
      assert(false, `${this.path}: entry ${slot} of ${this.#count}`)
    }
    if (this.#memory !== null) return this.#memory
    this.#reader ??= this.#disk.open(this.path)
    const bytes = this.#reader.read(slot * this.#entryBytes, this.#entryBytes)
    if (bytes.length < this.#entryBytes) throw this.#cutShort()
    return bytes
  }

  #cutShort(): CorruptionError {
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

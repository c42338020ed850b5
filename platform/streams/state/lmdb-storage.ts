import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { present } from '../../../src/base/assert.ts'
import { CorruptionError, messageOf } from '../../../src/base/errors.ts'
import { StreamsError } from '../api/errors.ts'
import {
  countChange,
  MAX_PAGE_ENTRIES,
  mergePages,
  withoutKeyPrefix,
  type BackingStore,
  type ByteEntry,
  type ByteRange,
  type Page,
} from './byte-store.ts'
import { encodeInt32 } from './byte-strings.ts'
import { LmdbFile, type BoundedRange } from './lmdb-file.ts'
import { decodeManifest, encodeManifest, MANIFEST_KEY, type StoreEntry } from './lmdb-manifest.ts'
import { OrderedMap } from './ordered-map.ts'
import type { TaskStorage } from './task-storage.ts'
import { removeFile } from '../../../src/real/remove-files.ts'

const FILE_NAME = 'state.mdb'
/** Per task. A larger buffer saves page writes, because each transaction copies what it touches. */
const MAX_BUFFER_BYTES = 4 * 1024 * 1024
/** The tasks of a process get equal shares of this, if that is less. */
const MAX_TOTAL_BUFFER_BYTES = 64 * 1024 * 1024
const BUFFER_ENTRY_OVERHEAD_BYTES = 96
/** Each write may copy a page, and LMDB never frees the page buffers of its largest transaction. */
const MAX_TRANSACTION_WRITES = 4096

/** The storages of this process that have an open store. */
const openStorages = new Set<TaskStorage>()

/** What a store needs from the storage that owns it. */
interface SharedFile {
  /** Throws `StreamsError` once the storage is closed. */
  file(): LmdbFile
  /** Commits if the write buffers are full. */
  onBuffered(addedBytes: number): void
  spill(): void
}

/** One store's part of the file, behind a buffer of the writes since the last transaction. */
class BufferedStore implements BackingStore, StoreEntry {
  readonly name: string
  readonly layout: string
  readonly attributes: Record<string, number>
  readonly #shared: SharedFile
  readonly #prefix: string
  readonly #end: string
  readonly #buffer = new OrderedMap<string | null>()
  #deletedBefore: string | null = null

  constructor(shared: SharedFile, number: number, { name, layout, attributes }: StoreEntry) {
    this.name = name
    this.layout = layout
    this.attributes = attributes
    this.#shared = shared
    this.#prefix = encodeInt32(number)
    this.#end = encodeInt32(number + 1)
  }

  get(key: string): string | null {
    const file = this.#shared.file()
    const buffered = this.#buffer.get(key)
    return buffered === undefined ? file.get(this.#prefix + key) : buffered
  }

  put(key: string, value: string | null): void {
    const file = this.#shared.file()
    const previous = this.#buffer.get(key)
    let addedBytes = previous === undefined ? 0 : -bufferedBytes(key, previous)
    // Scans have to skip tombstones, so a key that never reached the file gets none.
    if (value === null && file.get(this.#prefix + key) === null) {
      this.#buffer.delete(key)
    } else {
      this.#buffer.set(key, value)
      addedBytes += bufferedBytes(key, value)
    }
    this.#shared.onBuffered(addedBytes)
  }

  read(range: ByteRange, limit: number): Page {
    const { from, to, isReverse } = range
    const end = to === null ? this.#end : this.#prefix + to
    const stored = this.#shared
      .file()
      .read({ from: this.#prefix + from, to: end, isReverse }, limit)
    const buffered = this.#buffer.read(range, limit)
    const page = mergePages(buffered, withoutKeyPrefix(stored, this.#prefix.length), isReverse)
    // A store that is used as a queue would skip the same run of tombstones in every scan.
    if (limit >= MAX_PAGE_ENTRIES && page.entries.length === 0 && page.lastKey !== null) {
      this.#shared.spill()
    }
    return page
  }

  count(): number {
    const file = this.#shared.file()
    let count = file.count(this.#prefix + (this.#deletedBefore ?? ''), this.#end)
    for (const [key, value] of this.#buffer.entries()) {
      count += countChange(file.get(this.#prefix + key), value)
    }
    return count
  }

  deleteBefore(end: string): void {
    this.#deletedBefore = end
    let freedBytes = 0
    for (const [key, value] of this.#buffer.entries()) {
      if (key >= end) continue
      this.#buffer.delete(key)
      freedBytes += bufferedBytes(key, value)
    }
    this.#shared.onBuffered(-freedBytes)
  }

  addChanges(writes: ByteEntry<string | null>[], deletedRanges: BoundedRange[]): void {
    const prefix = this.#prefix
    for (const key of this.#buffer.sortedKeys()) {
      writes.push({ key: prefix + key, value: this.#buffer.get(key) ?? null })
    }
    if (this.#deletedBefore === null) return
    deletedRanges.push({ from: prefix, to: prefix + this.#deletedBefore, isReverse: false })
  }

  clearChanges(): void {
    this.#buffer.clear()
    this.#deletedBefore = null
  }
}

function bufferedBytes(key: string, value: string | null): number {
  return BUFFER_ENTRY_OVERHEAD_BYTES + key.length + (value?.length ?? 0)
}

class LmdbStorage implements TaskStorage, SharedFile {
  readonly #path: string
  #file: LmdbFile | null = null
  #stores: BufferedStore[] = []
  #offsets: ReadonlyMap<string, number> | null = null
  #bufferBytes = 0
  #hasUncheckpointedWrites = false

  constructor(path: string, discardUncheckpointed: boolean) {
    this.#path = path
    if (!existsSync(path)) return
    try {
      if (this.#load(discardUncheckpointed)) return
    } catch (error) {
      // An error that is not about the content, such as EACCES, would also prevent a wipe.
      if (this.#file === null && !(error instanceof CorruptionError))
        throw this.#fail('open', error)
    }
    this.wipe()
  }

  get checkpointed(): ReadonlyMap<string, number> {
    return this.#offsets ?? new Map()
  }

  openStore(name: string, layout: string): BackingStore {
    try {
      this.#file ??= new LmdbFile(this.#path)
    } catch (error) {
      throw this.#fail('open', error)
    }
    openStorages.add(this)
    const store =
      this.#stores.find((stored) => stored.name === name) ??
      this.#add({ name, layout, attributes: {} })
    if (store.layout === layout) return store
    throw new StreamsError(
      'STORE',
      `Store "${name}" is a ${layout} store, but ${this.#path} holds a ${store.layout} store of ` +
        'that name; rename the store, or delete the local state with cleanUp()',
    )
  }

  checkpoint(offsets: ReadonlyMap<string, number>): void {
    const isUnchanged =
      !this.#hasUncheckpointedWrites &&
      this.#offsets?.size === offsets.size &&
      [...offsets].every(([key, offset]) => this.#offsets?.get(key) === offset)
    if (this.#stores.length > 0 && !isUnchanged) this.#commit(offsets, false)
    this.#offsets = new Map(offsets)
    this.#hasUncheckpointedWrites = false
  }

  wipe(): void {
    this.close()
    this.#stores = []
    this.#offsets = null
    try {
      removeFile(this.#path)
      removeFile(`${this.#path}-lock`)
    } catch (error) {
      throw this.#fail('delete', error)
    }
  }

  close(): void {
    openStorages.delete(this)
    this.#file?.close()
    this.#file = null
    this.#clearBuffers()
  }

  file(): LmdbFile {
    if (this.#file !== null) return this.#file
    throw new StreamsError(
      'INVALID_STATE_STORE',
      `The stores in ${this.#path} are closed; their task may have moved to another instance`,
    )
  }

  onBuffered(addedBytes: number): void {
    this.#hasUncheckpointedWrites = true
    this.#bufferBytes += addedBytes
    const shareBytes = MAX_TOTAL_BUFFER_BYTES / openStorages.size
    if (this.#bufferBytes > Math.min(MAX_BUFFER_BYTES, shareBytes)) this.spill()
  }

  spill(): void {
    this.#commit(this.#offsets, true)
  }

  /** Returns false if the file's content cannot be used. */
  #load(discardUncheckpointed: boolean): boolean {
    this.#file = new LmdbFile(this.#path)
    const manifest = decodeManifest(this.#file.get(MANIFEST_KEY))
    if (manifest === null || manifest.offsets === null) return false
    if (manifest.hasUncheckpointedWrites && discardUncheckpointed) return false
    this.#offsets = new Map(manifest.offsets)
    this.#hasUncheckpointedWrites = manifest.hasUncheckpointedWrites
    for (const entry of manifest.stores) this.#add(entry)
    return true
  }

  #add(entry: StoreEntry): BufferedStore {
    this.#stores.push(new BufferedStore(this, this.#stores.length + 1, entry))
    return present(this.#stores.at(-1), 'a store')
  }

  #commit(offsets: ReadonlyMap<string, number> | null, hasUncheckpointedWrites: boolean): void {
    const file = this.file()
    const writes: ByteEntry<string | null>[] = []
    const deletedRanges: BoundedRange[] = []
    for (const store of this.#stores) store.addChanges(writes, deletedRanges)
    try {
      let isLast = false
      for (let start = 0; !isLast; start += MAX_TRANSACTION_WRITES) {
        const end = start + MAX_TRANSACTION_WRITES
        isLast = end >= writes.length
        // After a crash between two transactions, the file looks as it does after a spill.
        const manifest = isLast
          ? this.#manifest(offsets, hasUncheckpointedWrites)
          : this.#manifest(this.#offsets, true)
        file.commit({
          writes: [manifest, ...writes.slice(start, end)],
          deletedRanges: start === 0 ? deletedRanges : [],
        })
      }
    } catch (error) {
      throw this.#fail('write to', error)
    }
    this.#clearBuffers()
  }

  #manifest(
    offsets: ReadonlyMap<string, number> | null,
    hasUncheckpointedWrites: boolean,
  ): ByteEntry {
    const value = encodeManifest({
      stores: this.#stores.map(({ name, layout, attributes }) => ({ name, layout, attributes })),
      offsets: offsets && [...offsets],
      hasUncheckpointedWrites,
    })
    return { key: MANIFEST_KEY, value }
  }

  #clearBuffers(): void {
    for (const store of this.#stores) store.clearChanges()
    this.#bufferBytes = 0
  }

  #fail(action: string, cause: unknown): StreamsError {
    const message = `Cannot ${action} the state file ${this.#path}: ${messageOf(cause)}`
    return new StreamsError('STORE', message, { cause })
  }
}

/**
 * Opens a task's state in `directory`, which must not be open elsewhere. Nothing is created until a
 * persistent store is opened. State that is corrupt or was never checkpointed is wiped. With
 * `discardUncheckpointed`, so is state with writes after its last checkpoint.
 */
export function openTaskStorage(
  directory: string,
  { discardUncheckpointed }: { readonly discardUncheckpointed: boolean },
): TaskStorage {
  return new LmdbStorage(join(directory, FILE_NAME), discardUncheckpointed)
}

/** The checkpoint of a task that is not open. Empty if it has none, or if it cannot be read. */
export function readCheckpoint(directory: string): ReadonlyMap<string, number> {
  const path = join(directory, FILE_NAME)
  if (!existsSync(path)) return new Map()
  let file: LmdbFile | null = null
  try {
    file = new LmdbFile(path)
    return new Map(decodeManifest(file.get(MANIFEST_KEY))?.offsets)
  } catch {
    // The result is only a hint for the assignor. Opening the task wipes or reports the file.
    return new Map()
  } finally {
    file?.close()
  }
}

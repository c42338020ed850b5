import { createHash } from 'node:crypto'
import type * as Lmdb from 'lmdb'
import { lazyPackage } from '../../../src/base/lazy-package.ts'
import { prepareLmdbFiles, reserveLmdbSpace } from '../../../src/real/lmdb-files.ts'
import type { ByteEntry, ByteRange, Page } from './byte-store.ts'
import { decodeInt32, encodeInt32, toBuffer } from './byte-strings.ts'

const lmdb = lazyPackage<typeof Lmdb>('lmdb')

/** LMDB accepts keys of up to 1,978 bytes, but long ones make its tree deep. */
const MAX_PLAIN_KEY_BYTES = 1024
const ABOVE_ALL_HASHES = '\xff'.repeat(33)
const MAX_PAGE_BYTES = 1024 * 1024
const LENGTH_BYTES = 4
const DELETE_BATCH_KEYS = 4096
/** The leaf page of a key, a sibling that it splits into or merges with, and their parents. */
const COPIED_PAGES_PER_KEY = 4
const FREE_LIST_PAGES = 256

/** Writes byte strings straight into lmdb's key buffer. */
const KEY_ENCODER = {
  writeKey(key: string, target: Uint8Array, start: number): number {
    // lmdb expects this error when its buffer is full, and then takes a new one.
    if (start + key.length > target.length) throw new RangeError('The key buffer is full')
    for (let index = 0; index < key.length; index += 1) {
      target[start + index] = key.charCodeAt(index)
    }
    return start + key.length
  },
  readKey: (source: Buffer, start: number, end: number): string =>
    source.toString('latin1', start, end),
}

export type BoundedRange = ByteRange & { readonly to: string }

export interface LmdbChanges {
  /** In key order. A null value deletes the key. */
  readonly writes: readonly ByteEntry<string | null>[]
  /** Deleted before the writes are applied. */
  readonly deletedRanges: readonly BoundedRange[]
}

/** Loads the native module ahead of the first store. */
export function preloadLmdb(): void {
  try {
    lmdb()
  } catch {
    // Opening a store reports the failure.
  }
}

function isLong(key: string): boolean {
  return key.length > MAX_PLAIN_KEY_BYTES
}

function headOf(key: string): string {
  return key.slice(0, MAX_PLAIN_KEY_BYTES)
}

function storedKeyOf(key: string): string {
  if (!isLong(key)) return key
  return headOf(key) + createHash('sha256').update(key, 'latin1').digest('binary')
}

function storedValueOf(key: string, value: string): string {
  if (!isLong(key)) return value
  const tail = key.slice(MAX_PLAIN_KEY_BYTES)
  return encodeInt32(tail.length) + tail + value
}

/** lmdb returns a shared Buffer whose `length` it overrides, or a view of its map for large values. */
function copyValue(bytes: Uint8Array): string {
  const { length } = bytes
  const buffer = Buffer.isBuffer(bytes)
    ? bytes
    : Buffer.from(bytes.buffer, bytes.byteOffset, length)
  return buffer.toString('latin1', 0, length)
}

function entryOf(storedKey: string, storedValue: string): ByteEntry {
  if (!isLong(storedKey)) return { key: storedKey, value: storedValue }
  const tailEnd = LENGTH_BYTES + decodeInt32(storedValue, 0)
  return {
    key: headOf(storedKey) + storedValue.slice(LENGTH_BYTES, tailEnd),
    value: storedValue.slice(tailEnd),
  }
}

/**
 * An LMDB file of byte strings, with non-empty keys of any length. A long key is stored as its head
 * and a hash, and its tail moves into the value. Long keys with the same head are thus adjacent but
 * not in order, so a scan reads and sorts all of them together.
 */
export class LmdbFile {
  readonly #path: string
  readonly #database: Lmdb.RootDatabase<Buffer, string>

  /** Opens or creates the file. Throws `CorruptionError` if its structure is corrupt. */
  constructor(path: string) {
    prepareLmdbFiles(path)
    this.#path = path
    this.#database = lmdb().open({
      path,
      noSubdir: true,
      overlappingSync: false,
      encoding: 'binary',
      keyEncoder: KEY_ENCODER,
    } as Lmdb.RootDatabaseOptionsWithPath)
  }

  get(key: string): string | null {
    const storedKey = storedKeyOf(key)
    const bytes = this.#database.getBinaryFast(storedKey)
    if (bytes === undefined) return null
    const value = copyValue(bytes)
    return isLong(key) ? entryOf(storedKey, value).value : value
  }

  read(range: BoundedRange, limit: number): Page {
    const { from, to, isReverse } = range
    const low = headOf(from)
    const high = isLong(to) ? headOf(to) + ABOVE_ALL_HASHES : to
    const stored = this.#database.getRange(
      isReverse
        ? { start: high, end: low, reverse: true, exclusiveStart: true, inclusiveEnd: true }
        : { start: low, end: high },
    )
    const entries: ByteEntry[] = []
    let head: string | null = null
    let needsSort = false
    let bytes = 0
    let isComplete = true
    for (const { key, value } of stored) {
      const isFull = entries.length >= limit || bytes >= MAX_PAGE_BYTES
      if (isFull && (head === null || !key.startsWith(head))) {
        isComplete = false
        break
      }
      head = isLong(key) ? headOf(key) : null
      needsSort ||= head !== null
      const entry = entryOf(key, copyValue(value))
      if (entry.key < from || entry.key >= to) continue
      entries.push(entry)
      bytes += entry.key.length + entry.value.length
    }
    if (needsSort) entries.sort((a, b) => (a.key < b.key === isReverse ? 1 : -1))
    return { entries, lastKey: isComplete ? null : (entries.at(-1)?.key ?? null) }
  }

  /** Both bounds must be short keys. */
  count(from: string, to: string): number {
    return this.#database.getKeysCount({ start: from, end: to })
  }

  /** Applies the changes in one transaction, and returns when they are on disk. */
  commit({ writes, deletedRanges }: LmdbChanges): void {
    const database = this.#database
    let changedBytes = 0
    for (const { key, value } of writes) changedBytes += key.length + (value?.length ?? 0) + 8
    const stats = database.getStats() as { treeLeafPageCount: number; treeBranchPageCount: number }
    const touchedPages = deletedRanges.length > 0 ? Infinity : COPIED_PAGES_PER_KEY * writes.length
    const treePages = stats.treeLeafPageCount + stats.treeBranchPageCount
    const copiedPages = Math.min(touchedPages, treePages) + FREE_LIST_PAGES
    reserveLmdbSpace(this.#path, stats, changedBytes, copiedPages)
    database.transactionSync(() => {
      for (const range of deletedRanges) this.#deleteRange(range)
      for (const { key, value } of writes) {
        if (value === null) database.removeSync(storedKeyOf(key))
        else database.putSync(storedKeyOf(key), toBuffer(storedValueOf(key, value)))
      }
    })
  }

  /** lmdb closes synchronously, because this class starts no asynchronous write. */
  close(): void {
    void this.#database.close()
  }

  #deleteRange({ from, to }: BoundedRange): void {
    for (;;) {
      const keys = [...this.#database.getKeys({ start: from, end: to, limit: DELETE_BATCH_KEYS })]
      for (const key of keys) this.#database.removeSync(key)
      if (keys.length < DELETE_BATCH_KEYS) return
    }
  }
}

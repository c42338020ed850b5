import { checkOptionNames } from '../../../src/base/option-checks.ts'
import type { ScanOptions } from '../api/stores.ts'
import { keyAfter } from './byte-strings.ts'

const FIRST_PAGE_ENTRIES = 8
export const MAX_PAGE_ENTRIES = 512

export interface ByteEntry<V = string> {
  readonly key: string
  readonly value: V
}

export interface ByteRange {
  /** Inclusive. */
  readonly from: string
  /** Exclusive. Null is open. */
  readonly to: string | null
  readonly isReverse: boolean
  /** Lets a windowed store skip segments. Entries outside these times may still be returned. */
  readonly minTimeMs?: number
  readonly maxTimeMs?: number
  /** Also returns the expired entries that a windowed store has not deleted yet. */
  readonly includesExpired?: boolean
}

/** The first entries of a range, in scan order. A page may be empty and not be the last. */
export interface Page<V = string> {
  readonly entries: readonly ByteEntry<V>[]
  /** The page covers the range up to and including this key. Null if it covers all of it. */
  readonly lastKey: string | null
}

export const EMPTY_PAGE: Page<never> = { entries: [], lastKey: null }

/** An ordered map of byte strings. A state store is a stack of these. */
export interface ByteStore {
  get(key: string): string | null
  /** A null value deletes the key. */
  put(key: string, value: string | null): void
  /** Reads about `limit` entries. */
  read(range: ByteRange, limit: number): Page
  count(): number
}

/** The bottom of the stack, in memory or in LMDB. */
export interface BackingStore extends ByteStore {
  /** Small values that are saved atomically with the entries. */
  readonly attributes: Record<string, number>
  /** Deletes the keys below `key`, possibly later. The caller must not use those keys again. */
  deleteBefore(key: string): void
}

const OPTION_NAMES = ['reverse']

/**
 * Iterates over a range page by page. No cursor stays open between pages, so the store may be
 * written during the scan, and the scan may be abandoned.
 */
export function* scanBytes(store: ByteStore, range: ByteRange): Generator<ByteEntry, void> {
  let rest = range
  let limit = FIRST_PAGE_ENTRIES
  while (rest.to === null || rest.from < rest.to) {
    const { entries, lastKey } = store.read(rest, limit)
    for (const entry of entries) yield entry
    if (lastKey === null) return
    rest = range.isReverse ? { ...rest, to: lastKey } : { ...rest, from: keyAfter(lastKey) }
    limit = Math.min(4 * limit, MAX_PAGE_ENTRIES)
  }
}

/** Merges two pages of the same range. An entry of `upper` replaces or deletes that of `lower`. */
export function mergePages(upper: Page<string | null>, lower: Page, isReverse: boolean): Page {
  if (upper.entries.length === 0 && upper.lastKey === null) return lower
  const lastKey = comesFirst(upper.lastKey, lower.lastKey, isReverse)
    ? upper.lastKey
    : lower.lastKey
  const entries: ByteEntry[] = []
  let upperIndex = 0
  let lowerIndex = 0
  for (;;) {
    const above = upper.entries[upperIndex]
    const below = lower.entries[lowerIndex]
    const entry = comesFirst(below?.key ?? null, above?.key ?? null, isReverse) ? below : above
    if (entry === undefined || comesFirst(lastKey, entry.key, isReverse)) break
    if (entry.key === above?.key) upperIndex += 1
    if (entry.key === below?.key) lowerIndex += 1
    if (entry.value !== null) entries.push(entry as ByteEntry)
  }
  return { entries, lastKey }
}

/** Null stands for the end of the scan. */
function comesFirst(key: string | null, other: string | null, isReverse: boolean): boolean {
  if (key === null) return false
  return other === null || (isReverse ? key > other : key < other)
}

/** Removes a prefix of `length` bytes from every key of a page. */
export function withoutKeyPrefix({ entries, lastKey }: Page, length: number): Page {
  return {
    entries: entries.map(({ key, value }) => ({ key: key.slice(length), value })),
    lastKey: lastKey === null ? null : lastKey.slice(length),
  }
}

/** By how much writing `value` changes the number of entries, if the key had `oldValue`. */
export function countChange(oldValue: string | null, value: string | null): number {
  return Number(value !== null) - Number(oldValue !== null)
}

export function isReverseScan(options: ScanOptions | undefined): boolean {
  if (options === undefined) return false
  checkOptionNames('for a scan', options, OPTION_NAMES)
  return options.reverse === true
}

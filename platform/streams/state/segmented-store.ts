import {
  EMPTY_PAGE,
  mergePages,
  withoutKeyPrefix,
  type BackingStore,
  type ByteRange,
  type ByteStore,
  type Page,
} from './byte-store.ts'
import { concatBytes, encodeInt64, INT64_BYTES } from './byte-strings.ts'
import type { WindowedKeys } from './windowed-keys.ts'

const MIN_SEGMENT_MS = 60_000

export interface Retention {
  readonly keys: WindowedKeys
  readonly retentionMs: number
  /** The age at which reads hide an entry: `retentionMs`, or one more. */
  readonly visibleMs: number
}

/**
 * Applies retention as Java's RocksDB stores do. The store's stream time is the largest time in any
 * key written to it. Reads hide an entry as soon as it is `visibleMs` old. Keys are grouped into
 * segments by time, and a segment is deleted, and rejects writes, once all of it has expired.
 */
export class SegmentedStore implements ByteStore {
  readonly #backing: BackingStore
  readonly #keys: WindowedKeys
  readonly #retentionMs: number
  readonly #visibleMs: number
  readonly #segmentMs: number
  #streamTimeMs: number

  constructor(backing: BackingStore, { keys, retentionMs, visibleMs }: Retention) {
    this.#backing = backing
    this.#keys = keys
    this.#retentionMs = retentionMs
    this.#visibleMs = visibleMs
    // Existing keys depend on the segment length, so it stays the same if the retention changes.
    const { attributes } = backing
    this.#segmentMs = attributes['segmentMs'] ??= Math.max(
      Math.floor(retentionMs / 2),
      MIN_SEGMENT_MS,
    )
    this.#streamTimeMs = attributes['streamTimeMs'] ?? -1
  }

  get(key: string): string | null {
    const timeMs = this.#keys.timeMs(key)
    if (timeMs < this.#firstVisibleMs() || timeMs > this.#streamTimeMs) return null
    return this.#backing.get(this.#storedKey(key, timeMs))
  }

  put(key: string, value: string | null): void {
    if (this.isExpired(key)) return
    const timeMs = this.#keys.timeMs(key)
    if (timeMs > this.#streamTimeMs) this.#advance(timeMs)
    this.#backing.put(this.#storedKey(key, timeMs), value)
  }

  /** Whether `put` drops this key. */
  isExpired(key: string): boolean {
    return this.#segmentOf(this.#keys.timeMs(key)) < this.#firstLiveSegment()
  }

  read(range: ByteRange, limit: number): Page {
    const { from, to, isReverse } = range
    const oldestMs =
      range.includesExpired === true
        ? this.#firstLiveSegment() * this.#segmentMs
        : this.#firstVisibleMs()
    const minTimeMs = Math.max(range.minTimeMs ?? 0, oldestMs)
    const maxTimeMs = Math.min(range.maxTimeMs ?? Infinity, this.#streamTimeMs)
    if (minTimeMs > maxTimeMs) return EMPTY_PAGE
    let page: Page = EMPTY_PAGE
    const last = this.#segmentOf(maxTimeMs)
    for (let segment = this.#segmentOf(minTimeMs); segment <= last; segment += 1) {
      const prefix = encodeInt64(segment)
      const end = to === null ? encodeInt64(segment + 1) : prefix + to
      const part = this.#backing.read({ from: prefix + from, to: end, isReverse }, limit)
      page = mergePages(page, withoutKeyPrefix(part, INT64_BYTES), isReverse)
    }
    const entries = page.entries.filter(({ key }) => this.#keys.timeMs(key) >= minTimeMs)
    return { entries, lastKey: page.lastKey }
  }

  count(): number {
    return this.#backing.count()
  }

  #storedKey(key: string, timeMs: number): string {
    return concatBytes(encodeInt64(this.#segmentOf(timeMs)), key)
  }

  #advance(timeMs: number): void {
    const before = this.#firstLiveSegment()
    this.#streamTimeMs = timeMs
    this.#backing.attributes['streamTimeMs'] = timeMs
    const after = this.#firstLiveSegment()
    if (after > before) this.#backing.deleteBefore(encodeInt64(after))
  }

  #firstVisibleMs(): number {
    return this.#streamTimeMs - this.#visibleMs + 1
  }

  #firstLiveSegment(): number {
    return this.#segmentOf(Math.max(0, this.#streamTimeMs - this.#retentionMs))
  }

  #segmentOf(timeMs: number): number {
    return Math.floor(timeMs / this.#segmentMs)
  }
}

import { StreamsError } from '../api/errors.ts'
import { NO_HEADERS, type CurrentRecord, type Header, type RecordOrigin } from '../api/record.ts'
import { countChange, mergePages, type ByteRange, type ByteStore, type Page } from './byte-store.ts'
import { OrderedMap } from './ordered-map.ts'

/** Close to Java's charge for an entry, so that the same budget holds about as many. */
const ENTRY_OVERHEAD_BYTES = 96
const MAX_FLUSH_ROUNDS = 100
const MAX_RECENT_SLOTS = 2 ** 17
/** Hashing a longer key in JavaScript takes longer than the lookup that it saves. */
const MAX_RECENT_KEY_BYTES = 40

/** A cached value, linked into its store's dirty list or into the cache's clean list. */
class CacheEntry {
  readonly index: OrderedMap<CacheEntry> | null
  readonly key: string
  value: string | null = null
  /** For a dirty entry, the inner store's value if it is known. It saves a read at the flush. */
  oldValue: string | null | undefined = undefined
  sizeBytes = 0
  isDirty = false
  // The record that wrote the value. Its position is copied because it refers to a fetched batch.
  topic: string | null = null
  partition = 0
  offset = 0
  timestampMs = 0
  headers: readonly Header[] = NO_HEADERS
  /** Set only if the cache keeps sources. */
  source: RecordOrigin | null = null
  previous: CacheEntry = this
  next: CacheEntry = this

  /** Without arguments, creates the head of a circular list. */
  constructor(index: OrderedMap<CacheEntry> | null = null, key = '') {
    this.index = index
    this.key = key
  }

  unlink(): void {
    this.previous.next = this.next
    this.next.previous = this.previous
  }

  moveToEndOf(list: CacheEntry): void {
    this.unlink()
    this.previous = list.previous
    this.next = list
    list.previous.next = this
    list.previous = this
  }
}

/**
 * The byte budget that all cached stores of an instance share. Any store may evict the least
 * recently used clean entries, but it writes back only its own dirty entries, as in Java. Writing
 * back another store's would run processors that are in the middle of a record, or in another task.
 */
export class RecordCache {
  readonly maxBytes: number
  /** Whether a dirty entry keeps the bytes of its input record, for a dead letter queue. */
  readonly keepsSources: boolean
  sizeBytes = 0
  /** Least recently used first. */
  readonly clean: CacheEntry = new CacheEntry()
  /** In the order in which they were opened, which is the order in which a task flushes them. */
  readonly stores = new Set<CachedStore>()
  /**
   * The entry that was found last for each hash of a key. V8's Map interns a string to look it up,
   * which is slow for a key that has just been deserialized.
   */
  readonly #recent: (CacheEntry | null)[]

  constructor(maxBytes: number, keepsSources = false) {
    this.keepsSources = keepsSources
    this.maxBytes = maxBytes
    const slots = 2 ** Math.ceil(Math.log2(1 + maxBytes / ENTRY_OVERHEAD_BYTES))
    // oxlint-disable-next-line unicorn/no-new-array -- `Array.from` is far slower for this many slots
    this.#recent = new Array<null>(Math.min(slots, MAX_RECENT_SLOTS)).fill(null)
  }

  /** Equal to `index.get(key)`. */
  find(index: OrderedMap<CacheEntry>, key: string): CacheEntry | undefined {
    if (key.length > MAX_RECENT_KEY_BYTES) return index.get(key)
    const slot = this.#slotOf(key)
    const recent = this.#recent[slot]
    if (recent?.index === index && recent.key === key) return recent
    const entry = index.get(key)
    if (entry !== undefined) this.#recent[slot] = entry
    return entry
  }

  remove(entry: CacheEntry): void {
    if (entry.key.length <= MAX_RECENT_KEY_BYTES) this.#recent[this.#slotOf(entry.key)] = null
    entry.unlink()
    entry.index?.delete(entry.key)
    this.sizeBytes -= entry.sizeBytes
  }

  /** Returns whether the cache is within its budget afterwards. */
  evictClean(): boolean {
    while (this.sizeBytes > this.maxBytes) {
      if (this.clean.next === this.clean) return false
      this.remove(this.clean.next)
    }
    return true
  }

  /** Uses the FNV-1a hash. */
  #slotOf(key: string): number {
    let hash = 0x811c_9dc5 | 0
    for (let index = 0; index < key.length; index += 1) {
      hash = Math.imul(hash ^ key.charCodeAt(index), 0x0100_0193)
    }
    return (hash ^ (hash >>> 15)) & (this.#recent.length - 1)
  }
}

export type ByteListener = (key: string, newValue: string | null, oldValue: string | null) => void

export interface CachedStoreOptions {
  readonly name: string
  readonly cache: RecordCache
  readonly current: CurrentRecord
  /** False if the inner store's values can expire. Only writes are cached then, as in Java. */
  readonly cachesReads: boolean
}

/** A write-back cache in front of a store. Updates leave it in the order of their last write. */
export class CachedStore implements ByteStore {
  listener: ByteListener | null = null
  readonly #inner: ByteStore
  readonly #name: string
  readonly #cache: RecordCache
  readonly #current: CurrentRecord
  readonly #cachesReads: boolean
  readonly #index = new OrderedMap<CacheEntry>()
  readonly #dirty = new CacheEntry()
  #dirtyCount = 0
  /** The last key that `get` did not find, until the next write. */
  #missingKey: string | null = null
  #isWritingBack = false

  constructor(inner: ByteStore, { name, cache, current, cachesReads }: CachedStoreOptions) {
    this.#inner = inner
    this.#name = name
    this.#cache = cache
    this.#current = current
    this.#cachesReads = cachesReads
    cache.stores.add(this)
  }

  get(key: string): string | null {
    const entry = this.#cache.find(this.#index, key)
    if (entry !== undefined) {
      if (!entry.isDirty) entry.moveToEndOf(this.#cache.clean)
      return entry.value
    }
    const value = this.#inner.get(key)
    if (value === null) this.#missingKey = key
    else if (this.#cachesReads) {
      const added = this.#add(key)
      this.#setValue(added, value, 0)
      added.moveToEndOf(this.#cache.clean)
      this.#cache.evictClean()
    }
    return value
  }

  put(key: string, value: string | null): void {
    const isMissing = key === this.#missingKey
    this.#missingKey = null
    const cached = isMissing ? undefined : this.#cache.find(this.#index, key)
    const entry = cached ?? this.#add(key)
    if (!entry.isDirty && this.#cachesReads) entry.oldValue = isMissing ? null : cached?.value
    const { origin, timestampMs, headers } = this.#current
    entry.topic = origin === null ? null : origin.topic
    entry.partition = origin === null ? 0 : origin.partition
    entry.offset = origin === null ? 0 : origin.offset
    entry.timestampMs = timestampMs
    entry.headers = headers.length === 0 ? NO_HEADERS : headers.map(copyHeader)
    let extraBytes = headers.length === 0 ? 0 : sizeOfHeaders(headers)
    if (this.#cache.keepsSources) {
      entry.source = origin && copySource(origin)
      extraBytes += ENTRY_OVERHEAD_BYTES + (origin?.key?.length ?? 0) + (origin?.value?.length ?? 0)
    }
    this.#setValue(entry, value, extraBytes)
    if (!entry.isDirty) this.#dirtyCount += 1
    entry.isDirty = true
    entry.moveToEndOf(this.#dirty)
    if (!this.#cache.evictClean()) this.#writeBack()
  }

  read(range: ByteRange, limit: number): Page {
    const { entries, lastKey } = this.#index.read(range, limit)
    const cached = { entries: entries.map((entry) => entry.value), lastKey }
    return mergePages(cached, this.#inner.read(range, limit), range.isReverse)
  }

  count(): number {
    let count = this.#inner.count()
    for (let entry = this.#dirty.next; entry !== this.#dirty; entry = entry.next) {
      count += countChange(this.#inner.get(entry.key), entry.value)
    }
    return count
  }

  /**
   * Writes back this store for a commit. Listeners may write to it again, or to a store that the
   * task has already flushed, so those are written back until all of them are clean.
   */
  flush(): void {
    if (this.#dirtyCount === 0) return
    this.#writeBack()
    for (let round = 0; round < MAX_FLUSH_ROUNDS; round += 1) {
      const stores = this.#dirtyStoresUpToThis()
      if (stores.length === 0) return
      for (const store of stores) store.#writeBack()
    }
    throw new StreamsError(
      'STORE',
      `Cannot flush store "${this.#name}" because every update that it forwards causes another ` +
        "one; do not write to a table's store from a processor downstream of that table",
    )
  }

  /** Drops the cached value of a key that was written to the inner store directly. */
  invalidate(key: string): void {
    this.#missingKey = null
    const entry = this.#index.get(key)
    if (entry === undefined) return
    if (entry.isDirty) this.#dirtyCount -= 1
    this.#cache.remove(entry)
  }

  close(): void {
    for (const [key] of this.#index.entries()) this.invalidate(key)
    this.#cache.stores.delete(this)
  }

  #dirtyStoresUpToThis(): CachedStore[] {
    const stores: CachedStore[] = []
    for (const store of this.#cache.stores) {
      if (store.#current === this.#current && store.#dirtyCount > 0) stores.push(store)
      if (store === this) break
    }
    return stores
  }

  #add(key: string): CacheEntry {
    const entry = new CacheEntry(this.#index, key)
    this.#index.set(key, entry)
    return entry
  }

  #setValue(entry: CacheEntry, value: string | null, extraBytes: number): void {
    const valueBytes = (value?.length ?? 0) + (entry.oldValue?.length ?? 0)
    const sizeBytes = ENTRY_OVERHEAD_BYTES + entry.key.length + valueBytes + extraBytes
    this.#cache.sizeBytes += sizeBytes - entry.sizeBytes
    entry.sizeBytes = sizeBytes
    entry.value = value
  }

  /** Writes back the entries that are dirty now, each as the record that wrote it. */
  #writeBack(): void {
    if (this.#isWritingBack) return
    const current = this.#current
    const { origin, timestampMs, headers } = current
    this.#isWritingBack = true
    try {
      for (let left = this.#dirtyCount; left > 0 && this.#dirtyCount > 0; left -= 1) {
        this.#writeEntry(this.#dirty.next)
      }
    } finally {
      this.#isWritingBack = false
      current.origin = origin
      current.timestampMs = timestampMs
      current.headers = headers
    }
    this.#cache.evictClean()
  }

  #writeEntry(entry: CacheEntry): void {
    const { key, value, oldValue: knownOldValue, topic, partition, offset } = entry
    const current = this.#current
    current.origin = entry.source ?? (topic === null ? null : { topic, partition, offset })
    entry.source = null
    current.timestampMs = entry.timestampMs
    current.headers = entry.headers
    entry.isDirty = false
    entry.oldValue = undefined
    entry.headers = NO_HEADERS
    this.#setValue(entry, value, 0)
    this.#dirtyCount -= 1
    if (value === null) this.#cache.remove(entry)
    else entry.moveToEndOf(this.#cache.clean)
    if (this.listener === null) return this.#inner.put(key, value)
    const oldValue = knownOldValue === undefined ? this.#inner.get(key) : knownOldValue
    // As in Java, a key that was added and deleted between two flushes leaves no trace.
    if (value === null && oldValue === null) return
    this.#inner.put(key, value)
    this.listener(key, value, oldValue)
  }
}

function copySource({ topic, partition, offset, key, value }: RecordOrigin): RecordOrigin {
  return {
    topic,
    partition,
    offset,
    key: key && Buffer.copyBytesFrom(key),
    value: value && Buffer.copyBytesFrom(value),
  }
}

function copyHeader({ key, value }: Header): Header {
  return { key, value: value === null ? null : Buffer.copyBytesFrom(value) }
}

function sizeOfHeaders(headers: readonly Header[]): number {
  let bytes = 0
  for (const { key, value } of headers) {
    bytes += ENTRY_OVERHEAD_BYTES + key.length + (value?.length ?? 0)
  }
  return bytes
}

import { RecordError, StreamsError } from '../api/errors.ts'
import type {
  CacheListener,
  ChangelogRecord,
  OpenStore,
  StoreContext,
} from '../api/store-builder.ts'
import type { Serde } from '../api/serde.ts'
import type { BackingStore, ByteRange, ByteStore, Page } from './byte-store.ts'
import { decodeInt64, encodeInt64, INT64_BYTES, toBuffer, toByteString } from './byte-strings.ts'
import { MemoryByteStore } from './memory-byte-store.ts'
import { CachedStore } from './record-cache.ts'
import { SegmentedStore, type Retention } from './segmented-store.ts'
import { EntryCodec, storeCodec } from './store-codec.ts'
import { isWindowTime, type WindowedKeys } from './windowed-keys.ts'

/** The validated options of a store. */
export interface StoreSpec {
  readonly name: string
  readonly type: 'keyValue' | 'window' | 'session'
  readonly isTimestamped: boolean
  readonly isPersistent: boolean
  readonly isCached: boolean
  readonly keySerde: Serde<unknown>
  readonly valueSerde: Serde<unknown>
}

/** The part of a store that depends on its type. */
export interface StoreFront<S> {
  readonly api: S
  /** The key of an update that leaves the cache. */
  decodeKey(key: string): unknown
  /** The timestamp of such an update, if its key determines it. */
  timestampOf?(key: string): number
  onRestored?(key: string): void
}

/** Writes every change to the changelog in Java's layout, and applies restored records. */
export class LoggedStore implements ByteStore {
  readonly #inner: ByteStore
  readonly #segments: SegmentedStore | null
  readonly #keys: WindowedKeys | null
  readonly #spec: StoreSpec
  readonly #context: StoreContext

  constructor(
    backing: BackingStore,
    spec: StoreSpec,
    context: StoreContext,
    retention: Retention | null,
  ) {
    this.#segments = retention && new SegmentedStore(backing, retention)
    this.#inner = this.#segments ?? backing
    this.#keys = retention?.keys ?? null
    this.#spec = spec
    this.#context = context
  }

  get(key: string): string | null {
    return this.#inner.get(key)
  }

  /** As in Java, a write that retention drops is still logged. */
  put(key: string, value: string | null): void {
    if (value !== null && this.#segments?.isExpired(key) === true) {
      this.#context.dropRecord(`its window has expired from store "${this.#spec.name}"`)
    }
    this.#inner.put(key, value)
    this.log(key, value)
  }

  /** A timestamped value's timestamp becomes the record's. */
  log(key: string, value: string | null): void {
    const context = this.#context
    const keyBytes = toBuffer(this.#keys === null ? key : this.#keys.toChangelog(key))
    if (value !== null && this.#spec.isTimestamped) {
      context.log(keyBytes, toBuffer(value.slice(INT64_BYTES)), decodeInt64(value, 0))
    } else {
      context.log(keyBytes, value === null ? null : toBuffer(value), context.current.timestampMs)
    }
  }

  /** Returns the local key. */
  restore(changelogKey: Buffer, { value, timestampMs }: ChangelogRecord): string {
    const key = this.#localKey(toByteString(changelogKey))
    const prefix = this.#spec.isTimestamped ? encodeInt64(timestampMs) : ''
    this.#inner.put(key, value === null ? null : prefix + toByteString(value))
    return key
  }

  read(range: ByteRange, limit: number): Page {
    return this.#inner.read(range, limit)
  }

  count(): number {
    return this.#inner.count()
  }

  #localKey(key: string): string {
    const keys = this.#keys
    if (keys === null) return key
    if (key.length >= keys.suffixBytes && isWindowTime(keys.timeMs(key))) {
      return keys.fromChangelog(key)
    }
    const { name, type } = this.#spec
    throw new StreamsError(
      'STORE',
      `Cannot restore ${type} store "${name}": a key in ${this.#context.changelogTopic} does not ` +
        `end with a ${type}. If the store's type has changed, rename it or reset the application`,
    )
  }
}

/** The layers of an open store. From the top: the cache, the changelog, retention and storage. */
export class StoreStack {
  readonly codec: EntryCodec
  /** The top layer, for reads. */
  readonly bytes: ByteStore
  readonly logged: LoggedStore
  readonly attributes: Record<string, number>
  readonly #cached: CachedStore | null
  readonly #spec: StoreSpec
  readonly #context: StoreContext

  constructor(spec: StoreSpec, context: StoreContext, retention: Retention | null) {
    const { name, isTimestamped } = spec
    const { cache, current, changelogTopic } = context
    const backing = spec.isPersistent
      ? context.storage.openStore(name, `${isTimestamped ? 'timestamped ' : ''}${spec.type}`)
      : new MemoryByteStore(name)
    const keys = storeCodec(spec.keySerde, changelogTopic)
    const values = storeCodec(spec.valueSerde, changelogTopic)
    this.codec = new EntryCodec(name, keys, values, isTimestamped)
    this.attributes = backing.attributes
    this.logged = new LoggedStore(backing, spec, context, retention)
    this.#cached =
      spec.isCached && cache !== null
        ? new CachedStore(this.logged, { name, cache, current, cachesReads: retention === null })
        : null
    this.bytes = this.#cached ?? this.logged
    this.#spec = spec
    this.#context = context
  }

  put(key: string, value: string | null): void {
    this.#context.checkWritable()
    this.bytes.put(key, value)
  }

  open<S>(front: StoreFront<S>): OpenStore<S> {
    const cached = this.#cached
    return {
      api: front.api,
      restore: (record) => {
        const changelogKey = record.key
        // Only a source topic, as for a global table, can hold a null key. Java skips it too.
        if (changelogKey === null) return
        const key = this.logged.restore(changelogKey, record)
        cached?.invalidate(key)
        front.onRestored?.(key)
      },
      flush: () => cached?.flush(),
      onCacheFlush: (listener) => this.#listen(front, listener),
      close: () => cached?.close(),
    }
  }

  #listen(front: StoreFront<unknown>, listener: CacheListener): boolean {
    if (this.#cached === null) return false
    const { codec } = this
    const { current } = this.#context
    const { name, isTimestamped } = this.#spec
    this.#cached.listener = (key, newValue, oldValue) => {
      const writtenMs =
        isTimestamped && newValue !== null ? decodeInt64(newValue, 0) : current.timestampMs
      let update: Parameters<CacheListener>[0]
      try {
        update = {
          key: front.decodeKey(key),
          value: {
            newValue: codec.decodePlainValue(newValue),
            oldValue: codec.decodePlainValue(oldValue),
          },
          timestampMs: front.timestampOf?.(key) ?? writtenMs,
          headers: current.headers,
        }
      } catch (cause) {
        // The bad entry is already stored, so no handler can skip the record that wrote it.
        const action = `read back an update of store "${name}"`
        throw new RecordError('PROCESSING', action, current.origin, cause)
      }
      listener(update)
    }
    return true
  }
}

import { StreamsError } from '../api/errors.ts'
import type { KeyValue } from '../api/record.ts'
import type { StoreBuilder } from '../api/store-builder.ts'
import type {
  ReadOnlyKeyValueStore,
  ReadOnlySessionStore,
  ReadOnlyWindowStore,
  ValueAndTimestamp,
} from '../api/stores.ts'

type Entries<K> = Iterable<KeyValue<K, unknown>>

/** The local partitions of a store. */
class Partitions<S> {
  readonly all: () => readonly S[]
  readonly #isTimestamped: boolean

  constructor(builder: StoreBuilder, apis: () => readonly unknown[]) {
    this.all = apis as () => readonly S[]
    this.#isTimestamped = builder.isTimestamped
  }

  find(get: (store: S) => unknown): unknown {
    for (const store of this.all()) {
      const value = get(store)
      if (value !== null) return this.#plain(value)
    }
    return null
  }

  scan<K>(scan: (store: S) => Entries<K>): Entries<K> {
    const stores = this.all()
    return this.#concatenate(stores.map(scan))
  }

  *#concatenate<K>(scans: readonly Entries<K>[]): Entries<K> {
    for (const scan of scans) {
      for (const { key, value } of scan) yield { key, value: this.#plain(value) }
    }
  }

  #plain(value: unknown): unknown {
    return this.#isTimestamped ? (value as ValueAndTimestamp<unknown>).value : value
  }
}

type KeyValueQueries = ReadOnlyKeyValueStore<unknown, unknown>
type WindowQueries = ReadOnlyWindowStore<unknown, unknown>
type SessionQueries = ReadOnlySessionStore<unknown, unknown>

function keyValueQueries(partitions: Partitions<KeyValueQueries>): KeyValueQueries {
  return {
    get: (key) => partitions.find((store) => store.get(key)),
    range: (from, to, options) => partitions.scan((store) => store.range(from, to, options)),
    all: (options) => partitions.scan((store) => store.all(options)),
    prefixScan: (prefix) => partitions.scan((store) => store.prefixScan(prefix)),
    approximateNumEntries: () =>
      partitions.all().reduce((sum, store) => sum + store.approximateNumEntries(), 0),
  }
}

function windowQueries(partitions: Partitions<WindowQueries>): WindowQueries {
  return {
    get: (key, startMs) => partitions.find((store) => store.get(key, startMs)),
    fetch: (key, fromMs, toMs, options) =>
      partitions.scan((store) => store.fetch(key, fromMs, toMs, options)),
    fetchAll: (fromMs, toMs) => partitions.scan((store) => store.fetchAll(fromMs, toMs)),
    all: () => partitions.scan((store) => store.all()),
  }
}

function sessionQueries(partitions: Partitions<SessionQueries>): SessionQueries {
  return {
    fetchSession: (key, startMs, endMs) =>
      partitions.find((store) => store.fetchSession(key, startMs, endMs)),
    fetch: (key, options) => partitions.scan((store) => store.fetch(key, options)),
    findSessions: (key, earliestEndMs, latestStartMs) =>
      partitions.scan((store) => store.findSessions(key, earliestEndMs, latestStartMs)),
    findSessionsByEnd: (fromMs, toMs) =>
      partitions.scan((store) => store.findSessionsByEnd(fromMs, toMs)),
  }
}

/**
 * A read-only view of a store's local partitions, with plain values. As in Java, a scan visits one
 * partition after another. `apis` is called for every query, and may throw.
 */
export function queryStore<S>(builder: StoreBuilder, apis: () => readonly unknown[]): S {
  if (builder.type === 'keyValue') return keyValueQueries(new Partitions(builder, apis)) as S
  if (builder.type === 'window') return windowQueries(new Partitions(builder, apis)) as S
  if (builder.type === 'session') return sessionQueries(new Partitions(builder, apis)) as S
  throw new StreamsError(
    'INVALID_STATE_STORE',
    `Store "${builder.name}" is internal to an operator and cannot be queried`,
  )
}

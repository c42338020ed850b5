import type {
  ReadOnlyKeyValueStore,
  ReadOnlySessionStore,
  ReadOnlyWindowStore,
} from '../api/stores.ts'

/** The interface `S` that `KafkaStreams.store` returns. */
export interface QueryableStoreType<S> {
  readonly type: 'keyValue' | 'window' | 'session'
  /** Never set. It only carries the type. */
  readonly store?: S
}

/** Values are returned without their timestamps. The type arguments are not checked. */
export const QueryableStoreTypes = {
  keyValueStore: <K = string, V = unknown>(): QueryableStoreType<ReadOnlyKeyValueStore<K, V>> => ({
    type: 'keyValue',
  }),
  windowStore: <K = string, V = unknown>(): QueryableStoreType<ReadOnlyWindowStore<K, V>> => ({
    type: 'window',
  }),
  sessionStore: <K = string, V = unknown>(): QueryableStoreType<ReadOnlySessionStore<K, V>> => ({
    type: 'session',
  }),
}

// Every scan is ordered by serialized key and then by time, and both of its bounds are inclusive.
// A scan needs no closing, and the store may be written while it is in progress.
import type { KeyValue, Windowed } from './record.ts'

export interface ScanOptions {
  /** Default: false. */
  readonly reverse?: boolean
}

export interface ValueAndTimestamp<V> {
  readonly value: V
  readonly timestampMs: number
}

export interface ReadOnlyKeyValueStore<K, V> {
  get(key: K): V | null
  /** A null bound is open. */
  range(from: K | null, to: K | null, options?: ScanOptions): Iterable<KeyValue<K, V>>
  all(options?: ScanOptions): Iterable<KeyValue<K, V>>
  /** The entries whose serialized key starts with `prefix`. A string is encoded as UTF-8. */
  prefixScan(prefix: Buffer | string): Iterable<KeyValue<K, V>>
  approximateNumEntries(): number
}

export interface KeyValueStore<K, V> extends ReadOnlyKeyValueStore<K, V> {
  /** A null value deletes the key. */
  put(key: K, value: V | null): void
  /** Returns the existing value, or null if `value` was stored. */
  putIfAbsent(key: K, value: V): V | null
  /** Returns the deleted value. */
  delete(key: K): V | null
}

export interface ReadOnlyWindowStore<K, V> {
  get(key: K, windowStartMs: number): V | null
  /** The windows of `key` that start from `fromMs` to `toMs`. */
  fetch(
    key: K,
    fromMs: number,
    toMs: number,
    options?: ScanOptions,
  ): Iterable<KeyValue<Windowed<K>, V>>
  /** The windows of all keys that start from `fromMs` to `toMs`. */
  fetchAll(fromMs: number, toMs: number): Iterable<KeyValue<Windowed<K>, V>>
  all(): Iterable<KeyValue<Windowed<K>, V>>
}

export interface WindowStore<K, V> extends ReadOnlyWindowStore<K, V> {
  /** A null value deletes the window. A window older than the retention is dropped. */
  put(key: K, value: V | null, windowStartMs: number): void
}

export interface ReadOnlySessionStore<K, V> {
  fetchSession(key: K, startMs: number, endMs: number): V | null
  /** All sessions of `key`. */
  fetch(key: K, options?: ScanOptions): Iterable<KeyValue<Windowed<K>, V>>
  /** The sessions of `key` that end at or after `earliestEndMs` and start by `latestStartMs`. */
  findSessions(
    key: K,
    earliestEndMs: number,
    latestStartMs: number,
  ): Iterable<KeyValue<Windowed<K>, V>>
  /** The sessions of all keys that end from `fromMs` to `toMs`, ordered by end, start and key. */
  findSessionsByEnd(fromMs: number, toMs: number): Iterable<KeyValue<Windowed<K>, V>>
}

export interface SessionStore<K, V> extends ReadOnlySessionStore<K, V> {
  /** A null value deletes the session. */
  put(key: Windowed<K>, value: V | null): void
  remove(key: Windowed<K>): void
}

export type TimestampedKeyValueStore<K, V> = KeyValueStore<K, ValueAndTimestamp<V>>
export type TimestampedWindowStore<K, V> = WindowStore<K, ValueAndTimestamp<V>>

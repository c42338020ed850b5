import type { RecordCache } from '../state/record-cache.ts'
import type { TaskStorage } from '../state/task-storage.ts'
import type { TableUpdate, CurrentRecord, Header, StreamsRecord } from './record.ts'
import type { Serde } from './serde.ts'

/** A record of a changelog topic, in Java's layout. */
export interface ChangelogRecord {
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly timestampMs: number
  readonly headers: readonly Header[]
}

/** The services that a task provides to one of its stores. */
export interface StoreContext {
  /** The topic name to pass to serdes, even if the store has no changelog. */
  readonly changelogTopic: string
  readonly storage: TaskStorage
  /** Shared by all tasks of an instance. Null if caching is turned off. */
  readonly cache: RecordCache | null
  readonly current: CurrentRecord
  /** Throws if a write would not be part of any record's commit. */
  checkWritable(): void
  /** Writes to the changelog, if there is one. A null timestamp lets the producer set it. */
  log(
    key: Buffer,
    value: Buffer | null,
    timestampMs: number | null,
    headers?: readonly Header[],
  ): void
  /** Reports the current record as dropped. `reason` is a clause such as "its key is null". */
  dropRecord(reason: string): void
}

/** Receives each update that leaves a cache. Windowed stores pass a `Windowed` key. */
export type CacheListener = (record: StreamsRecord<unknown, TableUpdate<unknown>>) => void

/** A store of one task, as seen by the task. */
export interface OpenStore<S> {
  /** The interface that processors use. */
  readonly api: S
  /** Applies a changelog record, without logging or caching it. */
  restore(record: ChangelogRecord): void
  /** Forwards cached updates and logs everything that is not logged yet. Called before a commit. */
  flush(): void
  /** Returns false, and never calls `listener`, if the store has no cache. */
  onCacheFlush(listener: CacheListener): boolean
  /** Discards cached updates. */
  close(): void
}

export interface ChangelogSpec {
  /** Kafka's defaults for this type of store, such as `cleanup.policy`. */
  readonly defaults: Readonly<Record<string, string>>
  /** Set for window and session stores. The topic's `retention.ms` adds a margin to it. */
  readonly retentionMs: number | null
  /** The user's topic configs, which override all others. */
  readonly config: Readonly<Record<string, string>>
}

/** Describes a state store of type `S`. Every task opens its own copy. Create one with `Stores`. */
export interface StoreBuilder<S = unknown> {
  readonly name: string
  /** `internal` stores belong to an operator and cannot be queried. */
  readonly type: 'keyValue' | 'window' | 'session' | 'internal'
  /** Whether the values are `ValueAndTimestamp`. */
  readonly isTimestamped: boolean
  /** Whether the store is kept in LMDB rather than in memory. */
  readonly isPersistent: boolean
  /** Null if logging is disabled. */
  readonly changelog: ChangelogSpec | null
  /** For a windowed store, the serde of the key without its window. */
  readonly keySerde: Serde<unknown>
  readonly valueSerde: Serde<unknown>
  open(context: StoreContext): OpenStore<S>
}

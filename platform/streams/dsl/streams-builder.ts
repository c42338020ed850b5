import type { StoreBuilder } from '../api/store-builder.ts'
import type { Topology } from '../topology/topology.ts'
import type { GlobalKTable, KStream, KTable } from './api/operators.ts'
import type {
  GlobalTableOptions,
  NamedGlobalStoreOptions,
  SourceTableOptions,
  StreamOptions,
} from './api/options.ts'
import { GlobalTable, Stream, Table } from './fluent-api.ts'
import { DslGraph } from './graph/dsl-graph.ts'
import {
  addGlobalStore,
  addGlobalTable,
  addSourceTable,
  StreamSources,
  type DslSourceOptions,
} from './operators/sources.ts'

/**
 * Builds a topology with the DSL. Key and value types follow from the serdes, which default to
 * `Serdes.string()`. Throws `TopologyError` for a wrong argument and `ConfigError` for a wrong option.
 */
export class StreamsBuilder {
  readonly #graph = new DslGraph()
  readonly #sources = new StreamSources(this.#graph)

  /** Reads topics as a stream. A `RegExp` must match the whole topic name. */
  stream<K = string, V = string>(
    topics: string | readonly string[] | RegExp,
    options: StreamOptions<K, V> = {},
  ): KStream<K, V> {
    const plan = this.#sources.add(topics, options as DslSourceOptions)
    const stream: unknown = new Stream(plan)
    return stream as KStream<K, V>
  }

  /** Reads a topic as a table: each record updates its key, and a null value deletes it. */
  table<K = string, V = string>(
    topic: string,
    options: SourceTableOptions<K, V> = {},
  ): KTable<NonNullable<K>, NonNullable<V>> {
    const plan = addSourceTable(this.#graph, topic, options as DslSourceOptions)
    const table: unknown = new Table(plan)
    return table as KTable<NonNullable<K>, NonNullable<V>>
  }

  /** Reads all partitions of a topic into a table on every instance. */
  globalTable<K = string, V = string>(
    topic: string,
    options: GlobalTableOptions<K, V> = {},
  ): GlobalKTable<NonNullable<K>, NonNullable<V>> {
    const storeName = addGlobalTable(this.#graph, topic, options as DslSourceOptions)
    return new GlobalTable(this.#graph, storeName)
  }

  /** Adds a store that `process` and `processValues` can refer to by name. */
  addStateStore(store: StoreBuilder): this {
    this.#graph.add({
      name: store?.name,
      parents: [],
      write: (topology) => void topology.addStateStore(store),
    })
    return this
  }

  /** Adds a store that every instance fills from a topic, and that every processor can read. */
  addGlobalStore<K = string, V = string>(
    store: StoreBuilder,
    options: NamedGlobalStoreOptions<K, V>,
  ): this {
    addGlobalStore(this.#graph, store, options as NamedGlobalStoreOptions<unknown, unknown>)
    return this
  }

  /** Returns the same topology on every call. No operator can be added after the first call. */
  build(): Topology {
    return this.#graph.build()
  }
}

import { checkOptionNames } from '../../../src/base/option-checks.ts'
import { TopologyError } from '../api/errors.ts'
import type {
  ProcessorSupplier,
  StreamPartitioner,
  TimestampExtractor,
  TopicNameExtractor,
} from '../api/processor.ts'
import type { Serde } from '../api/serde.ts'
import type { StoreBuilder } from '../api/store-builder.ts'
import { serdeOption } from '../serdes/serde-option.ts'
import { TopologyDescription } from './topology-description.ts'
import { TopologyGraph, type OffsetReset } from './topology-graph.ts'

/** How to read a topic. Java calls this `Consumed`. */
export interface Consumed<K = string, V = string> {
  /** Default: `Serdes.string()`. */
  readonly keySerde?: Serde<K>
  /** Default: `Serdes.string()`. */
  readonly valueSerde?: Serde<V>
  /** Default: the application's extractor, which uses the record's timestamp. */
  readonly timestampExtractor?: TimestampExtractor<NoInfer<K>, NoInfer<V>>
  /** Default: the consumer's `auto.offset.reset`, which is `earliest`. */
  readonly offsetReset?: OffsetReset
}

/** How to write a topic. Java calls this `Produced`. */
export interface Produced<K = string, V = string> {
  readonly keySerde?: Serde<K>
  readonly valueSerde?: Serde<V>
  /** Default: the murmur2 hash of the key, without its window. */
  readonly partitioner?: StreamPartitioner<NoInfer<K>, NoInfer<V>>
}

export interface GlobalStoreOptions<K, V> extends Omit<Consumed<K, V>, 'offsetReset'> {
  readonly topic: string
  /** Creates the processor that writes the topic's records to the store. */
  readonly processor: ProcessorSupplier<NoInfer<K>, NoInfer<V>, never, never>
  /** Default: `<store>-source`. */
  readonly sourceName?: string
  /** Default: `<store>-processor`. */
  readonly processorName?: string
}

const SERDES = ['keySerde', 'valueSerde']
const OFFSET_RESETS: ReadonlySet<unknown> = new Set(['earliest', 'latest', 'none'])

/** A graph of sources, processors and sinks. Every method throws `TopologyError` on a mistake. */
export class Topology {
  /** @internal */
  readonly graph: TopologyGraph = new TopologyGraph()

  /** Adds a node that reads `topics`. A `RegExp` must match the whole topic name. */
  addSource<K = string, V = string>(
    name: string,
    topics: string | readonly string[] | RegExp,
    options: Consumed<K, V> = {},
  ): this {
    const known = [...SERDES, 'timestampExtractor', 'offsetReset']
    checkOptionNames(`of source "${name}"`, options, known)
    this.#addSource(name, topics, options, false)
    return this
  }

  /** Adds a node that runs a processor on the output of `parents`. */
  addProcessor<KIn = string, VIn = string, KOut = unknown, VOut = unknown>(
    name: string,
    supplier: ProcessorSupplier<KIn, VIn, KOut, VOut>,
    ...parents: readonly string[]
  ): this {
    if (typeof supplier !== 'function') {
      throw new TopologyError(
        `Processor "${name}" needs a function that creates a processor, such as () => ({ process })`,
      )
    }
    this.graph.addNode({
      kind: 'processor',
      name,
      parents,
      supplier,
      stores: new Set(),
    })
    return this
  }

  /** Adds a node that writes the output of `parents`. Both serdes default to `Serdes.string()`. */
  addSink<K = string, V = string>(
    name: string,
    topic: string | TopicNameExtractor<NoInfer<K>, NoInfer<V>>,
    parents: string | readonly string[],
    options: Produced<K, V> = {},
  ): this {
    checkOptionNames(`of sink "${name}"`, options, [...SERDES, 'partitioner'])
    this.graph.addNode({
      kind: 'sink',
      name,
      parents: [parents ?? []].flat(),
      topic: topic as string | TopicNameExtractor,
      keySerde: serdeOption('keySerde', options.keySerde),
      valueSerde: serdeOption('valueSerde', options.valueSerde),
      partitioner: (options.partitioner as StreamPartitioner | undefined) ?? null,
    })
    return this
  }

  /** Adds a store and connects it to the named processors. */
  addStateStore(store: StoreBuilder, ...processorNames: readonly string[]): this {
    this.graph.addStore(store)
    for (const name of processorNames) this.graph.connectStore(name, store.name)
    return this
  }

  connectProcessorAndStateStores(processorName: string, ...storeNames: readonly string[]): this {
    for (const store of storeNames) this.graph.connectStore(processorName, store)
    return this
  }

  /**
   * Adds a store that every instance fills from all partitions of a topic, and that every
   * processor can read. The topic takes the place of the changelog.
   */
  addGlobalStore<K = string, V = string>(
    store: StoreBuilder,
    options: GlobalStoreOptions<K, V>,
  ): this {
    const known = [
      ...SERDES,
      'timestampExtractor',
      'topic',
      'processor',
      'sourceName',
      'processorName',
    ]
    checkOptionNames(`of global store "${store.name}"`, options, known)
    const { sourceName = `${store.name}-source`, processorName = `${store.name}-processor` } =
      options
    this.graph.addStore(store, true)
    this.#addSource(sourceName, options.topic, options, true)
    this.addProcessor(processorName, options.processor, sourceName)
    const processor = this.graph.nodes.get(processorName)
    if (processor?.kind === 'processor') processor.stores.add(store.name)
    return this
  }

  /** Its `toString()` gives Java's text, and `toMermaid()` a flowchart. */
  describe(): TopologyDescription {
    return new TopologyDescription(this.graph)
  }

  #addSource<K, V>(
    name: string,
    topics: string | readonly string[] | RegExp,
    options: Consumed<K, V>,
    isGlobal: boolean,
  ): void {
    const { offsetReset = null } = options
    if (offsetReset !== null && !OFFSET_RESETS.has(offsetReset)) {
      throw new TopologyError(
        `offsetReset of source "${name}" must be "earliest", "latest" or "none", not "${offsetReset}"`,
      )
    }
    // `instanceof` would miss a RegExp from a jest test, which runs in another realm.
    const isPattern = Object.prototype.toString.call(topics) === '[object RegExp]'
    this.graph.addNode({
      kind: 'source',
      name,
      topics: isPattern ? [] : [...new Set([topics as string | readonly string[]].flat())],
      pattern: isPattern ? (topics as RegExp) : null,
      keySerde: serdeOption('keySerde', options.keySerde),
      valueSerde: serdeOption('valueSerde', options.valueSerde),
      timestampExtractor: (options.timestampExtractor as TimestampExtractor | undefined) ?? null,
      offsetReset,
      isGlobal,
    })
  }
}

/** @internal Throws `TopologyError` unless `topology` is one. */
export function graphOf(topology: Topology): TopologyGraph {
  if (topology?.graph !== undefined) return topology.graph
  throw new TopologyError('Expected a Topology, such as the result of StreamsBuilder.build()')
}

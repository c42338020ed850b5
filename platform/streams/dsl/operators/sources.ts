// The steps that read the application's input topics.
import { TopologyError } from '../../api/errors.ts'
import type { TimestampExtractor } from '../../api/processor.ts'
import type { StoreBuilder } from '../../api/store-builder.ts'
import { checkName } from '../../topology/topology-graph.ts'
import type { Consumed, GlobalStoreOptions } from '../../topology/topology.ts'
import { checkCallback, checkOptions } from '../api/arguments.ts'
import type { NamedGlobalStoreOptions, StreamOptions } from '../api/options.ts'
import { supplierOf, type DslGraph } from '../graph/dsl-graph.ts'
import { keyValueStore, parseMaterialized, planStore } from '../graph/materialized.ts'
import {
  inheritSerdes,
  type OperatorOptions,
  type StreamPlan,
  type TablePlan,
} from '../graph/plans.ts'
import { OldValues } from '../graph/table-output.ts'
import { addTableSource, tableSource } from './table-operators.ts'

type Topics = string | readonly string[] | RegExp
export type DslSourceOptions = StreamOptions<unknown, unknown> & OperatorOptions

const GLOBAL_OPTIONS = ['name', 'keySerde', 'valueSerde', 'timestampExtractor']
const SOURCE_OPTIONS = [...GLOBAL_OPTIONS, 'offsetReset'] as (keyof DslSourceOptions)[]

/** The streams of a builder. As in Java, streams of the same topics share one source node. */
export class StreamSources {
  readonly #graph: DslGraph
  readonly #known = new Map<string, { stream: StreamPlan; options: DslSourceOptions }>()

  constructor(graph: DslGraph) {
    this.#graph = graph
  }

  add(topics: Topics, options: DslSourceOptions): StreamPlan {
    checkOptions('stream()', options, SOURCE_OPTIONS)
    const id = describeTopics(topics)
    const name = this.#graph.nodeName('KSTREAM-SOURCE', options.name)
    const first = this.#known.get(id)
    if (first === undefined) {
      const stream = addSource(this.#graph, name, topics, options)
      this.#known.set(id, { stream, options })
      return stream
    }
    const conflict = SOURCE_OPTIONS.find((option) => options[option] !== first.options[option])
    if (conflict === undefined) return first.stream
    throw new TopologyError(
      `Two streams read ${id} with a different "${conflict}"; call stream() once and use its result twice`,
    )
  }
}

export function addSourceTable(
  graph: DslGraph,
  topic: string,
  options: DslSourceOptions,
): TablePlan {
  checkName('topic', topic)
  checkOptions('table()', options, [...SOURCE_OPTIONS, 'materialized'])
  const store = planStore(graph, topic, parseMaterialized('table()', options.materialized), options)
  const sourceName = graph.nodeName('KSTREAM-SOURCE', options.name, '-source')
  const serdes = inheritSerdes(options, store.options)
  const source = addSource(graph, sourceName, topic, { ...options, ...serdes })
  return addTableSource(source, graph.nodeName('KTABLE-SOURCE', options.name), store)
}

/** Returns the name of the table's store. */
export function addGlobalTable(graph: DslGraph, topic: string, options: DslSourceOptions): string {
  checkName('topic', topic)
  checkOptions('globalTable()', options, [...GLOBAL_OPTIONS, 'materialized'])
  const { materialized, ...consumed } = options
  const known = ['name', 'keySerde', 'valueSerde', 'storeType']
  const given = parseMaterialized('globalTable()', materialized, known)
  const store = planStore(graph, topic, { ...given, caching: false, logging: false }, options)
  addGlobalStore(graph, keyValueStore(store), {
    ...consumed,
    ...inheritSerdes(options, store.options),
    topic,
    processor: supplierOf(tableSource(store.name, new OldValues())),
  })
  return store.name
}

export function addGlobalStore(
  graph: DslGraph,
  store: StoreBuilder,
  options: NamedGlobalStoreOptions<unknown, unknown>,
): void {
  checkOptions('addGlobalStore()', options, [...GLOBAL_OPTIONS, 'topic', 'processor'])
  const { name, ...rest } = options
  const sourceName = graph.nodeName('KSTREAM-SOURCE', name, '-source')
  const processorName = graph.nodeName('KTABLE-SOURCE', name)
  const global: GlobalStoreOptions<unknown, unknown> = {
    ...rest,
    timestampExtractor: checkExtractor(options),
    sourceName,
    processorName,
  }
  graph.add({
    name: processorName,
    parents: [],
    write: (topology) => void topology.addGlobalStore(store, global),
  })
}

function addSource(
  graph: DslGraph,
  name: string,
  topics: Topics,
  options: DslSourceOptions,
): StreamPlan {
  const { keySerde, valueSerde, offsetReset } = options
  const timestampExtractor = checkExtractor(options)
  const consumed = { keySerde, valueSerde, offsetReset, timestampExtractor }
  const node = graph.add({
    name,
    parents: [],
    write: (topology) => void topology.addSource(name, topics, consumed),
  })
  return { graph, node, keySerde, valueSerde, sources: [name], needsRepartition: false }
}

function checkExtractor(options: Consumed<unknown, unknown>): TimestampExtractor | undefined {
  if (options.timestampExtractor === undefined) return undefined
  return checkCallback('timestampExtractor', options.timestampExtractor) as TimestampExtractor
}

/** Checks the topic names. Equal sets of topics have equal descriptions. */
function describeTopics(topics: Topics): string {
  if (Object.prototype.toString.call(topics) === '[object RegExp]') return String(topics)
  const names = [...new Set([topics as string | readonly string[]].flat())]
  for (const name of names) checkName('topic', name)
  return JSON.stringify(names.sort())
}

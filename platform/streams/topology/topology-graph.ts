import { didYouMean } from '../../../src/base/nearest-name.ts'
import { TopologyError } from '../api/errors.ts'
import type {
  AsyncCallContext,
  ProcessorSupplier,
  StreamPartitioner,
  TimestampExtractor,
  TopicNameExtractor,
} from '../api/processor.ts'
import type { Serde } from '../api/serde.ts'
import type { StoreBuilder } from '../api/store-builder.ts'

/** Where a source starts if the group has no valid offset. `none` stops the application. */
export type OffsetReset = 'earliest' | 'latest' | 'none'

export interface SourceNode {
  readonly kind: 'source'
  readonly name: string
  /** Empty for a pattern source. Internal topics lack the application ID prefix. */
  readonly topics: readonly string[]
  /** Must match the whole topic name; see `matchesTopic`. */
  readonly pattern: RegExp | null
  readonly keySerde: Serde<unknown>
  readonly valueSerde: Serde<unknown>
  /** Null means the application's default. */
  readonly timestampExtractor: TimestampExtractor | null
  readonly offsetReset: OffsetReset | null
  readonly isGlobal: boolean
}

/** A call that must finish before a processor receives a record. */
export interface AsyncCallSpec {
  readonly call: (key: unknown, value: unknown, context: AsyncCallContext) => unknown
  readonly concurrency: number
  /** Undefined means the application's default. */
  readonly timeoutMs: number | undefined
  readonly orderByKey: boolean
}

export interface ProcessorNode {
  readonly kind: 'processor'
  readonly name: string
  readonly parents: readonly string[]
  /** `isBuiltIn` marks an operator of the DSL, which never reads the task's stream time. */
  readonly supplier: ProcessorSupplier & { readonly isBuiltIn?: true }
  readonly stores: Set<string>
  readonly asyncCall?: AsyncCallSpec
}

export interface SinkNode {
  readonly kind: 'sink'
  readonly name: string
  readonly parents: readonly string[]
  readonly topic: string | TopicNameExtractor
  readonly keySerde: Serde<unknown>
  readonly valueSerde: Serde<unknown>
  readonly partitioner: StreamPartitioner | null
}

export type TopologyNode = SourceNode | ProcessorNode | SinkNode

/** The nodes, stores and internal topics of a topology. Every addition is validated. */
export class TopologyGraph {
  /** In insertion order, so every node follows its parents. */
  readonly nodes = new Map<string, TopologyNode>()
  readonly stores = new Map<string, StoreBuilder>()
  readonly globalStores = new Map<string, StoreBuilder>()
  /** Repartition topics without the application ID prefix, and their fixed partition counts. */
  readonly internalTopics = new Map<string, number | null>()
  /** Groups of source node names whose topics must have the same number of partitions. */
  readonly copartitionGroups: (readonly string[])[] = []

  addNode(node: TopologyNode): void {
    if (typeof node.name !== 'string' || node.name === '') {
      throw new TopologyError('The name of a node must be a non-empty string')
    }
    if (this.nodes.has(node.name)) {
      throw new TopologyError(`The topology already has a node named "${node.name}"`)
    }
    if (node.kind === 'source') this.#checkSource(node)
    else this.#checkParents(node)
    if (node.kind === 'sink' && typeof node.topic !== 'function') checkName('topic', node.topic)
    this.nodes.set(node.name, node)
  }

  /** Adding the same builder again has no effect. */
  addStore(store: StoreBuilder, isGlobal = false): void {
    if (typeof store?.open !== 'function') {
      throw new TopologyError(
        'Expected a state store created with Stores, such as Stores.keyValue()',
      )
    }
    checkName('store', store.name)
    const target = isGlobal ? this.globalStores : this.stores
    if (target.get(store.name) === store && !isGlobal) return
    if (this.stores.has(store.name) || this.globalStores.has(store.name)) {
      throw new TopologyError(`The topology already has a different store named "${store.name}"`)
    }
    target.set(store.name, store)
  }

  connectStore(processorName: string, storeName: string): void {
    const node = this.nodes.get(processorName)
    if (node?.kind !== 'processor') {
      const hint = didYouMean(processorName, this.nodes.keys())
      throw new TopologyError(
        `Cannot connect store "${storeName}": "${processorName}" is not a processor${node === undefined ? hint : ''}`,
      )
    }
    if (this.globalStores.has(storeName)) {
      throw new TopologyError(
        `Store "${storeName}" is global, so every processor can read it without connecting it`,
      )
    }
    if (!this.stores.has(storeName)) {
      const hint = didYouMean(storeName, this.stores.keys())
      throw new TopologyError(`Store "${storeName}" has not been added to the topology${hint}`)
    }
    node.stores.add(storeName)
  }

  sources(): readonly SourceNode[] {
    return [...this.nodes.values()].filter((node) => node.kind === 'source')
  }

  /** Splits the nodes into sub-topologies, which are connected by edges or by shared stores. */
  components(): readonly (readonly TopologyNode[])[] {
    const links = new Map<string, string>()
    const rootOf = (name: string): string => {
      let root = name
      for (let next = links.get(root); next !== undefined; next = links.get(root)) root = next
      return root
    }
    const firstUsers = new Map<string, string>()
    for (const node of this.nodes.values()) {
      if (node.kind === 'source') continue
      const related = [...node.parents]
      for (const store of node.kind === 'processor' ? node.stores : []) {
        related.push(firstUsers.get(store) ?? node.name)
        if (!firstUsers.has(store)) firstUsers.set(store, node.name)
      }
      for (const other of related) {
        if (rootOf(node.name) !== rootOf(other)) links.set(rootOf(node.name), rootOf(other))
      }
    }
    return [...Map.groupBy(this.nodes.values(), ({ name }) => rootOf(name)).values()]
  }

  #checkSource(node: SourceNode): void {
    if (node.pattern === null && node.topics.length === 0) {
      throw new TopologyError(`Source "${node.name}" needs at least one topic`)
    }
    for (const topic of node.topics) checkName('topic', topic)
    for (const other of this.sources()) {
      const shared =
        node.topics.find((topic) => matchesTopic(other, topic)) ??
        other.topics.find((topic) => matchesTopic(node, topic)) ??
        (node.pattern?.source === other.pattern?.source ? node.pattern?.source : undefined)
      if (shared !== undefined) {
        throw new TopologyError(
          `Sources "${other.name}" and "${node.name}" both read "${shared}"; a topic can have only one source`,
        )
      }
    }
  }

  #checkParents({ name, parents }: ProcessorNode | SinkNode): void {
    if (parents.length === 0) throw new TopologyError(`Node "${name}" needs at least one parent`)
    for (const parent of parents) {
      const node = this.nodes.get(parent)
      if (node === undefined) {
        const hint = didYouMean(parent, this.nodes.keys())
        throw new TopologyError(`Parent "${parent}" of "${name}" has not been added${hint}`)
      }
      if (node.kind === 'sink') {
        throw new TopologyError(`Parent "${parent}" of "${name}" is a sink, which has no children`)
      }
    }
  }
}

/** As in Java, a pattern must match the whole topic name. */
export function matchesTopic(
  source: Pick<SourceNode, 'topics' | 'pattern'>,
  topic: string,
): boolean {
  const { pattern } = source
  if (pattern === null) return source.topics.includes(topic)
  return new RegExp(`^(?:${pattern.source})$`, pattern.flags).test(topic)
}

/** Stores and operators give their names to topics and directories, so the rule is the same. */
export function checkName(what: string, name: string): void {
  if (typeof name === 'string' && /^(?!\.\.?$)[\w.-]{1,249}$/.test(name)) return
  throw new TopologyError(
    `Invalid ${what} name ${JSON.stringify(name)}: use 1 to 249 letters, digits, ".", "_" or "-"`,
  )
}

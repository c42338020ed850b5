import { present } from '../../../../src/base/assert.ts'
import { TopologyError } from '../../api/errors.ts'
import type { OperatorContext, Processor } from '../../api/processor.ts'
import type { StreamsRecord } from '../../api/record.ts'
import type { StoreBuilder } from '../../api/store-builder.ts'
import { RecordCache } from '../../state/record-cache.ts'
import { Topology } from '../../topology/topology.ts'

export type AnyRecord = StreamsRecord<unknown, unknown>

/** Called once per task. Returns the function that processes the task's records. */
export type Operator<V = unknown> = (
  context: OperatorContext,
) => (record: StreamsRecord<unknown, V>) => void

/** A store that a node adds to the topology, or the name of one that is added elsewhere. */
export type StoreUse = StoreBuilder | string

/** One step of the DSL, which becomes one or more nodes of the topology. */
export interface DslNode {
  /** The name of the topology node that the children of this step follow. */
  readonly name: string
  readonly parents: readonly DslNode[]
  readonly write: (topology: Topology) => void
  /** Set for a windowed aggregation: how long after its end a window closes. */
  closeDelayMs?: number
  /** Whether this step, or one that follows it, is a join that accepts null keys (KIP-962). */
  needsNullKeys?: boolean
}

/**
 * Collects the steps of a `StreamsBuilder`. They are written to the topology only at the end,
 * because a later operator can require an earlier one to keep a store or to pass on null keys.
 */
export class DslGraph {
  readonly #nodes = new Set<DslNode>()
  readonly #storeNames: (readonly [processor: string, store: string])[] = []
  readonly #copartitionGroups: (readonly string[])[] = []
  readonly #immediateStores = new Set<string>()
  #nextIndex = 0
  #topology: Topology | null = null

  /** Uses up an index even if the user gave a name, so that naming a node renames no other node. */
  nodeName(prefix: string, given?: string, suffix = ''): string {
    const generated = `${prefix}-${String(this.#nextIndex).padStart(10, '0')}`
    this.#nextIndex += 1
    return given === undefined ? generated : given + suffix
  }

  storeName(prefix: string): string {
    return this.nodeName(`${prefix}-STATE-STORE`)
  }

  /** Adding a node again moves it to the end, which is how Java numbers a shared repartition. */
  add(node: DslNode): DslNode {
    if (this.#topology !== null) {
      throw new TopologyError(
        'The topology has already been built; add all operators before calling build()',
      )
    }
    this.#nodes.delete(node)
    this.#nodes.add(node)
    return node
  }

  /** A function for `stores` is called when the topology is built. */
  addProcessor(
    name: string,
    parents: readonly DslNode[],
    supplier: () => Processor,
    stores: readonly StoreUse[] | (() => readonly StoreUse[]),
  ): DslNode {
    const write = (topology: Topology): void => {
      topology.addProcessor(name, supplier, ...new Set(parents.map((parent) => parent.name)))
      for (const store of typeof stores === 'function' ? stores() : stores) {
        if (typeof store === 'string') this.#storeNames.push([name, store])
        else topology.addStateStore(store, name)
      }
    }
    return this.add({ name, parents, write })
  }

  addOperator<V>(
    name: string,
    parents: readonly DslNode[],
    operator: Operator<V>,
    stores: readonly StoreUse[] | (() => readonly StoreUse[]) = [],
  ): DslNode {
    return this.addProcessor(name, parents, supplierOf(operator), stores)
  }

  /** Requires the topics of these source nodes to have equal partition counts, and returns them. */
  copartition(...groups: readonly (readonly string[])[]): readonly string[] {
    const sources = [...new Set(groups.flat())]
    this.#copartitionGroups.push(sources)
    return sources
  }

  /** Makes the caches of these stores forward each update at once. */
  flushImmediately(storeNames: readonly string[]): void {
    for (const name of storeNames) this.#immediateStores.add(name)
  }

  build(): Topology {
    if (this.#topology !== null) return this.#topology
    const topology = new Topology()
    this.#storeNames.length = 0
    const pending = new Set(this.#nodes)
    while (pending.size > 0) {
      const next = [...pending].find(({ parents }) => !parents.some((each) => pending.has(each)))
      const node = present(next, 'a node whose parents are written')
      pending.delete(node)
      node.write(topology)
    }
    for (const [name, store] of this.#storeNames) topology.graph.connectStore(name, store)
    const { stores } = topology.graph
    for (const [name, store] of stores) {
      if (!this.#immediateStores.has(name)) continue
      // Unlike no cache, an empty one still omits the tombstone of a key that does not exist.
      const open: StoreBuilder['open'] = (context) =>
        store.open({
          ...context,
          cache: context.cache && new RecordCache(0, context.cache.keepsSources),
        })
      stores.set(name, { ...store, open })
    }
    topology.graph.copartitionGroups.push(...this.#copartitionGroups)
    this.#topology = topology
    return topology
  }
}

export function supplierOf<V>(operator: Operator<V>): () => Processor {
  const supplier = (): Processor => ({
    init(context) {
      this.process = operator(context as OperatorContext)
    },
    process() {},
  })
  return Object.assign(supplier, { isBuiltIn: true })
}

/** Keeps the repartitions upstream of `node` from dropping records with a null key. */
export function requireNullKeys(node: DslNode): void {
  if (node.needsNullKeys === true) return
  node.needsNullKeys = true
  for (const parent of node.parents) requireNullKeys(parent)
}

export const passThrough: Operator = (context) => (record) => context.forward(record)

/** Forwards a record with the timestamp and headers of `input`. */
export function forwardAs(
  context: OperatorContext,
  input: AnyRecord,
  key: unknown,
  value: unknown,
  timestampMs: number = input.timestampMs,
): void {
  context.forward({ key, value, timestampMs, headers: input.headers })
}

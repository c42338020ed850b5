import { ConfigError } from '../../../src/base/errors.ts'
import { checkIntegerOption, checkOptionNames } from '../../../src/base/option-checks.ts'
import { parseAddresses } from '../../../src/client/client-ports.ts'
import { partitionOfKey } from '../../../src/wire/murmur2.ts'
import { StreamsError } from '../api/errors.ts'
import type { StreamPartitioner } from '../api/processor.ts'
import type { Serde } from '../api/serde.ts'
import { serdeOption } from '../serdes/serde-option.ts'
import { findSource, type PlannedStore, type Subtopology } from '../topology/topology-plan.ts'

/** The `applicationServer` of an instance. */
export interface HostInfo {
  readonly host: string
  readonly port: number
}

export interface KeyQueryOptions<K> {
  /** How the keys of the store's input topic are serialized. Default: the store's key serde. */
  readonly keySerde?: Serde<K>
  /** The custom partitioner of that topic, if it has one. It is called with a null value. */
  readonly partitioner?: StreamPartitioner<K, null>
}

export interface KeyQueryMetadata {
  readonly activeHost: HostInfo
  /** -1 for a global store. */
  readonly partition: number
  /** Whether this instance holds the key. */
  readonly isLocal: boolean
}

/** An instance that holds a part of a store. */
export interface StreamsMetadata {
  readonly hostInfo: HostInfo
  /** -1 stands for the whole of a global store. */
  readonly partitions: readonly number[]
  readonly isLocal: boolean
}

/** The assignment of the whole group, as one instance knows it. */
export interface TaskLocations {
  readonly localServer: string | undefined
  /** The input topics of a sub-topology, with their partition counts. Null if it has a single task. */
  inputsOf(subtopology: Subtopology): Iterable<readonly [string, number]> | null
  serverOf(taskId: string): string | undefined
  isLocal(taskId: string): boolean
}

const GLOBAL_PARTITION = -1

/** Throws `ConfigError`. */
export function parseApplicationServer(server: string): HostInfo {
  try {
    return parseAddresses([server])[0] as HostInfo
  } catch {
    throw new ConfigError(
      `Option "applicationServer" must be host:port, not ${JSON.stringify(server)}`,
    )
  }
}

/** Finds the instances that hold the partitions of a store (KIP-535). */
export class StoreLocator {
  readonly #store: PlannedStore
  /** Undefined for a global store. */
  readonly #subtopology: Subtopology | undefined
  readonly #locations: TaskLocations

  constructor(
    store: PlannedStore,
    subtopologies: readonly Subtopology[],
    locations: TaskLocations,
  ) {
    this.#store = store
    this.#subtopology = subtopologies.find(({ stores }) => stores.includes(store))
    this.#locations = locations
  }

  locateKey<K>(key: K, options: KeyQueryOptions<K>): KeyQueryMetadata {
    checkOptionNames('of queryMetadataForKey()', options, ['keySerde', 'partitioner'])
    if (key === null || key === undefined) throw new TypeError('The key of a query cannot be null')
    if (this.#subtopology === undefined) return this.#locate(GLOBAL_PARTITION)
    const [topic, count] = this.#largestInput(this.#subtopology)
    const chosen = options.partitioner?.(topic, key, null, count) ?? null
    if (chosen !== null)
      return this.#locate(checkIntegerOption('partitioner', chosen, 0, count - 1))
    const { builder, changelogTopic } = this.#store
    const serde = serdeOption('keySerde', options.keySerde ?? builder.keySerde)
    const bytes = serde.serialize(key, serde === builder.keySerde ? changelogTopic : topic)
    return this.#locate(partitionOfKey(serde.partitionKey?.(bytes) ?? bytes, count))
  }

  instances(): readonly StreamsMetadata[] {
    const partitions =
      this.#subtopology === undefined
        ? [GLOBAL_PARTITION]
        : Array.from({ length: this.#largestInput(this.#subtopology)[1] }, (_, index) => index)
    const found = new Map<string, StreamsMetadata>()
    for (const partition of partitions) {
      const { activeHost: hostInfo, isLocal } = this.#locate(partition)
      const id = `${hostInfo.host} ${hostInfo.port} ${isLocal}`
      found.set(id, {
        hostInfo,
        isLocal,
        partitions: [...(found.get(id)?.partitions ?? []), partition],
      })
    }
    return [...found.values()]
  }

  #locate(partition: number): KeyQueryMetadata {
    const locations = this.#locations
    const taskId = `${this.#subtopology?.id}_${partition}`
    const isLocal = partition === GLOBAL_PARTITION || locations.isLocal(taskId)
    const server = isLocal ? locations.localServer : locations.serverOf(taskId)
    if (server !== undefined)
      return { activeHost: parseApplicationServer(server), partition, isLocal }
    const owner = isLocal ? 'This instance' : `The instance that runs task ${taskId}`
    throw new ConfigError(
      `${owner} has no address; set "applicationServer" to host:port on every instance`,
    )
  }

  /** Other topics of the sub-topology may have more partitions than those that feed the store. */
  #largestInput(subtopology: Subtopology): readonly [string, number] {
    const inputs = this.#locations.inputsOf(subtopology)
    const { name } = this.#store.builder
    const upstream = new Set<string | undefined>()
    for (const node of subtopology.nodes.toReversed()) {
      if (node.kind !== 'processor' || !(node.stores.has(name) || upstream.has(node.name))) continue
      for (const parent of node.parents) upstream.add(parent)
    }
    if (inputs === null) {
      return [subtopology.sources.find((each) => upstream.has(each.name))?.topics[0] ?? '', 1]
    }
    const [largest] = [...inputs]
      .filter(([topic]) => upstream.has(findSource(subtopology, topic)?.name))
      .sort((a, b) => b[1] - a[1])
    if (largest !== undefined) return largest
    throw new StreamsError(
      'STORE_UNAVAILABLE',
      `No topic matches the source of store "${name}" yet`,
    )
  }
}

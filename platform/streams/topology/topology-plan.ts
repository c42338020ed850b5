import { present } from '../../../src/base/assert.ts'
import { TopologyError } from '../api/errors.ts'
import type { StoreBuilder } from '../api/store-builder.ts'
import {
  checkName,
  matchesTopic,
  type SourceNode,
  type TopologyGraph,
  type TopologyNode,
} from './topology-graph.ts'

export interface PlannedStore {
  readonly builder: StoreBuilder
  /** The name that serdes see, even if nothing is logged. For a global store, its source topic. */
  readonly changelogTopic: string
  readonly isLogged: boolean
}

/** The part of a topology that one task runs. Its nodes have the full names of internal topics. */
export interface Subtopology {
  readonly id: number
  readonly nodes: readonly TopologyNode[]
  readonly sources: readonly SourceNode[]
  /** The topics of the sinks, except those that a `TopicNameExtractor` chooses. */
  readonly sinkTopics: readonly string[]
  /** In the order of first use, which is the order in which caches must be flushed. */
  readonly stores: readonly PlannedStore[]
}

/** A topology as it runs under one application ID. */
export interface TopologyPlan {
  readonly applicationId: string
  readonly subtopologies: readonly Subtopology[]
  /** All global stores with their sources and processors, or null if there are none. */
  readonly global: Subtopology | null
  /** Each repartition topic, with its partition count if the topology fixes one. */
  readonly repartitionTopics: ReadonlyMap<string, number | null>
  /** Groups of sources whose topics must have the same number of partitions. */
  readonly copartitionGroups: readonly (readonly SourceNode[])[]
}

/** Throws `TopologyError` if the topology has no source, or a topic name would be invalid. */
export function planTopology(graph: TopologyGraph, applicationId: string): TopologyPlan {
  checkName('application ID', applicationId)
  if (graph.nodes.size === 0) {
    throw new TopologyError('The topology has no source; add a stream, a table or a global table')
  }
  const fullName = (topic: string): string =>
    graph.internalTopics.has(topic) ? internalTopicName(applicationId, topic) : topic
  const resolve = (node: TopologyNode): TopologyNode => {
    if (node.kind === 'source') return { ...node, topics: node.topics.map(fullName) }
    if (node.kind === 'processor' || typeof node.topic !== 'string') return node
    return { ...node, topic: fullName(node.topic) }
  }
  const parts = graph
    .components()
    .map((nodes, id) => planSubtopology(graph, applicationId, id, nodes.map(resolve)))
  const isGlobal = ({ sources }: Subtopology): boolean => sources.some((each) => each.isGlobal)
  const globals = parts.filter(isGlobal)
  const sources = new Map(parts.flatMap((part) => part.sources).map((node) => [node.name, node]))
  return {
    applicationId,
    subtopologies: parts.filter((part) => !isGlobal(part)),
    global: globals.length === 0 ? null : mergeSubtopologies(globals),
    repartitionTopics: new Map(
      [...graph.internalTopics].map(([topic, partitions]) => [fullName(topic), partitions]),
    ),
    copartitionGroups: graph.copartitionGroups.map((names) =>
      names.map((name) => present(sources.get(name), `source ${name}`)),
    ),
  }
}

/** Combines sub-topologies, so that one task can run them all. */
export function mergeSubtopologies(parts: readonly Subtopology[]): Subtopology {
  return {
    id: parts[0]?.id ?? 0,
    nodes: parts.flatMap(({ nodes }) => nodes),
    sources: parts.flatMap(({ sources }) => sources),
    sinkTopics: parts.flatMap(({ sinkTopics }) => sinkTopics),
    stores: parts.flatMap(({ stores }) => stores),
  }
}

/** The source that reads `topic`. A source that names the topic wins over a pattern. */
export function findSource({ sources }: Subtopology, topic: string): SourceNode | null {
  return (
    sources.find(({ topics }) => topics.includes(topic)) ??
    sources.find((source) => matchesTopic(source, topic)) ??
    null
  )
}

function planSubtopology(
  graph: TopologyGraph,
  applicationId: string,
  id: number,
  nodes: readonly TopologyNode[],
): Subtopology {
  const sources = nodes.filter((node) => node.kind === 'source')
  const globalTopic = sources.find(({ isGlobal }) => isGlobal)?.topics[0]
  const names = new Set(
    nodes.flatMap((node) => (node.kind === 'processor' ? [...node.stores] : [])),
  )
  const stores = [...names].map((name): PlannedStore => {
    const builder = present(graph.stores.get(name) ?? graph.globalStores.get(name), `store ${name}`)
    return {
      builder,
      changelogTopic: globalTopic ?? internalTopicName(applicationId, `${name}-changelog`),
      isLogged: globalTopic === undefined && builder.changelog !== null,
    }
  })
  const sinkTopics = nodes.flatMap((node) =>
    node.kind === 'sink' && typeof node.topic === 'string' ? [node.topic] : [],
  )
  return { id, nodes, sources, sinkTopics: [...new Set(sinkTopics)], stores }
}

function internalTopicName(applicationId: string, name: string): string {
  const topic = `${applicationId}-${name}`
  checkName('internal topic', topic)
  return topic
}

import type { StreamPartitioner } from '../../api/processor.ts'
import type { Topology } from '../../topology/topology.ts'
import { isNull } from '../api/arguments.ts'
import { supplierOf, type DslNode, type Operator } from './dsl-graph.ts'
import { inheritSerdes, type SerdePair, type StreamPlan } from './plans.ts'

export interface RepartitionTopic extends SerdePair {
  readonly topic: string
  readonly sinkName: string
  readonly sourceName: string
  readonly partitioner?: StreamPartitioner
  readonly numberOfPartitions?: number
}

export type RepartitionOptions = Omit<RepartitionTopic, 'topic' | 'sinkName' | 'sourceName'>

/** Adds a sink that writes an internal topic, and a source that reads it. */
export function writeInternalTopic(
  topology: Topology,
  parents: readonly string[],
  internal: RepartitionTopic,
): void {
  const { topic, keySerde, valueSerde, partitioner } = internal
  topology.graph.internalTopics.set(topic, internal.numberOfPartitions ?? null)
  topology.addSink(internal.sinkName, topic, parents, { keySerde, valueSerde, partitioner })
  topology.addSource(internal.sourceName, topic, { keySerde, valueSerde })
}

/**
 * Sends a stream through the topic `<name>-repartition`. If `shared` is an earlier result for the
 * same stream, it is used instead, and only the generated names are used up, as in Java.
 */
export function repartition(
  stream: StreamPlan,
  name: string,
  options: RepartitionOptions,
  shared?: StreamPlan,
): StreamPlan {
  const { graph } = stream
  const topic = name.endsWith('-repartition') ? name : `${name}-repartition`
  const prefix = /^KSTREAM.*-\d{10}$/.test(name) ? undefined : topic
  const sinkName = graph.nodeName('KSTREAM-SINK', prefix, '-sink')
  const filterName = graph.nodeName('KSTREAM-FILTER', prefix, '-filter')
  const sourceName = graph.nodeName('KSTREAM-SOURCE', prefix, '-source')
  if (shared !== undefined) return shared
  const serdes = inheritSerdes(options, stream)
  const filter: Operator = (context) => {
    const keepsNullKeys = node.needsNullKeys === true
    return (record) => {
      if (keepsNullKeys || !isNull(record.key)) context.forward(record)
      else context.dropRecord(`its key is null when it is written to ${topic}`)
    }
  }
  const node: DslNode = graph.add({
    name: sourceName,
    parents: [stream.node],
    write(topology) {
      topology.addProcessor(filterName, supplierOf(filter), stream.node.name)
      const internal = { ...options, ...serdes, topic, sinkName, sourceName }
      writeInternalTopic(topology, [filterName], internal)
    },
  })
  return { graph, node, ...serdes, sources: [sourceName], needsRepartition: false }
}

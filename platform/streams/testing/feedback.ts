import { findSource, type Subtopology } from '../topology/topology-plan.ts'
import type { ProcessorNode, SinkNode } from '../topology/topology-graph.ts'

/**
 * Whether a record that returns through a topic of the topology could meet a later input record, or
 * see its stream time. The result would then depend on how long the asynchronous calls take.
 */
export function racesWithInput(
  subtopology: Subtopology,
  repartitionTopics: ReadonlyMap<string, unknown>,
): boolean {
  const downstream = new Set<string>()
  for (const topic of subtopology.sinkTopics) {
    const source = findSource(subtopology, topic)
    if (source === null) continue
    if (!repartitionTopics.has(topic)) return true
    downstream.add(source.name)
  }
  const nodes = subtopology.nodes.filter((node) => node.kind !== 'source')
  for (const node of nodes) {
    if (!node.parents.some((parent) => downstream.has(parent))) continue
    if (node.parents.length > 1) return true
    if (node.kind === 'processor' && node.supplier.isBuiltIn !== true) return true
    if (nodes.some((other) => other !== node && sharesStoreOrTopic(node, other))) return true
    downstream.add(node.name)
  }
  return false
}

function sharesStoreOrTopic(a: ProcessorNode | SinkNode, b: ProcessorNode | SinkNode): boolean {
  if (a.kind === 'sink') return b.kind === 'sink' && a.topic === b.topic
  return b.kind === 'processor' && [...a.stores].some((store) => b.stores.has(store))
}

import { present } from '../../src/base/assert.ts'
import { namesInHashOrder } from '../../src/base/java-hash-map.ts'
import { toMermaid } from './mermaid.ts'
import type { NodeDescription, SubtopologyDescription } from './node-description.ts'
import type { TopologyGraph, TopologyNode } from './topology-graph.ts'

/** The structure of a topology. Internal topics appear without the application ID prefix. */
export class TopologyDescription {
  readonly subtopologies: readonly SubtopologyDescription[]

  /** @internal */
  constructor(graph: TopologyGraph) {
    this.subtopologies = graph.components().map((nodes, id) => ({
      id,
      isGlobal: nodes.some((node) => node.kind === 'source' && node.isGlobal),
      nodes: describeNodes(nodes),
    }))
  }

  /** The same text as Java's `TopologyDescription.toString()`. */
  toString(): string {
    const parts = this.subtopologies.map(({ id, isGlobal, nodes }) => {
      const title = `  Sub-topology: ${id}${isGlobal ? ' for global store (will not generate tasks)' : ''}`
      const lines = nodes.map((node) => `    ${formatNode(node)}\n`)
      return `${title}\n${lines.join('')}${isGlobal ? '' : '\n'}`
    })
    return `Topologies:\n ${parts.join('')}`
  }

  /** A Mermaid flowchart of the topics, nodes and stores. */
  toMermaid(): string {
    return toMermaid(this.subtopologies)
  }

  /** Makes `console.log(topology.describe())` print the text. */
  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.toString()
  }
}

interface Vertex {
  readonly node: TopologyNode
  /** The number of paths that start at this node, over the edges added so far. */
  pathCount: number
  readonly predecessors: Vertex[]
  readonly successors: Vertex[]
}

/**
 * Java lists nodes by descending path count and then by name. It sorts a node's neighbours while
 * it is still adding edges, in hash order, so the same text needs the same order of additions.
 */
function describeNodes(nodes: readonly TopologyNode[]): readonly NodeDescription[] {
  const vertices = new Map<string, Vertex>(
    nodes.map((node) => [node.name, { node, pathCount: 1, predecessors: [], successors: [] }]),
  )
  const vertexOf = (name: string): Vertex => present(vertices.get(name), `node ${name}`)
  for (const child of namesInHashOrder([...vertices.keys()]).map(vertexOf)) {
    for (const parent of child.node.kind === 'source' ? [] : child.node.parents.map(vertexOf)) {
      insertSorted(child.predecessors, parent)
      insertSorted(parent.successors, child)
      addPaths(parent, child.pathCount)
    }
  }
  return [...vertices.values()].sort(compareVertices).map(describeVertex)
}

function addPaths(vertex: Vertex, count: number): void {
  vertex.pathCount += count
  for (const predecessor of vertex.predecessors) addPaths(predecessor, count)
}

function insertSorted(list: Vertex[], vertex: Vertex): void {
  if (list.includes(vertex)) return
  const index = list.findIndex((other) => compareVertices(vertex, other) < 0)
  list.splice(index < 0 ? list.length : index, 0, vertex)
}

function compareVertices(a: Vertex, b: Vertex): number {
  return b.pathCount - a.pathCount || (a.node.name < b.node.name ? -1 : 1)
}

function describeVertex({ node, predecessors, successors }: Vertex): NodeDescription {
  const common = {
    name: node.name,
    predecessors: predecessors.map((each) => each.node.name),
    successors: successors.map((each) => each.node.name),
  }
  if (node.kind === 'source') {
    const topics = namesInHashOrder(node.topics)
    return { kind: 'source', ...common, topics, pattern: node.pattern?.source ?? null }
  }
  if (node.kind === 'processor') {
    return { kind: 'processor', ...common, stores: namesInHashOrder([...node.stores]) }
  }
  return { kind: 'sink', ...common, topic: typeof node.topic === 'string' ? node.topic : null }
}

function formatNode(node: NodeDescription): string {
  const edge = (arrow: string, names: readonly string[]): string =>
    `\n      ${arrow} ${names.length === 0 ? 'none' : names.join(', ')}`
  const [out, into] = [edge('-->', node.successors), edge('<--', node.predecessors)]
  if (node.kind === 'source') {
    return `Source: ${node.name} (topics: ${node.pattern ?? `[${node.topics.join(', ')}]`})${out}`
  }
  if (node.kind === 'processor') {
    return `Processor: ${node.name} (stores: [${node.stores.join(', ')}])${out}${into}`
  }
  const target =
    node.topic === null ? 'extractor class: TopicNameExtractor' : `topic: ${node.topic}`
  return `Sink: ${node.name} (${target})${into}`
}

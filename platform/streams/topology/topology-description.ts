import { present } from '../../../src/base/assert.ts'
import { namesInHashOrder } from '../../../src/base/java-hash-map.ts'
import type { TopologyGraph, TopologyNode } from './topology-graph.ts'

const SHAPES = { node: ['(', ')'], topic: ['[[', ']]'], store: ['[(', ')]'] } as const

/** A node of a topology. `predecessors` and `successors` are node names. */
export type NodeDescription = {
  readonly name: string
  readonly predecessors: readonly string[]
  readonly successors: readonly string[]
} & (
  | { readonly kind: 'source'; readonly topics: readonly string[]; readonly pattern: string | null }
  | { readonly kind: 'processor'; readonly stores: readonly string[] }
  /** The topic is null if a `TopicNameExtractor` chooses it. */
  | { readonly kind: 'sink'; readonly topic: string | null }
)

export interface SubtopologyDescription {
  /** The first part of the IDs of its tasks. */
  readonly id: number
  /** A global store's sub-topology runs on every instance and has no tasks. */
  readonly isGlobal: boolean
  readonly nodes: readonly NodeDescription[]
}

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

/** Draws each sub-topology as a subgraph with its stores, and the topics between them. */
function toMermaid(subtopologies: readonly SubtopologyDescription[]): string {
  const ids = new Map<string, string>()
  const topics: string[] = []
  const subgraphs: string[] = []
  const edges: string[] = []
  // IDs are generated, so that user text appears only in quoted labels.
  const declare = (kind: keyof typeof SHAPES, name: string): string => {
    const known = ids.get(`${kind} ${name}`)
    if (known !== undefined) return known
    const id = `${kind}${ids.size}`
    ids.set(`${kind} ${name}`, id)
    const [open, close] = SHAPES[kind]
    const line = `${id}${open}"${escapeLabel(name)}"${close}`
    if (kind === 'topic') topics.push(`  ${line}`)
    else subgraphs.push(`    ${line}`)
    return id
  }
  for (const { id, isGlobal, nodes } of subtopologies) {
    subgraphs.push(
      `  subgraph subtopology${id}["Sub-topology ${id}${isGlobal ? ' (global)' : ''}"]`,
    )
    for (const node of nodes) {
      const self = declare('node', node.name)
      if (node.kind === 'source') {
        for (const topic of node.pattern === null ? node.topics : [`/${node.pattern}/`]) {
          edges.push(`  ${declare('topic', topic)} --> ${self}`)
        }
      } else if (node.kind === 'processor') {
        for (const store of node.stores) edges.push(`  ${self} -.- ${declare('store', store)}`)
      } else if (node.topic !== null) edges.push(`  ${self} --> ${declare('topic', node.topic)}`)
      for (const next of node.successors) edges.push(`  ${self} --> ${declare('node', next)}`)
    }
    subgraphs.push('  end')
  }
  return `${['flowchart TD', ...topics, ...subgraphs, ...edges].join('\n')}\n`
}

function escapeLabel(text: string): string {
  return text.replaceAll(/[^\p{L}\p{N} ./_-]/gu, (character) => `#${character.codePointAt(0)};`)
}

import { compareIds, type Edge, type Graph, type MapNode } from './graph.ts'
import { statusOf } from './labels.ts'
import { stackTopics } from './topic-stacks.ts'

/** The layout of more edges would block the page for seconds. */
const MAX_EDGES = 250

export interface MapFilter {
  /** Part of a name. */
  readonly text: string
  /** The ID of the node whose surroundings are shown. */
  readonly focus: string | null
  readonly showsInternal: boolean
  readonly showsIdle: boolean
  readonly showsOnlyProblems: boolean
}

export const NO_FILTER: MapFilter = {
  text: '',
  focus: null,
  showsInternal: false,
  showsIdle: true,
  showsOnlyProblems: false,
}

export interface VisibleGraph extends Graph {
  /** The nodes without an edge, which are listed beside the drawing. */
  readonly unconnected: readonly MapNode[]
  readonly omittedEdges: number
}

/** Keeps the nodes that match the filter, and their neighbours. */
export function visibleGraph(graph: Graph, filter: MapFilter): VisibleGraph {
  const text = filter.text.trim().toLowerCase()
  const centre = graph.nodes.find(({ id }) => id === filter.focus)
  const around = centre === undefined ? [] : [centre, ...nodesOf(centre.edges)]
  const candidates = filter.focus === null ? graph.nodes : around
  const allowed = new Set(candidates.filter((node) => isAllowed(node, filter)))
  const matches = new Set(
    [...allowed].filter(
      (node) =>
        (!filter.showsOnlyProblems || hasProblem(node)) &&
        namesOf(node).some((name) => name.toLowerCase().includes(text)),
    ),
  )

  const matching = graph.edges.filter(
    ({ service, topic }) =>
      allowed.has(service) && allowed.has(topic) && (matches.has(service) || matches.has(topic)),
  )
  const wanted = text === '' && filter.focus === null ? stackTopics(matching) : matching
  const kept = new Set(wanted.toSorted((a, b) => priorityOf(b) - priorityOf(a)).slice(0, MAX_EDGES))
  const edges = wanted.filter((edge) => kept.has(edge)).sort(compareIds)

  const connected = nodesOf(matching)
  return {
    nodes: [...nodesOf(edges)].sort(compareIds),
    edges,
    unconnected: [...matches].filter((node) => !connected.has(node)),
    omittedEdges: wanted.length - edges.length,
  }
}

export function hasProblem(node: MapNode): boolean {
  const hasDeadLetters =
    node.kind !== 'topic' && node.edges.some(({ kind }) => kind === 'dead-letter')
  return hasDeadLetters || ['bad', 'warn'].includes(statusOf(node).tone)
}

export function isAllowed(node: MapNode, { showsInternal, showsIdle }: MapFilter): boolean {
  if (node.kind === 'topic') return showsInternal || !node.isInternal

  // Internal nodes include the clients of Connect workers and schema registries.
  const isInternal =
    node.kind !== 'connector' &&
    node.edges.length > 0 &&
    node.edges.every(({ topic }) => topic.isInternal)
  return (showsInternal || !isInternal) && (showsIdle || statusOf(node).tone !== 'idle')
}

function namesOf(node: MapNode): readonly string[] {
  return node.kind === 'topic' ? [node.name] : [node.name, ...node.groups, ...node.clientIds]
}

function nodesOf(edges: readonly Edge[]): ReadonlySet<MapNode> {
  return new Set(edges.flatMap(({ service, topic }) => [service, topic]))
}

function priorityOf({ errors, isActive }: Edge): number {
  return errors.length > 0 ? 2 : Number(isActive)
}

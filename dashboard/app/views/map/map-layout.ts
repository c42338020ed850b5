// Lengths in this file are in rem.
import {
  Graph as DagreGraph,
  layout,
  type EdgeLabel,
  type GraphLabel,
  type NodeLabel,
} from '@dagrejs/dagre'
import { endsOf, type Edge, type Graph, type MapNode } from './graph.ts'
import { ownErrorOf } from './labels.ts'

/** `margin` is the space beside the name. */
const WIDE_NODE = { minWidth: 9, maxWidth: 16, margin: 2.8, height: 3.5 }
const NARROW_NODE = { minWidth: 6.8, maxWidth: 11, margin: 1, height: 5.6 }
/** Both fit a wide font. */
const CHARACTER_WIDTH = 0.64
const LINE_HEIGHT = 1.15
/** A graph with more nodes is drawn with smaller gaps. */
const MAX_ROOMY_NODES = 20
const LABEL_GAP = 0.4
const PART_GAP = 2

export interface MapPoint {
  readonly x: number
  readonly y: number
}

export interface Size {
  readonly width: number
  readonly height: number
}

/** `x` and `y` are its centre. */
export interface Box extends MapPoint, Size {}

/** Everything that the layout depends on. Rates and lag do not change it. */
export interface MapShape {
  readonly isVertical: boolean
  readonly nodes: readonly (Size & { readonly id: string })[]
  readonly edges: readonly (Size & {
    readonly id: string
    readonly from: string
    readonly to: string
  })[]
}

/** A connected part of the graph, in coordinates of its own. */
export interface GraphPart extends Size {
  /** In reading order. */
  readonly nodes: readonly (Box & { readonly id: string })[]
  readonly edges: readonly { readonly id: string; readonly path: string; readonly label: Box }[]
}

export interface Arrangement extends Size {
  /** `x` and `y` are a part's top left corner. */
  readonly parts: readonly (GraphPart & MapPoint)[]
}

export function shapeOf({ nodes, edges }: Graph, isVertical: boolean): MapShape {
  return {
    isVertical,
    nodes: nodes.map((node) => ({ id: node.id, ...nodeSize(node, isVertical) })),
    edges: edges.map((edge) => {
      const [from, to] = endsOf(edge)
      return { id: edge.id, from: from.id, to: to.id, ...labelSize(edge) }
    }),
  }
}

/** Lays out each connected part by itself, the largest first. */
export function layOutParts(shape: MapShape): readonly GraphPart[] {
  return splitShape(shape)
    .sort((a, b) => b.nodes.length - a.nodes.length)
    .map(layOutPart)
}

/** Puts the parts in rows that are as wide as `available`, or as the widest part. */
export function arrange(parts: readonly GraphPart[], available: number): Arrangement {
  const limit = Math.max(available, ...parts.map(({ width }) => width))
  const placed: (GraphPart & MapPoint)[] = []
  let corner: MapPoint = { x: 0, y: 0 }
  let width = 0
  let height = 0

  for (const part of parts) {
    if (corner.x + part.width > limit) corner = { x: 0, y: height + PART_GAP }
    placed.push({ ...part, ...corner })
    width = Math.max(width, corner.x + part.width)
    height = Math.max(height, corner.y + part.height)
    corner = { x: corner.x + part.width + PART_GAP, y: corner.y }
  }
  return { parts: placed, width, height }
}

function nodeSize(node: MapNode, isVertical: boolean): Size {
  const { minWidth, maxWidth, margin, height } = isVertical ? NARROW_NODE : WIDE_NODE
  const wanted = node.name.length * CHARACTER_WIDTH + margin
  const hasError = ownErrorOf(node) !== undefined
  const extraLines = Number(wanted > maxWidth) + 2 * Number(hasError)

  return {
    width: hasError ? maxWidth : Math.min(maxWidth, Math.max(minWidth, wanted)),
    height: height + extraLines * LINE_HEIGHT,
  }
}

function labelSize({ kind, errors, isRateShared, uncommitted }: Edge): Size {
  const lines = { lookup: 0, produce: 1, fetch: 2, 'dead-letter': 3 }[kind] + Number(isRateShared)
  const size = uncommitted === 0 ? { width: 3.6, height: lines } : { width: 6, height: lines + 2 }
  return errors.length > 0 ? { width: 8, height: size.height + 3 } : size
}

function splitShape(shape: MapShape): MapShape[] {
  const parts: MapShape[] = []
  const seen = new Set<string>()

  for (const { id: start } of shape.nodes) {
    if (seen.has(start)) continue

    // The loop also visits the IDs that it adds.
    const ids = new Set([start])
    for (const id of ids) {
      seen.add(id)
      for (const { from, to } of shape.edges) if (from === id || to === id) ids.add(from).add(to)
    }
    parts.push({
      ...shape,
      nodes: shape.nodes.filter(({ id }) => ids.has(id)),
      edges: shape.edges.filter(({ from }) => ids.has(from)),
    })
  }
  return parts
}

function layOutPart(shape: MapShape): GraphPart {
  const { nodes, edges, isVertical } = shape
  const graph = new DagreGraph<GraphLabel, NodeLabel, EdgeLabel>()
  const rowGap = nodes.length > MAX_ROOMY_NODES ? 0.8 : 3.2
  graph.setGraph(
    isVertical
      ? { nodesep: 0.7, edgesep: 0.8, ranksep: 3.6, rankdir: 'LR' }
      : { nodesep: rowGap, edgesep: rowGap / 2, ranksep: 3.2, rankdir: 'LR' },
  )

  // A vertical map is laid out from left to right too, with its axes swapped.
  const turn = (box: Box): Box =>
    isVertical ? { x: box.y, y: box.x, width: box.height, height: box.width } : box
  const format = ({ x, y }: MapPoint): string =>
    (isVertical ? [y, x] : [x, y]).map((value) => value.toFixed(2)).join(',')

  for (const node of nodes) graph.setNode(node.id, { ...turn(boxOf(node)) })

  // Opposite edges share one route, because dagre would put them far apart.
  const runsBack = findBackEdges(shape)
  for (const edge of edges) {
    const ends = runsBack(edge) ? { v: edge.to, w: edge.from } : { v: edge.from, w: edge.to }
    const own = turn(boxOf(edge))
    const other = boxOf(graph.hasEdge(ends) ? graph.edge(ends) : { height: -LABEL_GAP })
    const height = own.height + LABEL_GAP + other.height
    graph.setEdge(ends, { width: Math.max(own.width, other.width), height, labelpos: 'c' })
  }
  layout(graph)

  const routes = edges.map((edge) => {
    const { id, from, to } = edge
    const isBack = runsBack(edge)
    const route = isBack ? graph.edge(to, from) : graph.edge(from, to)
    const space = boxOf(route)
    const own = turn(boxOf(edge))
    const shift = ((isBack ? 1 : -1) * (space.height - own.height)) / 2

    const bends = (route.points ?? [])
      .slice(1, -1)
      .map(({ x, y }: MapPoint) => ({ x, y: y + shift }))
    if (isBack) bends.reverse()
    const start = portOf(boxOf(graph.node(from)), bends[0])
    const end = portOf(boxOf(graph.node(to)), bends.at(-1))

    const label = turn({ ...own, x: space.x, y: space.y + shift })
    return { id, label, path: curveThrough([start, ...bends, end], format) }
  })

  const boxes = nodes
    .map(({ id }) => ({ id, box: boxOf(graph.node(id)) }))
    .sort((a, b) => a.box.x - b.box.x || a.box.y - b.box.y)
  const { width, height } = turn(boxOf(graph.graph()))
  return { width, height, nodes: boxes.map(({ id, box }) => ({ id, ...turn(box) })), edges: routes }
}

/**
 * Within a cycle, an edge that leads towards the producers is a back edge. Dagre's own depth-first
 * search would unroll the cycles into one long chain.
 */
function findBackEdges({ nodes, edges }: MapShape): (edge: MapShape['edges'][number]) => boolean {
  const outgoing = Map.groupBy(edges, ({ from }) => from)
  const reach = (starts: readonly string[]): ReadonlySet<string> => {
    const found = new Set(starts)
    for (const id of found) for (const { to } of outgoing.get(id) ?? []) found.add(to)
    return found
  }

  const ids = nodes.map(({ id }) => id)
  const reachable = new Map(ids.map((id) => [id, reach([id])]))
  const sources = ids.filter((id) => !edges.some(({ to }) => to === id))
  const order = [...new Set([reach(sources), ...reachable.values()].flatMap((each) => [...each]))]

  return ({ from, to }) =>
    reachable.get(to)?.has(from) === true && order.indexOf(to) < order.indexOf(from)
}

function boxOf({ x = 0, y = 0, width = 0, height = 0 }: Partial<Box>): Box {
  return { x, y, width, height }
}

/** The point on the side that faces `next`. Edges to different rows get different points. */
function portOf(box: Box, next: MapPoint = box): MapPoint {
  const shift = Math.tanh((next.y - box.y) / (2 * box.height)) * box.height * 0.3
  return { x: box.x + (Math.sign(next.x - box.x) * box.width) / 2, y: box.y + shift }
}

/** The curve is level at each point, and straight under its arrowhead. */
function curveThrough(points: readonly MapPoint[], format: (point: MapPoint) => string): string {
  const steps = points.map((point, index) => {
    const previous = points[index - 1]
    if (previous === undefined) return `M${format(point)}`

    const straight = index === points.length - 1 ? Math.sign(point.x - previous.x) * 0.5 : 0
    const end = { x: point.x - straight, y: point.y }
    const x = (previous.x + end.x) / 2
    return `C${format({ x, y: previous.y })} ${format({ x, y: end.y })} ${format(end)}L${format(point)}`
  })
  return steps.join('')
}

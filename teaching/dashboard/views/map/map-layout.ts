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

const NODE = { minWidth: 9, maxWidth: 14, height: 3.3, lineHeight: 1.1 }
/** The width of a name's character in a wide font, and of the icon and padding beside the name. */
const NAME = { character: 0.62, margin: 3 }
const PART_GAP = 2

export interface Point {
  readonly x: number
  readonly y: number
}

export interface Size {
  readonly width: number
  readonly height: number
}

/** `x` and `y` are its centre. */
export interface Box extends Point, Size {}

/** Everything that the layout depends on. Rates and lag do not change it. */
export interface Shape {
  readonly isVertical: boolean
  readonly nodes: readonly (Size & { readonly id: string })[]
  readonly edges: readonly (Size & {
    readonly id: string
    readonly from: string
    readonly to: string
  })[]
}

/** A connected part of the graph, in coordinates of its own. */
export interface Part extends Size {
  /** In reading order. */
  readonly nodes: readonly (Box & { readonly id: string })[]
  readonly edges: readonly { readonly id: string; readonly path: string; readonly label: Box }[]
}

export interface Arrangement extends Size {
  /** `x` and `y` are a part's top left corner. */
  readonly parts: readonly (Part & Point)[]
}

export function shapeOf({ nodes, edges }: Graph, isVertical: boolean): Shape {
  return {
    isVertical,
    nodes: nodes.map((node) => ({ id: node.id, ...nodeSize(node) })),
    edges: edges.map((edge) => {
      const [from, to] = endsOf(edge)
      return { id: edge.id, from: from.id, to: to.id, ...labelSize(edge) }
    }),
  }
}

/** Lays out each connected part by itself, the largest first. */
export function layOutParts(shape: Shape): readonly Part[] {
  return splitShape(shape)
    .sort((a, b) => b.nodes.length - a.nodes.length)
    .map(layOutPart)
}

/** Puts the parts in rows that are as wide as `available`, or as the widest part. */
export function arrange(parts: readonly Part[], available: number): Arrangement {
  const limit = Math.max(available, ...parts.map(({ width }) => width))
  const placed: (Part & Point)[] = []
  let corner: Point = { x: 0, y: 0 }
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

function nodeSize(node: MapNode): Size {
  const wanted = node.name.length * NAME.character + NAME.margin
  const hasError = ownErrorOf(node) !== undefined
  const extraLines = Number(wanted > NODE.maxWidth) + 2 * Number(hasError)

  return {
    width: hasError ? NODE.maxWidth : Math.min(NODE.maxWidth, Math.max(NODE.minWidth, wanted)),
    height: NODE.height + extraLines * NODE.lineHeight,
  }
}

function labelSize({ kind, errors, isRateShared }: Edge): Size {
  const lines = { lookup: 0, produce: 1, fetch: 2, 'dead-letter': 3 }[kind] + Number(isRateShared)
  return errors.length > 0 ? { width: 8, height: lines + 3 } : { width: 3.6, height: lines }
}

function splitShape(shape: Shape): Shape[] {
  const parts: Shape[] = []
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

function layOutPart({ nodes, edges, isVertical }: Shape): Part {
  const graph = new DagreGraph<GraphLabel, NodeLabel, EdgeLabel>()
  graph.setGraph({ rankdir: isVertical ? 'TB' : 'LR', nodesep: 1.4, edgesep: 1, ranksep: 2.4 })

  // Dagre breaks cycles in the order of the nodes, so the sources of the records come first.
  const targets = new Set(edges.map(({ to }) => to))
  const ordered = nodes.toSorted((a, b) => Number(targets.has(a.id)) - Number(targets.has(b.id)))
  for (const { id, width, height } of ordered) graph.setNode(id, { width, height })
  for (const { from, to, width, height } of edges) {
    graph.setEdge(from, to, { width, height, labelpos: 'c' })
  }
  layout(graph)

  // Paths and the reading order are computed as if the map ran from left to right.
  const turn = (box: Box): Box =>
    isVertical ? { x: box.y, y: box.x, width: box.height, height: box.width } : box
  const format = ({ x, y }: Point): string =>
    (isVertical ? [y, x] : [x, y]).map((value) => value.toFixed(2)).join(',')

  const { width = 0, height = 0 } = graph.graph()
  return {
    width,
    height,
    nodes: nodes
      .map(({ id }) => ({ id, ...boxOf(graph.node(id)) }))
      .sort((a, b) => turn(a).x - turn(b).x || turn(a).y - turn(b).y),
    edges: edges.map(({ id, from, to }) => {
      const edge = graph.edge(from, to)
      const bends = (edge.points ?? []).slice(1, -1).map((point) => turn(boxOf(point)))
      const start = portOf(turn(boxOf(graph.node(from))), bends[0])
      const end = portOf(turn(boxOf(graph.node(to))), bends.at(-1))
      return { id, label: boxOf(edge), path: curveThrough([start, ...bends, end], format) }
    }),
  }
}

function boxOf({ x = 0, y = 0, width = 0, height = 0 }: Partial<Box>): Box {
  return { x, y, width, height }
}

/** The point on the side that faces `next`. Edges to different rows get different points. */
function portOf(box: Box, next: Point = box): Point {
  const shift = Math.tanh((next.y - box.y) / (2 * box.height)) * box.height * 0.38
  return { x: box.x + (Math.sign(next.x - box.x) * box.width) / 2, y: box.y + shift }
}

/** The curve is level at each point, and straight under its arrowhead. */
function curveThrough(points: readonly Point[], format: (point: Point) => string): string {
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

import type { ComponentChildren, JSX } from 'preact'
import { useMemo, useRef } from 'preact/hooks'
import { Icon } from '../../components/icon.tsx'
import { formatList } from '../../format.ts'
import { useSize } from '../flow/hooks.ts'
import type { Edge, Graph, MapNode } from './graph.ts'
import { describeEdge, edgeLabel, edgeTone, kindNameOf, ownErrorOf, statusOf } from './labels.ts'
import {
  arrange,
  layOutParts,
  shapeOf,
  type Box,
  type GraphPart,
  type MapPoint,
  type Size,
} from './map-layout.ts'
import { Viewport } from './viewport.tsx'

const TONES = ['normal', 'idle', 'warn', 'bad']
/** In rem. A narrower map runs from top to bottom. */
const MIN_HORIZONTAL_WIDTH = 36
const DESCRIBED_EDGES = 10

export interface Selection {
  readonly id: string | null
  /** The link that opens a node, or with null closes the details. */
  readonly linkTo: (id: string | null) => string
}

interface DrawingProps {
  readonly graph: Graph
  readonly selection: Selection
}

export function MapDrawing(props: DrawingProps): JSX.Element {
  const area = useRef<HTMLDivElement>(null)
  const size = useSize(area)

  return (
    <div ref={area} class="map-drawing">
      <svg class="map-arrows" aria-hidden="true">
        {TONES.map((tone) => (
          <marker
            key={tone}
            id={`map-arrow-${tone}`}
            data-tone={tone}
            viewBox="0 0 10 10"
            refX="9"
            refY="5"
            markerUnits="userSpaceOnUse"
            markerWidth="0.6"
            markerHeight="0.6"
            orient="auto"
          >
            <path d="M0 0 10 5 0 10z" />
          </marker>
        ))}
      </svg>
      {size !== null && <SizedDrawing {...props} size={size} />}
    </div>
  )
}

function SizedDrawing({
  graph,
  selection,
  size,
}: DrawingProps & { readonly size: Size }): JSX.Element {
  const isVertical = size.width < MIN_HORIZONTAL_WIDTH
  const shape = shapeOf(graph, isVertical)
  const parts = useMemo(() => layOutParts(shape), [JSON.stringify(shape)])
  const content = arrange(parts, size.width)

  const nodes = new Map(graph.nodes.map((node) => [node.id, node]))
  const edges = new Map(graph.edges.map((edge) => [edge.id, edge]))

  // The nodes of all parts are siblings, so that a node keeps the focus when parts merge.
  return (
    <Viewport available={size} content={content} isVertical={isVertical} selected={selection.id}>
      {content.parts.map((part, index) => (
        <PartEdges
          key={index}
          part={part}
          edges={edges}
          selected={nodes.has(selection.id ?? '') ? selection.id : null}
        />
      ))}
      {content.parts.flatMap((part) =>
        part.nodes.map(({ id, ...box }) => {
          const node = nodes.get(id)
          const placed = { ...box, x: part.x + box.x, y: part.y + box.y }
          return node && <NodeLink key={id} node={node} selection={selection} box={placed} />
        }),
      )}
    </Viewport>
  )
}

interface PartEdgesProps {
  readonly part: GraphPart & MapPoint
  readonly edges: ReadonlyMap<string, Edge>
  readonly selected: string | null
}

/** A screen reader gets the edges from the descriptions of the nodes. */
function PartEdges({ part, edges, selected }: PartEdgesProps): JSX.Element {
  const { x, y, width, height } = part
  const routes = part.edges.flatMap((route) => {
    const edge = edges.get(route.id)
    return edge === undefined ? [] : { ...route, edge }
  })

  return (
    <div
      class="map-part"
      aria-hidden="true"
      style={styleOf({ x: x + width / 2, y: y + height / 2, width, height })}
    >
      <svg viewBox={`0 0 ${width} ${height}`}>
        {routes.map(({ id, path, edge }) => (
          <path
            key={id}
            d={path}
            data-tone={edgeTone(edge)}
            data-faded={![null, edge.service.id, edge.topic.id].includes(selected)}
            marker-end={edge.kind === 'lookup' ? undefined : `url(#map-arrow-${edgeTone(edge)})`}
          />
        ))}
      </svg>
      {routes.map(({ id, label, edge }) => (
        <div key={id} class="map-label" style={styleOf(label)}>
          <p>
            {edgeLabel(edge).map(({ text, tone }, line) => (
              <span key={line} data-tone={tone}>
                {breakable(text)}
              </span>
            ))}
          </p>
        </div>
      ))}
    </div>
  )
}

interface NodeLinkProps {
  readonly node: MapNode
  readonly selection: Selection
  /** Absent in the list of unconnected nodes. */
  readonly box?: Box
}

export function NodeLink({ node, selection, box }: NodeLinkProps): JSX.Element {
  const { id, kind, name } = node
  const { text, tone } = statusOf(node)
  const error = ownErrorOf(node)
  const icon = kind === 'topic' || kind === 'connector' ? kind : 'service'

  return (
    <a
      class="map-node"
      href={selection.linkTo(id)}
      style={box && styleOf(box)}
      title={name}
      draggable={false}
      data-id={id}
      data-kind={icon}
      data-stack={'stackedEdges' in node}
      data-tone={tone}
      aria-current={id === selection.id}
      aria-label={[`${kindNameOf(node)} ${name}`, text].concat(error ?? []).join(', ')}
      aria-description={formatList(node.edges.map(describeEdge), DESCRIBED_EDGES)}
    >
      <strong>
        <Icon name={icon} />
        {name}
      </strong>{' '}
      <small>{text}</small> {error !== undefined && <small>{breakable(error)}</small>}
    </a>
  )
}

/** Lets the name of an error wrap after its underscores. */
function breakable(text: string): ComponentChildren {
  return text
    .split(/(?<=_)/)
    .flatMap((word, index) => (index === 0 ? [word] : [<wbr key={index} />, word]))
}

function styleOf({ x, y, width, height }: Box): Readonly<Record<string, string>> {
  return {
    left: `${x - width / 2}rem`,
    top: `${y - height / 2}rem`,
    width: `${width}rem`,
    height: `${height}rem`,
  }
}

import type { CutState, MessageEndpoint } from '../../../../failures/history/traffic.ts'
import { isVoter } from './arrangements.ts'
import type { NodeBox } from './broker-layout.ts'
import { distance, nearestIn, pointAt, type Path, type Point } from './geometry.ts'
import type { Layout } from './layout.ts'
import { pathBetween, pathFromApplication, pathFromClient, type Port } from './paths.ts'
import { clientsOf } from './routes.ts'

/** The diameter of a link's button. */
const HANDLE = 1.86
const MAX_LINKS_WITH_HANDLES = 6
const HANDLE_SHARES = [0.5, 0.6, 0.4, 0.7, 0.3, 0.8, 0.2, 0.9, 0.1]
/** Candidate button positions near the far end, which distinguishes lines with a common start. */
const FAR_SHARES = [0.93, 0.88, 0.8, 0.7, 0.6, 0.5]

export interface PictureLink {
  readonly key: string
  readonly kind: 'produce' | 'consume' | 'peer' | 'control'
  /** Null for a worker whose traffic has no single client. */
  readonly from: MessageEndpoint | null
  /** -1 for a source or sink outside the cluster. */
  readonly to: number
  readonly path: Path
  readonly isCut: boolean
}

/** The place of the button that cuts or heals a link, or of the mark on a cut link. */
export interface Handle extends Point, Pick<PictureLink, 'to' | 'path' | 'isCut'> {
  readonly from: MessageEndpoint
}

export function isCut(
  cuts: readonly CutState[],
  a: MessageEndpoint | null,
  b: MessageEndpoint,
): boolean {
  return cuts.some(({ from, to }) => (from === a && to === b) || (from === b && to === a))
}

/** The links that are in use or cut. The cut ones come last, so that they are drawn on top. */
export function linksOf(layout: Layout, cuts: readonly CutState[]): readonly PictureLink[] {
  if (layout.kind === 'path') return pathLinks(layout, cuts)

  return [...clientLinks(layout, cuts), ...nodeLinks(layout, cuts)].sort(
    (a, b) => Number(a.isCut) - Number(b.isCut),
  )
}

/** Both links of a record's path are drawn even while the application is down. */
function pathLinks(layout: Layout, cuts: readonly CutState[]): readonly PictureLink[] {
  const from = clientsOf(layout)[0]?.participant.client ?? null

  return [...layout.nodes, ...(layout.places ?? [])].map((box) => {
    const kind = box.rect.y < layout.gutters.top.y ? 'consume' : 'produce'
    const to = 'node' in box ? box.node.id : -1
    const path = pathFromApplication(box.rect, layout)
    return { key: kind, kind, from, to, path, isCut: isCut(cuts, from, to) }
  })
}

function clientLinks(layout: Layout, cuts: readonly CutState[]): readonly PictureLink[] {
  return clientsOf(layout).flatMap((client) => {
    const { key, client: from, process, topics, partitions, outputs = [] } = client.participant
    const kind = layout.producers.includes(client) ? 'produce' : 'consume'

    return layout.nodes.flatMap((box) => {
      const to = box.node.id
      const link = { kind, from, to, isCut: isCut(cuts, from, to) } as const
      const ports: Port[] = box.rows
        .filter(
          ({ partition: { id, topic, leader } }) =>
            leader === to &&
            (partitions.includes(id) ||
              (process === 'running' && [...topics, ...outputs].includes(topic))),
        )
        .map((row) => ({ box, row }))
      if (ports.length === 0 && link.isCut && box.node.isBroker) ports.push({ box })

      return ports.map((port) => ({
        ...link,
        kind: outputs.includes(port.row?.partition.topic ?? '') ? 'produce' : kind,
        key: `${key} ${port.row?.partition.id ?? to}`,
        path: pathFromClient(client, port, layout),
      }))
    })
  })
}

function nodeLinks(layout: Layout, cuts: readonly CutState[]): readonly PictureLink[] {
  return layout.nodes.flatMap((a, index) =>
    layout.nodes.slice(index + 1).flatMap((b) => {
      const from = a.node.id
      const to = b.node.id
      const link = { key: `${from} ${to}`, from, to, isCut: isCut(cuts, from, to) }
      if (!link.isCut && !areLinked(a, b, layout)) return []

      // With one replica on each broker, the line is the path that its records take.
      const kind = a.node.isBroker === b.node.isBroker ? 'peer' : 'control'
      const portOf = (box: NodeBox): Port => ({
        box,
        row: kind === 'peer' && box.rows.length === 1 ? box.rows[0] : undefined,
      })
      return { ...link, kind, path: pathBetween(portOf(a), portOf(b), layout) } as const
    }),
  )
}

function areLinked(a: NodeBox, b: NodeBox, { kind, nodes }: Layout): boolean {
  if (kind === 'quorum') return isVoter(a.node) && isVoter(b.node)

  if (!a.node.isBroker) {
    const isOnlyController = nodes.every((box) => box === a || box.node.isBroker)
    return b.rows.length > 0 && (a.node.isActiveController || isOnlyController)
  }

  return a.rows.some(
    ({ partition }) =>
      [a.node.id, b.node.id].includes(partition.leader) &&
      b.rows.some((row) => row.partition === partition),
  )
}

/** At most one for each pair of machines. A machine's menu also has the links that get none. */
export function handlesOf(links: readonly PictureLink[], layout: Layout): readonly Handle[] {
  const cells = layout.nodes.flatMap(({ rows }) => rows.map(({ rect }) => rect))
  const boxes = [...clientsOf(layout), ...layout.nodes.filter(({ rows }) => rows.length === 0)]
  const occupied = [...cells, ...boxes.map(({ rect }) => rect)]
  const handles: Handle[] = []
  const isFree = (point: Point): boolean =>
    handles.every((other) => distance(point, other) >= HANDLE * 1.1) &&
    occupied.every((rect) => distance(point, nearestIn(rect, point)) >= HANDLE / 2)

  for (const link of links.toReversed()) {
    const { kind, from, to, path } = link
    const isOnRail = layout.kind === 'down' && path.length > 2
    // Where several senders' lines overlap in a gutter, a button would not show which link it cuts.
    const isShared = isOnRail && (kind !== 'produce' || layout.producers.length > 1)
    const isTangled = links.filter((each) => each.kind === kind).length > MAX_LINKS_WITH_HANDLES
    // A button among the producers' lines would seem to belong to one of them.
    const crossesProducers = kind === 'control' && layout.kind === 'across'
    if (from === null || ((isShared || isTangled || crossesProducers) && !link.isCut)) continue
    if (handles.some((each) => each.from === from && each.to === to)) continue

    const shares = isOnRail || (kind === 'control' && path.length > 2) ? FAR_SHARES : HANDLE_SHARES
    const point = shares.map((share) => pointAt(path, share)).find(isFree)
    if (point !== undefined) handles.push({ ...point, from, to, path, isCut: link.isCut })
  }
  return handles
}

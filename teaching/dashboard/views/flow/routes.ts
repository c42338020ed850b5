import type {
  CutState,
  Endpoint,
  MessagePartition,
  MessageState,
} from '../../../../fixture/observer/model/traffic.ts'
import type { ClientBox } from './client-layout.ts'
import { centreOf, clamp, curve, edgeOf, lengthOf, type Path, type Point } from './geometry.ts'
import { isVoter, type Layout, type NodeBox } from './layout.ts'
import { positionOf } from './log-columns.ts'
import type { PartitionBox, ReplicaRow } from './partition-layout.ts'

/** The APIs whose requests go to a replica. The others go to a broker, or to a controller. */
const REPLICA_APIS = new Set([
  'Produce',
  'Fetch',
  'ShareFetch',
  'ShareAcknowledge',
  'ListOffsets',
  'DeleteRecords',
  'OffsetForLeaderEpoch',
  'WriteTxnMarkers',
])

/** The way of a message, or of the part of it that concerns one partition. */
export interface Route {
  readonly path: Path
  /** The part of the path that is drawn. A line through cells would seem to strike them out. */
  readonly trail?: Path
  /** The share of the path after which a blocked or lost message stops. */
  readonly barrier: number
  readonly partition: MessagePartition | null
}

/** A line between a client and a partition's leader, or between two voters. */
export interface Link {
  readonly key: string
  readonly path: Path
  readonly isCut: boolean
}

export function isCut(cuts: readonly CutState[], a: Endpoint | null, b: Endpoint): boolean {
  return cuts.some(({ from, to }) => (from === a && to === b) || (from === b && to === a))
}

export function linksOf(layout: Layout, cuts: readonly CutState[]): readonly Link[] {
  if (layout.isQuorum) {
    const voters = layout.nodes.filter(({ node }) => isVoter(node))
    return voters.flatMap((a, index) =>
      voters.slice(index + 1).map((b) => ({
        key: `${a.node.id} ${b.node.id}`,
        path: [edgeOf(a.rect, centreOf(b.rect)), edgeOf(b.rect, centreOf(a.rect))],
        isCut: isCut(cuts, a.node.id, b.node.id),
      })),
    )
  }
  return layout.partitions.flatMap((box) => {
    const { id, topic, leader } = box.partition
    const row = box.rows.find(({ replica }) => replica.broker === leader)
    if (row === undefined) return []
    return clientsOf(layout)
      .filter(
        ({ participant: p }) =>
          p.partitions.includes(id) || (p.process === 'running' && p.topics.includes(topic)),
      )
      .map((client) => {
        const path = pathToRow(client, box, row)
        return {
          key: `${client.participant.key} ${id}`,
          path: client.rect.x < box.rect.x ? path : path.toReversed(),
          isCut: isCut(cuts, client.participant.client, leader),
        }
      })
  })
}

/** Empty if an end of the message, or every partition that it concerns, is not in the picture. */
export function routesOf(message: MessageState, layout: Layout): readonly Route[] {
  const { api, from, to, partitions, isQuorum = false } = message
  const isForReplicas = REPLICA_APIS.has(api) && !isQuorum
  if (from === to || (layout.isQuorum ? isForReplicas : isQuorum)) return []
  if (!isForReplicas || partitions.length === 0) return routeToNode(message, null, layout)
  return partitions.flatMap((partition) => {
    const box = layout.partitions.find((each) => each.partition.id === partition.id)
    return box === undefined ? [] : routeToReplica(message, partition, box, layout)
  })
}

function routeToReplica(
  message: MessageState,
  partition: MessagePartition,
  box: PartitionBox,
  layout: Layout,
): readonly Route[] {
  const { from, to } = message
  const rowOf = (end: Endpoint): ReplicaRow | undefined =>
    box.rows.find(({ replica }) => replica.broker === end)
  if (typeof from === 'number' && typeof to === 'number') {
    const [source, target] = [rowOf(from), rowOf(to)]
    if (target === undefined || (source === undefined && !layout.showsFollowers)) return []
    if (source === undefined) return routeToNode(message, partition, layout)
    // Records go from cell to cell, and everything else from label to label.
    const hasRecords = partition.records.length > 0
    const x = hasRecords ? cellX(box, source, partition) : box.rect.x - 1
    const bend = x + (hasRecords ? 1 : -0.5) * (1.5 + Math.abs(target.y - source.y) / 2)
    const [start, end] = [
      { x, y: source.y },
      { x, y: target.y },
    ]
    const path = curve(start, end, { ...start, x: bend }, { ...end, x: bend })
    return [{ path, barrier: 0.5, partition }]
  }
  const [client, row] = [clientOf(message, partition.id, layout), rowOf(from) ?? rowOf(to)]
  if (row === undefined) return routeToNode(message, partition, layout)
  if (client === undefined) return []
  const outside = pathToRow(client, box, row)
  const inside = partition.records.length > 0 ? [{ x: cellX(box, row, partition), y: row.y }] : []
  const path = [...outside, ...inside]
  const barrier = lengthOf(outside) / 2 / lengthOf(path)
  return typeof from === 'string'
    ? [{ path, trail: outside, barrier, partition }]
    : [{ path: path.toReversed(), trail: outside.toReversed(), barrier: 1 - barrier, partition }]
}

function routeToNode(
  message: MessageState,
  partition: MessagePartition | null,
  layout: Layout,
): readonly Route[] {
  const { from, to } = message
  const nodeOf = (end: Endpoint): NodeBox | undefined =>
    layout.nodes.find(({ node }) => node.id === end)
  const [source, target] = [nodeOf(from), nodeOf(to)]
  if (source !== undefined && target !== undefined) {
    return [{ path: pathBetween(source, target), barrier: 0.5, partition }]
  }
  const [node, client] = [source ?? target, clientOf(message, partition?.id, layout)]
  if (node === undefined || client === undefined) return []
  const end = footOf(node)
  const start = portOf(client, end)
  // It goes around the partitions, which it does not concern.
  const side = Math.sign(end.x - start.x)
  const corner = { x: start.x + side * Math.min(3, Math.abs(end.x - start.x) / 2), y: end.y + 0.2 }
  const path = [...curve(start, corner), { ...corner, x: end.x - side * 0.3 }, end]
  return [{ path: node === target ? path : path.toReversed(), barrier: 0.5, partition }]
}

function pathBetween(source: NodeBox, target: NodeBox): Path {
  const [a, b] = [centreOf(source.rect), centreOf(target.rect)]
  if (source.rect.y === 0 && target.rect.y === 0) {
    const [start, end] = [footOf(source), footOf(target)]
    return curve(start, end, { ...start, y: start.y + 1.5 }, { ...end, y: end.y + 1.5 })
  }
  // The two directions bend to opposite sides.
  const [start, end] = [edgeOf(source.rect, b), edgeOf(target.rect, a)]
  const bend = { x: (a.x + b.x) / 2 + (b.y - a.y) / 14, y: (a.y + b.y) / 2 - (b.x - a.x) / 14 }
  return curve(start, end, bend, bend)
}

function clientsOf({ producers, teams }: Layout): readonly ClientBox[] {
  return [...producers, ...teams.flatMap(({ members }) => members)]
}

/** A client may have a box for each role, and outside the simulator, members share client IDs. */
function clientOf(
  { api, from, to }: MessageState,
  partition: string | undefined,
  layout: Layout,
): ClientBox | undefined {
  const id = typeof from === 'string' ? from : to
  const boxes = clientsOf(layout).filter(({ participant }) => participant.client === id)
  if (/Produce|Txn/.test(api)) return boxes[0]
  const isAssigned = ({ participant }: ClientBox): boolean =>
    partition !== undefined && participant.partitions.includes(partition)
  return boxes.find(isAssigned) ?? boxes.at(-1)
}

function pathToRow(client: ClientBox, { rect }: PartitionBox, { y }: ReplicaRow): Path {
  const end = { x: client.rect.x < rect.x ? rect.x : rect.x + rect.width, y }
  return curve(portOf(client, rect), end)
}

function portOf({ rect }: ClientBox, target: Point): Point {
  return { x: rect.x < target.x ? rect.x + rect.width : rect.x, y: rect.y + rect.height / 2 }
}

function footOf({ rect }: NodeBox): Point {
  return { x: rect.x + rect.width / 2, y: rect.y + rect.height }
}

/** The middle of the first record's cell. A record without an offset heads for the log's end. */
function cellX(
  { rect, columns, labelWidth, cellWidth }: PartitionBox,
  { replica: { log } }: ReplicaRow,
  { records: [record], count }: MessagePartition,
): number {
  const appended = (): number | undefined =>
    log?.tail?.cells
      .slice(-count)
      .find(({ key, value }) => key === record?.key && value === record.value)?.offset
  const offset =
    record !== undefined && record.offset >= 0 ? record.offset : (appended() ?? log?.end)
  const position = clamp(positionOf(columns, offset ?? 0), 0, columns.length - 1)
  return rect.x + labelWidth + (Math.floor(position) + 0.5) * cellWidth
}

import type { GroupStatus, SharePartitionView } from '../../broker/index.ts'
import type { EventMarks } from './event-marks.ts'
import type { GroupState, FramePartition, FrameTransaction } from '../model/frame.ts'
import type { FrameStyle, NodeSample } from './node-sample.ts'

/** The limit for a group's offsets, and for one member's assignment. */
const LISTED_PARTITIONS = 500

type Position = Pick<SharePartitionView, 'key' | 'startOffset' | 'completeCount'>

export function groupsOf(
  nodes: readonly NodeSample[],
  partitions: readonly FramePartition[],
  marks: EventMarks,
  style: FrameStyle,
): readonly GroupState[] {
  const byId = new Map(partitions.map((partition) => [partition.id, partition]))
  const all = nodes.flatMap(({ id: coordinator, status }) =>
    (status?.groups ?? []).map((group) => ({ id: group.groupId, coordinator, group })),
  )
  const current = pickCurrent(all, nodes, ({ group }) => group.generation)
  return current.map(({ id, coordinator, group }) => {
    const positions = group.type === 'share' ? sharePositions(id, nodes, byId) : committed(group)
    const ordered = positions.sort((a, b) => comparePartitions(a.key, b.key))
    const lags = ordered.map(({ key, startOffset, completeCount }) =>
      Math.max(0, highWatermarkOf(byId.get(key)) - startOffset - completeCount),
    )
    const listed = ordered.slice(0, LISTED_PARTITIONS)
    return {
      id,
      type: group.type,
      isConnect: group.isConnect,
      state: group.state,
      coordinator,
      generation: group.generation,
      members: group.members,
      lag: lags.length === 0 ? null : lags.reduce((sum, lag) => sum + lag, 0),
      rebalances: marks.rebalances(id),
      assignments: group.assignments?.map((member) => ({
        memberId: member.memberId,
        client: style.client(member),
        partitions: member.partitions.slice(0, LISTED_PARTITIONS),
      })),
      offsets: listed.map(({ key, startOffset }) => [key, startOffset] as const),
      lags: lags.slice(0, LISTED_PARTITIONS),
      omittedOffsets: ordered.length - listed.length || undefined,
    }
  })
}

function committed({ offsets }: GroupStatus): Position[] {
  return offsets.map(([key, startOffset]) => ({ key, startOffset, completeCount: 0 }))
}

/** Prefers the partition's current leader, and otherwise a running share coordinator. */
function sharePositions(
  group: string,
  nodes: readonly NodeSample[],
  partitions: ReadonlyMap<string, FramePartition>,
): Position[] {
  const all = nodes.flatMap(({ id: coordinator, status }) =>
    (status?.sharePartitions ?? [])
      .filter(({ groupId }) => groupId === group)
      .filter(
        ({ key, isFromLeader }) => !isFromLeader || partitions.get(key)?.leader === coordinator,
      )
      .map((share) => ({ ...share, id: share.key, coordinator })),
  )
  return [...pickCurrent(all, nodes, ({ isFromLeader }) => Number(isFromLeader))]
}

function highWatermarkOf(partition: FramePartition | undefined): number {
  const replicas = partition?.replicas ?? []
  const leader = replicas.find(({ broker }) => broker === partition?.leader)?.log
  return leader?.highWatermark ?? Math.max(0, ...replicas.map(({ log }) => log?.highWatermark ?? 0))
}

export function transactionsOf(nodes: readonly NodeSample[]): readonly FrameTransaction[] {
  const transactions = nodes.flatMap(({ id: coordinator, status }) =>
    (status?.transactions ?? []).map(({ transactionalId: id, ...transaction }) => ({
      id,
      ...transaction,
      coordinator,
    })),
  )
  return pickCurrent(transactions, nodes, ({ producerEpoch }) => producerEpoch)
}

/**
 * A failed coordinator still lists the groups and transactions that its successor has loaded. For
 * each ID, this prefers the item of a running node, and then the one with the highest epoch.
 */
function pickCurrent<Item extends { readonly id: string; readonly coordinator: number }>(
  items: readonly Item[],
  nodes: readonly NodeSample[],
  epochOf: (item: Item) => number,
): readonly Item[] {
  const running = new Set(nodes.flatMap(({ id, process }) => (process === 'running' ? [id] : [])))
  const rank = (item: Item): number => Number(running.has(item.coordinator))
  const ordered = items.toSorted(
    (a, b) => compareText(a.id, b.id) || rank(a) - rank(b) || epochOf(a) - epochOf(b),
  )
  return [...new Map(ordered.map((item) => [item.id, item])).values()]
}

function comparePartitions(a: string, b: string): number {
  const [i, j] = [a.lastIndexOf('-'), b.lastIndexOf('-')]
  return (
    compareText(a.slice(0, i), b.slice(0, j)) || Number(a.slice(i + 1)) - Number(b.slice(j + 1))
  )
}

export function compareText(a: string, b: string): number {
  return Number(a > b) - Number(a < b)
}

// Builders for the frames that the flow view's tests draw.
import { EMPTY_FRAME } from '../../../../../dashboard/model/frame-patch.ts'
import type {
  Frame,
  GroupState,
  LogCell,
  LogState,
  NodeState,
  FramePartition,
} from '../../../../../dashboard/model/frame.ts'
import type {
  ClientState,
  MessageEndpoint,
  MessageState,
} from '../../../../../failures/history/traffic.ts'

const KEYS = ['alice', 'bob', 'carol']

export const range = (from: number, to: number) =>
  Array.from({ length: to - from }, (_, index) => from + index)

export function cell(offset: number, more: Partial<LogCell> = {}): LogCell {
  return { offset, key: KEYS[offset % 3]!, value: `v-${offset}`, ...more }
}

export function log(end: number, more: Partial<LogState> = {}): LogState {
  const from = Math.max(more.start ?? 0, end - 24)
  const tail = { from, cells: range(from, end).map((offset) => cell(offset)) }
  const offsets = { start: 0, end, highWatermark: end, lastStable: more.highWatermark ?? end }
  return { isLeader: false, sizeBytes: 0, epochs: [[0, 0]], tail, ...offsets, ...more }
}

/** Its replicas are on brokers 1, 2 and so on, and broker 1 leads it. */
export function partition(id: string, logs: LogState[], more: Partial<FramePartition> = {}) {
  const replicas = logs.map((each, index) => ({ broker: index + 1, log: each }))
  const [, topic = '', number = ''] = /^(.*)-(\d+)$/s.exec(id) ?? []
  const isr = replicas.map(({ broker }) => broker)
  const roles = { leader: 1, leaderEpoch: 0, isr, minInsyncReplicas: 1 }
  return { id, topic, partition: Number(number), ...roles, replicas, ...more } as FramePartition
}

export function node(id: number, more: Partial<NodeState> = {}): NodeState {
  const quorum = { isVoter: id <= 3, role: id === 1 ? 'leader' : 'follower', epoch: 1 }
  const roles = { isBroker: true, isFenced: false, isActiveController: id === 1 }
  const base = { id, process: 'running', address: null } as const
  return { ...base, ...roles, quorum: { ...quorum, logEndOffset: 40 }, ...more }
}

export function client(id: string, more: Partial<ClientState> = {}): ClientState {
  return { id, process: 'running', produces: [], consumes: [], ...more }
}

/** `members` maps each member's client to its partitions. */
export function group(id: string, members: [string, string[]][], more: Partial<GroupState> = {}) {
  const assignments = members.map(([client, partitions], index) => ({
    memberId: `member-${index}`,
    client,
    partitions,
  }))
  const base = { id, type: 'classic', state: 'Stable', coordinator: 1, generation: 1, lag: null }
  return { ...base, members: members.length, rebalances: [], assignments, ...more } as GroupState
}

export function message(
  id: number,
  from: MessageEndpoint,
  to: MessageEndpoint,
  more: Partial<MessageState> = {},
) {
  const partitions = [{ id: 'orders-0', records: [cell(2)], count: 1 }]
  const base = { id, api: 'Produce', kind: 'produce', isResponse: false, status: 'arrived' }
  return { ...base, from, to, sentMs: id, arrivalMs: id, partitions, ...more } as MessageState
}

export function frameOf(lists: Partial<Frame>): Frame {
  const names = new Set(lists.partitions?.map(({ topic }) => topic))
  const topics = [...names].map((id) => ({ id, isInternal: id.startsWith('__') }))
  return { ...EMPTY_FRAME, nodes: [node(1), node(2), node(3)], topics, ...lists }
}

/** A producer, three partitions with three replicas each, and a group of four. */
export function classroom(more: Partial<Frame> = {}): Frame {
  const partitions = range(0, 3).map((index) =>
    partition(`orders-${index}`, [log(5), log(5), log(5)], { leader: index + 1 }),
  )
  const members = range(0, 4).map((index): [string, string[]] => [
    `consumer-${index}`,
    index < 3 ? [`orders-${index}`] : [],
  ])
  const clients = [
    client('shop', { produces: ['orders'], acks: -1 }),
    ...members.map(([id]) => client(id, { consumes: ['orders'] })),
  ]
  const offsets = [['orders-0', 3] as const, ['orders-1', 5] as const]
  return frameOf({ partitions, clients, groups: [group('billing', members, { offsets })], ...more })
}

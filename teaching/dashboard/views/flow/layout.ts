import type { Frame, GroupState, NodeState } from '../../../../fixture/observer/model/frame.ts'
import { formatCount, formatNumber } from '../../format.ts'
import { placeProducers, placeTeams, type ClientBox, type TeamBox } from './client-layout.ts'
import { clamp, type Rect, type Size } from './geometry.ts'
import { participantsOf } from './participants.ts'
import { capacityOf, MAX_LANES, placePartitions, type PartitionBox } from './partition-layout.ts'
import type { PartitionPicker } from './partition-picker.ts'
import { partitionsIn, topicsOf, type Subject } from './subject.ts'

const NODE_HEIGHT = 2.3
const BUTTONS: Size = { width: 10.6, height: 1.5 }
const MIN_NODE_WIDTH = 4.6
const GAP = 0.4
const VOTER: Size = { width: 11, height: 5.6 }
const MAX_VOTERS = 7

export interface NodeBox {
  readonly node: NodeState
  readonly rect: Rect
  readonly hasButtons?: boolean
}

/** Producers are on the left, brokers and partitions in the middle, and consumers on the right. */
export interface Layout {
  readonly size: Size
  readonly isQuorum: boolean
  /** The headings of the producers and the consumers; null if the brokers need their room. */
  readonly headings: readonly [left: Rect, right: Rect] | null
  readonly nodes: readonly NodeBox[]
  readonly partitions: readonly PartitionBox[]
  readonly producers: readonly ClientBox[]
  readonly teams: readonly TeamBox[]
  readonly showsFollowers: boolean
  /** What has no room, such as "97 of 100 partitions". */
  readonly omitted: readonly string[]
}

export interface LayoutOptions {
  readonly subject: Subject
  readonly size: Size
  readonly picker: PartitionPicker
  /** By default, followers are hidden only if a group's partitions would not fit otherwise. */
  readonly showsFollowers?: boolean | undefined
  /** Whether the brokers get buttons, if there is room for them. */
  readonly isControllable?: boolean
}

export function layOut(frame: Frame, options: LayoutOptions): Layout {
  const { subject, size, picker } = options
  if (subject.kind === 'quorum') return layOutQuorum(frame, size)
  const { nodes, headings, left, middle, right } = divide(frame, options)
  const all = partitionsIn(subject, frame)
  const { producers, teams } = participantsOf(frame, subject, new Set(all.map((p) => p.topic)))
  const groups = teams.flatMap(({ group }) => group ?? [])
  const byTopic = groupsByTopic(groups, frame)
  const groupsOf = (topic: string): readonly GroupState[] => byTopic.get(topic) ?? []
  const input = { all, groupsOf, picker, atMs: frame.atMs, showsFollowers: true }
  const showsFollowers =
    options.showsFollowers ??
    (subject.kind !== 'group' || all.length <= capacityOf(input, middle.height))
  const brokers = frame.nodes.filter(({ isBroker }) => isBroker)
  const placed = {
    nodes,
    partitions: placePartitions({ ...input, showsFollowers }, middle),
    producers: placeProducers(producers, left),
    teams: placeTeams(teams, right),
  }
  const readers = Math.max(
    0,
    ...placed.partitions.map((box) => groupsOf(box.partition.topic).length),
  )
  const omitted = [
    ...describeOmitted(placed.partitions.length, all.length, 'partition'),
    ...describeOmitted(placed.nodes.length, brokers.length, 'broker'),
    ...describeOmitted(placed.producers.length, producers.length, 'producer'),
    ...describeOmitted(placed.teams.filter(({ group }) => group).length, groups.length, 'group'),
    ...describeOmitted(
      placed.teams.reduce((sum, { members }) => sum + members.length, 0),
      teams.reduce(
        (sum, { group, members }) => sum + Math.max(group?.members ?? 0, members.length),
        0,
      ),
      'consumer',
    ),
    ...(readers > MAX_LANES ? [`the offsets of ${formatCount(readers - MAX_LANES, 'group')}`] : []),
  ]
  return { size, isQuorum: false, headings, ...placed, showsFollowers, omitted }
}

type Areas = Record<'left' | 'middle' | 'right', Rect> & Pick<Layout, 'nodes' | 'headings'>

/** Places the brokers at the top, and divides the rest into three columns. */
function divide(frame: Frame, { size, isControllable }: LayoutOptions): Areas {
  const { width, height } = size
  const gap = clamp(width * 0.09 - 2.4, 1, 6)
  const left = { x: 0, width: clamp(width * 0.125, 4, 11) }
  const rightWidth = clamp(width * 0.17, 5, 13)
  const right = { x: width - rightWidth, width: rightWidth }
  const middle = { x: left.width + gap, width: right.x - left.width - 2 * gap }
  const brokers = frame.nodes.filter(({ isBroker }) => isBroker)
  const isCrowded = brokers.length * (MIN_NODE_WIDTH + 1) > middle.width
  const row = placeRow(brokers, { ...(isCrowded ? { x: 0, width } : middle), y: 0 })
  const hasButtons = isControllable === true && (row[0]?.rect.width ?? 0) >= BUTTONS.width
  const top = { y: 0, height: NODE_HEIGHT + (hasButtons ? BUTTONS.height : 0) }
  const below = { y: top.height + GAP, height: height - top.height - GAP }
  return {
    nodes: row.map(({ node, rect }) => ({ node, rect: { ...rect, ...top }, hasButtons })),
    headings: isCrowded
      ? null
      : [
          { ...left, ...top },
          { ...right, ...top },
        ],
    left: { ...left, ...below },
    middle: { ...middle, ...below },
    right: { ...right, ...below },
  }
}

function groupsByTopic(
  groups: readonly GroupState[],
  frame: Frame,
): ReadonlyMap<string, readonly GroupState[]> {
  const byTopic = new Map<string, GroupState[]>()
  for (const group of groups) {
    for (const topic of topicsOf(group, frame)) {
      byTopic.set(topic, [...(byTopic.get(topic) ?? []), group])
    }
  }
  return byTopic
}

function placeRow(all: readonly NodeState[], area: Omit<Rect, 'height'>): readonly NodeBox[] {
  const nodes = all.slice(0, Math.floor((area.width + GAP) / (MIN_NODE_WIDTH + GAP)))
  const step = Math.min(18, (area.width + GAP) / nodes.length)
  const left = area.x + (area.width + GAP - step * nodes.length) / 2
  return nodes.map((node, index) => ({
    node,
    rect: { x: left + index * step, y: area.y, width: step - GAP, height: NODE_HEIGHT },
  }))
}

/** A node that has never reported its role counts as a voter, unless it is a broker. */
export function isVoter({ quorum, isBroker }: NodeState): boolean {
  return quorum?.isVoter ?? !isBroker
}

/** The voters form a ring above a row of observers. */
function layOutQuorum({ nodes: all }: Frame, size: Size): Layout {
  const voters = all.filter(isVoter).slice(0, MAX_VOTERS)
  const observers = all.filter((node) => !isVoter(node))
  const height = size.height - (observers.length > 0 ? NODE_HEIGHT + 3 : 0) - VOTER.height - 2
  const angles = voters.map((_, index) => (2 * Math.PI * index) / voters.length)
  // With an odd number of voters, none is at the bottom of the ring.
  const depth = Math.max(...angles.map((angle) => 1 - Math.cos(angle)), 1)
  const radius = Math.min((size.width - VOTER.width) / 2, height * 0.9)
  const ring = voters.map((node, index) => {
    const angle = angles[index] ?? 0
    const x = (size.width - VOTER.width) / 2 + radius * Math.sin(angle)
    return { node, rect: { ...VOTER, x, y: 1 + (height * (1 - Math.cos(angle))) / depth } }
  })
  const row = placeRow(observers, { x: 0, y: size.height - NODE_HEIGHT, width: size.width })
  const nodes = [...ring, ...row]
  const omitted = describeOmitted(nodes.length, all.length, 'node')
  const empty = { headings: null, partitions: [], producers: [], teams: [] }
  return { size, isQuorum: true, nodes, ...empty, showsFollowers: true, omitted }
}

function describeOmitted(shown: number, total: number, noun: string): readonly string[] {
  return shown >= total ? [] : [`${formatNumber(total - shown)} of ${formatCount(total, noun)}`]
}

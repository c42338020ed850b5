import { isTaught, type Taught } from '../../../model/concepts.ts'
import type { Frame, GroupState, NodeState, FramePartition } from '../../../model/frame.ts'
import { formatCount, formatNumber } from '../../format.ts'
import {
  arrangeAcross,
  arrangeDown,
  arrangeQuorum,
  type Arrangement,
  type Cast,
} from './arrangements.ts'
import type { ClientButtons } from './client-layout.ts'
import { clamp, sum, type Size } from './geometry.ts'
import { participantsOf } from './participants.ts'
import { pageOf, type PartitionPage } from './partition-page.ts'
import { arrangePath } from './path-layout.ts'
import { MAX_LANES, replicasOf } from './row-layout.ts'
import { partitionsIn, topicsOf, type PictureSubject } from './subject.ts'

/** A narrower picture has no room for clients beside the brokers. */
const MIN_WIDTH_ACROSS = 52
const MAX_SCALE = 1.45
/** A narrow picture that is too high takes the first of these at which it needs no scrolling. */
const REDUCED_SCALES = [0.95, 0.9, 0.85, 0.8]

export interface Layout extends Arrangement {
  /** The zoom factor of the whole picture. All other lengths are unscaled. */
  readonly scale: number
  readonly page: PartitionPage
  readonly showsFollowers: boolean
  readonly taught: Taught
  /** Describes the items that do not fit, such as "26 of 40 producers". */
  readonly omitted: readonly string[]
}

export interface LayoutOptions {
  readonly subject: PictureSubject
  readonly size: Size
  readonly taught?: Taught
  /** The page of partitions that the viewer has chosen. */
  readonly page?: number | undefined
  /** By default, followers are hidden on a record's path, and if a group's partitions would not fit. */
  readonly showsFollowers?: boolean | undefined
  /** Whether nodes need room for their buttons. */
  readonly hasControls?: boolean
  readonly buttons?: ClientButtons
}

/** Chooses what the picture shows, and how it is arranged. */
export function layOut(frame: Frame, options: LayoutOptions): Layout {
  const { subject, size, taught, hasControls = false } = options
  const all = partitionsIn(subject, frame)
  const showsFollowers =
    isTaught(taught, 'replica') &&
    (options.showsFollowers ??
      (subject.kind === 'group'
        ? all.length <= pageSizeOf(all, true, size)
        : subject.kind !== 'record'))
  const page = pageOf(all, pageSizeOf(all, showsFollowers, size), options.page, frame.incidents)
  const common = { page, showsFollowers, taught }

  if (subject.kind === 'quorum') {
    const ring = fit(size, { width: 44, height: 28 }, (room) =>
      arrangeQuorum(frame.nodes, room, hasControls),
    )
    return {
      ...ring,
      ...common,
      omitted: describeOmitted(ring.nodes.length, frame.nodes.length, 'node'),
    }
  }

  const { partitions } = page
  const rows = partitions.flatMap((each) => replicasOf(each, showsFollowers))
  const brokers = brokersOf(frame, partitions, showsFollowers)
  const others = frame.nodes
    .filter((node) => !brokers.includes(node) && (node.isBroker || isTaught(taught, 'controller')))
    .sort((a, b) => Number(a.isBroker) - Number(b.isBroker))
  const { groups, ...clients } = participantsOf(
    frame,
    subject,
    new Set(partitions.map(({ topic }) => topic)),
    taught,
  )
  const groupsOf = indexByTopic(groups, frame)
  const cast = {
    ...common,
    ...clients,
    partitions,
    brokers,
    others,
    groupsOf,
    hasOneTopic: all.every(({ topic }) => topic === all[0]?.topic),
    incidents: frame.incidents,
    hasControls,
    buttons: options.buttons ?? new Map(),
  }

  if (subject.kind === 'record' && !showsFollowers) {
    const scale = scaleOf(size, { width: 40, height: 30 })
    const arranged = arrangePath(subject.path, frame, cast, shrink(size, scale))
    return { ...arranged, ...common, scale, omitted: [] }
  }

  const isDown = size.width < MIN_WIDTH_ACROSS || (brokers.length === 1 && rows.length <= 2)
  const needed = { width: isDown ? 40 : 60, height: 24 + (isDown ? 6 : 2) * rows.length }
  const arranged = fit(size, needed, (room) => (isDown ? arrangeDown : arrangeAcross)(cast, room))
  return { ...arranged, ...common, omitted: listOmitted(cast, arranged) }
}

/** A page has at least the partitions of the lessons and the sandbox, even if it must scroll. */
function pageSizeOf(
  all: readonly FramePartition[],
  showsFollowers: boolean,
  { width, height }: Size,
): number {
  const rows = showsFollowers
    ? all.reduce((most, { replicas }) => Math.max(most, replicas.length), 1)
    : 1
  const room = height - (width < MIN_WIDTH_ACROSS ? 18 : 8)

  return Math.max(clamp(Math.floor(9 / rows), 1, 6), Math.floor(room / (rows * 2.3 + 2.9)))
}

/** In the order of their first partitions, so that unreplicated partitions appear in order. */
function brokersOf(
  { nodes }: Frame,
  partitions: readonly FramePartition[],
  showsFollowers: boolean,
): readonly NodeState[] {
  const ids = partitions.flatMap((each) =>
    replicasOf(each, showsFollowers)
      .map(({ broker }) => broker)
      .sort((a, b) => a - b),
  )
  return [...new Set(ids)].flatMap((id) => nodes.find((node) => node.id === id) ?? [])
}

function indexByTopic(groups: readonly GroupState[], frame: Frame): Cast['groupsOf'] {
  const topics = new Map(groups.map((group) => [group, topicsOf(group, frame)]))
  return (topic) => groups.filter((group) => topics.get(group)?.has(topic))
}

/** Enlarges a picture that has more room than `needed`, and reduces one that would have to scroll. */
function fit(
  size: Size,
  needed: Size,
  arrange: (room: Size) => Arrangement,
): Arrangement & Pick<Layout, 'scale'> {
  const preferred = scaleOf(size, needed)
  const scales = size.width < MIN_WIDTH_ACROSS ? [preferred, ...REDUCED_SCALES] : []

  for (const scale of scales) {
    const arranged = arrange(shrink(size, scale))
    if (arranged.size.height * scale < size.height + 0.01) return { ...arranged, scale }
  }
  return { ...arrange(shrink(size, preferred)), scale: preferred }
}

function scaleOf(size: Size, needed: Size): number {
  return clamp(Math.min(size.width / needed.width, size.height / needed.height), 1, MAX_SCALE)
}

function shrink({ width, height }: Size, scale: number): Size {
  return { width: width / scale, height: height / scale }
}

function listOmitted(cast: Cast, { nodes, producers, teams }: Arrangement): readonly string[] {
  const readers = Math.max(0, ...cast.partitions.map(({ topic }) => cast.groupsOf(topic).length))
  const consumers = sum(
    cast.teams.map(({ group, members }) => Math.max(group?.members ?? 0, members.length)),
  )

  const unsampled = cast.partitions.filter(({ replicas }) =>
    replicas.every(({ log }) => log !== null && log.end > log.start && log.tail === undefined),
  )

  return [
    ...(unsampled.length > 0
      ? [`the keys and values of ${formatCount(unsampled.length, 'partition')}`]
      : []),
    ...describeOmitted(nodes.length, cast.brokers.length + cast.others.length, 'node'),
    ...describeOmitted(producers.length, cast.producers.length, 'producer'),
    ...describeOmitted(
      teams.filter(({ group }) => group).length,
      cast.teams.filter(({ group }) => group).length,
      'group',
    ),
    ...describeOmitted(sum(teams.map(({ members }) => members.length)), consumers, 'consumer'),
    ...(readers > MAX_LANES ? [`the offsets of ${formatCount(readers - MAX_LANES, 'group')}`] : []),
  ]
}

function describeOmitted(shown: number, total: number, noun: string): readonly string[] {
  return shown >= total ? [] : [`${formatNumber(total - shown)} of ${formatCount(total, noun)}`]
}

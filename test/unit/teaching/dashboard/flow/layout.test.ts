import { describe, expect, it } from 'vitest'
import { pointAt, type Rect } from '../../../../../teaching/dashboard/views/flow/geometry.ts'
import { layOut, type Layout } from '../../../../../teaching/dashboard/views/flow/layout.ts'
import { PartitionPicker } from '../../../../../teaching/dashboard/views/flow/partition-picker.ts'
import { linksOf, routesOf } from '../../../../../teaching/dashboard/views/flow/routes.ts'
import { parseSubject } from '../../../../../teaching/dashboard/views/flow/subject.ts'
import { EMPTY_FRAME } from '../../../../../fixture/observer/model/frame-patch.ts'
import type { Frame, PartitionState } from '../../../../../fixture/observer/model/frame.ts'
import type { MessageState } from '../../../../../fixture/observer/model/traffic.ts'
import {
  classroom,
  client,
  frameOf,
  group,
  log,
  message,
  node,
  partition,
  range,
} from './frames.ts'

/** Slightly less than what remains beside a lesson at 1024x768, in rem. */
const SIZE = { width: 47, height: 31 }

const draw = (frame: Frame, id: string | null = null, picker = new PartitionPicker()) =>
  layOut(frame, { subject: parseSubject(id, frame), size: SIZE, picker })
const shown = ({ partitions }: Layout) => partitions.map(({ partition }) => partition.id)
const members = ({ teams }: Layout) => teams.flatMap((team) => team.members)
const contains = ({ x, y, width, height }: Rect, point: { x: number; y: number }) =>
  point.x > x - 0.01 &&
  point.x < x + width + 0.01 &&
  point.y > y - 0.01 &&
  point.y < y + height + 0.01

function expectNoOverlap({ nodes, partitions, producers, teams }: Layout) {
  const rects = [...nodes, ...partitions, ...producers, ...teams].map(({ rect }) => rect)
  const page = { x: 0, y: 0, ...SIZE }
  const outside = rects.filter(
    (r) => !contains(page, r) || !contains(page, { x: r.x + r.width, y: r.y + r.height }),
  )
  const overlapping = rects.filter((a) =>
    rects.some(
      (b) =>
        a !== b &&
        a.x < b.x + b.width &&
        b.x < a.x + a.width &&
        a.y < b.y + b.height &&
        b.y < a.y + a.height,
    ),
  )
  expect({ outside, overlapping }).toEqual({ outside: [], overlapping: [] })
}

describe('the layout', () => {
  it('fits three partitions of three replicas, a producer and a group of four', () => {
    const layout = draw(classroom())
    expect(layout.omitted).toEqual([])
    expect(layout.partitions.map(({ rows }) => rows.length)).toEqual([3, 3, 3])
    expect(layout.partitions.map(({ lanes }) => lanes[0]?.offset)).toEqual([3, 5, null])
    expect(members(layout).map(({ participant }) => participant.notes[0])).toEqual([
      'partition 0',
      'partition 1',
      'partition 2',
      'no partitions',
    ])
    expectNoOverlap(layout)
  })

  it.each([
    [1, 1],
    [5, 5],
    [9, 3],
    [9, 5],
  ])('fits %i brokers with replication factor %i, and a dozen clients', (brokers, factor) => {
    const frame = frameOf({
      nodes: range(1, brokers + 1).map((id) => node(id, { isBroker: true })),
      partitions: range(0, 12).map((index) =>
        partition(
          `t-${index}`,
          range(0, factor).map(() => log(30)),
        ),
      ),
      clients: range(0, 12).map((index) =>
        client(`c${index}`, { produces: ['t'], consumes: ['t'] }),
      ),
    })
    const layout = draw(frame)
    expect([layout.nodes.length, layout.producers.length, members(layout).length]).toEqual([
      brokers,
      12,
      12,
    ])
    expectNoOverlap(layout)
    expectNoOverlap(draw(frame, 'quorum'))
  })

  it.each([1, 2, 4, 5, 7])('fits a quorum of %i voters', (count) => {
    const quorum = { isVoter: true, role: 'follower', epoch: 1, logEndOffset: 0 }
    const layout = draw(
      frameOf({ nodes: range(0, count).map((id) => node(id, { quorum })) }),
      'quorum',
    )
    expect(layout.nodes.length).toBe(count)
    expectNoOverlap(layout)
  })

  it('is empty for an empty cluster', () => {
    expect(draw(EMPTY_FRAME)).toMatchObject({ nodes: [], partitions: [], teams: [], omitted: [] })
  })

  it('says what it omits', () => {
    const state = log(3)
    const layout = draw(
      frameOf({
        partitions: range(0, 10_000).map((index) => partition(`t-${index}`, [state, state, state])),
        clients: range(0, 40).map((index) => client(`p${index}`, { produces: ['t'] })),
        groups: range(0, 6).map((index) =>
          group(
            `g${index}`,
            [
              ['a', ['t-0']],
              ['b', []],
            ],
            { members: 5 },
          ),
        ),
      }),
    )
    expect(layout.omitted).toEqual([
      '9,998 of 10,000 partitions',
      '26 of 40 producers',
      '2 of 6 groups',
      '22 of 30 consumers',
      'the offsets of 3 groups',
    ])
    expectNoOverlap(layout)
  })

  it('replaces only the row that a changed partition needs', () => {
    const picker = new PartitionPicker()
    const healthy = range(0, 20).map((index) => partition(`t-${index}`, [log(3), log(3), log(3)]))
    const withChange = (index: number, change: Partial<PartitionState>, atMs: number) => {
      const partitions = healthy.with(index, { ...healthy[index]!, ...change })
      return shown(draw(frameOf({ partitions, atMs }), null, picker))
    }
    expect(withChange(0, {}, 0)).toEqual(['t-0', 't-1', 't-2', 't-3'])
    expect(withChange(17, { election: { leader: 2, isUnclean: false } }, 1)).toEqual([
      't-0',
      't-1',
      't-2',
      't-17',
    ])
    expect(withChange(0, {}, 2)).toEqual(['t-0', 't-1', 't-2', 't-17'])
    expect(withChange(9, partition('t-9', [log(4), log(3), log(3)]), 3)).toEqual([
      't-0',
      't-1',
      't-2',
      't-9',
    ])
  })

  it('tells topics, groups and the quorum apart, and hides internal topics and controllers', () => {
    const frame = frameOf({
      nodes: [node(1), node(9, { isBroker: false })],
      partitions: ['quorum-0', 'a-0', 'b-0', '__consumer_offsets-0'].map((id) =>
        partition(id, [log(1)]),
      ),
      groups: [group('a', [['c', ['b-0']]]), group('topic:a', [['d', ['quorum-0']]])],
    })
    expect(shown(draw(frame))).toEqual(['quorum-0', 'a-0', 'b-0'])
    expect(draw(frame).nodes.map((box) => box.node.id)).toEqual([1])
    const subjects = [
      'a',
      'group:a',
      'group:topic:a',
      'topic:quorum',
      'quorum',
      'b-0',
      '__consumer_offsets',
    ]
    expect(subjects.map((id) => shown(draw(frame, id)).join())).toEqual([
      'a-0',
      'b-0',
      'quorum-0',
      'quorum-0',
      '',
      'b-0',
      '__consumer_offsets-0',
    ])
  })

  it('draws Connect workers with their tasks, but not the group that they form', () => {
    const layout = draw(
      classroom({
        clients: [client('w1', { produces: ['orders'], consumes: ['orders'] })],
        workers: [{ id: 1, process: 'running', address: null, client: 'w1', tasks: ['file-0'] }],
        groups: [group('connect', [['w1', []]])],
      }),
    )
    expect(layout.producers.map(({ participant }) => participant)).toMatchObject([
      { name: 'Worker 1', notes: ['task file-0'], topics: ['orders'] },
    ])
    expect(layout.teams).toEqual([])
  })
})

describe('a route', () => {
  const layout = draw(classroom())
  const ends = (each: MessageState, within = layout) =>
    routesOf(each, within).map(({ path }) => [pointAt(path, 0), pointAt(path, 1)] as const)
  const cellCentre = (index: number, broker: number, column: number) => {
    const { rect, labelWidth, cellWidth, rows } = layout.partitions[index]!
    return {
      x: expect.closeTo(rect.x + labelWidth + (column + 0.5) * cellWidth),
      y: expect.closeTo(rows[broker - 1]!.y),
    }
  }

  it('takes a record to the end of the log on the broker that it was sent to', () => {
    const partitions = [
      { id: 'orders-1', records: [{ offset: -1, key: 'a', value: 'b' }], count: 1 },
    ]
    const [start, end] = ends(message(1, 'shop', 3, { partitions }))[0]!
    expect(contains(layout.producers[0]!.rect, start)).toBe(true)
    expect(end).toEqual(cellCentre(1, 3, 5))
  })

  it('copies a record from its cell to the same offset of a follower', () => {
    expect(ends(message(1, 1, 3, { api: 'Fetch' }))).toEqual([
      [cellCentre(0, 1, 2), cellCentre(0, 3, 2)],
    ])
  })

  it('finds the member by its assignment if members share a client ID', () => {
    const shared = draw(
      classroom({
        clients: [],
        groups: [
          group('g', [
            ['app', ['orders-0']],
            ['app', ['orders-1']],
          ]),
        ],
      }),
    )
    const [, end] = ends(message(1, 1, 'app', { api: 'Fetch' }), shared)[0]!
    expect(members(shared).map(({ rect }) => contains(rect, end))).toEqual([true, false])
  })

  it('takes an offset commit to the coordinator, and not to a replica', () => {
    const [, end] = ends(message(1, 'consumer-0', 2, { api: 'OffsetCommit' }))[0]!
    expect(contains(layout.nodes[1]!.rect, end)).toBe(true)
  })

  it('exists for the quorum only while it is the subject', () => {
    const [vote, quorum] = [
      message(1, 1, 2, { api: 'Vote', partitions: [], isQuorum: true }),
      draw(classroom(), 'quorum'),
    ]
    const metadataFetch = message(2, 2, 1, { api: 'Fetch', partitions: [], isQuorum: true })
    const replication = message(3, 1, 2, { api: 'Fetch' })
    expect([vote, metadataFetch, replication].map((each) => ends(each).length)).toEqual([0, 0, 1])
    expect([vote, metadataFetch, replication].map((each) => ends(each, quorum).length)).toEqual([
      1, 1, 0,
    ])
  })

  it('has no link to a client that was killed or has left its group', () => {
    const clients = [
      client('shop', { produces: ['orders'], process: 'killed' }),
      client('gone', { consumes: ['orders'] }),
    ]
    const links = linksOf(draw(classroom({ clients })), [])
    expect(links.map(({ key }) => key)).toEqual(
      range(0, 3).map((n) => `m:billing:member-${n} orders-${n}`),
    )
  })

  it('marks the links that a network partition cuts', () => {
    const links = linksOf(layout, [{ id: 'cut', from: 2, to: 'shop' }])
    expect(links.length).toBe(6)
    expect(links.filter(({ isCut }) => isCut).map(({ key }) => key)).toEqual(['p:shop orders-1'])
  })
})

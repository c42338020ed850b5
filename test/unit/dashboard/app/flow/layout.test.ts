import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { withIncidents } from '../../../../../dashboard/app/replay/path-incidents.ts'
import { pointAt, type Rect } from '../../../../../dashboard/app/views/flow/geometry.ts'
import {
  layOut,
  type Layout,
  type LayoutOptions,
} from '../../../../../dashboard/app/views/flow/layout.ts'
import { handlesOf, linksOf } from '../../../../../dashboard/app/views/flow/links.ts'
import { routesOf, spotOf } from '../../../../../dashboard/app/views/flow/routes.ts'
import { termsIn } from '../../../../../dashboard/app/views/flow/terms.ts'
import { parseSubject } from '../../../../../dashboard/app/views/flow/subject.ts'
import { EMPTY_FRAME } from '../../../../../dashboard/model/frame-patch.ts'
import type { Frame, FramePartition } from '../../../../../dashboard/model/frame.ts'
import type { IncidentState, PathEnd } from '../../../../../dashboard/model/index.ts'
import type { MessageState } from '../../../../../failures/history/traffic.ts'
import {
  cell,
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

/** What remains beside a lesson at 1366x768, and above it at 390x844, in rem. */
const LAPTOP = { width: 68, height: 42 }
const PHONE = { width: 27, height: 26 }

const draw = (frame: Frame, id: string | null = null, options: Partial<LayoutOptions> = {}) =>
  layOut(frame, { subject: parseSubject(id, frame), size: LAPTOP, ...options })
const shown = ({ page }: Layout) => page.partitions.map(({ id }) => id)
const rowsOf = ({ nodes }: Layout) => nodes.flatMap(({ rows }) => rows)
const members = ({ teams }: Layout) => teams.flatMap((team) => team.members)
const contains = ({ x, y, width, height }: Rect, point: { x: number; y: number }) =>
  point.x > x - 0.01 &&
  point.x < x + width + 0.01 &&
  point.y > y - 0.01 &&
  point.y < y + height + 0.01

const encloses = (outer: Rect, r: Rect) =>
  contains(outer, r) && contains(outer, { x: r.x + r.width, y: r.y + r.height })
const overlap = (a: Rect, b: Rect) =>
  Math.min(a.x + a.width, b.x + b.width) - Math.max(a.x, b.x) > 0.01 &&
  Math.min(a.y + a.height, b.y + b.height) - Math.max(a.y, b.y) > 0.01

function expectApart(rects: Rect[], container: Rect) {
  const outside = rects.filter((rect) => !encloses(container, rect))
  const overlapping = rects.filter((a) => rects.some((b) => a !== b && overlap(a, b)))
  expect({ outside, overlapping }).toEqual({ outside: [], overlapping: [] })
}

function expectNoOverlap({ kind, size, nodes, producers, teams, gutters }: Layout) {
  const boxes = [...nodes, ...producers, ...teams].map(({ rect }) => rect)
  expectApart([...boxes, ...(kind === 'quorum' ? [] : Object.values(gutters))], {
    x: 0,
    y: 0,
    ...size,
  })

  for (const { rect, header, rows } of nodes)
    expectApart([header, ...rows.map((row) => row.rect)], rect)
  for (const team of teams)
    expectApart(
      team.members.map(({ rect }) => rect),
      team.rect,
    )
}

function loss(offsets: number[]): IncidentState {
  const records = offsets.map((offset) => cell(offset))
  const text = 'Records are lost: shop reported success, but the leader does not have them.'
  return {
    id: 1,
    kind: 'lost',
    atMs: 0,
    partition: 'orders-0',
    broker: 1,
    records,
    count: records.length,
    text,
  }
}

const between = (min: number, max: number) => fc.integer({ min, max })

const anyFrame = fc
  .record({
    brokers: between(1, 9),
    controllers: between(0, 3),
    factor: between(1, 5),
    partitions: between(1, 8),
    end: between(0, 40),
    producers: between(0, 6),
    groups: fc.array(between(0, 5), { maxLength: 3 }),
    prefix: fc.constantFrom('', 'consumer-', 'a-service-with-a-very-long-name-'),
    hasTrouble: fc.boolean(),
  })
  .map(({ brokers, end, prefix, hasTrouble, ...counts }) => {
    const partitions = range(0, counts.partitions).map((index) =>
      partition(`orders-${index}`, [], {
        leader: (index % brokers) + 1,
        stall: hasTrouble ? 'The leader is down, and so is the controller.' : undefined,
        replicas: range(0, Math.min(counts.factor, brokers)).map((rank) => ({
          broker: ((index + rank) % brokers) + 1,
          log: log(end),
          truncation: hasTrouble && rank === 1 ? { from: end + 3, to: end } : undefined,
        })),
      }),
    )
    const groups = counts.groups.map((size, index) =>
      group(
        `g${index}`,
        range(0, size).map((each) => [`${prefix}${index}.${each}`, ['orders-0']]),
      ),
    )
    const held = { records: range(0, end % 13).map((offset) => cell(offset)), count: end }

    return frameOf({
      nodes: [
        ...range(1, brokers + 1).map((id) => node(id)),
        ...range(101, 101 + counts.controllers).map((id) => node(id, { isBroker: false })),
      ],
      partitions,
      groups,
      clients: [
        ...range(0, counts.producers).map((each) =>
          client(prefix + each, { produces: ['orders'], waiting: held }),
        ),
        ...groups.flatMap(({ assignments }) =>
          assignments!.map((each) => client(each.client, { received: held })),
        ),
      ],
      incidents: hasTrouble ? [loss(range(0, 7))] : [],
    })
  })

describe("a record's path", () => {
  const lost = { kind: 'lost', partition: 1, offsets: [], text: 'It is lost.' } as const
  const input = { ...lost, place: 'orders', offsets: [20] }
  const frameAt = (atMs: number, end: number, leader = 2) =>
    frameOf({
      atMs,
      partitions: ['invoices-0', 'invoices-1', 'orders-0', 'orders-1'].map((id) =>
        partition(id, [log(end), log(end), log(end)], { leader: id === 'orders-1' ? 2 : leader }),
      ),
      groups: [group('billing', [], { offsets: [['orders-1', 21]] })],
    })

  function open(output: Partial<PathEnd>, frames = [frameAt(0, 21), frameAt(9, 30)], size = PHONE) {
    const ends = { input, output: { ...lost, place: 'invoices', ...output } }
    const path = { id: '7', ...ends, line: 'billing.mjs:10' }
    const outcome = {
      verdict: 'fail',
      summary: '',
      details: [],
      timeline: [],
      violationMs: 9,
      path,
    }
    return withIncidents(frames, outcome).map((frame) =>
      layOut(frame, { subject: parseSubject(null, frame, path), size }),
    ) as [Layout, Layout]
  }

  it.each([PHONE, LAPTOP])('leads from leader to leader through the application', (size) => {
    for (const leader of [1, 2]) {
      const [, layout] = open({}, [frameAt(0, 21, leader), frameAt(9, 30, leader)], size)
      const [from, to] = rowsOf(layout)
      const [application] = members(layout)

      expect(rowsOf(layout).map((row) => [row.partition.id, row.replica.broker])).toEqual([
        ['orders-1', 2],
        ['invoices-1', leader],
      ])
      expect(application!.note).toContain('billing.mjs:10')
      expect(from!.rect.y).toBeLessThan(application!.rect.y)
      expect(to!.rect.y).toBeGreaterThan(application!.rect.y)
      expect(linksOf(layout, []).map(({ kind }) => kind)).toEqual(['consume', 'produce'])
      expect(layout.size.height * layout.scale).toBeCloseTo(size.height)
      expectNoOverlap(layout)
    }
  })

  it('marks the record from the violation on', () => {
    const [before, at] = open({})

    expect(rowsOf(before).flatMap(({ notes }) => notes)).toEqual([])
    expect(rowsOf(at)[0]!.notes).toMatchObject([{ offset: 20, incident: { kind: 'lost' } }])
  })

  it("shows a record that has left the log's tail", () => {
    const [, layout] = open({}, [frameAt(0, 21), frameAt(9, 90)])
    expect(rowsOf(layout)[0]!.notes).toMatchObject([{ records: [cell(20)] }])
  })

  it('ends at a topic to which the record was never sent', () => {
    expect(rowsOf(open({ partition: -1 })[1])[1]!.partition.topic).toBe('invoices')
  })

  it('ends at a sink', () => {
    const [, layout] = open({ place: 'table "orders"', partition: -1 })

    expect(rowsOf(layout)).toHaveLength(1)
    expect(layout.places).toMatchObject([{ name: 'table "orders"', note: { text: 'It is lost.' } }])
    expect(linksOf(layout, []).map(({ kind }) => kind)).toEqual(['consume', 'produce'])
  })
})

describe('the layout', () => {
  it('keeps boxes apart, and every message off them, for any cluster and size', async () => {
    const anySize = fc.record({ width: between(22, 110), height: between(16, 60) })

    await fc.assert(
      fc.property(anyFrame, anySize, fc.boolean(), (frame, size, hasControls) => {
        const buttons = new Map(
          hasControls ? frame.clients.map(({ id }) => [id, 'send' as const]) : [],
        )
        const layout = draw(frame, null, { size, hasControls, buttons })
        expectNoOverlap(layout)
        expectNoOverlap(draw(frame, 'quorum', { size, hasControls }))

        const points = [...frame.nodes, ...frame.clients]
          .flatMap(({ id }) => [
            message(1, id, 1),
            message(2, id, frame.nodes.at(-1)!.id, { api: 'Metadata' }),
          ])
          .flatMap((each) => routesOf(each, layout))
          .flatMap(({ path }) => range(0, 11).map((tenths) => pointAt(path, tenths / 10)))
        const strays = points.filter((point) => {
          // The largest label has the size of its gutter.
          const { x, y, anchor, gutter } = spotOf(point, layout)
          const label = {
            ...gutter,
            x: x - anchor.x * gutter.width,
            y: y - anchor.y * gutter.height,
          }
          return !contains(gutter, point) || !encloses(gutter, label)
        })
        expect(strays).toEqual([])
      }),
      { seed: 1, numRuns: 200 },
    )
  })

  it('fits nine replicas on a phone, between the producer and the consumers', () => {
    const layout = draw(classroom(), null, { size: PHONE, hasControls: true })

    expect(layout).toMatchObject({ kind: 'down', size: PHONE, omitted: [] })
    expect(rowsOf(layout).map(({ columns }) => columns.length >= 5)).toEqual(Array(9).fill(true))
  })

  it.each([LAPTOP, PHONE])('gives each lost record a cell at a width of $width', (size) => {
    const partitions = [partition('orders-0', [log(32), log(90)], { leader: 2 })]
    const lost = [-1, ...range(20, 32)]
    const [old, leader] = rowsOf(
      draw(frameOf({ partitions, incidents: [loss(lost)] }), null, { size }),
    )

    const inLog = old!.columns.filter(({ from, to }) => to === from + 1 && lost.includes(from))
    const offsets = [
      ...inLog.map(({ from }) => from),
      ...old!.notes[0]!.records.map(({ offset }) => offset),
    ]
    expect(offsets.sort((a, b) => a - b)).toEqual(lost)
    expect(old!.notes[0]!.offset).toBe(20)
    expect(leader).toMatchObject({ notes: [], columns: old!.columns, cells: { x: old!.cells.x } })
  })

  it('shows nothing that has not been taught', () => {
    const nodes = [node(1), node(2), node(3), node(9, { isBroker: false })]
    const layout = draw(classroom({ nodes }), null, { taught: [] })

    expect(layout.nodes).toMatchObject(
      range(0, 3).map(() => ({ rows: [{ hasRuler: false, facts: [], lanes: [] }] })),
    )
    expect(layout).toMatchObject({ producers: [{ note: 'producer' }], teams: [{ group: null }] })
    expect(termsIn(layout, false)).toEqual(['record'])
  })

  it('fits three partitions of three replicas, a producer and a group of four', () => {
    const layout = draw(classroom())
    expect(layout.omitted).toEqual([])
    expect(
      layout.nodes.map(({ rows }) => rows.map((row) => row.partition.partition).join()),
    ).toEqual(Array(3).fill('0,1,2'))
    expect(rowsOf(layout).flatMap(({ lanes }) => lanes.map(({ offset }) => offset))).toEqual([
      3,
      5,
      null,
    ])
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
    expect(draw(EMPTY_FRAME)).toMatchObject({ nodes: [], producers: [], teams: [], omitted: [] })
  })

  it('says what it omits', () => {
    const state = log(3, { tail: undefined })
    const layout = draw(
      frameOf({
        partitions: range(0, 10_000).map((index) => partition(`t-${index}`, [state, state, state])),
        clients: range(0, 40).map((index) => client(`p${index}`, { produces: ['t'] })),
        groups: range(0, 12).map((index) =>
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
      'the keys and values of 3 partitions',
      '19 of 40 producers',
      '1 of 12 groups',
      '49 of 60 consumers',
      'the offsets of 9 groups',
    ])
    expectNoOverlap(layout)
  })

  it('pages through the partitions in order, and opens on one that has changed', () => {
    const healthy = range(0, 20).map((index) => partition(`t-${index}`, [log(3), log(3), log(3)]))
    const change: Partial<FramePartition> = { election: { leader: 2, isUnclean: false } }
    const frame = frameOf({
      partitions: healthy.with(17, { ...healthy[17]!, ...change }).toReversed(),
    })

    expect(range(0, 7).flatMap((page) => shown(draw(frame, 't', { page })))).toEqual(
      healthy.map(({ id }) => id),
    )
    expect(shown(draw(frame))).toEqual(['t-15', 't-16', 't-17'])
    expect(draw(frame, 't', { page: 99 }).page.index).toBe(6)
  })

  it('tells topics, groups and the quorum apart, and hides internal topics', () => {
    const frame = frameOf({
      nodes: [node(1), node(9, { isBroker: false })],
      partitions: ['quorum-0', 'a-0', 'b-0', '__consumer_offsets-0'].map((id) =>
        partition(id, [log(1)]),
      ),
      groups: [group('a', [['c', ['b-0']]]), group('topic:a', [['d', ['quorum-0']]])],
    })
    expect(shown(draw(frame))).toEqual(['a-0', 'b-0', 'quorum-0'])
    expect(draw(frame).nodes.map((box) => box.node.id)).toEqual([9, 1])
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

  it.each([
    ['orders', ['Worker 1', 'Worker 2', 'connector-producer-file-0']],
    ['other', []],
  ])('draws live workers only if a task writes to the shown topic: %s', (topic, names) => {
    const { producers } = draw(
      classroom({
        clients: [client('connector-producer-file-0', { produces: [topic] })],
        workers: [
          { id: 1, process: 'running', address: null, tasks: ['file-0'] },
          { id: 2, process: 'killed', address: null, tasks: [] },
          { id: 3, process: 'running', address: null, tasks: ['sink-0'] },
        ],
      }),
    )
    expect(producers.map(({ participant }) => participant.name)).toEqual(names)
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
  const rowEdge = (index: number, broker: number, side: 'left' | 'right') => {
    const { rect, rows } = layout.nodes[broker - 1]!
    const { y, height } = rows[index]!.cells
    return {
      x: expect.closeTo(rect.x + (side === 'left' ? 0 : rect.width)),
      y: expect.closeTo(y + height / 2),
    }
  }

  it('takes a record to the replica on the broker that it was sent to', () => {
    const partitions = [
      { id: 'orders-1', records: [{ offset: -1, key: 'a', value: 'b' }], count: 1 },
    ]
    const [start, end] = ends(message(1, 'shop', 3, { partitions }))[0]!
    expect(contains(layout.producers[0]!.rect, start)).toBe(true)
    expect(end).toEqual(rowEdge(1, 3, 'left'))
  })

  it('copies a record from the leader to a follower', () => {
    expect(ends(message(1, 1, 3, { api: 'Fetch' }))).toEqual([
      [rowEdge(0, 1, 'right'), rowEdge(0, 3, 'right')],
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
    expect(members(shared).map(({ rect }) => contains(rect, { ...end, x: rect.x }))).toEqual([
      true,
      false,
    ])
  })

  it('takes an offset commit to the coordinator, and not to a replica', () => {
    const [, end] = ends(message(1, 'consumer-0', 2, { api: 'OffsetCommit' }))[0]!
    expect(contains(layout.nodes[1]!.header, end)).toBe(true)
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
    const links = linksOf(draw(classroom({ clients })), []).filter(({ kind }) => kind !== 'peer')
    expect(links.map(({ key }) => key)).toEqual(
      range(0, 3).map((n) => `m:billing:member-${n} orders-${n}`),
    )
  })

  it('marks the links that a network partition cuts', () => {
    const links = linksOf(layout, [{ id: 'cut', from: 2, to: 'shop' }])
    expect(links.length).toBe(9)
    expect(handlesOf(links, layout).length).toBe(9)
    expect(links.filter(({ isCut }) => isCut).map(({ key }) => key)).toEqual(['p:shop orders-1'])
  })
})

describe('a lesson', () => {
  it('is reduced until it fits a short phone, and scrolls only if that would be too small', () => {
    const { height } = draw(classroom(), null, { size: { ...PHONE, height: 5 } }).size
    const size = { ...PHONE, height: 20 }
    const layout = draw(classroom(), null, { size })

    expect(height).toBeGreaterThan(size.height)
    expect(layout.scale).toBeLessThan(1)
    expect(layout.size.height * layout.scale).toBeCloseTo(size.height)
    expect(draw(classroom(), null, { size: { ...PHONE, height: 10 } }).scale).toBe(1)
    expectNoOverlap(layout)
  })

  it('draws an application that consumes and produces once, with a link for each role', () => {
    const none = { records: [], count: 0 }
    const roles = { consumes: ['payments'], produces: ['receipts'], waiting: none, received: none }
    const layout = draw(
      frameOf({
        nodes: [node(1)],
        partitions: [partition('payments-0', [log(1)]), partition('receipts-0', [log(1)])],
        clients: [client('app', roles)],
        groups: [group('billing', [['app', ['payments-0']]])],
      }),
    )

    expect(layout.producers).toEqual([])
    expect(members(layout).map(({ participant }) => participant.name)).toEqual(['app'])
    expect(linksOf(layout, []).map(({ kind }) => kind)).toEqual(['consume', 'produce'])
  })
})

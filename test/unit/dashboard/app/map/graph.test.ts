import { describe, expect, it } from 'vitest'
import type { ClientError, GroupLink } from '../../../../../failures/history/traffic-counts.ts'
import type {
  ApplicationMap,
  ApplicationFlow,
  MappedConnector,
} from '../../../../../dashboard/model/application.ts'
import type { GroupState } from '../../../../../dashboard/model/frame.ts'
import { buildGraph, type Graph } from '../../../../../dashboard/app/views/map/graph.ts'
import { describeEdge, statusOf } from '../../../../../dashboard/app/views/map/labels.ts'
import {
  NO_FILTER,
  visibleGraph,
  type MapFilter,
} from '../../../../../dashboard/app/views/map/visible-graph.ts'

const NOW_MS = 1_000_000
const LONG_AGO_MS = NOW_MS - 100_000
const TABLES = Array.from({ length: 8 }, (_, index) => `table-${index}`)
const TOPICS = [...TABLES, 'orders', 'invoices', 'app-counts-changelog', 'configs']
const LOG = {
  isLeader: true,
  start: 0,
  end: 9,
  highWatermark: 9,
  lastStable: 9,
  sizeBytes: 1,
  epochs: [],
}

function writes(
  clientId: string,
  topic: string,
  rest: Partial<ApplicationFlow> = {},
): ApplicationFlow {
  const counts = { records: 9, rate: 2, lastRequestMs: NOW_MS, lastRecordMs: NOW_MS }
  return { kind: 'produce', clientId, topic, scope: null, ...counts, ...rest }
}

const reads = (clientId: string, topic = 'orders') => writes(clientId, topic, { kind: 'fetch' })

function link(clientId: string, id: string, rest: Partial<GroupLink>): GroupLink {
  const defaults = { transactionalId: null, topics: ['orders'], isStreams: false, lastMs: NOW_MS }
  return { clientId, group: id, ...defaults, ...rest }
}

function group(id: string, clients: string[], rest: Partial<GroupState> = {}): GroupState {
  const assignments = clients.map((client) => ({ memberId: '', client, partitions: ['orders-0'] }))
  const state = { state: 'Stable', coordinator: 1, generation: 1, lag: null, rebalances: [] }
  return { id, type: 'classic', members: clients.length, assignments, ...state, ...rest }
}

function failure(api: string, error: string, rest: Partial<ClientError> = {}): ClientError {
  const subject = { clientId: 'shop', topic: 'orders', group: null, transactionalId: null }
  return { api, error, count: 1, lastMs: NOW_MS, ...subject, ...rest }
}

function graphOf(evidence: Partial<ApplicationMap>, groups: GroupState[] = [], stall?: string) {
  const lists = { flows: [], groupLinks: [], errors: [], connectors: [], partitionRates: [] }
  const cluster = {
    growingLags: [],
    bootstrapServers: '',
    ownClientId: 'own',
    internalTopics: ['configs'],
  }
  const leadership = { leader: 1, leaderEpoch: 0, isr: [1], minInsyncReplicas: 1, stall }
  const partitions = TOPICS.flatMap((topic) =>
    [0, 1].map((partition) => ({
      id: `${topic}-${partition}`,
      topic,
      partition,
      replicas: [{ broker: 1, log: LOG }],
      ...leadership,
    })),
  )

  return buildGraph(
    { atMs: NOW_MS, isIncomplete: false, ...lists, ...cluster, ...evidence },
    { atMs: NOW_MS, topics: TOPICS.map((id) => ({ id, isInternal: false })), partitions, groups },
  )
}

const edgesOf = (graph: Graph, filter: Partial<MapFilter> = {}) =>
  visibleGraph(graph, { ...NO_FILTER, ...filter })
    .edges.map(describeEdge)
    .sort()
const statusIn = ({ nodes }: Graph, id: string) =>
  statusOf(nodes.find((node) => node.id === id)!).text

it('counts a group whose lag keeps growing as a problem, and no other group that lags', () => {
  const offsets = { offsets: [['orders-0', 1]], lags: [511] } as const
  const groups = [group('billing', ['billing'], offsets), group('audit', ['audit'], offsets)]
  const growingLags = [{ group: 'billing', from: 167, to: 511, durationMs: 22_000 }]
  const graph = graphOf({ growingLags }, groups)

  expect(edgesOf(graph, { showsOnlyProblems: true })).toEqual(['billing reads orders: lag 511+'])
  expect(graph.nodes.map((node) => statusOf(node).text)).toContain('lag keeps growing')
})

describe('a group without committed offsets', () => {
  const COUNTED = 'billing reads orders: 2/s 3,000 read, no commit'
  const FETCHED: ApplicationFlow = {
    ...reads('billing'),
    firstRecordMs: LONG_AGO_MS,
    fetchedByPartition: [
      [0, 2000],
      [1, 1000],
    ],
  }
  const rebalancedAgo = (ms: number) => ({ rebalances: [{ atMs: NOW_MS - ms, text: '' }] })

  function shown(
    flow: Partial<ApplicationFlow>,
    state: Partial<GroupState> = {},
    ...others: GroupState[]
  ) {
    const groups = [group('g', ['billing'], state), ...others]
    const graph = graphOf({ flows: [{ ...FETCHED, ...flow }] }, groups)
    return [...edgesOf(graph), statusIn(graph, 'client:billing')]
  }

  it('shows what it has fetched, and a warning', () => {
    expect(shown({}, rebalancedAgo(100_000))).toEqual([COUNTED, 'never committed'])
  })

  it.each([
    ['before its first automatic commit', { firstRecordMs: NOW_MS - 5000 }, {}],
    ['during its first transaction', { firstRecordMs: NOW_MS - 60_000 }, {}],
    ['soon after a rebalance', {}, rebalancedAgo(5000)],
  ])('has no warning %s', (_, flow, state) => {
    expect(shown(flow, state)).toEqual([COUNTED, '1 member'])
  })

  it('has no warning for the fetches of earlier members', () => {
    expect(shown({ lastRecordMs: LONG_AGO_MS }, rebalancedAgo(80_000))[1]).toBe('idle')
  })

  it('counts only the partitions that lack an offset', () => {
    expect(shown({}, { offsets: [['orders-0', 2]], lags: [7] })).toEqual([
      'billing reads orders: 2/s lag 7+ 1,000 read, no commit',
      '1 member',
    ])
  })

  it('shows only the lag between two commits', () => {
    const offsets = [0, 1].map((partition) => [`orders-${partition}`, 2] as const)
    expect(shown({}, { offsets, lags: [7, 7] })).toEqual([
      'billing reads orders: 2/s lag 14',
      '1 member',
    ])
  })

  it.each([
    ['has fetched nothing', { fetchedByPartition: [] }, {}],
    ['is a share group', {}, { type: 'share' }],
    ['has offsets that the frame omits', {}, { omittedOffsets: 2 }],
  ] as const)('shows nothing if it %s', (_, flow, state) => {
    expect(shown(flow, state)).toEqual(['billing reads orders: 2/s', '1 member'])
  })

  it('is not blamed for the fetches of a group with the same client ID', () => {
    expect(shown({}, {}, group('other', ['billing']))).toEqual([
      'billing reads orders: 2/s no commit',
      '2 members',
    ])
  })
})

describe('a service', () => {
  it('has the producers and consumers of one client ID', () => {
    const flows = [reads('billing'), writes('billing', 'invoices')]
    expect(edgesOf(graphOf({ flows }, [group('g', ['billing'])]))).toEqual([
      'billing reads orders: 2/s',
      'billing writes invoices: 2/s',
    ])
  })

  it('has all members of a group, but no client with a merely similar ID', () => {
    const flows = [
      reads('pod-1'),
      reads('pod-2'),
      writes('pod-1', 'invoices'),
      writes('pod-1-producer', 'invoices'),
    ]
    expect(edgesOf(graphOf({ flows }, [group('g', ['pod-1', 'pod-2'])]))).toEqual([
      'g reads orders: 4/s',
      'g writes invoices: 2/s',
      'pod-1-producer writes invoices: 2/s',
    ])
  })

  it.each(['kafkajs', 'rdkafka', 'aiokafka-0.12.0', 'consumer-g-1'])(
    'is not inferred from %s',
    (id) => {
      const flows = [reads(id), writes(id, 'invoices')]
      expect(edgesOf(graphOf({ flows }, [group('g', [id])]))).toEqual(
        ['g reads orders: 2/s', `${id} producers writes invoices: 2/s`].sort(),
      )
    },
  )

  it('has the producer that commits its offsets in a transaction', () => {
    const flows = [writes('rdkafka', 'invoices', { scope: 't' }), writes('rdkafka', 'orders')]
    const groupLinks = [link('rdkafka', 'g', { transactionalId: 't' })]
    expect(edgesOf(graphOf({ flows, groupLinks }))).toEqual([
      'g writes invoices: 2/s',
      'rdkafka producers writes orders: 2/s',
    ])
  })

  it('marks a rate that it shares with another group', () => {
    const graph = graphOf({ flows: [reads('sarama')] }, [
      group('a', ['sarama']),
      group('b', ['sarama']),
    ])
    expect(edgesOf(graph)).toEqual(['a reads orders: 2/s shared', 'b reads orders: 2/s shared'])
    expect(graph.edges.map(({ records }) => records)).toEqual([null, null])
  })

  it('keeps its lag when its members have left, and gets no later fetches', () => {
    const groupLinks = [link('rdkafka', 'g', { lastMs: LONG_AGO_MS })]
    const empty = group('g', [], { offsets: [['orders-0', 2]], lags: [7] })
    const graph = graphOf({ flows: [reads('rdkafka')], groupLinks }, [empty])

    expect(edgesOf(graph)).toEqual([
      'g reads orders: lag 7+',
      'rdkafka consumers reads orders: 2/s',
    ])
    expect(statusIn(graph, 'group:g')).toBe('no members')
  })

  it('has all threads of a Streams application, whose own topics are internal', () => {
    const groupLinks = [link('x-StreamThread-1-consumer', 'app', { isStreams: true })]
    const flows = [
      reads('x-StreamThread-1-consumer'),
      writes('x-StreamThread-2-producer', 'invoices'),
      writes('x-StreamThread-1-producer', 'app-counts-changelog'),
    ]
    expect(edgesOf(graphOf({ flows, groupLinks }))).toEqual([
      'app reads orders: 2/s',
      'app writes invoices: 2/s',
    ])
  })

  it('is a connector only if a worker lists it', () => {
    const sink: MappedConnector = {
      name: 's-1',
      type: 'sink',
      state: 'RUNNING',
      tasks: 2,
      failures: ['Task 1 failed'],
      clientIds: [],
      group: 'connect-s-1',
      deadLetterTopic: 'invoices',
    }
    const flows = [
      reads('connector-consumer-s-1-0'),
      reads('connector-consumer-s-1'),
      writes('connector-dlq-producer-s-1-0', 'invoices'),
    ]
    const graph = graphOf({ flows, connectors: [sink] })

    expect(edgesOf(graph)).toEqual([
      'connector-consumer-s-1 reads orders: 2/s',
      's-1 reads orders: 2/s',
      's-1 writes dead letters to invoices: 9 dead letters 2/s',
    ])
    expect(statusIn(graph, 'connector:s-1')).toBe('1 task failed')
  })
})

describe('a problem', () => {
  it('stays until the client has succeeded', () => {
    const errors = [failure('Produce', 'MESSAGE_TOO_LARGE', { lastMs: LONG_AGO_MS })]
    expect(edgesOf(graphOf({ errors }))).toEqual(['shop writes orders: MESSAGE_TOO_LARGE'])
    expect(edgesOf(graphOf({ errors, flows: [writes('shop', 'orders')] }))).toEqual([
      'shop writes orders: 2/s',
    ])
  })

  it('is an unknown topic only while the topic is missing', () => {
    const errors = ['orders', 'typo'].map((topic) =>
      failure('Metadata', 'UNKNOWN_TOPIC_OR_PARTITION', { topic }),
    )
    expect(edgesOf(graphOf({ errors }))).toEqual(['shop asks for typo: UNKNOWN_TOPIC_OR_PARTITION'])
  })

  it('is not a rebalance of the Connect workers', () => {
    const errors = [failure('Heartbeat', 'ILLEGAL_GENERATION', { topic: null, group: 'c' })]
    const { nodes } = graphOf({ errors }, [group('c', [], { isConnect: true })])
    expect(nodes.filter(({ kind }) => kind !== 'topic')).toEqual([])
  })

  it('shows on a topic with stalled partitions', () => {
    expect(statusIn(graphOf({}, [], 'No leader.'), 'topic:orders')).toBe('2 of 2 stalled')
  })
})

it('filters by name, focus, activity and internal topics', () => {
  const idle = { rate: 0, lastRecordMs: LONG_AGO_MS }
  const graph = graphOf({
    flows: [writes('shop', 'orders'), writes('job', 'invoices', idle), reads('w', 'configs')],
  })

  expect(edgesOf(graph, { text: ' INV' })).toEqual(['job writes invoices: idle'])
  expect(edgesOf(graph, { focus: 'topic:orders' })).toEqual(['shop writes orders: 2/s'])
  expect(edgesOf(graph, { showsIdle: false })).toEqual(['shop writes orders: 2/s'])
  expect(edgesOf(graph, { showsInternal: true })).toContain('w reads configs: 2/s')
})

it('stacks topics with the same connections, unless they have errors or are searched for', () => {
  const flows = [...TABLES.map((topic) => writes('cdc', topic)), reads('audit', 'table-0')]
  const errors = [failure('Produce', 'INVALID_RECORD', { clientId: 'cdc', topic: 'table-1' })]
  const graph = graphOf({ flows, errors })

  expect(edgesOf(graph)).toEqual([
    'audit reads table-0: 2/s',
    'cdc writes 6 topics: 12/s',
    'cdc writes table-0: 2/s',
    'cdc writes table-1: 2/s INVALID_RECORD',
  ])
  expect(visibleGraph(graph, NO_FILTER).unconnected.map(({ name }) => name)).not.toContain(
    'table-2',
  )
  expect(edgesOf(graph, { text: 'table' })).toHaveLength(flows.length)
})

it('draws the failing connections of a graph that is too large, and counts the omitted ones', () => {
  const flows = Array.from({ length: 300 }, (_, index) => writes(`job-${index}`, 'orders'))
  const errors = [failure('Produce', 'INVALID_RECORD')]
  const { edges, omittedEdges } = visibleGraph(graphOf({ flows, errors }), NO_FILTER)

  expect(edges.map(describeEdge)).toContain('shop writes orders: INVALID_RECORD')
  expect(omittedEdges).toBeGreaterThan(0)
  expect(edges.length + omittedEdges).toBe(301)
})

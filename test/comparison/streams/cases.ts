// The topologies of the differential test, by name.
import type {
  Aggregation,
  Emit,
  JoinType,
  StreamOperator,
  StreamSpec,
  TableSpec,
  WindowSpec,
} from './topology-spec.ts'

type Case = readonly [name: string, topology: StreamSpec]

const JOIN_TYPES = ['inner', 'left', 'outer'] as const
const ONE_SIDED_TYPES = ['inner', 'left'] as const
const AGGREGATIONS = ['count', 'reduce', 'aggregate'] as const
const STREAM_OPERATORS = ['filter', 'filterNot', 'map', 'flatMap', 'flatMapValues'] as const

const WINDOWS = {
  tumbling: { type: 'time', size: 10, advance: 10, grace: 0 },
  hopping: { type: 'time', size: 10, advance: 4, grace: 0 },
  sliding: { type: 'sliding', size: 8, grace: 0 },
  session: { type: 'session', size: 5, grace: 0 },
} as const satisfies Record<string, WindowSpec>
const GRACE = 6
const JOIN_WINDOW = { before: 6, after: 6, grace: 0 }

const a: StreamSpec = { op: 'stream', topic: 'a' }
const b: StreamSpec = { op: 'stream', topic: 'b' }
const t: TableSpec = { op: 'table', topic: 't' }
const u: TableSpec = { op: 'table', topic: 'u' }
const v: TableSpec = { op: 'table', topic: 'v' }

function through(from: StreamSpec, ...operators: readonly StreamOperator[]): StreamSpec {
  return operators.reduce((stream, op) => ({ op, from: stream }), from)
}

function toStream(from: TableSpec): StreamSpec {
  return { op: 'toStream', from }
}

function grouped(from: StreamSpec, aggregation: Aggregation, rekey = false): TableSpec {
  return { op: 'grouped', from, aggregation, rekey }
}

function regrouped(from: TableSpec, aggregation: Aggregation = 'aggregate'): StreamSpec {
  return toStream({ op: 'regrouped', from, aggregation })
}

function windowed(from: StreamSpec, window: WindowSpec, aggregation: Aggregation, emit: Emit) {
  return { op: 'windowed', from, window, aggregation, emit, rekey: false } as const
}

function streamJoin(type: JoinType, from: StreamSpec, other: StreamSpec, window = {}): StreamSpec {
  return { op: 'streamJoin', type, from, other, ...JOIN_WINDOW, ...window }
}

function join(type: JoinType, from: TableSpec, other: TableSpec): TableSpec {
  return { op: 'join', type, from, other }
}

function foreignKeyJoin(type: JoinType, from: TableSpec, other: TableSpec): TableSpec {
  return { op: 'foreignKeyJoin', type, from, other }
}

function windowCases([name, strict]: readonly [string, WindowSpec]): Case[] {
  const lenient = { ...strict, grace: GRACE }
  const byGrace = ([label, window]: readonly [string, WindowSpec]): Case[] => [
    ...AGGREGATIONS.map((each): Case => [
      `${label}, ${each}`,
      windowed(a, window, each, 'onUpdate'),
    ]),
    [`${label}, emit on close`, windowed(a, window, 'aggregate', 'onClose')],
    [`${label}, suppressed until close`, windowed(a, window, 'count', 'suppressed')],
  ]
  return [
    ...byGrace([name, strict]),
    ...byGrace([`${name} with grace`, lenient]),
    [`${name}, rate limited`, windowed(a, lenient, 'reduce', 'rateLimited')],
    [`${name}, bursts`, windowed(through(a, 'burst'), lenient, 'aggregate', 'onUpdate')],
    [`${name}, cogroup`, { ...windowed(a, lenient, 'aggregate', 'onUpdate'), other: b }],
    [`${name}, new key`, { ...windowed(a, lenient, 'count', 'onClose'), rekey: true }],
  ]
}

function streamJoinCases(type: JoinType): Case[] {
  const name = `stream-stream ${type} join`
  return [
    [name, streamJoin(type, a, b)],
    [`${name} with grace`, streamJoin(type, a, b, { grace: GRACE })],
    [`${name}, long before`, streamJoin(type, a, b, { before: 12, after: 1, grace: 3 })],
    [`${name}, long after`, streamJoin(type, a, b, { before: 0, after: 9, grace: 3 })],
    [`${name}, duplicates`, streamJoin(type, through(a, 'flatMapValues'), b)],
    [`${name} with itself`, streamJoin(type, a, a, { grace: 2 })],
    [`${name}, new keys`, streamJoin(type, through(a, 'selectKey'), through(b, 'map'))],
  ]
}

function tableJoinCases(type: JoinType): Case[] {
  const name = `table-table ${type} join`
  const [filtered, mapped] = [
    { op: 'filter', from: t },
    { op: 'mapValues', from: u },
  ] as const
  return [
    [name, toStream(join(type, t, u))],
    [`${name}, regrouped`, regrouped(join(type, t, u))],
    [`${name} of views`, toStream(join(type, filtered, mapped))],
    [`${name} of three`, toStream(join(type, join(type, t, u), v))],
  ]
}

function lookupJoinCases(type: 'inner' | 'left'): Case[] {
  const lookup = (from: StreamSpec, other: TableSpec): StreamSpec => ({
    op: 'tableJoin',
    type,
    from,
    other,
  })
  return [
    [`stream-table ${type} join`, lookup(a, t)],
    [`stream-table ${type} join, new key`, lookup(through(a, 'selectKey'), t)],
    [`stream-table ${type} join with a join`, lookup(a, join('outer', t, u))],
    [`global ${type} join`, { op: 'globalJoin', type, from: a, topic: 'g' }],
    [`foreign-key ${type} join`, toStream(foreignKeyJoin(type, t, u))],
    [`foreign-key ${type} join, regrouped`, regrouped(foreignKeyJoin(type, t, u))],
    [
      `foreign-key ${type} join of views`,
      toStream(foreignKeyJoin(type, { op: 'filter', from: t }, { op: 'mapValues', from: u })),
    ],
  ]
}

function aggregationCases(aggregation: Aggregation): Case[] {
  return [
    [`stream ${aggregation}`, toStream(grouped(a, aggregation))],
    [`stream ${aggregation}, new key`, toStream(grouped(a, aggregation, true))],
    [`table ${aggregation}`, regrouped(t, aggregation)],
  ]
}

const COGROUP = {
  op: 'grouped',
  from: a,
  other: b,
  aggregation: 'aggregate',
  rekey: false,
} as const

const OTHER_CASES: readonly Case[] = [
  ['stateless operators', through(a, ...STREAM_OPERATORS, 'mapValues', 'selectKey')],
  ['repartition', through(a, 'selectKey', 'repartition', 'mapValues')],
  ['split', through(a, 'split')],
  ['merge', { op: 'merge', from: through(a, 'filter'), other: b }],
  ['punctuators', through(a, 'punctuate')],
  ['table', toStream(t)],
  ['table filter', toStream({ op: 'filter', from: t })],
  ['table filterNot, regrouped', regrouped({ op: 'filterNot', from: t })],
  ['table mapValues, regrouped', regrouped({ op: 'mapValues', from: t })],
  ['toTable', toStream({ op: 'toTable', from: a })],
  ['toTable, new key, regrouped', regrouped({ op: 'toTable', from: through(a, 'map') })],
  ['time limit', toStream({ op: 'suppress', from: t, limit: 7 })],
  ['time limit, full buffer', toStream({ op: 'suppress', from: t, limit: 20, maxRecords: 2 })],
  ['time limit, regrouped', regrouped({ op: 'suppress', from: grouped(a, 'reduce'), limit: 7 })],
  ['bursts, regrouped', regrouped(grouped(through(a, 'burst'), 'resettable'))],
  ['cogroup', toStream(COGROUP)],
  ['cogroup, new key, regrouped', regrouped({ ...COGROUP, from: through(a, 'map') })],
  ['word count', toStream(grouped(through(a, 'flatMapValues'), 'count', true))],
  ['tumbling, null aggregates', windowed(a, WINDOWS.tumbling, 'resettable', 'onUpdate')],
  ['session, null aggregates', windowed(a, WINDOWS.session, 'resettable', 'onUpdate')],
  ['narrow sliding', windowed(a, { ...WINDOWS.sliding, size: 1 }, 'count', 'onUpdate')],
  ['session without a gap', windowed(a, { ...WINDOWS.session, size: 0 }, 'count', 'onUpdate')],
  [
    'merge of a new key, count',
    toStream(grouped({ op: 'merge', from: through(a, 'map'), other: b }, 'count')),
  ],
  ['split, new key, count', toStream(grouped(through(a, 'selectKey', 'split'), 'count'))],
  ['join of a join', streamJoin('left', streamJoin('outer', a, b), toStream(t))],
  ['join, session', windowed(streamJoin('left', a, b), WINDOWS.session, 'reduce', 'suppressed')],
  ['join of aggregates', toStream(join('outer', grouped(a, 'reduce'), grouped(b, 'count', true)))],
  ['foreign-key join, join', toStream(join('left', foreignKeyJoin('inner', t, u), v))],
  ['foreign-key join with itself', toStream(foreignKeyJoin('left', t, t))],
  [
    'windows of windows',
    windowed(
      windowed(a, WINDOWS.tumbling, 'count', 'suppressed'),
      { type: 'time', size: 40, advance: 20, grace: 20 },
      'reduce',
      'onUpdate',
    ),
  ],
]

export const CASES: readonly Case[] = [
  ...Object.entries(WINDOWS).flatMap(windowCases),
  ...JOIN_TYPES.flatMap(streamJoinCases),
  ...JOIN_TYPES.flatMap(tableJoinCases),
  ...ONE_SIDED_TYPES.flatMap(lookupJoinCases),
  ...[...AGGREGATIONS, 'resettable' as const].flatMap(aggregationCases),
  ...OTHER_CASES,
]

function mergeAll(...streams: readonly StreamSpec[]): StreamSpec {
  return streams.reduce((from, other) => ({ op: 'merge', from, other }))
}

/** Needs every kind of repartition and changelog topic. */
export const ALL_INTERNAL_TOPICS = mergeAll(
  ...Object.values(WINDOWS).map((window) =>
    windowed(a, { ...window, grace: GRACE }, 'count', 'suppressed'),
  ),
  streamJoin('outer', through(a, 'selectKey'), b, { grace: GRACE }),
  { op: 'globalJoin', type: 'left', from: through(b, 'repartition', 'punctuate'), topic: 'g' },
  toStream(grouped(a, 'count', true)),
  regrouped(foreignKeyJoin('left', t, u)),
)

/**
 * Uses every kind of store. The results of each branch are deterministic, because each reads one
 * partition. Only the counts of the topic `b`, which start with `#`, come from several partitions.
 */
export const ALL_STORES = mergeAll(
  toStream(grouped(b, 'count', true)),
  windowed(a, { ...WINDOWS.hopping, grace: GRACE }, 'count', 'suppressed'),
  windowed(a, { ...WINDOWS.sliding, grace: GRACE }, 'reduce', 'onUpdate'),
  windowed(a, { ...WINDOWS.session, grace: GRACE }, 'aggregate', 'rateLimited'),
  streamJoin('inner', a, through(a, 'mapValues'), { grace: GRACE }),
)

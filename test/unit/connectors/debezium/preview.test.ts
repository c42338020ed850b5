import { describe, expect, test } from 'vitest'
import { optionalSchema, structSchema } from '../../../../connect/api/data/schema.ts'
import { Struct } from '../../../../connect/api/data/struct.ts'
import { NULL_VALUE } from '../../../../connect/api/data/value.ts'
import type { Properties } from '../../../../connect/api/plugin-types.ts'
import type { PreviewSample } from '../../../../connect/api/preview.ts'
import { createGenericPreview } from '../../../../connectors/debezium/common/generic-preview.ts'
import { createMysqlPreview } from '../../../../connectors/debezium/mysql/mysql-preview.ts'
import { createPostgresPreview } from '../../../../connectors/debezium/postgres/postgres-preview.ts'
import { JsonWriter } from '../../../../connect/converters/json-writer.ts'

const SETTINGS = {
  'topic.prefix': 'p',
  'database.hostname': 'db',
  'database.user': 'app',
  'database.dbname': 'shop',
  'plugin.name': 'pgoutput',
}
const ORDERS = { 'table.include.list': 'public.orders' }
const ADDRESS = structSchema({ city: optionalSchema('STRING') }, { optional: true })
const ROW = structSchema({
  card: optionalSchema('STRING'),
  id: optionalSchema('INT64'),
  'unit price': optionalSchema('FLOAT64'),
  address: ADDRESS,
})
const SAMPLE: PreviewSample = {
  topic: 'p.public.orders',
  timestampMs: 1000,
  key: NULL_VALUE,
  value: {
    schema: ROW,
    value: new Struct(ROW, {
      card: '4111',
      id: 7,
      'unit price': 2.5,
      address: new Struct(ADDRESS, { city: 'Oslo' }),
    }),
  },
  json: { key: null, value: null },
}

function open(settings: Properties, create = createPostgresPreview) {
  const reports: string[] = []
  const preview = create(
    { ...SETTINGS, ...settings },
    {
      connector: 'source',
      strict: true,
      warn: (message) => reports.push(message),
      report: (harm, setting) => reports.push(`${harm} ${setting}`),
    },
  )

  const writer = new JsonWriter({ hasNumericDecimals: true, replacesNull: true })
  const emit = async (sample: Partial<PreviewSample> = {}) =>
    (await preview.emit({ ...SAMPLE, ...sample })).map(({ kind, record }) => ({
      kind,
      key: JSON.parse(writer.value(record.keySchema, record.key)),
      value: JSON.parse(writer.value(record.valueSchema, record.value)),
    }))
  return { preview, reports, emit }
}

describe.for([
  ['PostgreSQL', createPostgresPreview, 'logical decoding message'],
  ['MySQL', createMysqlPreview, 'schema change'],
] as const)('the preview for %s', ([, create, ownKind]) => {
  test.for<[Properties, string]>([
    [{}, `insert,snapshot read,update,delete,tombstone,key change,${ownKind}`],
    [
      {
        'snapshot.mode': 'no_data',
        'skipped.operations': 'c,d',
        'skip.messages.without.change': 'true',
      },
      `update,truncate,${ownKind}`,
    ],
    [
      {
        'snapshot.mode': 'initial_only',
        'heartbeat.interval.ms': '1',
        'include.schema.changes': 'false',
      },
      'snapshot read',
    ],
  ])('with %j emits %s', async ([settings, kinds]) => {
    const records = await open(settings, create).emit()
    expect(records.map(({ kind }) => kind).join()).toBe(kinds)
  })

  test('applies the column settings, and assumes a key', async () => {
    const { emit, reports } = open(
      { 'column.mask.with.2.chars': 'public.orders.card', 'field.name.adjustment.mode': 'avro' },
      create,
    )
    const [insert] = await emit()

    expect(insert!.key).toEqual({ id: 7 })
    expect(insert!.value.after).toEqual({
      card: '**',
      id: 7,
      unit_price: 2.5,
      address: '{"city":"Oslo"}',
    })
    expect(reports).toEqual([])
  })

  test('gives a generated row the columns that the settings name', async () => {
    const { emit } = open(
      { 'column.include.list': 'public.orders.(a|b)', 'message.key.columns': '(.*).orders:b' },
      create,
    )
    const [insert] = await emit({ isGenerated: true })
    expect([insert!.key, insert!.value.after]).toEqual([{ b: 7 }, { a: 7, b: 7 }])
  })

  test('repeats its records exactly, and has none for another table', async () => {
    const records = () => open(ORDERS, create).preview.emit(SAMPLE)
    expect(await records()).toEqual(await records())
    expect(await open(ORDERS, create).emit({ topic: 'p.public.users' })).toEqual([])
  })
})

test.for<[Properties, string | null]>([
  [{}, null],
  [{ 'replica.identity.autoset.values': 'public.*:FULL' }, '4111'],
  [{ 'message.key.columns': 'public.orders:card' }, '4111'],
])("with %j, PostgreSQL's old row has the card %s", async ([settings, card]) => {
  const records = await open(settings).emit()
  expect(records.find(({ kind }) => kind === 'delete')!.value.before).toMatchObject({ id: 7, card })
})

test.for<[Properties, string[], string]>([
  [{}, ['p.sample', 'p.shop.public.a', 'q.public.a'], 'p.public.sample?'],
  [
    { 'table.include.list': '^public\\.(a|b)$,x.*' },
    ['p.x.y', 'p.y.y'],
    'p.public.a p.public.b p.x.y?',
  ],
  [{ 'table.include.list': 'PUBLIC.A' }, ['p.public.a'], 'p.public.a'],
  [{ 'table.include.list': 'sales.*' }, [], 'p.sales.sample?'],
  [{ 'table.include.list': '.*_log', 'schema.include.list': 'app' }, [], 'p.app.sample_log?'],
  [{ 'schema.include.list': 'a_b', 'topic.delimiter': '_' }, ['p_a_b_c'], 'p_a_b_c?'],
  [{ 'table.include.list': 'a.b,a.s', 'signal.data.collection': 'a.s' }, [], 'p.a.b'],
])('the inputs of %j and the topics %j are %s', ([settings, topics, expected]) => {
  const inputs = open(settings).preview.inputs(topics)
  expect(inputs.map(({ topic, isAssumed }) => topic + (isAssumed ? '?' : '')).join(' ')).toBe(
    expected,
  )
})

test.for<[setting: string, value: string, harm: string | null, others?: Properties]>([
  ['table.include.list', 'orders', 'fails'],
  ['table.include.list', 'shop.public.orders', 'fails'],
  ['table.include.list', 'public."Orders"', 'fails'],
  ['table.include.list', 'public.t$log', 'fails'],
  ['table.include.list', 'public.orders', 'fails', { 'schema.include.list': 'sales' }],
  ['table.include.list', 'audit\\..*', 'fails', { 'schema.exclude.list': 'aud.*' }],
  ['table.include.list', 'public.orders,users', 'doubtful'],
  ['table.include.list', 'public.a;public.b', 'doubtful'],
  ['table.include.list', 'public.*,.*orders,^(?!x).+$,PUBLIC\\.é\\p{L}', null],
  ['table.include.list', '${file:a:b}', null],
  ['table.include.list', 'public.orders', null, { 'schema.exclude.list': '(?!public).*' }],
  ['table.exclude.list', 'audit_\\w+', 'exposes'],
  ['table.exclude.list', '.*', 'fails'],
  ['schema.include.list', 'shop.public', 'fails'],
  ['column.exclude.list', 'card', 'exposes'],
  ['column.exclude.list', 'orders.card', 'exposes'],
  ['column.exclude.list', 'shop.orders.card', 'exposes', ORDERS],
  ['column.exclude.list', 'card,public.orders.card', 'doubtful'],
  ['column.exclude.list', 'public.users.card', 'doubtful', ORDERS],
  ['column.exclude.list', 'public.orders.crad', 'doubtful'],
  ['column.exclude.list', '.*card,.*\\.secret,public.*.token', null, ORDERS],
  ['column.exclude.list', '.*\\.data', 'doubtful', { 'signal.data.collection': 'a.s' }],
  ['column.include.list', 'id', 'fails'],
  [
    'column.include.list',
    'public.orders.id',
    'doubtful',
    { 'table.include.list': 'public.orders,public.users' },
  ],
  [
    'column.include.list',
    'public.orders.id,a.s.*',
    null,
    { ...ORDERS, 'signal.data.collection': 'a.s' },
  ],
  ['column.truncate.to.2.chars', 'card', 'exposes'],
  ['column.mask.with.2.chars', 'p.public.orders.card', 'exposes'],
  ['column.mask.with.2.chars', 'public.orders.id', 'doubtful'],
  ['column.mask.with.2.chars', 'public.orders.unit price', 'doubtful'],
  [
    'column.mask.with.2.chars',
    'public.orders.card',
    'doubtful',
    { 'column.exclude.list': '.*card' },
  ],
  ['column.mask.hash.SHA-256.with.salt.pepper', 'card', 'exposes'],
  ['message.key.columns', 'orders:id', 'doubtful'],
  ['message.key.columns', '(.*).orders:id', null, ORDERS],
  ['snapshot.include.collection.list', 'public.users', 'doubtful', ORDERS],
  ['snapshot.select.statement.overrides', 'public.orders', 'doubtful'],
  [
    'snapshot.select.statement.overrides',
    'orders',
    'doubtful',
    { 'snapshot.select.statement.overrides.orders': 'SELECT 1' },
  ],
  ['replica.identity.autoset.values', 'orders:FULL', 'doubtful'],
])('the harm of %s=%s is %s', async ([setting, value, harm, others]) => {
  const { emit, reports } = open({ ...others, [setting]: value })
  await emit()
  expect([...new Set(reports)]).toEqual(
    harm === null ? [] : [`${harm} ${setting.replace('pepper', '[hidden]')}`],
  )
})

const FILTERED = { 'publication.autocreate.mode': 'filtered', ...ORDERS }
const REPLICA = { 'database.server.id': '5', 'schema.history.internal.kafka.topic': 'history' }

test.for<[Properties, Properties, string, typeof createMysqlPreview?]>([
  [{}, { 'database.dbname': 'other' }, 'slot.name'],
  [{}, { 'database.port': '5433', 'topic.prefix': 'p' }, 'topic.prefix'],
  [{}, { 'snapshot.mode': 'initial_only' }, ''],
  [FILTERED, { 'slot.name': 'b' }, ''],
  [FILTERED, { 'slot.name': 'b', 'table.include.list': 'public.users' }, 'publication.name'],
  [REPLICA, {}, 'database.server.id,schema.history.internal.kafka.topic', createMysqlPreview],
])(
  'a connector with %j and its copy with %j conflict on "%s"',
  ([settings, changes, expected, create]) => {
    const first = open(settings, create).preview.claims!
    const second = open({ ...settings, 'topic.prefix': 'q', ...changes }, create).preview.claims!

    const shared = first.filter(({ resource, use }) =>
      second.some((each) => each.resource === resource && (use === undefined || use !== each.use)),
    )
    expect(shared.map(({ setting }) => setting).join()).toBe(expected)
  },
)

test('the generic preview emits an insert for each database of SQL Server', async () => {
  const settings = {
    'database.names': 'a, b',
    'table.include.list': 'dbo.orders',
    'column.include.list': 'dbo.orders.id',
  }
  const { preview, emit } = open(settings, createGenericPreview)

  expect(preview.inputs([]).map(({ topic }) => topic)).toEqual(['p.a.dbo.orders', 'p.b.dbo.orders'])
  expect(await emit({ topic: 'p.b.dbo.orders' })).toMatchObject([
    {
      kind: 'insert',
      key: { id: 7 },
      value: { after: { id: 7 }, source: { db: 'b', table: 'orders' } },
    },
  ])
})

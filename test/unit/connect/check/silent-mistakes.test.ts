// Pipelines whose tasks keep running, with or without the intended result.
import { inspect } from 'node:util'
import { expect, it, vi } from 'vitest'
import { transforms, type Settings } from './check-files.ts'
import {
  alarmsOf,
  AVRO,
  AVRO_KEY,
  checkPipeline,
  JDBC_SINK,
  JDBC_SOURCE,
  MONGO,
  MONGO_CDC,
  MONGO_SINK,
  MYSQL,
  PLAIN_JSON,
  POSTGRES,
  S3,
  SEARCH,
  SMT,
  STRING_KEY,
  UNWRAP,
  UPSERT,
} from './pipeline-parts.ts'

const ROW = { key: { id: 1 }, value: { id: 1, card: '4111', total: 0 } }
const TOPICS = { topics: 'cdc.public.orders' }
const SOURCE = { ...POSTGRES, ...UNWRAP }
const NO_TOMBSTONES = { ...SOURCE, 'transforms.unwrap.delete.tombstone.handling.mode': 'rewrite' }
const TABLE = { ...JDBC_SINK, ...UPSERT, ...TOPICS }
const INDEX = { ...SEARCH, ...TOPICS, 'behavior.on.null.values': 'delete' }
const COLLECTION = {
  ...MONGO_SINK,
  ...TOPICS,
  'delete.on.null.values': 'true',
  'document.id.strategy': `${MONGO}.sink.processor.id.strategy.FullKeyStrategy`,
}
const KEY_ID = transform('ExtractField$Key', { field: 'id' })

function transform(name: string, settings: Settings): Settings {
  return transforms({ t: { type: `${SMT}.${name}`, ...settings } })
}

it.each<[string, readonly Settings[], string]>([
  [
    'an obsolete setting of an old S3 sink',
    [{ ...S3, 'schema.generator.class': 'Default' }],
    'schema.generator',
  ],
  ['deletes that never reach a table', [NO_TOMBSTONES, TABLE], 'deletes nothing'],
  [
    'deletes that never reach an index',
    [NO_TOMBSTONES, { ...INDEX, ...KEY_ID }],
    'deletes nothing',
  ],
  ['deletes that never reach a collection', [NO_TOMBSTONES, COLLECTION], 'deletes nothing'],
  ['a topic without its schema', [SOURCE, { ...TABLE, topics: 'cdc.orders' }], 'no sink reads'],
  [
    'a topic that the source renames',
    [{ ...POSTGRES, ...transform('RegexRouter', { regex: '.*', replacement: 'all' }) }, TABLE],
    'no sink reads all',
  ],
  [
    'a pattern that matches the schema history',
    [
      { ...MYSQL, ...UNWRAP, 'schema.history.internal.kafka.topic': 'cdc.history' },
      { ...TABLE, topics: '', 'topics.regex': 'cdc[.].*' },
    ],
    'the schema history',
  ],
  [
    'a schema in a primary key',
    [SOURCE, { ...TABLE, ...STRING_KEY, 'pk.fields': 'id' }],
    'part of the key',
  ],
  ['a schema in a document ID', [SOURCE, { ...INDEX, ...STRING_KEY }], 'part of the key'],
  [
    'a cast inside an envelope',
    [{ ...POSTGRES, ...transform('Cast$Value', { spec: 'id:string' }) }],
    'the field id',
  ],
  [
    'a time inside an envelope',
    [
      {
        ...POSTGRES,
        ...transform('TimestampConverter$Value', { field: 'at', 'target.type': 'Date' }),
      },
    ],
    'the field at',
  ],
])('warns of %s', async (_, connectors, text) => {
  expect(alarmsOf(await checkPipeline(connectors))).toEqual([
    expect.stringMatching(`^warning: .*${text}`),
  ])
})

it.each<[string, readonly Settings[], object?]>([
  [
    'a table in another case',
    [
      { ...POSTGRES, ...transform('RegexRouter', { regex: '.*[.](.*)', replacement: '$1' }) },
      { ...TABLE, topics: 'ORDERS' },
    ],
  ],
  ['deletes that arrive', [SOURCE, TABLE, { ...INDEX, ...KEY_ID }, COLLECTION]],
  ['a key that the sink ignores', [NO_TOMBSTONES, { ...S3, ...TOPICS, ...STRING_KEY }]],
  ['Avro keys beside schemaless values', [{ ...S3, ...PLAIN_JSON, 'store.kafka.keys': 'true' }]],
  [
    'a masked field that is already zero',
    [{ ...JDBC_SINK, ...AVRO, ...AVRO_KEY, ...transform('MaskField$Value', { fields: 'total' }) }],
    ROW,
  ],
  [
    'a flattened field',
    [
      {
        ...S3,
        ...transforms({
          flat: { type: `${SMT}.Flatten$Value` },
          cast: { type: `${SMT}.Cast$Value`, spec: 'address.zip:string' },
        }),
      },
    ],
  ],
  [
    'the time of a MongoDB outbox',
    [
      {
        ...MONGO_CDC,
        ...transforms({
          outbox: {
            type: 'io.debezium.connector.mongodb.transforms.outbox.MongoEventRouter',
            'collection.field.event.timestamp': 'at',
          },
        }),
      },
    ],
  ],
])('accepts %s', async (_, connectors, record) => {
  expect(alarmsOf(await checkPipeline(connectors, record))).toEqual([])
})

it.each([
  ['$1', 'orders'],
  ['db-$1-v2', 'db-orders-v2'],
])('follows an unlisted table through the route %s', async (replacement, topics) => {
  const source = {
    ...POSTGRES,
    'table.include.list': 'public[.].*',
    ...transform('RegexRouter', { regex: '.*[.](.*)', replacement }),
  }

  expect((await checkPipeline([source, { ...TABLE, topics }])).verdict).toBe('failed')
  expect(alarmsOf(await checkPipeline([source, { ...TABLE, ...UNWRAP, topics }], ROW))).toEqual([])
})

it('warns of one masked field in the wrong case', async () => {
  const sink = {
    ...S3,
    ...AVRO,
    ...AVRO_KEY,
    ...transform('MaskField$Value', { fields: 'id,CARD' }),
  }
  expect(alarmsOf(await checkPipeline([sink], ROW))).toEqual([
    expect.stringContaining('field CARD;'),
  ])
})

it.each<[Settings, number, string | null]>([
  [{ format: 'yyyy-MM-DD' }, 1.7e12, 'day of the year'],
  [{ format: 'hh:mm' }, 1.7e12, 'from 1 to 12'],
  [{}, 1.7e9, 'unix.precision=seconds'],
  [{}, 1.7e15, 'unix.precision=microseconds'],
  [{ 'unix.precision': 'seconds' }, 1.7e9, null],
  [{ format: 'YYYY-ww hh a' }, 1.7e12, null],
  [{ format: "yyyy-MM-dd 'hour' HH.SSS" }, 1.7e12, null],
])('checks TimestampConverter with %o on %d', async (settings, placed, warning) => {
  const convert = transform('TimestampConverter$Value', {
    field: 'placed',
    'target.type': 'string',
    format: 'yyyy',
    ...settings,
  })
  const report = await checkPipeline([{ ...S3, ...PLAIN_JSON, ...convert }], { value: { placed } })

  expect(alarmsOf(report).join()).toMatch(warning ?? /^$/)
})

it.each(['public.orders', 'public.*'])(
  "does not take the routed topic of %s for another source's table",
  async (tables) => {
    const topic = 'cdc.public.orders-flat'
    const plain = { ...POSTGRES, ...AVRO, 'table.include.list': 'public.*', 'slot.name': 'plain' }
    const route = { type: `${SMT}.RegexRouter`, regex: '(.*)', replacement: '$1-flat' }
    const flat = {
      ...POSTGRES,
      ...AVRO,
      'table.include.list': tables,
      ...transforms({ unwrap: { type: UNWRAP['transforms.unwrap.type'] }, route }),
    }

    for (const sample of [undefined, ROW, { ...ROW, topic }]) {
      const report = await checkPipeline(
        [plain, flat, { ...TABLE, ...AVRO, topics: topic }],
        sample,
      )
      expect(alarmsOf(report).filter((alarm) => alarm.startsWith('error'))).toEqual([])
      expect(report.connectors[2]?.recordKinds).toContain('insert')
    }
  },
)

it('follows a table that one source names and another also captures', async () => {
  const all = { ...POSTGRES, 'table.include.list': 'public.*', 'slot.name': 'all' }

  expect(alarmsOf(await checkPipeline([SOURCE, all, TABLE]))).toContainEqual(
    expect.stringMatching(/^error: .*"c1"/),
  )
})

it('warns if two sources write one topic in different formats', async () => {
  const source = { ...JDBC_SOURCE, query: 'SELECT * FROM orders' }

  expect(alarmsOf(await checkPipeline([source, source]))).toEqual([])
  expect(alarmsOf(await checkPipeline([source, { ...source, ...AVRO }]))).toEqual([
    expect.stringMatching(/^warning: .*two formats/),
  ])
})

it('rejects a sample whose timestamp is not a date', () => {
  expect(() => checkPipeline([MONGO_CDC], { ...ROW, timestamp: 9e15 })).toThrow('milliseconds')
})

it('hides the values of config providers in every connector', async ({ onTestFinished }) => {
  vi.stubEnv('TENANT', 'BlueHeron')
  onTestFinished(() => void vi.unstubAllEnvs())
  const reference = '${env:TENANT}'
  const source = {
    ...POSTGRES,
    ...AVRO,
    'database.hostname': `${reference}.invalid`,
    'database.dbname': reference,
    'topic.prefix': reference,
  }
  const sink = { ...INDEX, ...AVRO, ...KEY_ID, topics: '', 'topics.regex': '.*orders' }
  const workerOverrides = { 'config.providers': 'env', 'config.providers.env.class': 'EnvVar' }

  const report = await checkPipeline([source, source, sink], ROW, { workerOverrides })

  const text = inspect(report, { depth: null, maxStringLength: null })
  expect(report.connectors[2]?.records[0]?.[0]?.record?.topic).toBe(`${reference}.public.orders`)
  expect(text).not.toMatch(/blueheron/i)
  expect(text).not.toContain(Buffer.from('BlueHeron').toString('hex'))
})

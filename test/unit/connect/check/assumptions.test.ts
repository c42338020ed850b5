import { expect, it } from 'vitest'
import { parseSamples } from '../../../../connect/check/sample-records.ts'
import { check, JDBC_SINK, POSTGRES, registryConverter, type Settings } from './check-files.ts'

const JDBC = {
  name: 'source',
  'connector.class': 'io.confluent.connect.jdbc.JdbcSourceConnector',
  'connection.url': 'jdbc:sqlite:shop.db',
  'table.whitelist': 'orders',
  'topic.prefix': 'shop-',
  mode: 'incrementing',
}
const TIMED = { ...JDBC, mode: 'timestamp', 'timestamp.column.name': 'at' }
const MONGO = {
  name: 'source',
  'connector.class': 'com.mongodb.kafka.connect.MongoSourceConnector',
  database: 'shop',
  collection: 'orders',
}
const MONGO_CDC = {
  name: 'source',
  'connector.class': 'io.debezium.connector.mongodb.MongoDbConnector',
  'mongodb.connection.string': 'mongodb://db.invalid/?replicaSet=rs0',
  'topic.prefix': 'shop',
}

async function checkSample(settings: Settings, sample?: object) {
  const samples = sample === undefined ? [] : parseSamples(JSON.stringify(sample))
  const { assumptions, findings } = (await check([settings], { samples })).connectors[0]!
  const warnings = findings.filter(({ severity }) => severity === 'warning')
  return { assumptions, warnings: warnings.map(({ message }) => message) }
}

it.each<[string, object, Settings]>([
  ['row_id is the auto-increment column', { id: 'a7' }, JDBC],
  ['id is the auto-increment column', { item: 'lamp' }, JDBC],
  ['count is the auto-increment column', { id: 'a7', count: 2 }, JDBC],
  ['with the value 1', { n: null }, { ...JDBC, 'incrementing.column.name': 'n' }],
  ['with the value 2024-01-01', { id: 1 }, TIMED],
  ['with the value 2024-01-01', { at: null }, TIMED],
  ['the primary key has the column item', { item: 'lamp' }, POSTGRES],
  ["id, with the key's value", { key: 7, value: { item: 'lamp' } }, POSTGRES],
  ["id, with the field's value", { key: { id: 7 }, value: { id: 8 } }, POSTGRES],
  ['_id is an ObjectId', { item: 'lamp' }, MONGO],
  ['_id is an ObjectId', { item: 'lamp' }, MONGO_CDC],
  ['the key is {"id":"1"}', { op: 'c', after: '{}' }, MONGO_CDC],
])('warns "%s" for %j', async (fact, sample, settings) => {
  const { assumptions, warnings } = await checkSample(settings, sample)

  expect(assumptions).toContainEqual(expect.stringContaining(fact))
  expect(warnings).toContainEqual(expect.stringContaining(fact))
})

it.each<[string, object, Settings]>([
  ['id is the auto-increment column', { id: 7 }, JDBC],
  ['the topic is shop-orders', { id: 7 }, JDBC],
  ['the timestamp is 1704067200000', { id: 7 }, JDBC],
  ['tags is a JSON column', { id: 7, tags: {} }, JDBC],
  ['of type TIMESTAMP NOT NULL', { at: 5 }, TIMED],
  ['the primary key has the column id', { id: 7 }, POSTGRES],
  ['tags is an array column', { id: 7, tags: [1] }, POSTGRES],
  ['REPLICA IDENTITY DEFAULT', { id: 7 }, POSTGRES],
  ['"before" is null', { op: 'c', after: { id: 7 } }, POSTGRES],
  ["_id is that of the sample's key", { key: 7, value: {} }, MONGO],
  ['the value has the schema', { id: 7 }, { ...JDBC_SINK, ...registryConverter() }],
  ['offset 0 of partition 0', { id: 7 }, JDBC_SINK],
])('lists "%s" for %j without a warning', async (fact, sample, settings) => {
  const { assumptions, warnings } = await checkSample(settings, sample)

  expect(assumptions).toContainEqual(expect.stringContaining(fact))
  expect(warnings).toEqual([])
})

it('assumes nothing about a complete sample', async () => {
  const schema = { type: 'struct', fields: [{ field: 'id', type: 'int32' }] }
  const sample = { topic: 'shop-orders', timestamp: 5, value: { schema, payload: { id: 7 } } }

  expect((await checkSample({ ...JDBC, mode: 'bulk' }, sample)).assumptions).toEqual([])
})

it.each([TIMED, POSTGRES, MONGO, JDBC_SINK])(
  'lists nothing for generated rows: %#',
  async (settings) => {
    expect(await checkSample(settings)).toEqual({ assumptions: [], warnings: [] })
  },
)

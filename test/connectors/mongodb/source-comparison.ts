// Both sources replay the same changes from a timestamp, so their records must have the same bytes.
import type { Timestamp } from 'mongodb'
import { beforeAll } from 'vitest'
import type { Cluster, ConnectorSettings } from '../../../fixture/index.ts'
import { compareWithJava } from './java-comparison.ts'
import {
  ALL_TYPES,
  bson,
  BYTES_CONVERTER,
  Connector,
  JSON_CONVERTER,
  mongoSettings,
  PACKAGE,
  type Setup,
} from './mongo-setup.ts'

const FORMATTER = `${PACKAGE}.source.json.formatter`
const WITH_SCHEMAS = {
  'output.format.key': 'schema',
  'output.format.value': 'schema',
  'key.converter': JSON_CONVERTER,
  'value.converter': JSON_CONVERTER,
}
/** Resume tokens, times since 2023, the IDs of sessions and collections, and the server's port. */
const VARYING =
  /82[\dA-F]{20,}|20(?!20)\d\d-[\d:.T-]+Z|\b(?:1[7-9]|2\d)\d{8}(?:\d{3}\b|, \\?"i\\?": \d+)|(?<=")(?!ABEi)[\w+/]{22}(?:==|[\w+/]{21}=)|(?<=127\.0\.0\.1:)\d+/g
const ITEMS = { database: 'shop', collection: 'items' }

function record(name: string, fields: Record<string, unknown>, more: object[] = []) {
  const list = Object.entries(fields).map(([field, type]) => ({ name: field, type }))
  return { type: 'record', name, fields: [...list, ...more] }
}

const NESTED = record('Nested', { a: { type: 'array', items: 'int' }, b: 'bytes' })
const CUSTOM_SCHEMA = record(
  'shop.Item',
  {
    int: 'double',
    big: 'int',
    tiny: 'float',
    double: 'long',
    date: { type: 'long', logicalType: 'timestamp-millis' },
    time: 'long',
    text: 'bytes',
    nothing: 'string',
    'nested.b._id': { type: 'map', values: 'long' },
    nested: ['null', NESTED],
    again: ['null', 'Nested'],
  },
  [{ name: 'absent', type: 'string', default: 'none' }],
)

/** The settings of each case, and the number of records in each of its topics. */
const CASES: Readonly<Record<string, readonly [ConnectorSettings, Record<string, number>]>> = {
  deployment: [
    {
      'change.stream.full.document.before.change': 'whenAvailable',
      'change.stream.show.expanded.events': true,
      'topic.suffix': 'end',
      'topic.separator': '-',
      'topic.namespace.map': String.raw`{"shop.items": "goods", "/a.*(?:\.l.*)?": "{coll_sep}{db}"}`,
    },
    { 'deployment-goods-end': 7, 'deployment-log-audit-end': 4, 'deployment-audit-end': 1 },
  ],
  extended: [
    {
      database: 'shop',
      'output.json.formatter': `${FORMATTER}.ExtendedJson`,
      'change.stream.full.document': 'updateLookup',
      'change.stream.document.key.as.key': false,
      pipeline: `[{$match: {operationType: {$in: ['INSERT', 'UPDATE']}}}, {$addFields: {n: 1.0}}]`,
      collation: '{"locale": "en", "strength": 2}',
    },
    { 'extended.shop.items': 4 },
  ],
  simplified: [
    {
      ...ITEMS,
      'output.json.formatter': `${FORMATTER}.SimplifiedJson`,
      'output.format.key': 'bson',
      'key.converter': BYTES_CONVERTER,
      'publish.full.document.only': true,
      'publish.full.document.only.tombstone.on.delete': true,
    },
    { 'simplified.shop.items': 5 },
  ],
  schema: [{ ...ITEMS, ...WITH_SCHEMAS }, { 'schema.shop.items': 6 }],
  inferred: [
    { ...ITEMS, ...WITH_SCHEMAS, 'output.schema.infer.value': true },
    { 'inferred.shop.items': 6 },
  ],
  custom: [
    {
      ...ITEMS,
      ...WITH_SCHEMAS,
      'publish.full.document.only': true,
      'output.schema.key': JSON.stringify(record('Key', { 'documentKey._id': 'string' })),
      'output.schema.value': JSON.stringify(CUSTOM_SCHEMA),
      'mongo.errors.tolerance': 'all',
      'mongo.errors.deadletterqueue.topic.name': 'custom.rejected',
    },
    { 'custom.shop.items': 1, 'custom.rejected': 3 },
  ],
  copied: [
    {
      database: 'shop',
      'startup.mode': 'copy_existing',
      'copy.existing.pipeline': '[{$sort: {_id: -1}}]',
      pipeline: '[{$addFields: {added: "$ns.coll"}}]',
      'output.format.value': 'bson',
      'value.converter': JSON_CONVERTER,
    },
    { 'copied.shop.items': 2 },
  ],
}

export function compareSources(setup: () => Setup): void {
  let startTime = ''

  beforeAll(async () => {
    const { client } = setup()
    const { operationTime } = await client.db('admin').command({ appendOplogNote: 1, data: {} })
    startTime = JSON.stringify({ $timestamp: timeOf(operationTime as Timestamp) })
    const options = { changeStreamPreAndPostImages: { enabled: true } }
    const items = await client.db('shop').createCollection('items', options)
    const unchanged = { forceServerObjectId: true }
    await items.insertOne(bson(ALL_TYPES), unchanged)
    await items.insertOne(bson('{_id: {a: 1, b: NumberLong(2)}, n: 1, gone: 1}'), unchanged)
    await items.updateOne({ n: 1 }, { $set: { 'deep.x': 2.5 }, $unset: { gone: '' } })
    await items.replaceOne({ n: 1 }, { n: 2 })
    await client.withSession((session) =>
      session.withTransaction(() =>
        items.insertOne(bson('{_id: "c", n: 3}'), { ...unchanged, session }),
      ),
    )
    await items.deleteOne({ n: 3 })
    const log = client.db('audit').collection('log')
    await log.insertOne(bson('{_id: 1, n: 1}'))
    await log.createIndex({ n: 1 })
    await client.db('audit').dropDatabase()
  })

  async function run(k: Cluster, name: string) {
    const [settings, counts] = CASES[name]!
    await using connector = await Connector.start(k, name, {
      ...mongoSettings('Source', setup().server),
      'startup.mode': 'timestamp',
      'startup.mode.timestamp.start.at.operation.time': startTime,
      'topic.prefix': name,
      ...settings,
    })
    const topics: Record<string, unknown> = {}
    for (const [topic, count] of Object.entries(counts)) {
      const records = await connector.read(topic, count)
      topics[topic] = records.map(({ keyBytes, bytes }) =>
        [keyBytes, bytes].map((each) => each && each.toString('latin1')),
      )
    }
    if (name !== 'schema') return { topics }
    // The offset is the resume token of the last record, which is also its key here.
    const [last] = (await k.read('schema.shop.items')).slice(-1)
    const { _id: token } = JSON.parse(last!.key!).payload
    await connector.waitUntil(async () => (await connector.offsets())[0]?.offset['_id'] === token)
    return { topics, offsets: await connector.offsets() }
  }

  compareWithJava(setup, { kind: 'source', names: Object.keys(CASES), run, varying: VARYING })
}

function timeOf({ t, i }: Timestamp) {
  return { t, i }
}

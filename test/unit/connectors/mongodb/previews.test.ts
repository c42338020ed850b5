import { describe, expect, it } from 'vitest'
import { NULL_VALUE } from '../../../../connect/api/data/value.ts'
import { ToleratedError, type PreviewContext } from '../../../../connect/api/preview.ts'
import { debeziumMongodbPlugin } from '../../../../connectors/debezium/debezium-plugins.ts'
import {
  mongoSinkPlugin,
  mongoSourcePlugin,
} from '../../../../connectors/mongodb/mongodb-plugins.ts'
import type {
  Properties,
  SinkRecord,
  SourceConnectorPlugin,
  Struct,
} from '../../../../connect/plugin-api.ts'
import type { Json } from '../../../../src/base/exact-json.ts'

const SINK = 'com.mongodb.kafka.connect.sink'
const PLACEHOLDER = '${file:/secrets:uri}'
const DOCUMENT = { _id: 1, total: 2.5, card: '4111' }
const GENERATED = { sample_id: 1 }
const CHANGES = ['insert', 'update', 'replace', 'delete']

const id = (name: string) => ({
  'document.id.strategy': `${SINK}.processor.id.strategy.${name}Strategy`,
})

function createContext() {
  const reports: string[] = []
  const context: PreviewContext = {
    connector: 'c',
    strict: true,
    warn: () => undefined,
    report: (harm, setting, message) => reports.push(`${harm} ${setting}: ${message}`),
  }
  return { context, reports }
}

async function emit(plugin: SourceConnectorPlugin, properties: Properties, value: Json = DOCUMENT) {
  const { context, reports } = createContext()
  const preview = await plugin.preview!(properties, context)
  const topic = preview.inputs([])[0]?.topic ?? ''
  const json = { key: null, value }
  const records = await preview.emit({
    topic,
    timestampMs: 0,
    key: NULL_VALUE,
    value: NULL_VALUE,
    json,
    isGenerated: value === GENERATED,
  })
  return { preview, reports, first: records[0], kinds: records.map(({ kind }) => kind) }
}

describe('the preview of the MongoDB sink', () => {
  async function write(settings: Properties, value: string | null, key: string | null = null) {
    const { context, reports } = createContext()
    const properties = { 'connection.uri': PLACEHOLDER, topics: 't', database: 'd', ...settings }
    const preview = await mongoSinkPlugin.preview!(properties, context)
    const writes = await preview.write({ topic: 't', key, value } as SinkRecord)
    return { reports, texts: writes.map(({ text }) => text) }
  }

  it('shows the namespace and the write model', async () => {
    expect(await write({ 'topic.override.t.collection': 'c' }, '{_id: 1, a: 2}')).toEqual({
      texts: ['d.c', 'replaceOne with upsert', '{"_id": 1}', '{"_id": 1, "a": 2}'],
      reports: [],
    })

    const handler = { 'change.data.capture.handler': `${SINK}.cdc.debezium.rdbms.RdbmsHandler` }
    const deleted = await write(handler, '{op: "d"}', '{id: 1}')
    expect(deleted.texts).toEqual(['d.t', 'deleteOne', '{"_id": {"id": 1}}'])
    expect((await write(handler, null, '{id: 1}')).texts).toEqual([])
  })

  it.each<[Properties, string | null, string]>([
    [id('ProvidedInKey'), '{}', 'Could not convert the key'],
    [id('ProvidedInValue'), '{id: 1}', 'needs an _id in the value'],
    [{}, null, 'tombstone'],
    [{ topics: 'other', 'errors.tolerance': 'all' }, '{}', 'Unknown topic'],
    [{ 'timeseries.timefield': 'at' }, '{at: 1}', 'without a date in the field at'],
    [{ collection: '${topic}' }, '{}', 'expands no variables'],
    [{ 'mongo.errors.tolerance': 'data' }, '{$schema: 1}', 'fails the whole batch'],
    [
      { 'mongo.errors.tolerance': 'all', 'errors.log.enable': 'true' },
      '[]',
      'errors.tolerance=all',
    ],
  ])('fails with %j on %s', async (settings, value, message) => {
    const result = write(settings, value, 'order-1')
    await expect(result).rejects.toThrow(message)
    await expect(result).rejects.not.toBeInstanceOf(ToleratedError)
  })

  it('needs a sample until a record has had an _id', async () => {
    const properties = { topics: 't', database: 'd', ...id('ProvidedInValue') }
    const preview = await mongoSinkPlugin.preview!(properties, createContext().context)
    const recordOf = (value: string) => ({ topic: 't', key: null, value }) as SinkRecord

    expect(() => preview.write(recordOf('{}'))).toThrow('needs an _id')
    expect(preview.needsSample).toBe(true)
    await preview.write(recordOf('{_id: 1}'))
    expect(preview.needsSample).toBe(false)
  })

  it('says if the task would continue', async () => {
    await expect(write({ 'mongo.errors.tolerance': 'data' }, '[]')).rejects.toThrow(ToleratedError)
  })

  it.each<[Properties, string | null, string[]]>([
    [
      { ...id('PartialValue'), 'value.projection.type': 'allowlist' },
      '{a: 1}',
      ['selects no field'],
    ],
    [id('ProvidedInKey'), '{_id: 2}', ['has its own _id']],
    [id('ProvidedInKey'), '{_id: 1}', []],
    [
      { ...id('FullKey'), 'delete.on.null.values': 'true', 'bulk.write.ordered': 'false' },
      null,
      ['a delete can run before'],
    ],
  ])('reports a write to the wrong document with %j on %s', async (settings, value, parts) => {
    const { reports } = await write(settings, value, '{_id: 1}')
    expect(reports).toEqual(parts.map((part) => expect.stringContaining(part)))
  })
})

describe('the preview of the MongoDB source', () => {
  const BASE = { 'connection.uri': PLACEHOLDER, database: 'shop', collection: 'orders' }
  const ONLY_DOCUMENTS = { 'publish.full.document.only': 'true' }
  const run = (settings: Properties, value?: Json) =>
    emit(mongoSourcePlugin, { ...BASE, ...settings }, value)
  const match = (query: string) => ({ pipeline: `[{$match: ${query}}]` })

  it.each<[Properties, string[]]>([
    [{}, [...CHANGES, 'drop']],
    [
      { ...ONLY_DOCUMENTS, 'copy.existing': 'true', 'heartbeat.interval.ms': '1' },
      ['insert', 'update', 'replace', 'copied document', 'heartbeat'],
    ],
    [
      { ...ONLY_DOCUMENTS, 'publish.full.document.only.tombstone.on.delete': 'true' },
      ['insert', 'update', 'replace', 'tombstone', 'drop'],
    ],
    [match('{"fullDocument.other": {$gt: 1}}'), ['insert', 'replace']],
    [match('{operationType: "rename"}'), []],
    [
      {
        pipeline: '[{$set: {a: "$fullDocument.other"}}, {$match: {a: 1, operationType: "insert"}}]',
      },
      ['insert'],
    ],
  ])('emits every kind of record with %j', async (settings, kinds) => {
    expect(await run(settings)).toMatchObject({ kinds, reports: [] })
  })

  it('reads the sample as Extended JSON, and adds an ID', async () => {
    const { first } = await run(ONLY_DOCUMENTS, { at: { $date: '1970-01-01T00:00:01Z' } })
    expect(first?.record.value).toBe(
      `{"_id": {"$oid": "${'0'.repeat(24)}"}, "at": {"$date": 1000}}`,
    )
    await expect(run({}, [1])).rejects.toThrow('must be a document')
  })

  it('adds the fields of the schema to a generated document only', async () => {
    const schema = { type: 'record', name: 'V', fields: [{ name: 'order.paid', type: 'boolean' }] }
    const settings = {
      ...ONLY_DOCUMENTS,
      'output.format.value': 'schema',
      'output.schema.value': JSON.stringify(schema),
    }
    expect((await run(settings, GENERATED)).kinds).toContain('insert')
    await expect(run(settings)).rejects.toThrow('order.paid')
  })

  it('does not vouch for the result of an expression', async () => {
    const { first } = await run({ pipeline: '[{$set: {a: {$toString: "$documentKey._id"}}}]' })
    expect(first?.isRare).toBe(true)
  })

  it.each<[Properties, RegExp]>([
    [match('{status: "paid"}'), /^fails pipeline.*can match no/],
    [match('{operationType: "INSERT"}'), /^fails pipeline.*can match no/],
    [match('{operationType: "update", "fullDocument.a": 1}'), /^fails pipeline.*can match no/],
    [{ pipeline: '[{$unwind: "$a"}]' }, /^fails pipeline.*\$unwind/],
    [{ pipeline: '[{$project: {fullDocument: 1}}]' }, /^fails pipeline.*removes ns.db/],
    [{ pipeline: '[{$replaceWith: "$fullDocument"}]' }, /^fails pipeline.*resume token/],
    [{ collection: 'a,b' }, /^doubtful collection/],
    [
      { 'copy.existing': 'true', 'startup.mode.copy.existing.namespace.regex': '^orders' },
      /^fails.*no document is copied/,
    ],
    [
      {
        'output.format.key': 'schema',
        'output.schema.key':
          '{"type": "record", "name": "K", "fields": [{"name": "fullDocument.card", "type": "string"}]}',
      },
      /^fails.*each update event.*fullDocument.card/,
    ],
  ])('reports %j', async (settings, report) => {
    expect((await run(settings)).reports[0]).toMatch(report)
  })

  it('finds the topics that it can write', async () => {
    const map = '{"shop.orders": "sales", "crm": "people"}'
    const { preview } = await run({
      database: '',
      collection: '',
      'topic.prefix': 'p',
      'topic.namespace.map': map,
    })
    expect(preview.inputs(['p.people.a.b', 'p.shop.orders', 'q.shop.items'])).toEqual([
      { topic: 'p.sales', isAssumed: false },
      { topic: 'p.people.a.b', isAssumed: true },
    ])
  })
})

describe('the preview of Debezium for MongoDB', () => {
  const BASE = { 'mongodb.connection.string': PLACEHOLDER, 'topic.prefix': 'p' }
  const ORDERS = { 'collection.include.list': 'shop.orders' }
  const run = (settings: Properties) => emit(debeziumMongodbPlugin, { ...BASE, ...settings })

  it.each<[Properties, string[]]>([
    [{}, [...CHANGES, 'tombstone', 'snapshot read']],
    [
      { 'snapshot.mode': 'initial_only', 'filters.match.mode': 'literal', ...ORDERS },
      ['snapshot read'],
    ],
    [
      {
        'skipped.operations': 'u,d',
        'snapshot.mode': 'no_data',
        'heartbeat.interval.ms': '1',
        'provide.transaction.metadata': 'true',
        'signal.data.collection': 'shop.signals',
      },
      ['insert', 'transaction metadata', 'transaction metadata', 'signal', 'heartbeat'],
    ],
    [
      {
        'cursor.pipeline': '[{$match: {operationType: "delete"}}]',
        'tombstones.on.delete': 'false',
      },
      ['delete', 'snapshot read'],
    ],
  ])('emits every kind of record with %j', async (settings, kinds) => {
    expect(await run(settings)).toMatchObject({ kinds, reports: [] })
  })

  it("applies the task's field rules, and claims the topic prefix", async () => {
    const { first, preview, reports } = await run({
      'capture.scope': 'collection',
      'capture.target': 'shop.orders',
      'field.exclude.list': '*.orders.card',
    })
    expect(preview.inputs(['p.shop.items'])).toEqual([{ topic: 'p.shop.orders', isAssumed: false }])
    expect((first!.record.value as Struct).get('after')).toBe('{"_id": 1,"total": 2.5}')
    expect(preview.claims).toMatchObject([{ setting: 'topic.prefix' }])
    expect(reports).toEqual([])
  })

  it.each<[Properties, string]>([
    [{ 'collection.include.list': 'orders' }, 'fails collection.include.list'],
    [{ 'collection.exclude.list': 'cards' }, 'exposes collection.exclude.list'],
    [{ ...ORDERS, 'database.include.list': 'crm' }, 'fails collection.include.list'],
    [{ ...ORDERS, 'capture.scope': 'database', 'capture.target': 'crm' }, 'fails capture.target'],
    [{ ...ORDERS, 'field.exclude.list': 'p.shop.orders.card' }, 'doubtful field.exclude.list'],
    [
      { 'collection.include.list': 'shop.*', 'filters.match.mode': 'literal' },
      'doubtful collection.include.list',
    ],
    [{ 'database.exclude.list': 'crm' }, 'doubtful database.exclude.list'],
    [{ 'cursor.pipeline': '[{$unset: "documentKey"}]' }, 'fails cursor.pipeline'],
  ])('reports %j', async (settings, report) => {
    expect((await run(settings)).reports).toEqual([expect.stringContaining(report)])
  })
})

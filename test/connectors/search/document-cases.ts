import { expect, test } from 'vitest'
import {
  BYTES_SCHEMA,
  dateSchema,
  Decimal,
  decimalSchema,
  Instant,
  INT32_SCHEMA,
  INT64_SCHEMA,
  Schema,
  STRING_SCHEMA,
  Struct,
  structSchema,
  timestampSchema,
} from '../../../connect/plugin-api.ts'
import { createConnector, withSchema } from '../../support/fixture/connector-runs.ts'
import { localize, samplesOf } from '../support/samples.ts'
import { AIVEN, AIVEN_4, byKey, ELASTIC, WITH_SCHEMAS, type SearchSetup } from './search-setup.ts'

const PRICE = '12345678901234567890.123456780'
const ROW = structSchema({
  big: INT64_SCHEMA,
  price: decimalSchema(9),
  micros: INT64_SCHEMA.with({ name: 'io.debezium.time.MicroTimestamp' }),
  at: timestampSchema(),
  day: dateSchema(),
  bytes: BYTES_SCHEMA,
  text: STRING_SCHEMA,
  size: INT32_SCHEMA.with({ optional: true, defaultValue: 7 }),
  tags: new Schema('MAP', { keySchema: STRING_SCHEMA, valueSchema: INT32_SCHEMA }),
})
const ROW_RECORD = {
  key: 'row',
  value: withSchema(
    ROW,
    new Struct(ROW, {
      big: 9_223_372_036_854_775_807n,
      price: Decimal.parse(PRICE),
      micros: 1_700_000_000_123_457,
      at: new Instant(1_700_000_000_123),
      day: new Instant(19_675 * 86_400_000),
      bytes: Buffer.from([0, 255, 10]),
      text: 'ü漢\n"',
      tags: new Map([['a', 1]]),
    }),
  ),
}

function rowText(price: string, tags: string) {
  return `{"big":9223372036854775807,"price":${price},"micros":1700000000123457,"at":1700000000123,"day":19675,"bytes":"AP8K","text":"ü漢\\n\\"","size":7,"tags":${tags}}`
}

export function documentCases(s: SearchSetup) {
  sampleCases(s)
  typeCases(s)
  idCases(s)
  targetCases(s)
}

function sampleCases(s: SearchSetup) {
  const runSample = async (sample: Record<string, string>, offset: number) => {
    await createConnector(s.k, sample['name']!, localize(sample, s.k, s.server.port))
    await s.waitForCommit(sample['name']!, offset)
    await s.k.connect.remove(sample['name']!)
  }

  // Two of the samples use the same topic and index, so they take turns.
  test('every sample delivers its records', async () => {
    const [keyless, keyed, avro, ...others] = [...samplesOf(AIVEN), ...samplesOf(ELASTIC)]
    expect(others).toEqual([])
    await s.k.admin.createTopics([{ name: 'alder', partitions: 1 }])
    await s.k.admin.createTopics([{ name: 'alder-birch', partitions: 1 }])
    await s.k.produce('alder-birch', [{ value: { n: 1 } }])
    await s.k.produce('alder', [
      { key: 'a', value: { n: 1 } },
      { key: 'b', value: { n: 2 } },
      { key: 'a', value: null },
    ])
    await Promise.all([runSample(keyless!, 1), runSample(keyed!, 3)])
    // As in the Java connector, index.prefix and index.suffix do not change the name.
    expect(await s.documents('alder-birch')).toEqual({ 'alder-birch+0+0': { n: 1 } })
    expect(await s.documents('alder')).toEqual({ b: { n: 2 } })

    await s.rest('DELETE', 'alder-birch')
    await s.k.admin.deleteTopics(['alder-birch'])
    await s.k.admin.createTopics([{ name: 'alder-birch', partitions: 1 }])
    const schema = { type: 'record', name: 'Tree', fields: [{ name: 'rings', type: 'int' }] }
    await s.k.produce('alder-birch', [{ value: { rings: 40 } }], { valueSchema: { schema } })
    await runSample(avro!, 1)
    expect(await s.documents('alder-birch')).toEqual({ 'alder-birch+0+0': { rings: 40 } })
    expect(await s.rest('GET', 'alder-birch/_mapping')).toContain('"rings":{"type":"integer"}')
  })
}

function typeCases(s: SearchSetup) {
  test('values are exact, and the schema gives the mapping', async () => {
    await s.write('Types', ELASTIC, [ROW_RECORD], WITH_SCHEMAS)
    expect(await s.rest('GET', 'types/_source/row')).toBe(rowText(PRICE, '{"a":1}'))
    const text = { type: 'text', fields: { keyword: { type: 'keyword', ignore_above: 256 } } }
    const properties = {
      big: { type: 'long' },
      price: { type: 'double' },
      micros: { type: 'long' },
      at: { type: 'date' },
      day: { type: 'date' },
      bytes: { type: 'binary' },
      text,
      size: { type: 'integer', null_value: 7 },
      tags: { properties: { key: text, value: { type: 'integer' }, a: { type: 'long' } } },
    }
    const mapping: unknown = JSON.parse(await s.rest('GET', 'types/_mapping'))
    expect(mapping).toEqual({ types: { mappings: { properties } } })
  })

  test('an upsert keeps a long decimal as a string, and maps can be lists', async () => {
    const settings = { 'index.write.method': 'upsert', 'compact.map.entries': false }
    await s.write('merged-types', AIVEN_4, [ROW_RECORD], { ...WITH_SCHEMAS, ...settings })
    const expected = rowText(`"${PRICE}"`, '[{"key":"a","value":1}]')
    expect(await s.rest('GET', 'merged-types/_source/row')).toBe(expected)
  })
}

function idCases(s: SearchSetup) {
  test('keys and field names cannot escape into the request', async () => {
    const keys = ['"}}\n{"delete":{', '../_all', 'a?b=%2F', '$1', '__proto__', 'n\0l', '🌲\\']
    const records = keys.map((key) => ({ key, value: { [`f${keys.indexOf(key)}"\n`]: key } }))
    await s.write('odd-keys', ELASTIC, records)
    expect(await s.documents('odd-keys')).toEqual(byKey(records))
  })

  test('the highest external version wins', async () => {
    const version = (v: string) => ({ key: 'a', value: { v }, headers: { v } })
    const records = ['9007199254740993', '9007199254740992', '3'].map(version)
    await s.write('versions', ELASTIC, records, { 'external.version.header': 'v' })
    expect(await s.rest('GET', 'versions/_doc/a')).toMatch(/"_version":9007199254740993,.*993"/)
  })

  test('upserts merge fields, and a tombstone deletes an upserted document', async () => {
    const values = [{ x: 1 }, { y: 2 }, null, { x: 1, y: 1 }, { y: 2 }]
    const records = values.map((value, at) => ({ key: at < 3 ? 'gone' : 'kept', value }))
    const settings = { 'write.method': 'upsert', 'behavior.on.null.values': 'delete' }
    await s.write('upserts', ELASTIC, [...records, { value: null }], settings)
    expect(await s.documents('upserts')).toEqual({ kept: { x: 1, y: 2 } })
  })

  test.for([
    ['auto-elastic', ELASTIC, { 'use.autogenerated.ids': true }],
    ['auto-aiven', AIVEN, { 'topic.key.ignore': 'auto-aiven', 'key.ignore.id.strategy': 'none' }],
  ] as const)('%s lets the server generate IDs', async ([name, className, settings]) => {
    const record = { key: 'a', value: { n: 1 } }
    await s.write(name, className, [record, record], settings)
    const id = expect.stringMatching(/^[\w-]{20}$/) as string
    expect(Object.keys(await s.documents(name))).toEqual([id, id])
  })

  test.for([
    ['key', 'a'],
    ['value', '9007199254740993'],
  ] as const)('documents are routed by %s', async ([type, routing]) => {
    const settings = { 'routing.type': type, 'routing.type.record.value.path': '/a~1b/0' }
    await s.write(
      `by-${type}`,
      AIVEN_4,
      [{ key: 'a', value: '{"a/b":[9007199254740993]}' }],
      settings,
    )
    expect(await s.hits(`by-${type}`)).toMatchObject([{ _routing: routing, _version: 0 }])
  })
}

function targetCases(s: SearchSetup) {
  const timestampMs = Date.now()
  const events = [
    { key: 'a', value: { seen: '2024-01-02T03:04:05.123456+13:45' }, timestampMs },
    { key: 'b', value: { '@timestamp': 1_700_000_000_000 }, timestampMs },
  ]

  test.for([
    ['fields', 'seen,@timestamp', [events[0]!.value.seen, '1700000000000']],
    ['clock', '', [timestampMs, timestampMs]],
  ] as const)(
    "Confluent's data stream takes timestamps from %s",
    async ([name, fields, [a, b]]) => {
      const template = { index_patterns: [`logs-shop-${name}`], data_stream: {} }
      await s.rest('PUT', `_index_template/${name}`, template)
      await s.write(name, ELASTIC, events, {
        'data.stream.type': 'LOGS',
        'data.stream.dataset': 'shop',
        'data.stream.timestamp.field': fields,
      })
      expect(await s.documents(`logs-shop-${name}`)).toEqual({
        a: { ...events[0]!.value, '@timestamp': a },
        b: { '@timestamp': b },
      })
    },
  )

  test("Aiven's data stream gets a template, and only missing timestamps", async () => {
    await s.write('events', AIVEN, events, {
      'data.stream.enabled': true,
      'data.stream.prefix': 'p',
    })
    const stream = await s.rest('GET', '_data_stream/p-events')
    expect(stream).toContain('"template":"p-events-connector-data-stream-template"')
    expect(await s.documents('p-events')).toEqual({
      a: { ...events[0]!.value, '@timestamp': timestampMs },
      b: events[1]!.value,
    })
  })

  test('a topic can be mapped to an existing alias', async () => {
    await s.rest('PUT', 'behind-alias', { aliases: { front: {} } })
    await s.write('aliased', ELASTIC, [ROW_RECORD], {
      ...WITH_SCHEMAS,
      'external.resource.usage': 'alias_index',
      'topic.to.external.resource.mapping': 'aliased:front',
    })
    expect(Object.keys(await s.documents('behind-alias'))).toEqual(['row'])
  })
}

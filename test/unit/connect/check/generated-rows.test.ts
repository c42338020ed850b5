// Without a sample, a check must not blame a configuration for the row that it made up.
import { describe, expect, it } from 'vitest'
import { parseSamples } from '../../../../connect/check/index.ts'
import {
  APPEND_ONLY,
  check,
  FILE_SINK,
  FILE_SOURCE,
  JDBC_SINK,
  POSTGRES,
  registryConverter,
  SCHEMALESS,
  summaryOf,
  transforms,
  UNWRAP,
  type Settings,
} from './check-files.ts'

const unwrap = { type: UNWRAP }
const toKey = { type: 'ValueToKey', fields: 'order_id' }
const parseTime = {
  type: 'TimestampConverter$Value',
  field: 'at',
  'target.type': 'Timestamp',
  format: 'yyyy-MM-dd',
}
const extract = (field: string, more = {}) => ({ type: 'ExtractField$Value', field, ...more })
const UPSERT = {
  ...JDBC_SINK,
  'insert.mode': 'upsert',
  'pk.mode': 'record_value',
  'pk.fields': 'order_id,line',
}
const READER = { ...FILE_SINK, topics: 'shop.public.orders' }
const MONGO_SINK = { ...FILE_SINK, 'connector.class': 'MongoSink', database: 'shop' }
const MIRROR = {
  name: 'mirror',
  'connector.class': 'MirrorSourceConnector',
  'source.cluster.alias': 'a',
  'source.cluster.bootstrap.servers': 'a.invalid:9092',
  'target.cluster.bootstrap.servers': 'b.invalid:9092',
  'key.converter': 'ByteArrayConverter',
  'value.converter': 'ByteArrayConverter',
  'header.converter': 'ByteArrayConverter',
}

describe('generated rows', () => {
  it.for<[string, ...Settings[]]>([
    ['key columns', UPSERT],
    ['key columns of a source', { ...APPEND_ONLY, ...transforms({ unwrap }) }, UPSERT],
    ['a struct and a time', { ...UPSERT, ...transforms({ e: extract('payload'), parseTime }) }],
    [
      'a deep path',
      { ...UPSERT, ...transforms({ e: extract('a.b.c.d', { 'field.syntax.version': 'V2' }) }) },
    ],
    [
      'three levels',
      { ...UPSERT, ...transforms({ a: extract('a'), b: extract('b'), c: extract('c') }) },
    ],
    [
      'renamed fields',
      {
        ...UPSERT,
        ...transforms({ r: { type: 'ReplaceField$Value', renames: 'a:order_id,b:line' } }),
      },
    ],
    [
      'inserted fields',
      {
        ...UPSERT,
        ...transforms({
          i: { type: 'InsertField$Value', 'offset.field': 'order_id', 'timestamp.field': 'line' },
          toKey,
        }),
      },
    ],
    ['a change event', { ...UPSERT, ...registryConverter(), ...transforms({ unwrap }) }],
    [
      'fields of the source block',
      { ...UPSERT, ...transforms({ u: { ...unwrap, 'add.fields': 'op,lsn,source.txId' } }) },
    ],
    [
      'a document event',
      { ...FILE_SINK, ...transforms({ u: { type: 'ExtractNewDocumentState' } }) },
    ],
    [
      'an outbox',
      {
        ...POSTGRES,
        ...transforms({ o: { type: 'EventRouter', 'table.op.invalid.behavior': 'fatal' } }),
      },
    ],
    [
      'a JSON payload',
      {
        ...POSTGRES,
        ...transforms({
          o: {
            type: 'EventRouter',
            'table.expand.json.payload': 'true',
            'route.topic.replacement': 'shop.public.orders',
          },
        }),
      },
      UPSERT,
    ],
    [
      'a binary payload',
      {
        ...POSTGRES,
        'value.converter': 'ByteArrayConverter',
        ...transforms({ o: { type: 'EventRouter' } }),
      },
    ],
    [
      'a string key',
      {
        ...FILE_SINK,
        'connector.class': 'ElasticsearchSink',
        'connection.url': 'http://search.invalid',
      },
    ],
    [
      'an _id',
      {
        ...MONGO_SINK,
        'document.id.strategy':
          'com.mongodb.kafka.connect.sink.processor.id.strategy.ProvidedInValueStrategy',
      },
    ],
    ['mirrored Avro', MIRROR, { ...FILE_SINK, topics: 'a.orders', ...registryConverter() }],
  ])('raise no alarm for settings that need %s', async ([, ...files]) => {
    const { connectors } = await check(files)
    const findings = connectors.flatMap((each) => each.findings)
    expect(findings.filter(({ severity }) => severity !== 'note')).toEqual([])
  })

  it.for<[string, string, ...Settings[]]>([
    [
      'transforms that need fields',
      'mismatch value.converter',
      { ...JDBC_SINK, ...SCHEMALESS, ...transforms({ toKey, parseTime }) },
    ],
    [
      'key columns',
      'mismatch table.name.format',
      { ...UPSERT, topics: 'other.public.orders', 'table.name.format': '${topic}' },
    ],
    [
      'a transform that no row passes',
      'mismatch value.converter',
      {
        ...APPEND_ONLY,
        ...SCHEMALESS,
        ...transforms({ unwrap, a: extract('a'), b: extract('b') }),
      },
      READER,
    ],
    [
      'a transform that is not installed',
      'mismatch value.converter',
      { ...POSTGRES, ...SCHEMALESS, ...transforms({ a: { type: 'com.example.Own' } }) },
      READER,
    ],
    [
      'an unresolved transform',
      'mismatch value.converter',
      {
        ...POSTGRES,
        ...SCHEMALESS,
        ...transforms({ c: { type: 'Cast$Value', spec: '${env:SPEC}' } }),
      },
      READER,
    ],
    [
      'a binary payload',
      'mismatch value.converter',
      {
        ...POSTGRES,
        'heartbeat.interval.ms': '1000',
        'value.converter': 'ByteArrayConverter',
        ...transforms({ o: { type: 'EventRouter' } }),
      },
    ],
    [
      'an unresolved list',
      'mismatch value.converter',
      { ...POSTGRES, ...SCHEMALESS, 'table.include.list': '${env:TABLES}' },
      READER,
    ],
    [
      'a source that is not installed',
      'mismatch value.converter',
      { ...FILE_SOURCE, 'connector.class': 'com.example.OwnSource', ...SCHEMALESS },
      FILE_SINK,
    ],
    [
      'another Debezium source',
      'mismatch connector.class',
      { ...POSTGRES, 'connector.class': 'io.debezium.connector.oracle.OracleConnector' },
      JDBC_SINK,
    ],
    [
      'an unresolved port',
      'mismatch connector.class',
      { ...POSTGRES, 'database.port': '${env:PORT}' },
      JDBC_SINK,
    ],
  ])('find a mistake behind %s', async ([, expected, ...files]) => {
    expect(summaryOf(await check(files))).toContain(expected)
  })

  it('only warn about a field that they may lack, until a sample confirms it', async () => {
    const files = [{ ...APPEND_ONLY, ...transforms({ toKey }) }]
    const samples = parseSamples('{"key":1,"value":{"order_id":1}}')

    expect(summaryOf(await check(files))).toEqual(['doubtful transforms.toKey.type'])
    expect(summaryOf(await check(files, { samples }))).toEqual([
      'record-fails transforms.toKey.type',
    ])
  })

  it('say where they stopped', async () => {
    const sink = {
      ...FILE_SINK,
      ...transforms({ e: extract('a.b.c.d', { 'field.syntax.version': 'V2' }) }),
    }
    expect((await check([sink])).connectors[0]?.findings).toMatchObject([
      { severity: 'note', message: expect.stringContaining('no generated row passes e (') },
    ])
  })
})

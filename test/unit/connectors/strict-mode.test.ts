import { describe, expect, it, onTestFinished } from 'vitest'
import type { ConnectorPlugin, SinkRecord } from '../../../connect/api/plugin-types.ts'
import { jsonConverterPlugin } from '../../../connect/converters/json-converter.ts'
import { simpleHeaderConverterPlugin } from '../../../connect/converters/simple-header-converter.ts'
import { stringConverterPlugin } from '../../../connect/converters/string-converter.ts'
import {
  INT32_SCHEMA,
  optionalSchema,
  Schema,
  STRING_SCHEMA,
  Struct,
  structSchema,
} from '../../../connect/plugin-api.ts'
import { bundledPlugins } from '../../../connectors/index.ts'
import { accessOf } from '../../../connectors/s3/s3-access.ts'
import { s3Settings } from '../../../connectors/s3/s3-settings.ts'
import { startConnector } from '../../../connectors/testing.ts'
import { failsOrWarns, inBothModes, writeOnce } from '../../support/connectors/both-modes.ts'
import { MemoryHdfs, MemoryS3 } from '../../support/connectors/memory-stores.ts'
import { sqliteFile } from './jdbc/sqlite-file.ts'

const JDBC_SINK = 'io.confluent.connect.jdbc.JdbcSinkConnector'
const JDBC_SOURCE = 'io.confluent.connect.jdbc.JdbcSourceConnector'
const TOLERANT = { 'errors.tolerance': 'all' }
const ROW = structSchema({ id: INT32_SCHEMA })
const typed = (valueSchema: Schema, fields: ConstructorParameters<typeof Struct>[1]) => ({
  valueSchema,
  value: new Struct(valueSchema, fields),
})
const containing = (text: string): unknown => expect.stringContaining(text)

describe('a setting that the Java connector rejects', () => {
  const url = { 'connection.url': 'jdbc:sqlite:a.db', 'topic.prefix': 'p' }
  const flow = {
    'source.cluster.alias': 'a',
    'source.cluster.bootstrap.servers': 'a:1',
    'target.cluster.bootstrap.servers': 'b:1',
  }
  it.for([
    [JDBC_SOURCE, { ...url, mode: 'bulk' }, 'table.include.list'],
    [
      JDBC_SOURCE,
      { ...url, mode: 'incrementing', 'table.include.list': 't', 'incrementing.column.name': 'id' },
      'incrementing.column.name',
    ],
    [
      JDBC_SOURCE,
      { ...url, mode: 'incrementing', 'table.include.list': 't' },
      'incrementing.column.mapping',
    ],
    [
      'org.apache.kafka.connect.mirror.MirrorSourceConnector',
      { ...flow, 'refresh.topics.interval.seconds': '0.5' },
      'refresh.topics.interval.seconds',
    ],
  ] as const)(
    'fails strict validation, and otherwise warns: %s %j',
    async ([type, given, name]) => {
      const plugin = bundledPlugins.find(({ className }) => className === type) as ConnectorPlugin
      expect(await plugin.create().validate?.(given, { strict: true })).toMatchObject([{ name }])
      expect(await plugin.create().validate?.(given, {})).toEqual([])
      expect(plugin.notices?.(given, {})).toMatchObject([{ name, message: containing('rejects') }])
    },
  )
})

describe('the JDBC sink', () => {
  const sinkOf = (setup: string, settings: object, ...records: Partial<SinkRecord>[]) => {
    const database = sqliteFile(setup)
    const url = { 'connection.url': `jdbc:sqlite:${database.path}`, 'max.retries': '0' }
    return { database, sink: JDBC_SINK, settings: { ...url, ...settings }, records }
  }
  const checked = 'CREATE TABLE t (id INTEGER CHECK (id > 0))'

  it('needs a dead letter queue to skip a row that the database rejects', async () => {
    const given = sinkOf(checked, TOLERANT, typed(ROW, { id: 0 }), typed(ROW, { id: -1 }))
    const text = containing('errors.deadletterqueue.topic.name')
    expect(await inBothModes(given)).toMatchObject(failsOrWarns(text))
    expect(await writeOnce({ ...given, hasDeadLetterQueue: true }, true)).toEqual({
      differences: [],
      deadLetters: [0, 1],
      error: '',
    })
  })

  it('fails on a record without a schema, even with a dead letter queue', async () => {
    const given = { ...sinkOf(checked, TOLERANT, { value: 1 }), hasDeadLetterQueue: true }
    expect(await inBothModes(given)).toMatchObject(failsOrWarns(containing('kind of record')))
  })

  it('creates a table from a tombstone', async () => {
    const settings = { 'auto.create': 'true', 'pk.mode': 'record_key', 'delete.enabled': 'true' }
    const { value: key } = typed(ROW, { id: 1 })
    const given = sinkOf('', settings, { key, keySchema: ROW, value: null })
    const tables = () => given.database.rows('SELECT name FROM sqlite_master')
    expect((await writeOnce(given, false)).differences).toEqual([containing('only the key')])
    expect(tables()).toEqual([])
    await writeOnce(given, true)
    expect(tables()).toContainEqual(['t'])
  })

  it.for(['order', 'a b'])('cannot use the name %s without quotes', async (name) => {
    const settings = { 'auto.create': 'true', 'quote.sql.identifiers': 'never' }
    const given = sinkOf('', settings, typed(structSchema({ [name]: INT32_SCHEMA }), { [name]: 1 }))
    expect(await inBothModes(given)).toMatchObject(failsOrWarns(containing(`"${name}"`)))
  })
})

describe('the JDBC source', () => {
  it.for([
    [true, 'Strict mode rejects'],
    [false, 'reads DATETIME as a Date'],
  ] as const)(
    'with strict=%s reports a type that the Java connector maps differently',
    async ([strict, text]) => {
      const { path } = sqliteFile(
        "CREATE TABLE t (at DATETIME); INSERT INTO t VALUES ('2024-01-01')",
      )
      const config = { 'connector.class': JDBC_SOURCE, 'connection.url': `jdbc:sqlite:${path}` }
      const connector = await startConnector({
        config: { ...config, mode: 'bulk', 'table.whitelist': 't', 'topic.prefix': '' },
        strict,
      })
      onTestFinished(() => connector.stop())
      await connector.waitForRecords(1).catch(() => undefined)
      const kind = strict ? 'task.failed' : 'plugin.differs'
      expect(connector.events.filter((event) => event.kind === kind)).toMatchObject([
        { message: containing(text) },
      ])
    },
  )
})

describe('the S3 and HDFS sinks', () => {
  const s3Format = (name: string) => ({ 'format.class': `io.confluent.connect.s3.format.${name}` })
  const byField = {
    'partitioner.class': 'io.confluent.connect.storage.partitioner.FieldPartitioner',
    'partition.field.name': 'path',
  }
  const optionalItems = new Schema('ARRAY', { valueSchema: optionalSchema('INT32') })
  const rows = new Schema('ARRAY', { valueSchema: ROW })
  const path = structSchema({ path: STRING_SCHEMA })
  it.for([
    ['changed the topic', MemoryS3, {}, { topic: 'routed' }],
    ['changed the topic', MemoryHdfs, {}, { topic: 'routed' }],
    ['percent-encoded', MemoryS3, byField, typed(path, { path: 'a/../b' })],
    ['percent-encoded', MemoryHdfs, byField, typed(path, { path: '12:00' })],
    ['list or map of structs', MemoryS3, {}, { valueSchema: rows, value: [] }],
    [
      'schema is optional',
      MemoryS3,
      s3Format('parquet.ParquetFormat'),
      typed(ROW.with({ optional: true }), { id: 1 }),
    ],
    [
      'null item',
      MemoryHdfs,
      { 'format.class': 'io.confluent.connect.hdfs.parquet.ParquetFormat' },
      typed(structSchema({ list: optionalItems }), { list: [1, null] }),
    ],
    ['errors.deadletterqueue.topic.name', MemoryS3, { ...byField, ...TOLERANT }, {}],
    ['kind of record', MemoryHdfs, { ...byField, ...TOLERANT }, {}],
  ] as const)('fail or warn: %s (%#)', async ([text, Store, settings, record]) => {
    const given = {
      sink: () => new Store().createTask(async () => {}),
      settings: { ...new Store().settings, 'flush.size': '1', ...settings },
      records: [record, record],
    }
    expect(await inBothModes(given)).toMatchObject(failsOrWarns(containing(text)))
  })

  it('fail or warn on HDFS if a tombstone follows a value with a schema', async () => {
    const given = {
      sink: () => new MemoryHdfs().createTask(async () => {}),
      settings: { ...new MemoryHdfs().settings, 'flush.size': '1' },
      records: [typed(ROW, { id: 1 }), { value: null }],
    }
    expect(await inBothModes(given)).toMatchObject(failsOrWarns(containing('such as a tombstone')))
  })
})

describe('the converters', () => {
  const withDefault = ROW.with({ defaultValue: new Struct(ROW, { id: 1 }) })
  const outer = structSchema({ inner: withDefault })
  type Context = Parameters<typeof simpleHeaderConverterPlugin.create>[1]
  it.for([
    [
      'header with the text "null"',
      (context: Context) =>
        simpleHeaderConverterPlugin
          .create({}, context)
          .toConnectHeader('t', 'h', Buffer.from('null')),
    ],
    [
      'Mismatching schema',
      (context: Context) =>
        jsonConverterPlugin
          .create({}, 'value', context)
          .fromConnectData('t', outer, new Struct(outer)),
    ],
  ] as const)('fail or warn: %s', ([text, convert]) => {
    const warnings: string[] = []
    const warn = (message: string) => void warnings.push(message)
    expect(() => convert({ warn, strict: true })).toThrow(text)
    convert({ warn })
    expect(warnings).toEqual([containing(text)])
  })

  it('do not write bytes as text in strict mode', () => {
    const converter = stringConverterPlugin.create({}, 'value', { warn: () => {}, strict: true })
    expect(() => converter.fromConnectData('t', null, Buffer.from('a'))).toThrow('its address')
  })
})

// These cases never create a client.
describe('without permission to contact Amazon, the S3 sink', () => {
  const keys = { 'aws.access.key.id': 'id', 'aws.secret.access.key': 'secret' }
  const local = { 'store.url': 'http://127.0.0.1:9000' }
  const access = (settings: object, env = {}, allowsAws = false) => {
    const required = { ...new MemoryS3().settings, 'flush.size': '1' }
    return accessOf(s3Settings.read({ ...required, ...settings }), { allowsAws }, env)
  }

  it.for([
    [{ ...keys, 'store.uri': local['store.url'] }, 'store.url is not set'],
    [{ ...keys, 'store.url': 'https://S3.eu-west-1.amazonaws.com.' }, 'would contact Amazon at'],
    [{ ...keys, 'store.url': 'https://s3.cn-north-1.amazonaws.com.cn' }, 'would contact Amazon at'],
    [local, 'may ask Amazon for credentials'],
  ] as const)('rejects %j', ([settings, text]) => {
    expect(() => access(settings)).toThrow(text)
    expect(() => access(settings)).toThrow('connect.allowAws')
    expect(() => access(settings, {}, true)).not.toThrow()
  })

  it('gives the SDK an endpoint and keys, from its settings or the environment', () => {
    const credentials = { accessKeyId: 'id', secretAccessKey: 'secret' }
    const expected = { endpoint: local['store.url'], credentials }
    expect(access({ ...local, ...keys })).toEqual(expected)
    const env = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret' }
    expect(access({}, { ...env, AWS_ENDPOINT_URL: local['store.url'] })).toEqual(expected)
  })
})

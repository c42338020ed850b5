// Tests that neither a gap in the check nor the wording of a message hides an error.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import {
  check,
  FILE_SINK,
  FILE_SOURCE,
  JDBC_SINK,
  POSTGRES,
  registryConverter,
  summaryOf,
  transforms,
  type Settings,
} from './check-files.ts'

const LISTS = { 'table.include.list': 'a', 'table.exclude.list': 'b' }
const INSERT = { type: 'InsertField$Value', 'static.field': 'a', 'static.value': '${env:A}' }
const S3 = {
  ...FILE_SINK,
  'connector.class': 'S3Sink',
  's3.bucket.name': 'archive',
  'storage.class': 'io.confluent.connect.s3.storage.S3Storage',
  'format.class': 'io.confluent.connect.s3.format.json.JsonFormat',
}
const MONGO_SINK = { ...FILE_SINK, 'connector.class': 'MongoSink', database: 'shop' }
const SEARCH = { ...FILE_SINK, 'connection.url': 'http://search.invalid:9200' }
const MONGODB = {
  name: 'cdc',
  'connector.class': 'MongoDbConnector',
  'mongodb.connection.string': 'mongodb://db.invalid/?replicaSet=rs0',
  'topic.prefix': 'shop',
}
const withTransform = (type: string) => ({ ...MONGODB, ...transforms({ a: { type } }) })

describe('a setting that is allowed to be unchecked', () => {
  it.for<[Settings, string, string, Settings]>([
    [POSTGRES, 'snapshot.mode', '${env:MODE}', LISTS],
    [POSTGRES, 'time.precision.mode', 'structured', LISTS],
    [S3, 'flush.size', '${env:SIZE}', { 'aws.access.key.id': 'app' }],
    [
      { ...FILE_SINK, ...transforms({ a: INSERT }) },
      'transforms.a.static.value',
      '${env:A}',
      { 'transforms.a.predicate': 'missing' },
    ],
    [
      {
        ...FILE_SINK,
        ...transforms({ a: { type: 'TimestampConverter$Value', 'target.type': 'unix' } }),
      },
      'transforms.a.field',
      '${env:FIELD}',
      { 'transforms.a.target.type': 'string' },
    ],
  ])('does not hide a mistake in another one (%#)', async ([base, name, text, mistake]) => {
    const verdictOf = async (more: Settings) =>
      (await check([{ ...base, [name]: text, ...more }], { allowed: [name] })).verdict
    expect(await verdictOf({})).toBe('passed')
    expect(await verdictOf(mistake)).not.toBe('passed')
  })

  it.for<[Settings, string, string]>([
    [JDBC_SINK, 'connection.url', 'jdbc:sqlserver://db.invalid'],
    [POSTGRES, 'topic.prefix', '${env:PREFIX}'],
    [withTransform('Cast$Value'), 'transforms.a.spec', '${env:SPEC}'],
    [
      { ...withTransform('RegexRouter'), 'transforms.a.replacement': 'b' },
      'transforms.a.regex',
      '${env:REGEX}',
    ],
    [
      { ...FILE_SINK, 'value.converter': 'JsonConverter' },
      'value.converter.schemas.enable',
      '${env:FLAG}',
    ],
    [MONGODB, 'mongodb.connection.string', '${env:URI}'],
    [MONGO_SINK, 'connection.uri', '${env:URI}'],
    [{ ...SEARCH, 'connector.class': 'ElasticsearchSink' }, 'connection.url', '${env:URL}'],
    [{ ...S3, 'flush.size': '1' }, 's3.bucket.name', '${env:BUCKET}'],
    [{ ...S3, 'flush.size': '1' }, 's3.proxy.url', 'http://proxy.invalid:3128'],
    [
      { ...FILE_SINK, ...registryConverter() },
      'value.converter.schema.registry.ssl.truststore.location',
      '/no/such/store.jks',
    ],
  ])('passes if the gap is certain (%#)', async ([base, name, text]) => {
    const file = { ...base, [name]: text }
    expect((await check([file])).verdict).toBe('incomplete')
    expect((await check([file], { allowed: [name] })).verdict).toBe('passed')
  })
})

describe('the wording of a message', () => {
  it.for<[Settings, string]>([
    [{ ...FILE_SINK, 'tasks.max': 'Kafkette' }, 'failed'],
    [{ ...FILE_SINK, 'tasks.max': 'jdbc:db2:' }, 'failed'],
    [{ ...JDBC_SINK, 'connection.url': 'jdbc:postgres://db.invalid/shop' }, 'failed'],
    [{ ...MONGODB, 'mongodb.connection.string.shard.params': 'a=b' }, 'failed'],
    [{ ...MONGO_SINK, 'document.id.strategy': 'com.mongodb.UuidStratgy' }, 'incomplete'],
  ])('cannot make %j pass', async ([settings, verdict]) => {
    expect((await check([settings], { allowed: ['*'] })).verdict).toBe(verdict)
  })

  it("does not excuse the error of a user's plugin", async ({ onTestFinished }) => {
    const directory = mkdtempSync(join(tmpdir(), 'kafkette-check-'))
    onTestFinished(() => rmSync(directory, { recursive: true }))
    writeFileSync(
      join(directory, 'own.mjs'),
      `export const own = { kind: 'sink', className: 'example.Own', version: '1', createTask() {},
        config: { keys: new Map(), parse() {} },
        create: () => ({ validate: () => [{ name: 'topics', errors: ['It is not supported'] }] }) }`,
    )
    const file = { ...FILE_SINK, 'connector.class': 'example.Own' }
    const report = await check([file], { workerOverrides: { 'plugin.path': directory } })
    expect(summaryOf(report)).toEqual(['invalid topics'])
  })

  // Only the reason in the plugin's table says that the Java connector ignores these too.
  it.for<[Settings, string]>([
    [{ ...SEARCH, 'connector.class': 'ElasticsearchSink' }, 'type.name'],
    [{ ...SEARCH, 'connector.class': 'OpensearchSink' }, 'index.prefix'],
    [{ ...SEARCH, 'connector.class': 'OpensearchSink' }, 'write.method'],
    [withTransform('ExtractNewDocumentState'), 'transforms.a.route.by.field'],
    [withTransform('MongoEventRouter'), 'transforms.a.collection.op.invalid.behavior'],
    [withTransform('MongoEventRouter'), 'transforms.a.collection.field.event.type'],
    [withTransform('MongoEventRouter'), 'transforms.a.table.field.event.id'],
    [POSTGRES, 'database.include.list'],
    [MONGODB, 'heartbeat.action.query'],
    [POSTGRES, 'transaction.topic'],
    [POSTGRES, 'truncate.handling.mode'],
    [POSTGRES, 'source.struct.version'],
    [MONGODB, 'mongodb.name'],
  ])('keeps a setting that the Java connector ignores an error (%#)', async ([base, name]) => {
    const report = await check([{ ...base, [name]: 'v1' }])
    expect(summaryOf(report)).toEqual([expect.stringMatching(`^(removed|ignored) ${name}$`)])
  })
})

describe('beside a valid connector', () => {
  const resource = (apiVersion: string, kind: string, spec: string) =>
    `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: a}\nspec: ${spec}`

  it.for([
    ['[]', 'failed'],
    [resource('platform.confluent.io/v1beta1', 'Connector', '{class: Sink}'), 'failed'],
    [resource('v1', 'Secret', '{}'), 'passed'],
  ] as const)('the file %j has the verdict %s', async ([file, verdict]) => {
    expect((await check([FILE_SINK, file])).verdict).toBe(verdict)
  })

  it('a source gets a note if no sink reads its topics', async () => {
    const { connectors } = await check([FILE_SOURCE, { ...FILE_SINK, topics: 'order' }])
    expect(connectors[0]?.findings).toMatchObject([
      { severity: 'note', message: expect.stringContaining('no sink in these files reads orders') },
    ])
  })
})

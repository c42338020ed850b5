import { describe, expect, it, vi } from 'vitest'
import {
  AVRO,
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

const ROUTER = { type: 'RegexRouter', regex: 'orders', replacement: 'b' }
const MONGODB = {
  name: 'cdc',
  'connector.class': 'MongoDbConnector',
  'mongodb.connection.string': 'mongodb://db.invalid/?replicaSet=rs0',
  'topic.prefix': 'shop',
}
const ELASTICSEARCH = {
  ...FILE_SINK,
  'connector.class': 'ElasticsearchSinkConnector',
  'connection.url': 'http://search.invalid',
}
const UNWRAPPED = { ...POSTGRES, ...transforms({ u: { type: 'ExtractNewRecordState' } }) }
const ENV = { 'config.providers': 'env', 'config.providers.env.class': 'EnvVarConfigProvider' }

describe('the settings of a connector', () => {
  it.each<Settings>([
    POSTGRES,
    JDBC_SINK,
    { ...POSTGRES, 'snapshot.max.threads': '4', 'producer.override.compression.zstd.level': '3' },
    {
      ...FILE_SINK,
      ...registryConverter(),
      'consumer.override.auto.offset.reset': 'by_duration:P1D',
    },
    { ...JDBC_SINK, topics: 'orders', 'table.name.format': 'copy_${topic}' },
  ])('pass if they are valid: %j', async (settings) => {
    const report = await check([settings])
    expect([report.verdict, ...summaryOf(report)]).toEqual(['passed'])
  })

  it.each<[Settings, string, string]>([
    [POSTGRES, 'table.includ.list', 'table.include.list'],
    [POSTGRES, 'snapshot.max.thread', 'snapshot.max.threads'],
    [FILE_SINK, 'task.max', 'tasks.max'],
    [FILE_SINK, 'schemas.enable', 'value.converter.schemas.enable'],
    [FILE_SINK, 'consumer.max.poll.records', 'consumer.override.max.poll.records'],
    [FILE_SINK, 'consumer.override.max.poll.record', 'consumer.override.max.poll.records'],
    [
      { ...FILE_SINK, 'key.converter': 'Json' },
      'key.converter.schema.enable',
      'key.converter.schemas.enable',
    ],
    [
      { ...FILE_SINK, ...registryConverter() },
      'value.converter.auto.register.schema',
      'value.converter.auto.register.schemas',
    ],
    [
      { ...FILE_SINK, ...transforms({ a: ROUTER }) },
      'transforms.a.predicat',
      'transforms.a.predicate',
    ],
    [{ ...FILE_SINK, ...transforms({ a: ROUTER }) }, 'transform.a.regex', 'transforms.a.regex'],
    [
      {
        ...FILE_SINK,
        ...transforms({ a: { ...ROUTER, predicate: 'p' } }),
        predicates: 'p',
        'predicates.p.type': 'HasHeaderKey',
        'predicates.p.name': 'h',
      },
      'predicates.p.nam',
      'predicates.p.name',
    ],
  ])('get a suggestion in %j for %s', async (base, setting, suggestion) => {
    const { connectors } = await check([{ ...base, [setting]: 'false' }])
    const line = Object.keys(base).length + 1
    expect(connectors[0]?.findings).toMatchObject([
      { severity: 'error', kind: 'misspelled', setting, line, suggestion },
    ])
  })

  it.each<[Settings, ...string[]]>([
    [
      { ...FILE_SINK, 'tasks.max': '0', 'errors.tolerance': 'some' },
      'invalid tasks.max',
      'invalid errors.tolerance',
    ],
    [{ ...POSTGRES, 'snapshot.max.threads': '0' }, 'invalid snapshot.max.threads'],
    [{ ...FILE_SINK, 'connector.class': 'FileStreamSnk' }, 'invalid connector.class'],
    [{ ...FILE_SINK, 'connector.class': 'JsonConverter' }, 'invalid connector.class'],
    [
      { ...FILE_SINK, 'key.converter': 'org.apache.kafka.connect.json.StringConverter' },
      'invalid key.converter',
    ],
    [{ ...FILE_SINK, 'key.converter': 'StringConverter ' }, 'invalid key.converter'],
    [{ ...FILE_SINK, 'value.converter': AVRO }, 'invalid value.converter.schema.registry.url'],
    [
      {
        ...FILE_SINK,
        ...transforms({ a: { type: 'org.apache.kafka.connect.transforms.Flatten' } }),
      },
      'invalid transforms.a.type',
    ],
    [
      { ...FILE_SINK, ...transforms({ a: { ...ROUTER, predicate: 'p' } }) },
      'task-fails transforms.a.predicate',
    ],
    [
      {
        ...FILE_SINK,
        'consumer.override.max.poll.records': 'x',
        'consumer.override.fetch.min.bytes': '-1',
      },
      'invalid consumer.override.max.poll.records',
      'task-fails consumer.override.fetch.min.bytes',
    ],
    [{ ...FILE_SOURCE, 'producer.override.acks': '2' }, 'task-fails producer.override.acks'],
    [
      { ...FILE_SOURCE, 'topic.creation.default.partitions': '1' },
      'task-fails topic.creation.default.replication.factor',
    ],
    [{ ...MONGODB, 'topic.prefix': 'shop ' }, 'invalid topic.prefix'],
    [{ ...POSTGRES, 'max.batch.size': '100 ', 'tasks.max': '1 ' }, 'invalid max.batch.size'],
    [{ ...MONGODB, 'poll.interval.ms': '3000000000' }, 'invalid poll.interval.ms'],
    [{ ...MONGODB, 'mongodb.user': 'app' }, 'invalid mongodb.user'],
    [{ ...POSTGRES, 'column.blacklist': 'public.users.ssn' }, 'removed column.blacklist'],
    [
      {
        ...POSTGRES,
        ...transforms({ u: { type: 'ExtractNewRecordState', 'drop.tombstones': 'false' } }),
      },
      'removed transforms.u.drop.tombstones',
    ],
    [{ ...FILE_SINK, 'no.such.setting': 'x' }, 'unknown no.such.setting'],
    [
      { ...FILE_SINK, 'value.converter.schemas.enable': 'false' },
      'ignored value.converter.schemas.enable',
    ],
    [{ ...FILE_SINK, 'transforms.a.type': 'Filter' }, 'ignored transforms.a.type'],
    [
      { ...FILE_SINK, 'producer.override.security.protocol': 'SSL' },
      'ignored producer.override.security.protocol',
    ],
    [
      { ...FILE_SOURCE, 'errors.tolerance': 'all', 'errors.deadletterqueue.topic.name': 'bad' },
      'ignored errors.deadletterqueue.topic.name',
    ],
  ])('fail in %j', async (settings, ...expected) => {
    const report = await check([settings])
    expect([report.verdict, ...summaryOf(report)]).toEqual(['failed', ...expected])
  })

  it.each<[severity: string, name: string, text: string, others: Settings]>([
    ['warning', 'type.name', '_doc', ELASTICSEARCH],
    ['error', 'topic.index.map', 'orders:sales', ELASTICSEARCH],
    ['warning', 'mongodb.name', 'shop', MONGODB],
    ['error', 'field.blacklist', 'shop.users.ssn', MONGODB],
    ['warning', 'database.server.name', 'shop', POSTGRES],
    ['warning', 'database.history.kafka.topic', 'a', POSTGRES],
    ['warning', 'include.schema.changes', 'true', POSTGRES],
    ['warning', 'database.whitelist', 'shop', POSTGRES],
    ['error', 'database.whitelist', 'sales', POSTGRES],
    ['warning', 'column.blacklist', '', POSTGRES],
    ['warning', 'column.blacklist', 'a.b.c', { ...POSTGRES, 'column.exclude.list': 'a.b.c,a.b.d' }],
    ['error', 'column.blacklist', 'a.b.c', { ...POSTGRES, 'column.exclude.list': 'a.b.d' }],
    ['error', 'table.whitelist', 'a.b', { ...POSTGRES, 'table.include.list': 'a.b,a.c' }],
    ['warning', 'sanitize.field.names', 'false', POSTGRES],
    ['error', 'sanitize.field.names', 'true', POSTGRES],
    ['error', 'truncate.handling.mode', 'include', { ...POSTGRES, 'skipped.operations': 't' }],
    ['warning', 'transforms.u.delete.handling.mode', 'none', UNWRAPPED],
    ['error', 'transforms.u.delete.handling.mode', 'rewrite', UNWRAPPED],
    ['warning', 'producer.override.acks', '1', FILE_SINK],
    ['warning', 'errors.deadletterqueue.topic.name', 'bad', FILE_SOURCE],
    ['warning', 'internal.key.converter', 'JsonConverter', FILE_SINK],
    ['warning', 'flush.timeout.ms', '5', FILE_SINK],
    ['warning', 'task.max', '1', FILE_SINK],
    ['error', 'task.max', '2', FILE_SINK],
  ])('that have no effect follow the harm: %s for %s=%s', async (severity, name, text, others) => {
    const { connectors } = await check([{ ...others, [name]: text }])
    const own = connectors[0]?.findings.filter(({ setting }) => setting === name)
    expect(own).toMatchObject([{ severity }])
  })

  it('only cause a warning if they are unknown without strict mode, and a note if allowed', async () => {
    const file = { ...FILE_SINK, 'team.owner': 'data' }
    for (const [options, severity] of [
      [{ strict: false }, 'warning'],
      [{ allowed: ['team.*'] }, 'note'],
    ] as const) {
      expect(await check([file], options)).toMatchObject({
        verdict: 'passed',
        connectors: [{ findings: [{ severity }] }],
      })
    }
    expect(await check([{ ...FILE_SINK, 'tasks.max': '0' }], { allowed: ['*'] })).toMatchObject({
      verdict: 'failed',
    })
  })

  it("are checked against the worker's settings", async () => {
    const file = { ...FILE_SOURCE, 'producer.override.acks': '1' }
    const worker = {
      'connector.client.config.override.policy': 'None',
      'rest.extension.classes': 'a.B',
    }
    expect(summaryOf(await check([file], { worker }))).toEqual(['invalid producer.override.acks'])
    await expect(check([file], { workerOverrides: { 'value.convertr': 'x' } })).rejects.toThrow(
      'did you mean "value.converter"',
    )
    await expect(
      check([file], { workerOverrides: { 'plugin.path': '/no/such/path' } }),
    ).rejects.toThrow('/no/such/path')
  })
})

describe('a check', () => {
  it.each<[Settings, string]>([
    [
      { ...FILE_SINK, 'connector.class': 'com.example.FileStreamSinkConnector', own: 'x' },
      'connector.class',
    ],
    [
      { ...FILE_SINK, 'value.converter': 'com.example.XmlConverter', 'value.converter.a': 'b' },
      'value.converter',
    ],
    [
      { ...FILE_SINK, ...transforms({ a: { type: 'com.example.Encrypt', key: 'k' } }) },
      'transforms.a.type',
    ],
    [{ ...FILE_SINK, 'connector.plugin.version': '4.1.0' }, 'connector.plugin.version'],
    [{ ...FILE_SINK, transforms: '${env:LIST}', 'transforms.a.type': 'Filter' }, 'transforms'],
    [
      { ...FILE_SINK, 'consumer.override.max.poll.records': '${env:N}' },
      'consumer.override.max.poll.records',
    ],
    [
      { ...FILE_SINK, ...registryConverter(AVRO, '${file:/a:url}') },
      'value.converter.schema.registry.url',
    ],
    [{ ...POSTGRES, 'database.port': '${DB_PORT}' }, 'database.port'],
    [{ ...POSTGRES, 'time.precision.mode': 'structured' }, 'time.precision.mode'],
    [{ ...POSTGRES, 'database.socketFactory': 'a.B' }, 'database.socketFactory'],
    [{ ...POSTGRES, 'post.processors': 'own', 'own.type': 'com.example.Mine' }, 'post.processors'],
    [{ ...JDBC_SINK, 'connection.url': 'jdbc:sqlserver://db.invalid' }, 'connection.url'],
    [
      {
        ...FILE_SINK,
        'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector',
        'connection.url': 'jdbc:oracle:thin:@db.invalid:1521/shop',
        'connection.username': 'app',
      },
      'connection.url',
    ],
  ])('is incomplete for %j', async (settings, name) => {
    const report = await check([settings])
    // A note may add that no record was processed.
    const findings = summaryOf(report).filter((each) => each !== 'note null')
    expect([report.verdict, ...findings]).toEqual(['incomplete', `unchecked ${name}`])
  })

  it('finds the other errors of a connector that it cannot check completely', async () => {
    const unknown = { name: 'a', 'connector.class': 'com.example.OwnSink' }
    const lists = { 'table.include.list': 'a', 'table.exclude.list': 'b' }
    const report = await check([unknown, { ...POSTGRES, 'database.port': '${env:PORT}', ...lists }])
    expect(summaryOf(report)).toEqual(
      expect.arrayContaining(['invalid topics', 'invalid table.exclude.list']),
    )
  })

  it("resolves the references of the worker's providers, and hides their values", async ({
    onTestFinished,
  }) => {
    vi.stubEnv('CHECK_SECRET', 'canary-secret')
    onTestFinished(() => void vi.unstubAllEnvs())
    const file = {
      ...FILE_SINK,
      'tasks.max': '${env:CHECK_SECRET}',
      file: '${vault:a:b}',
      topics: '${env:CHECK_UNSET}',
    }
    const report = await check([file], { worker: ENV })
    expect(summaryOf(report)).toEqual(['unchecked topics', 'invalid tasks.max', 'task-fails file'])
    expect(JSON.stringify(report)).not.toContain('canary')
  })

  it('continues after a malformed file, and names a configuration by its URL', async () => {
    const body = JSON.stringify({ 'connector.class': 'FileStreamSink', topics: 'a' })
    expect(await check(['{\n"a": 1,\n}', body])).toMatchObject({
      verdict: 'failed',
      findings: [{ kind: 'malformed', line: 3 }],
      connectors: [{ name: null, verdict: 'passed' }],
    })
  })

  it('rejects files that have no connector at all', async () => {
    await expect(check(['apiVersion: v1\nkind: Secret'])).rejects.toThrow('no connector')
  })
})

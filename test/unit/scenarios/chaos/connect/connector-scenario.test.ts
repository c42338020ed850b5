// Tests what the runner derives from connector configs, without running them.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it, vi } from 'vitest'
import {
  connectorScenario,
  type ConnectorScenarioOptions,
} from '../../../../../scenarios/chaos/index.ts'
import {
  comparisonsOf,
  connectorAppOf,
  inputOf,
} from '../../../../../scenarios/chaos/scenario-fields.ts'

type Settings = Record<string, string>

const SCRATCH = /kafkette_chaos_[\da-f]{12}/
const connector = (className: string, more: Settings): Settings => ({
  name: className.replace(/.*\./, ''),
  'connector.class': className,
  ...more,
})
const POSTGRES = connector('io.debezium.connector.postgresql.PostgresConnector', {
  'database.hostname': '127.0.0.1',
  'database.user': 'app',
  'database.password': 'hunter2',
  'database.dbname': 'shop',
  'topic.prefix': 'shop',
  'table.include.list': 'public.mine',
  'slot.name': 'mine',
  'publication.name': 'mine',
  'heartbeat.action.query': 'UPDATE mine SET at = now()',
  'signal.data.collection': 'public.mine',
})
const JDBC_SINK = connector('JdbcSink', {
  topics: 'orders',
  'connection.url': 'jdbc:postgresql://127.0.0.1/shop?password=hunter2',
  'table.name.format': 'mine',
  'insert.mode': 'upsert',
  'pk.mode': 'record_value',
  'pk.fields': 'order_id',
})
const S3 = connector('io.confluent.connect.s3.S3SinkConnector', {
  topics: 'orders',
  'store.url': 'http://127.0.0.1:9000',
  's3.bucket.name': 'archive',
  'aws.access.key.id': 'app',
  'aws.secret.access.key': 'hunter2',
})
const OWN_SINK = connector('com.acme.JdbcSinkConnector', { topics: 'orders' })
const list = () => []
const directory = mkdtempSync(join(tmpdir(), 'kafkette-connector-scenario-'))
afterAll(() => {
  vi.unstubAllEnvs()
  rmSync(directory, { recursive: true })
})

async function derive(
  connectors: (Settings | string)[],
  more: Partial<ConnectorScenarioOptions> = {},
) {
  const scenario = await connectorScenario({ connectors, ...more })
  const app = connectorAppOf(scenario)!
  const guarantees = comparisonsOf(scenario).map(({ guarantee }) => guarantee)
  return { scenario, guarantees, config: app.connectors[0]!, notes: app.notes!.join('\n') }
}

describe("the user's data", () => {
  it.for([
    POSTGRES,
    JDBC_SINK,
    connector('MySqlConnector', {
      'database.hostname': '127.0.0.1',
      'table.include.list': 'shop.mine',
      'signal.data.collection': 'shop.mine',
    }),
    connector('JdbcSource', {
      'connection.url': 'jdbc:sqlite:shop.db',
      query: 'SELECT * FROM mine',
    }),
    connector('io.debezium.connector.jdbc.JdbcSinkConnector', {
      topics: 'orders',
      'connection.url': 'jdbc:mysql://127.0.0.1/shop',
      'table.name.format': 'mine',
    }),
    connector('MongoSink', {
      topics: 'orders',
      'connection.uri': 'mongodb://app:hunter2@127.0.0.1/?replicaSet=rs0',
      database: 'shop',
      collection: 'mine',
      'topic.override.orders.collection': 'mine',
      'namespace.mapper.value.collection.field': 'mine',
    }),
    connector('MongoDbConnector', {
      'mongodb.connection.string': 'mongodb://app:hunter2@127.0.0.1',
      'collection.include.list': 'shop.mine',
    }),
    connector('ElasticsearchSink', {
      topics: 'orders',
      'connection.url': 'http://127.0.0.1:9200',
      'external.resource.usage': 'index',
      'topic.to.external.resource.mapping': 'orders:mine',
    }),
    connector('FileStreamSink', { topics: 'orders', file: 'mine' }),
  ])('is out of the reach of $name, and the notes say what is written', async (given) => {
    const { config, notes } = await derive([given])
    expect(JSON.stringify(config)).not.toMatch(/\bmine\b/)
    const [scratch] = SCRATCH.exec(JSON.stringify(config)) ?? []
    expect(notes).toMatch(new RegExp(`creates and then removes .*${scratch}`))
    expect(notes).not.toContain('hunter2')
  })

  it('is not overwritten through a transform, or by files with the same offsets', async () => {
    const search = connector('OpensearchSink', {
      topics: 'orders',
      'connection.url': 'http://127.0.0.1:9200',
      transforms: 'route',
    })
    const { config } = await derive([search])
    expect(config['transforms']).toBe('route,kafketteChaos')
    expect(config['transforms.kafketteChaos.replacement']).toMatch(SCRATCH)
    expect((await derive([S3])).config['topics.dir']).toMatch(/^topics\/kafkette_chaos_/)
    const hdfs = await derive([
      connector('HdfsSink', { topics: 'orders', 'hdfs.url': 'hdfs://127.0.0.1' }),
    ])
    expect([hdfs.config['topics.dir'], hdfs.config['logs.dir']].join()).toMatch(
      /^topics\/kaf.*,logs\/kaf/,
    )
  })

  it('is used only for appending, and only on request', async () => {
    await expect(derive([JDBC_SINK], { sink: list })).rejects.toThrow('could overwrite or consume')
    await expect(derive([POSTGRES], { workload: () => true })).rejects.toThrow(
      'could overwrite or consume',
    )
    const { config, notes } = await derive([{ ...JDBC_SINK, 'insert.mode': 'insert' }], {
      sink: list,
    })
    expect(config['table.name.format']).toBe('mine')
    expect(notes).toContain('they are not removed')
  })

  it("keeps the connectors and the workers away from the user's cluster", async () => {
    const workerConfig = join(directory, 'worker.properties')
    writeFileSync(
      workerConfig,
      'bootstrap.servers=mine:9092\nvalue.converter=StringConverter\nconsumer.bootstrap.servers=mine:9092',
    )
    const { scenario, config, notes } = await derive(
      [
        {
          ...S3,
          'consumer.override.bootstrap.servers': 'mine:9092',
          'consumer.override.sasl.jaas.config': 'mine',
          'key.converter': 'io.confluent.connect.avro.AvroConverter',
          'key.converter.schema.registry.url': 'http://mine:8081',
        },
      ],
      { workerConfig },
    )
    expect(JSON.stringify([config, scenario.cluster])).not.toContain('mine')
    expect(scenario.cluster).toMatchObject({
      registry: true,
      connect: { properties: { 'value.converter': 'StringConverter' } },
    })
    expect(notes).toContain('do not use bootstrap.servers, consumer.bootstrap.servers')
  })
})

it.for<[string, Settings[], string[]]>([
  ['a JDBC sink', [JDBC_SINK], ['at-least-once']],
  ['an S3 sink', [S3], ['exactly-once']],
  [
    'an S3 sink with wall-clock directories',
    [{ ...S3, 'partitioner.class': 'DailyPartitioner' }],
    ['at-least-once'],
  ],
  ['a source', [POSTGRES], ['at-least-once']],
  [
    'a transactional source',
    [{ ...POSTGRES, 'exactly.once.support': 'required' }],
    ['exactly-once'],
  ],
  [
    'a source that repeats records for an S3 sink',
    [S3, POSTGRES],
    ['at-least-once', 'at-least-once'],
  ],
  [
    'an S3 sink that reads aborted records',
    [{ ...POSTGRES, 'exactly.once.support': 'required' }, S3],
    ['exactly-once', 'at-least-once'],
  ],
  [
    'a transactional pipeline',
    [
      { ...POSTGRES, 'exactly.once.support': 'required' },
      { ...S3, 'consumer.override.isolation.level': 'read_committed' },
    ],
    ['exactly-once', 'exactly-once'],
  ],
])('expects the guarantee that %s claims', async ([, connectors, guarantees]) => {
  expect((await derive(connectors)).guarantees).toEqual(guarantees)
})

it.for<[Settings, string[], string[] | undefined]>([
  [{ 'api.url': 'http://127.0.0.1:81/a' }, ['http://127.0.0.1:81/a'], undefined],
  [{ 'api.url': 'https://127.0.0.1/a', 'value.converter.url': 'http://127.0.0.1' }, [], undefined],
  [{ 'db.host': 'localhost', 'db.port': '82' }, ['localhost:82'], ['db.host']],
])('finds the external system in %j', async ([settings, addresses, proxies]) => {
  const { scenario, notes } = await derive([{ ...OWN_SINK, ...settings }], { sink: list, proxies })
  expect(Object.values(scenario.dependencies ?? {})).toEqual(addresses)
  expect(notes.includes('is not interrupted')).toBe(addresses.length === 0)
})

it('generates input with the fields that the sink requires', async () => {
  const [record] = inputOf((await derive([JDBC_SINK, S3])).scenario)!.records as { value: string }[]
  expect(JSON.parse(record!.value.replaceAll('{id}', '7'))).toMatchObject({
    schema: { type: 'struct' },
    payload: { id: 7, order_id: 7, note: '#7#' },
  })
})

it('reads properties with a BOM, CRLF and trailing spaces like clean ones', async () => {
  const path = join(directory, 'sink.properties')
  const lines = Object.entries(S3).map(([name, value]) => `${name}=${value} \r\n`)
  writeFileSync(path, `\ufeff${lines.join('')}`)
  const [messy, clean] = [await derive([path]), await derive([S3])]
  const firstNote = ({ notes }: typeof clean) => notes.split('\n')[0]?.replace(SCRATCH, '')
  expect(firstNote(messy)).toBe(firstNote(clean))
  expect(messy.scenario.dependencies).toEqual(clean.scenario.dependencies)
})

it('follows the exactly-once support of the given workers', async () => {
  const workerConfig = join(directory, 'exactly-once.properties')
  writeFileSync(workerConfig, 'exactly.once.source.support=ENABLED')
  expect((await derive([POSTGRES], { workerConfig })).guarantees).toEqual(['exactly-once'])
  writeFileSync(workerConfig, 'value.converter=StringConverter')
  const source = { ...POSTGRES, 'exactly.once.support': 'required' }
  const { scenario } = await derive([source], { workerConfig })
  expect(JSON.stringify(scenario.cluster)).not.toContain('exactly.once')
})

it("uses the connector's KafkaConnect resource, and notes what it ignores in a file", async () => {
  const resource = (kind: string, name: string, spec: string) =>
    `apiVersion: kafka.strimzi.io/v1\nkind: ${kind}\nmetadata: {name: ${name}, labels: {strimzi.io/cluster: b}}\nspec: {${spec}}\n`
  const [workers, sink] = [join(directory, 'workers.yaml'), join(directory, 'sink.yaml')]
  const worker = (name: string) =>
    resource('KafkaConnect', name, `config: {key.converter: ${name}}`)
  writeFileSync(workers, `${worker('a')}---\n${worker('b')}`)
  const spec =
    'class: FileStreamSink, state: paused, autoRestart: {}, config: {topics: a, tasks.max: 2}'
  writeFileSync(sink, resource('KafkaConnector', 'sink', spec))
  const { scenario, notes } = await derive([workers, sink])
  expect(scenario.cluster?.connect).toMatchObject({ properties: { 'key.converter': 'b' } })
  expect(connectorAppOf(scenario)?.restartFailedTasks).toEqual(['sink'])
  expect(notes).toMatch(/sink\.yaml:4: Strimzi ignores tasks\.max[^]*its state is PAUSED/)
})

it('resolves config provider references', async () => {
  vi.stubEnv('CHAOS_TEST_FILE', 'mine')
  const own = { ...OWN_SINK, file: '${env:CHAOS_TEST_FILE}' }
  expect((await derive([own], { sink: list })).config['file']).toBe('mine')
})

it.for<[Settings[], Partial<ConnectorScenarioOptions>, string]>([
  [[OWN_SINK], {}, 'is not a bundled connector, so the runner needs --sink'],
  [[connector('com.acme.Source', { topic: 'a' })], {}, 'needs --workload'],
  [[connector('com.acme.Source', {})], { workload: () => true }, 'pass --output TOPIC'],
  [[POSTGRES, connector('FileStreamSource', {})], {}, 'a pipeline has one source'],
  [[connector('FileStreamSink', {})], {}, 'a sink requires "topics"'],
  [[S3, S3], {}, 'two connectors are named'],
  [[S3], { workload: () => true }, 'requires a source connector'],
  [[POSTGRES], { input: { rate: 5 } }, 'takes a workload instead'],
  [[S3], { proxies: ['store.uri'] }, 'no connector has this setting'],
  [[{ ...S3, 'store.url': '' }], {}, 'expected a URL in store.url'],
  [[{ ...S3, 'topics.dir': '${vault:s3:key}' }], {}, 'provider "vault" has no value'],
  [[{ name: 'a' }], {}, '"connector.class" is missing'],
])('rejects unusable input (%#)', async ([connectors, more, message]) => {
  await expect(derive(connectors, more)).rejects.toThrow(message)
})

// The connectors of the campaign, configured as their users would.
import { execFileSync } from 'node:child_process'
import { generateKeyPairSync } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Cause } from '../../scenarios/chaos/index.ts'
import { connectJarsDirectory } from '../../fixture/launch/apache-kafka/jars.ts'
import { findJava } from '../../fixture/launch/apache-kafka/requirements.ts'
import {
  mongoUri,
  startMongo,
  startMysql,
  startPostgres,
} from '../../fixture/launch/servers/database-servers.ts'
import {
  PASSWORD,
  USER,
  type ExternalServer,
} from '../../fixture/launch/servers/external-server.ts'
import { startFakesnow } from '../../fixture/launch/servers/fakesnow.ts'
import {
  startHdfs,
  startMinio,
  startOpenSearch,
} from '../../fixture/launch/servers/storage-servers.ts'
import { ROOT } from '../build/manifest.ts'

const EXAMPLES = join(ROOT, 'examples/chaos-connectors')
const KEYS = generateKeyPairSync('rsa', { modulusLength: 2048 })
const STRING = 'org.apache.kafka.connect.storage.StringConverter'
const STRINGS = { 'key.converter': STRING, 'value.converter': STRING }
const AVRO = 'io.confluent.connect.avro.AvroConverter'
const PLAIN_JSON = {
  'key.converter': STRING,
  'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
  'value.converter.schemas.enable': 'false',
}

/** Valid in PostgreSQL and in MySQL. */
const TABLES = [
  "CREATE TABLE customers (id CHAR(36) PRIMARY KEY, email VARCHAR(80) NOT NULL UNIQUE CHECK (email LIKE '%@%'), city TEXT)",
  `CREATE TABLE orders (id SERIAL PRIMARY KEY, customer CHAR(36) NOT NULL, total DECIMAL(10, 2) CHECK (total >= 0),
    status VARCHAR(8) NOT NULL CHECK (status IN ('new', 'paid')), updated_at TIMESTAMP(3) NOT NULL,
    FOREIGN KEY (customer) REFERENCES customers (id))`,
  'CREATE TABLE payments (id BIGINT PRIMARY KEY, note TEXT)',
  'CREATE TABLE outbox (id CHAR(36) PRIMARY KEY, aggregatetype TEXT NOT NULL, aggregateid TEXT NOT NULL, payload JSON)',
].join(';')

export const SERVERS = {
  postgres: async () => {
    const server = await startPostgres(['max_connections=300'])
    const { Client } = await import('pg')
    const client = new Client({
      host: '127.0.0.1',
      port: server.port,
      user: USER,
      password: PASSWORD,
      database: 'postgres',
    })
    await client.connect()
    await client.query(TABLES).finally(() => client.end())
    return server
  },
  mysql: async () => {
    const server = await startMysql()
    const { createConnection } = await import('mysql2/promise')
    const login = { host: '127.0.0.1', port: server.port, user: USER, password: PASSWORD }
    const connection = await createConnection({
      ...login,
      multipleStatements: true,
      ssl: { rejectUnauthorized: false },
    })
    await connection
      .query(`CREATE DATABASE shop; USE shop; ${TABLES}`)
      .finally(() => connection.end())
    return server
  },
  mongodb: () => startMongo(),
  minio: async () => {
    const server = await startMinio()
    mkdirSync(join(server.directory, 'data/archive'))
    return server
  },
  hdfs: () => startHdfs(),
  opensearch: () => startOpenSearch(),
  fakesnow: () => startFakesnow(KEYS.publicKey),
} as const satisfies Record<string, () => Promise<ExternalServer>>

export type ServerName = keyof typeof SERVERS
type Settings = Readonly<Record<string, string>>

export interface Case {
  readonly servers?: readonly ServerName[]
  /** Gets the ports of `servers`. */
  readonly connectors: (...ports: number[]) => readonly Settings[]
  /** Gets a directory that all runs of the campaign share. */
  readonly flags?: (directory: string) => readonly string[] | Promise<readonly string[]>
  /** The cause of a planted bug. */
  readonly cause?: Cause
}

const sink = (className: string, more: Settings): Settings => ({
  name: 'sink',
  'connector.class': className,
  topics: 'orders',
  'tasks.max': '2',
  ...more,
})
const source = (className: string, more: Settings): Settings => ({
  name: 'source',
  'connector.class': className,
  ...more,
})
const jdbc = (port: number): Settings => ({
  'connection.url': `jdbc:postgresql://127.0.0.1:${port}/postgres`,
  'connection.password': PASSWORD,
})
const debezium = (port: number): Settings => ({
  'database.hostname': '127.0.0.1',
  'database.port': `${port}`,
  'database.user': USER,
  'database.password': PASSWORD,
  'topic.prefix': 'shop',
})
const postgresSource = (port: number, more: Settings = {}): Settings =>
  source('io.debezium.connector.postgresql.PostgresConnector', {
    ...debezium(port),
    'database.dbname': 'postgres',
    'table.include.list': 'public.orders',
    ...more,
  })
const jdbcSink = (port: number, more: Settings = {}): Settings =>
  sink('io.confluent.connect.jdbc.JdbcSinkConnector', {
    ...jdbc(port),
    'connection.user': USER,
    'insert.mode': 'upsert',
    'pk.mode': 'record_key',
    'pk.fields': 'id',
    'delete.enabled': 'true',
    ...more,
  })

const BUNDLED: Readonly<Record<string, Case>> = {
  'file-source': {
    connectors: () => [source('FileStreamSource', { file: 'in.txt', topic: 'orders' })],
  },
  'file-sink': {
    connectors: () => [sink('FileStreamSink', { file: 'out.txt', 'tasks.max': '1' })],
  },
  'http-sink': {
    connectors: () => [
      sink('HttpSink', { 'http.api.url': 'http://127.0.0.1/orders', 'batch.max.size': '10' }),
    ],
  },
  datagen: {
    connectors: () => [source('Datagen', { 'kafka.topic': 'orders', quickstart: 'orders' })],
  },
  'jdbc-source': {
    servers: ['postgres'],
    connectors: (port) => [
      source('io.confluent.connect.jdbc.JdbcSourceConnector', {
        ...jdbc(port),
        'connection.user': USER,
        'table.whitelist': 'orders',
        mode: 'timestamp+incrementing',
        'timestamp.column.name': 'updated_at',
        'topic.prefix': 'shop-',
      }),
    ],
  },
  'jdbc-sink': { servers: ['postgres'], connectors: (port) => [jdbcSink(port)] },
  'debezium-postgres': {
    servers: ['postgres'],
    connectors: (port) => [postgresSource(port, { 'exactly.once.support': 'required' })],
  },
  'debezium-mysql': {
    servers: ['mysql'],
    connectors: (port) => [
      source('io.debezium.connector.mysql.MySqlConnector', {
        ...debezium(port),
        'database.server.id': '2',
        'table.include.list': 'shop.orders',
      }),
    ],
  },
  'debezium-mongodb': {
    servers: ['mongodb'],
    connectors: (port) => [
      source('io.debezium.connector.mongodb.MongoDbConnector', {
        'mongodb.connection.string': `${mongoUri(port)}&replicaSet=rs0`,
        'collection.include.list': 'shop.orders',
        'topic.prefix': 'shop',
      }),
    ],
  },
  'debezium-jdbc-sink': {
    servers: ['postgres'],
    connectors: (port) => [
      sink('io.debezium.connector.jdbc.JdbcSinkConnector', {
        ...jdbc(port),
        'connection.username': USER,
        'insert.mode': 'upsert',
        'primary.key.mode': 'record_key',
        'delete.enabled': 'true',
        'connection.restart.on.errors': 'true',
      }),
    ],
  },
  'mongodb-source': {
    servers: ['mongodb'],
    connectors: (port) => [
      source('com.mongodb.kafka.connect.MongoSourceConnector', {
        'connection.uri': mongoUri(port),
        database: 'shop',
        collection: 'orders',
      }),
    ],
  },
  'mongodb-sink': {
    // The driver retries a write only once.
    flags: () => ['--restart-failed-tasks'],
    servers: ['mongodb'],
    connectors: (port) => [
      sink('com.mongodb.kafka.connect.MongoSinkConnector', {
        ...PLAIN_JSON,
        'connection.uri': mongoUri(port),
        database: 'shop',
      }),
    ],
  },
  s3: {
    servers: ['minio'],
    connectors: (port) => [
      sink('io.confluent.connect.s3.S3SinkConnector', {
        ...PLAIN_JSON,
        'store.url': `http://127.0.0.1:${port}`,
        'storage.class': 'io.confluent.connect.s3.storage.S3Storage',
        's3.bucket.name': 'archive',
        's3.region': 'us-east-1',
        'aws.access.key.id': USER,
        'aws.secret.access.key': PASSWORD,
        'format.class': 'io.confluent.connect.s3.format.json.JsonFormat',
        'flush.size': '1000',
      }),
    ],
  },
  hdfs: {
    servers: ['hdfs'],
    connectors: (port) => [
      sink('io.confluent.connect.hdfs.HdfsSinkConnector', {
        'key.converter': STRING,
        'value.converter': AVRO,
        'value.converter.schema.registry.url': 'http://127.0.0.1:8081',
        'hdfs.url': `webhdfs://127.0.0.1:${port}`,
        'flush.size': '1000',
      }),
    ],
  },
  opensearch: {
    servers: ['opensearch'],
    connectors: (port) => [
      sink('io.aiven.kafka.connect.opensearch.OpensearchSinkConnector', {
        ...PLAIN_JSON,
        'connection.url': `http://127.0.0.1:${port}`,
        'schema.ignore': 'true',
        'max.retries': '10',
        'behavior.on.version.conflict': 'ignore',
      }),
    ],
  },
  elasticsearch: {
    servers: ['opensearch'],
    connectors: (port) => [
      sink('io.confluent.connect.elasticsearch.ElasticsearchSinkConnector', {
        'connection.url': `http://127.0.0.1:${port}`,
        'key.ignore': 'true',
        'max.retries': '10',
      }),
    ],
  },
  snowflake: {
    servers: ['fakesnow'],
    connectors: (port) => [
      sink('com.snowflake.kafka.connector.SnowflakeSinkConnector', {
        'tasks.max': '1',
        'snowflake.url.name': `http://127.0.0.1:${port}`,
        'snowflake.user.name': USER,
        'snowflake.private.key': KEYS.privateKey
          .export({ format: 'der', type: 'pkcs8' })
          .toString('base64'),
        'snowflake.database.name': 'APP',
        'snowflake.schema.name': 'PUBLIC',
        'key.converter': STRING,
        'value.converter': 'com.snowflake.kafka.connector.records.SnowflakeJsonConverter',
      }),
    ],
  },
  pipeline: {
    servers: ['postgres'],
    connectors: (port) => [
      postgresSource(port, {
        'table.include.list': 'public.customers,public.orders',
        'time.precision.mode': 'connect',
        transforms: 'unwrap,route',
        'transforms.unwrap.type': 'io.debezium.transforms.ExtractNewRecordState',
        'transforms.route.type': 'org.apache.kafka.connect.transforms.RegexRouter',
        'transforms.route.regex': 'shop.public.(.*)',
        'transforms.route.replacement': '$1',
      }),
      jdbcSink(port, { topics: 'customers,orders' }),
    ],
  },
  outbox: {
    servers: ['postgres'],
    connectors: (port) => [
      postgresSource(port, {
        'table.include.list': 'public.outbox',
        transforms: 'outbox',
        'transforms.outbox.type': 'io.debezium.transforms.outbox.EventRouter',
      }),
    ],
  },
}

const misconfigured = (connector: typeof jdbcSink, mistake: Settings): Case => ({
  servers: ['postgres'],
  connectors: (port) => [connector(port, mistake)],
  cause: 'connector-config',
})

const webhook = (className: string, bug: string): readonly Settings[] => [
  sink(className, { ...STRINGS, 'webhook.url': '{SINK_URL}/orders', bug }),
]
const typescriptSink = (bug: string, cause?: Cause): Case => ({
  connectors: () => webhook('example.WebhookSinkConnector', bug),
  flags: () => ['--plugin-path', join(EXAMPLES, 'webhook-sink.ts'), '--sink-http'],
  cause,
})
const typescriptSource = (bug: string, cause?: Cause): Case => ({
  connectors: () => [
    source('example.JournalSourceConnector', {
      ...STRINGS,
      journal: 'journal.txt',
      topic: 'orders',
      bug,
    }),
  ],
  flags: () => [
    '--plugin-path',
    join(EXAMPLES, 'journal-source.ts'),
    '--workload',
    'tee -a journal.txt',
  ],
  cause,
})
const javaSink = (bug: string, cause?: Cause): Case => ({
  connectors: () => webhook('WebhookSinkConnector', bug),
  flags: async (directory) => [
    '--java-plugin-path',
    await (classes ??= compile(directory)),
    '--sink-http',
  ],
  cause,
})

let classes: Promise<string> | undefined

async function compile(directory: string): Promise<string> {
  const jars = await connectJarsDirectory(process.env, console.error)
  const output = join(directory, 'classes')
  const services = join(output, 'META-INF/services')
  mkdirSync(services, { recursive: true })
  writeFileSync(
    join(services, 'org.apache.kafka.connect.sink.SinkConnector'),
    'WebhookSinkConnector\n',
  )
  const file = join(EXAMPLES, 'WebhookSinkConnector.java')
  execFileSync(`${findJava(process.env)}c`, ['-proc:none', '-cp', `${jars}/*`, '-d', output, file])
  return output
}

export const CASES: Readonly<Record<string, Case>> = {
  ...BUNDLED,
  'jdbc-sink-plain-insert': misconfigured(jdbcSink, {
    topics: 'payments',
    'insert.mode': 'insert',
  }),
  'jdbc-sink-no-retries': misconfigured(jdbcSink, {
    'max.retries': '0',
    'connection.attempts': '1',
  }),
  'debezium-dropped-slot': misconfigured(postgresSource, {
    'slot.drop.on.stop': 'true',
    'snapshot.mode': 'no_data',
  }),
  'ts-sink': typescriptSink('none'),
  'ts-sink-commit-before-flush': typescriptSink('commit-before-flush', 'commit-before-flush'),
  'ts-sink-ignored-status': typescriptSink('ignored-status', 'ignored-send-error'),
  'ts-source': typescriptSource('none'),
  'ts-source-own-bookmark': typescriptSource('own-bookmark', 'source-ack-before-write'),
  'ts-source-off-by-one': typescriptSource('off-by-one', 'source-offset-ahead'),
  'java-sink': javaSink('none'),
  'java-sink-commit-before-flush': javaSink('commit-before-flush', 'commit-before-flush'),
}

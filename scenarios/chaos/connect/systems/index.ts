import type { ExternalSystem, SystemPlan } from './external-system.ts'

type Describe = (plan: SystemPlan) => ExternalSystem

const local = () => import('./local-systems.ts')
const sql = () => import('./sql-systems.ts')
const search = () => import('./search-systems.ts')
const storage = () => import('./storage-systems.ts')
const snowflake = async () => (await import('./snowflake-system.ts')).snowflakeSink
const mongodb = () => import('./mongodb-systems.ts')

/** The systems by connector class. An alias that fits two classes means the first. */
const SYSTEMS: Readonly<Record<string, () => Promise<Describe>>> = {
  'org.apache.kafka.connect.file.FileStreamSourceConnector': async () => (await local()).fileSource,
  'org.apache.kafka.connect.file.FileStreamSinkConnector': async () => (await local()).fileSink,
  'kafkette.connect.http.HttpSinkConnector': async () => (await local()).httpSink,
  'io.confluent.kafka.connect.datagen.DatagenConnector': async () => (await local()).datagenSource,
  'io.confluent.connect.jdbc.JdbcSourceConnector': async () => (await sql()).jdbcSource,
  'io.confluent.connect.jdbc.JdbcSinkConnector': async () => (await sql()).jdbcSink,
  'io.debezium.connector.jdbc.JdbcSinkConnector': async () => (await sql()).debeziumJdbcSink,
  'io.debezium.connector.postgresql.PostgresConnector': async () => (await sql()).debeziumPostgres,
  'io.debezium.connector.mysql.MySqlConnector': async () => (await sql()).debeziumMysql,
  'io.debezium.connector.mongodb.MongoDbConnector': async () => (await mongodb()).debeziumMongo,
  'com.mongodb.kafka.connect.MongoSourceConnector': async () => (await mongodb()).mongoSource,
  'com.mongodb.kafka.connect.MongoSinkConnector': async () => (await mongodb()).mongoSink,
  'io.confluent.connect.elasticsearch.ElasticsearchSinkConnector': async () =>
    (await search()).elasticsearchSink,
  'io.aiven.kafka.connect.opensearch.OpensearchSinkConnector': async () =>
    (await search()).openSearchSink,
  'io.aiven.kafka.connect.opensearch.OpenSearchSinkConnector': async () =>
    (await search()).openSearchSink,
  'io.confluent.connect.s3.S3SinkConnector': async () => (await storage()).s3Sink,
  'io.confluent.connect.hdfs.HdfsSinkConnector': async () => (await storage()).hdfsSink,
  'io.confluent.connect.hdfs3.Hdfs3SinkConnector': async () => (await storage()).hdfsSink,
  'com.snowflake.kafka.connector.SnowflakeSinkConnector': snowflake,
  'com.snowflake.kafka.connector.SnowflakeStreamingSinkConnector': snowflake,
}

/** Returns undefined for a class that is not bundled. */
export function findSystem(className: string): (() => Promise<Describe>) | undefined {
  const names = new Set([className, `${className}Connector`])
  const matches = (full: string): boolean =>
    full === className || names.has(full.slice(full.lastIndexOf('.') + 1))
  return Object.entries(SYSTEMS).find(([full]) => matches(full))?.[1]
}

import type { AnyPlugin } from '../connect/api/index.ts'
import { mirrorPlugins } from '../connect/mirror/plugins.ts'
import { registryConverterPlugins } from './converters/converter-plugins.ts'
import { datagenSourcePlugin } from './datagen/datagen-source.ts'
import {
  debeziumJdbcSinkPlugin,
  debeziumMongodbPlugin,
  debeziumMysqlPlugin,
  debeziumPostgresPlugin,
  debeziumTransformPlugins,
} from './debezium/debezium-plugins.ts'
import { hdfsSinkPlugins } from './hdfs/hdfs-sink.ts'
import { mongoSinkPlugin, mongoSourcePlugin } from './mongodb/mongodb-plugins.ts'
import { s3SinkPlugin } from './s3/s3-sink.ts'
import { elasticsearchSinkPlugin } from './elasticsearch/elasticsearch-sink.ts'
import { openSearchSinkPlugins } from './opensearch/opensearch-sink.ts'
import { snowflakePlugins } from './snowflake/snowflake-plugins.ts'
import { jdbcSinkPlugin, jdbcSourcePlugin } from './jdbc/jdbc-plugins.ts'

/** The plugins that the fixture's and the commands' workers have without `plugin.path`. */
export const bundledPlugins: readonly AnyPlugin[] = [
  ...registryConverterPlugins,
  datagenSourcePlugin,
  debeziumMongodbPlugin,
  debeziumMysqlPlugin,
  debeziumPostgresPlugin,
  ...debeziumTransformPlugins,
  s3SinkPlugin,
  ...hdfsSinkPlugins,
  elasticsearchSinkPlugin,
  ...openSearchSinkPlugins,
  ...snowflakePlugins,
  jdbcSourcePlugin,
  // The later plugin gets a simple name that two share, so JdbcSinkConnector is Confluent's.
  debeziumJdbcSinkPlugin,
  jdbcSinkPlugin,
  mongoSourcePlugin,
  mongoSinkPlugin,
  ...mirrorPlugins,
]

/** A worker's `bundled` option. Plugin threads import this module by its URL. */
export const bundle = { plugins: bundledPlugins, modules: [import.meta.url] }

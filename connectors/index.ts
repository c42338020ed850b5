import type { AnyPlugin } from '../connect/api/plugin-types.ts'
import { registryConverterPlugins } from './converters/converter-plugins.ts'
import { datagenSourcePlugin } from './datagen/datagen-source.ts'
import { debeziumMysqlPlugin } from './debezium/mysql/mysql-plugin.ts'
import { debeziumPostgresPlugin } from './debezium/postgres/postgres-source.ts'
import { debeziumTransformPlugins } from './debezium/transforms/transform-plugins.ts'

/** The plugins that the fixture's and the commands' workers have without `plugin.path`. */
export const bundledPlugins: readonly AnyPlugin[] = [
  ...registryConverterPlugins,
  datagenSourcePlugin,
  debeziumMysqlPlugin,
  debeziumPostgresPlugin,
  ...debeziumTransformPlugins,
]

/** A worker's `bundled` option. Plugin threads import this module by its URL. */
export const bundle = { plugins: bundledPlugins, modules: [import.meta.url] }

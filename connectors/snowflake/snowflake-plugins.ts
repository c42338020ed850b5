import { lazySinkPlugin, type AnyPlugin } from '../../connect/api/index.ts'
import { snowflakeConverterPlugins } from './snowflake-converters.ts'
import {
  readVersion3,
  readVersion4,
  version3Settings,
  version4Settings,
} from './snowflake-settings.ts'

const PACKAGE = 'com.snowflake.kafka.connector'

export const snowflakePlugins: readonly AnyPlugin[] = [
  lazySinkPlugin({
    className: `${PACKAGE}.SnowflakeSinkConnector`,
    settings: version3Settings,
    tasks: 'max',
    loadTask: async () => (await import('./snowflake-task.ts')).createSnowflakeTask(readVersion3),
    preview: async (properties, context) => {
      const { createSnowflakePreview } = await import('./snowflake-preview.ts')
      return createSnowflakePreview(readVersion3(properties, 'preview'), properties, context)
    },
  }),
  lazySinkPlugin({
    className: `${PACKAGE}.SnowflakeStreamingSinkConnector`,
    settings: version4Settings,
    tasks: 'max',
    loadTask: async () => (await import('./snowflake-task.ts')).createSnowflakeTask(readVersion4),
    preview: async (properties, context) => {
      const { createSnowflakePreview } = await import('./snowflake-preview.ts')
      return createSnowflakePreview(readVersion4(properties, 'preview'), properties, context)
    },
  }),
  ...snowflakeConverterPlugins,
]

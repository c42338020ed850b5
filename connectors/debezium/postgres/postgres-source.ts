import { lazySourcePlugin } from '../../../connect/api/lazy-plugins.ts'
import { checkAlteredOffsets } from './offsets.ts'
import { POSTGRES_SETTINGS } from './postgres-settings.ts'

export const debeziumPostgresPlugin = lazySourcePlugin({
  className: 'io.debezium.connector.postgresql.PostgresConnector',
  taskClassName: 'io.debezium.connector.postgresql.PostgresConnectorTask',
  settings: POSTGRES_SETTINGS,
  tasks: 'one',
  loadTask: async () => (await import('./postgres-task.ts')).createPostgresTask(),
  exactlyOnceSupport: () => 'supported',
  alterOffsets: (properties, offsets) => {
    checkAlteredOffsets(POSTGRES_SETTINGS.read(properties)['topic.prefix'], offsets)
    return true
  },
})

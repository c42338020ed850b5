import type { SourceConnectorPlugin } from '../../../connect/api/plugin-types.ts'
import { lazySourcePlugin } from '../../../connect/api/lazy-plugins.ts'
import { mysqlSettings } from './mysql-settings.ts'
import { readOffset } from './offsets.ts'

export const debeziumMysqlPlugin: SourceConnectorPlugin = lazySourcePlugin({
  className: 'io.debezium.connector.mysql.MySqlConnector',
  taskClassName: 'io.debezium.connector.mysql.MySqlConnectorTask',
  settings: mysqlSettings,
  tasks: 'one',
  loadTask: async () => (await import('./mysql-session.ts')).createMysqlTask(),
  exactlyOnceSupport: () => 'supported',
  alterOffsets: (_properties, offsets) => {
    for (const { offset } of offsets) if (offset !== null) readOffset(offset)
    return true
  },
})

import {
  lazySinkPlugin,
  lazySourcePlugin,
  type SourceConnectorPlugin,
  type TransformPlugin,
} from '../../connect/api/index.ts'
import { debeziumJdbcSettings } from './jdbc/sink-settings.ts'
import { MONGODB_SETTINGS } from './mongodb/mongodb-settings.ts'
import { extractNewDocumentStatePlugin } from './mongodb/transforms/extract-new-document-state.ts'
import { mongoEventRouterPlugin } from './mongodb/transforms/mongo-event-router.ts'
import { mysqlSettings } from './mysql/mysql-settings.ts'
import { readOffset } from './mysql/offsets.ts'
import { checkAlteredOffsets } from './postgres/offsets.ts'
import { POSTGRES_SETTINGS } from './postgres/postgres-settings.ts'
import { checkProgress } from './signals/snapshot-progress.ts'
import { eventRouterPlugin } from './transforms/event-router.ts'
import { extractNewRecordStatePlugin } from './transforms/extract-new-record-state.ts'
import { logicalTopicRouterPlugins } from './transforms/logical-topic-router.ts'

export const debeziumMongodbPlugin: SourceConnectorPlugin = lazySourcePlugin({
  className: 'io.debezium.connector.mongodb.MongoDbConnector',
  taskClassName: 'io.debezium.connector.mongodb.MongoDbConnectorTask',
  settings: MONGODB_SETTINGS,
  tasks: 'one',
  loadTask: async () => (await import('./mongodb/mongodb-task.ts')).createMongoTask(),
  preview: async (properties, context) =>
    new (await import('./mongodb/mongodb-preview.ts')).MongoPreview(properties, context),
  exactlyOnceSupport: () => 'supported',
})

export const debeziumMysqlPlugin: SourceConnectorPlugin = lazySourcePlugin({
  className: 'io.debezium.connector.mysql.MySqlConnector',
  taskClassName: 'io.debezium.connector.mysql.MySqlConnectorTask',
  settings: mysqlSettings,
  tasks: 'one',
  loadTask: async () => (await import('./mysql/mysql-session.ts')).createMysqlTask(),
  preview: async (properties, context) =>
    (await import('./mysql/mysql-preview.ts')).createMysqlPreview(properties, context),
  exactlyOnceSupport: () => 'supported',
  alterOffsets: (_properties, offsets) => {
    for (const { offset } of offsets) {
      if (offset === null) continue
      readOffset(offset)
      checkProgress(offset)
    }
    return true
  },
})

export const debeziumPostgresPlugin = lazySourcePlugin({
  className: 'io.debezium.connector.postgresql.PostgresConnector',
  taskClassName: 'io.debezium.connector.postgresql.PostgresConnectorTask',
  settings: POSTGRES_SETTINGS,
  tasks: 'one',
  loadTask: async () => (await import('./postgres/postgres-task.ts')).createPostgresTask(),
  preview: async (properties, context) =>
    (await import('./postgres/postgres-preview.ts')).createPostgresPreview(properties, context),
  exactlyOnceSupport: () => 'supported',
  alterOffsets: (properties, offsets) => {
    checkAlteredOffsets(POSTGRES_SETTINGS.read(properties)['topic.prefix'], offsets)
    return true
  },
  approximation: {
    classes:
      /^io\.debezium\.connector\.(?:postgresql|mysql|mariadb|sqlserver|oracle|db2|informix)\./,
    preview: async (properties, context) =>
      (await import('./common/generic-preview.ts')).createGenericPreview(properties, context),
  },
})

export const debeziumJdbcSinkPlugin = lazySinkPlugin({
  className: 'io.debezium.connector.jdbc.JdbcSinkConnector',
  taskClassName: 'io.debezium.connector.jdbc.JdbcSinkConnectorTask',
  settings: debeziumJdbcSettings,
  preview: async (properties, context) =>
    (await import('./jdbc/sink-preview.ts')).createDebeziumJdbcPreview(properties, context),
  tasks: 'max',
  loadTask: async () => new (await import('./jdbc/sink-task.ts')).DebeziumJdbcSinkTask(),
})

export const debeziumTransformPlugins: readonly TransformPlugin[] = [
  extractNewRecordStatePlugin,
  eventRouterPlugin,
  ...logicalTopicRouterPlugins,
  extractNewDocumentStatePlugin,
  mongoEventRouterPlugin,
]

import { lazySinkPlugin, lazySourcePlugin } from '../../connect/api/index.ts'
import { sinkSettings } from './sink/sink-settings.ts'
import { sourceSettings } from './source/source-settings.ts'

export const jdbcSourcePlugin = lazySourcePlugin({
  className: 'io.confluent.connect.jdbc.JdbcSourceConnector',
  taskClassName: 'io.confluent.connect.jdbc.source.JdbcSourceTask',
  settings: sourceSettings,
  preview: async (properties, context) =>
    (await import('./source/source-preview.ts')).createJdbcSourcePreview(properties, context),
  tasks: async () => new (await import('./source/table-monitor.ts')).TableMonitor(),
  loadTask: async () => new (await import('./source/source-task.ts')).JdbcSourceTask(),
})

export const jdbcSinkPlugin = lazySinkPlugin({
  className: 'io.confluent.connect.jdbc.JdbcSinkConnector',
  taskClassName: 'io.confluent.connect.jdbc.sink.JdbcSinkTask',
  settings: sinkSettings,
  preview: async (properties, context) =>
    (await import('./sink/sink-preview.ts')).createJdbcSinkPreview(properties, context),
  tasks: 'max',
  loadTask: async () => new (await import('./sink/sink-task.ts')).JdbcSinkTask(),
})

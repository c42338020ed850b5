import { lazySinkPlugin, lazySourcePlugin } from '../../connect/api/index.ts'
import { mongoSinkSettings } from './sink/sink-settings.ts'
import { mongoSourceSettings } from './source/source-settings.ts'

export const mongoSourcePlugin = lazySourcePlugin({
  className: 'com.mongodb.kafka.connect.MongoSourceConnector',
  taskClassName: 'com.mongodb.kafka.connect.source.MongoSourceTask',
  settings: mongoSourceSettings,
  tasks: 'one',
  loadTask: async () => new (await import('./source/source-task.ts')).MongoSourceTask(),
  preview: async (properties, context) =>
    new (await import('./source/source-preview.ts')).MongoSourcePreview(properties, context),
})

export const mongoSinkPlugin = lazySinkPlugin({
  className: 'com.mongodb.kafka.connect.MongoSinkConnector',
  taskClassName: 'com.mongodb.kafka.connect.sink.MongoSinkTask',
  settings: mongoSinkSettings,
  tasks: 'max',
  loadTask: async () => new (await import('./sink/sink-task.ts')).MongoSinkTask(),
  preview: async (properties, context) =>
    (await import('./sink/sink-preview.ts')).createMongoSinkPreview(properties, context),
})

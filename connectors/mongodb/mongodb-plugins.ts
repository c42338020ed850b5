import { lazySourcePlugin } from '../../connect/api/lazy-plugins.ts'
import { mongoSourceSettings } from './source/source-settings.ts'

export const mongoSourcePlugin = lazySourcePlugin({
  className: 'com.mongodb.kafka.connect.MongoSourceConnector',
  taskClassName: 'com.mongodb.kafka.connect.source.MongoSourceTask',
  settings: mongoSourceSettings,
  tasks: 'one',
  loadTask: async () => new (await import('./source/source-task.ts')).MongoSourceTask(),
})

import type { SinkConnectorPlugin } from '../../api/plugin-types.ts'
import { lazySinkPlugin } from '../../api/lazy-plugins.ts'
import { elasticsearchSettings } from './elasticsearch-settings.ts'

export const elasticsearchSinkPlugin: SinkConnectorPlugin = lazySinkPlugin({
  className: 'io.confluent.connect.elasticsearch.ElasticsearchSinkConnector',
  settings: elasticsearchSettings,
  tasks: 'max',
  loadTask: async () => (await import('./elasticsearch-task.ts')).createElasticsearchTask(),
})

import { lazySinkPlugin, type SinkConnectorPlugin } from '../../connect/api/index.ts'
import { elasticsearchSettings } from './elasticsearch-settings.ts'

export const elasticsearchSinkPlugin: SinkConnectorPlugin = lazySinkPlugin({
  className: 'io.confluent.connect.elasticsearch.ElasticsearchSinkConnector',
  settings: elasticsearchSettings,
  tasks: 'max',
  loadTask: async () => {
    const { readElasticsearchOptions } = await import('./elasticsearch-options.ts')
    const { createSearchTask } = await import('../search/search-task.ts')
    return createSearchTask(readElasticsearchOptions)
  },
  preview: async (properties, context) => {
    const { readElasticsearchOptions } = await import('./elasticsearch-options.ts')
    const { createSearchPreview } = await import('../search/search-preview.ts')
    return createSearchPreview(readElasticsearchOptions, properties, context)
  },
})

import { lazySinkPlugin, type SinkConnectorPlugin } from '../../connect/api/index.ts'
import { openSearchSettings } from './opensearch-settings.ts'

/** Aiven changed the spelling of the class name in version 4. */
export const openSearchSinkPlugins: readonly SinkConnectorPlugin[] = [
  'io.aiven.kafka.connect.opensearch.OpensearchSinkConnector',
  'io.aiven.kafka.connect.opensearch.OpenSearchSinkConnector',
].map((className) =>
  lazySinkPlugin({
    className,
    settings: openSearchSettings,
    tasks: 'max',
    loadTask: async () => {
      const { readOpenSearchOptions } = await import('./opensearch-options.ts')
      const { createSearchTask } = await import('../search/search-task.ts')
      return createSearchTask(readOpenSearchOptions)
    },
    preview: async (properties, context) => {
      const { readOpenSearchOptions } = await import('./opensearch-options.ts')
      const { createSearchPreview } = await import('../search/search-preview.ts')
      return createSearchPreview(readOpenSearchOptions, properties, context)
    },
  }),
)

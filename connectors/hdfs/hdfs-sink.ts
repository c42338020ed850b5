import { lazySinkPlugin } from '../../connect/api/index.ts'
import { hdfsSettings } from './hdfs-settings.ts'

/** Confluent's connector for HDFS 3 accepts the settings of the one for HDFS 2. */
export const hdfsSinkPlugins = [
  'io.confluent.connect.hdfs.HdfsSinkConnector',
  'io.confluent.connect.hdfs3.Hdfs3SinkConnector',
].map((className) =>
  lazySinkPlugin({
    className,
    settings: hdfsSettings,
    tasks: 'max',
    loadTask: async () => (await import('./hdfs-task.ts')).createHdfsTask(),
    preview: async (properties, context) =>
      (await import('./hdfs-preview.ts')).createHdfsPreview(properties, context),
  }),
)

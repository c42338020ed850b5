import { lazySinkPlugin } from '../common/lazy-plugins.ts'
import { hdfsSettings } from './hdfs-settings.ts'

export const hdfsSinkPlugin = lazySinkPlugin({
  className: 'io.confluent.connect.hdfs.HdfsSinkConnector',
  settings: hdfsSettings,
  tasks: 'max',
  loadTask: async () => (await import('./hdfs-task.ts')).createHdfsTask(),
})

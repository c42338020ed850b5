import { lazySinkPlugin } from '../../connect/api/index.ts'
import { s3Settings } from './s3-settings.ts'

export const s3SinkPlugin = lazySinkPlugin({
  className: 'io.confluent.connect.s3.S3SinkConnector',
  settings: s3Settings,
  tasks: 'max',
  loadTask: async () => (await import('./s3-task.ts')).createS3Task(),
  preview: async (properties, context) =>
    (await import('./s3-preview.ts')).createS3Preview(properties, context),
})

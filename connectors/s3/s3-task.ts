import type { SinkTask } from '../../connect/api/index.ts'
import { requireDrivers } from '../common/drivers.ts'
import { s3FormatOptions } from '../storage/formats/format-settings.ts'
import { loadFormat } from '../storage/formats/load-format.ts'
import { StorageTask } from '../storage/storage-task.ts'
import { openBucket } from './s3-bucket.ts'
import { createS3Layout, formatClassesOf } from './s3-layout.ts'
import { s3Settings } from './s3-settings.ts'
import { S3Store } from './s3-store.ts'

export function createS3Task(connect = openBucket): SinkTask {
  return new StorageTask(async (properties, context) => {
    const values = s3Settings.read(properties)
    const usesParquet = formatClassesOf(values).some(
      (formatClass) => s3FormatOptions(values, properties, formatClass).name === 'parquet',
    )
    if (usesParquet) requireDrivers('The S3 sink', ['@aws-sdk/client-s3', 'hyparquet-writer'])
    const layout = await createS3Layout(values, properties, context, loadFormat)
    return { layout, store: new S3Store(await connect(values, context), values, context) }
  })
}

import type { Claim, PreviewContext, Properties, SinkPreview } from '../../connect/api/index.ts'
import { PreviewBadRecords } from '../common/bad-records.ts'
import { createFilePreview, pickRecordSettings } from '../storage/file-preview.ts'
import { S3_FORMAT_SETTINGS } from '../storage/formats/format-settings.ts'
import { objectKeysOf } from './object-keys.ts'
import { createS3Layout } from './s3-layout.ts'
import { LAYOUT_SETTINGS, s3Settings } from './s3-settings.ts'

const RECORD_SETTINGS = Object.keys({ ...S3_FORMAT_SETTINGS, ...LAYOUT_SETTINGS })

export async function createS3Preview(
  properties: Properties,
  context: PreviewContext,
): Promise<SinkPreview> {
  const { areTolerated } = new PreviewBadRecords(properties, context)
  const values = s3Settings.read({
    ...pickRecordSettings(properties, RECORD_SETTINGS),
    's3.bucket.name': 'unused',
    // A null value that the user chose to ignore is not an error, even in the dead letter queue.
    ...(areTolerated && { 'report.null.values.to.dlq': 'false' }),
  })
  const preview = await createFilePreview(properties, context, (loadFormat) =>
    createS3Layout(values, properties, context, loadFormat),
  )
  const claims = new Map<string, Claim>()

  return {
    needsServer: [
      'the credentials',
      'the bucket and its region',
      'the permission to write objects',
    ],
    get claims() {
      return [...claims.values()]
    },
    write: (record) => {
      const topic = record.originalTopic
      const keys = objectKeysOf({ topic, partition: record.originalPartition }, values)

      return preview(record, keys).flatMap(({ file, extension, content }) => {
        // One key for each topic and kind of file is enough to show a conflict.
        const kind = `${topic} ${extension}`
        const firstKey = keys.pathOf({ ...file, startOffset: 0 }) + extension
        if (!claims.has(kind)) claims.set(kind, claimOf(firstKey, properties))

        return [{ name: 'object key', text: keys.pathOf(file) + extension }, content]
      })
    },
  }
}

function claimOf(key: string, properties: Properties): Claim {
  const bucket = properties['s3.bucket.name']?.trim() ?? ''
  const url = properties['store.url']?.trim() ?? ''
  const server = url === '' ? '' : ` on ${URL.parse(url)?.host ?? url}`
  // A key has the offset of its first record, so sinks that keep different records do not collide.
  const mayFilter = (properties['predicates'] ?? '').trim() !== ''
  return {
    resource: `the object s3://${bucket}/${key}${server}`,
    setting: 'topics.dir',
    harm: mayFilter ? 'doubtful' : 'fails',
    consequence: "The sinks overwrite each other's objects, which can lose or duplicate records",
  }
}

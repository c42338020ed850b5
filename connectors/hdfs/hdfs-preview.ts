import type { Claim, PreviewContext, Properties, SinkPreview } from '../../connect/api/index.ts'
import { createFilePreview, pickRecordSettings } from '../storage/file-preview.ts'
import { HDFS_FORMAT_SETTINGS } from '../storage/formats/format-settings.ts'
import { parseHdfsUrl } from './hdfs-address.ts'
import { createHdfsLayout } from './hdfs-layout.ts'
import { hdfsPathsOf } from './hdfs-paths.ts'
import { hdfsSettings } from './hdfs-settings.ts'

const RECORD_SETTINGS = [
  ...Object.keys(HDFS_FORMAT_SETTINGS),
  'logs.dir',
  'topic.capture.groups.regex',
]

export async function createHdfsPreview(
  properties: Properties,
  context: PreviewContext,
): Promise<SinkPreview> {
  const settings = pickRecordSettings(properties, RECORD_SETTINGS)
  const values = hdfsSettings.read({ ...settings, 'hdfs.url': 'hdfs://unused' })
  const preview = await createFilePreview(properties, context, (loadFormat) =>
    createHdfsLayout(values, context, loadFormat),
  )

  const url = (properties['store.url']?.trim() || properties['hdfs.url']?.trim()) ?? ''
  const { origin, root } = parseHdfsUrl(url) ?? { origin: url, root: '' }
  const resolve = (directory: string, path: string): string =>
    `${root}/${directory}/${path}`.replaceAll(/\/+/g, '/')
  const claims = new Map<string, readonly Claim[]>()

  return {
    needsServer: ['the NameNode and DataNodes', 'the permission to write topics.dir and logs.dir'],
    get claims() {
      return [...claims.values()].flat()
    },
    write: (record) => {
      const topic = record.originalTopic
      const paths = hdfsPathsOf({ topic, partition: record.originalPartition }, values)
      claims.set(topic, [
        {
          resource: `the directory ${resolve(paths.topicsDirectory, topic)} on ${origin}`,
          setting: 'topics.dir',
          harm: 'fails',
          consequence: "The sinks resume from each other's offsets, so both skip records",
        },
        {
          resource: `the write-ahead log ${resolve(paths.logsDirectory, topic)} on ${origin}`,
          setting: 'logs.dir',
          harm: 'doubtful',
          consequence:
            "With Confluent's HDFS sink, only one of the sinks can hold the lease on the log",
        },
      ])

      return preview(record, paths.names).flatMap(({ file, extension, content }) => [
        {
          name: 'path',
          text: resolve(paths.topicsDirectory, paths.names.pathOf(file) + extension),
        },
        content,
      ])
    },
  }
}

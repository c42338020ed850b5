import type { SinkTask } from '../../connect/api/index.ts'
import { assert } from '../../src/base/assert.ts'
import { loadFormat } from '../storage/formats/load-format.ts'
import { StorageTask } from '../storage/storage-task.ts'
import type { FileSystem } from './file-system.ts'
import { parseHdfsUrl, type HdfsAddress } from './hdfs-address.ts'
import { createHdfsLayout } from './hdfs-layout.ts'
import { hdfsSettings, urlSettingOf } from './hdfs-settings.ts'
import { HdfsStore } from './hdfs-store.ts'
import { WebHdfs } from './webhdfs.ts'

export function createHdfsTask(
  connect = (address: HdfsAddress, signal: AbortSignal): FileSystem => new WebHdfs(address, signal),
): SinkTask {
  return new StorageTask(async (properties, context) => {
    const values = hdfsSettings.read(properties)
    const address = parseHdfsUrl(values[urlSettingOf(values)] ?? '')
    assert(address !== null, 'the URL has been validated')
    const store = new HdfsStore((signal) => connect(address, signal), values)
    return { layout: await createHdfsLayout(values, context, loadFormat), store }
  })
}

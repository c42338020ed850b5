import { warnOnce } from '../../api/differences.ts'
import type { PluginContext, SinkTask } from '../../api/plugin-types.ts'
import { assert } from '../../../src/base/assert.ts'
import type { FileLayout } from '../storage/file-layout.ts'
import { hdfsFormatOptions } from '../storage/formats/format-settings.ts'
import { loadFormat } from '../storage/formats/load-format.ts'
import { createLimitCheck } from '../storage/original-limits.ts'
import { extractorKind } from '../storage/partitioners/partitioner-settings.ts'
import { createPartitioner } from '../storage/partitioners/partitioner.ts'
import { findStorageWarnings } from '../storage/storage-settings.ts'
import { StorageTask } from '../storage/storage-task.ts'
import type { FileSystem } from './file-system.ts'
import { parseHdfsUrl, type HdfsAddress } from './hdfs-address.ts'
import { hdfsSettings, urlSettingOf, type HdfsValues } from './hdfs-settings.ts'
import { HdfsStore } from './hdfs-store.ts'
import { WebHdfs } from './webhdfs.ts'

export function createHdfsTask(
  connect = (address: HdfsAddress, signal: AbortSignal): FileSystem => new WebHdfs(address, signal),
): SinkTask {
  return new StorageTask(async (properties, context) => {
    const values = hdfsSettings.read(properties)
    for (const warning of findStorageWarnings(values)) warnOnce(context, warning)
    const address = parseHdfsUrl(values[urlSettingOf(values)] ?? '')
    assert(address !== null, 'the URL has been validated')
    const store = new HdfsStore((signal) => connect(address, signal), values)
    return { layout: await createLayout(values, context), store }
  })
}

async function createLayout(values: HdfsValues, context: PluginContext): Promise<FileLayout> {
  const partitioner = createPartitioner(values, ':', context)
  const options = hdfsFormatOptions(values)
  const checkLimits = createLimitCheck('HDFS', options.name, context)
  return {
    values,
    format: await loadFormat(options),
    sideFiles: [],
    partitioner,
    tombstonePartition: null,
    rotatesWhenIdle: partitioner.extractTimestamp === null || extractorKind(values) === 'Wallclock',
    rotatesOnPartitionChange: false,
    sharesSchema: true,
    maxOpenFiles: Infinity,
    originalTolerance: 'fails',
    isIgnored: (record) => {
      checkLimits(record)
      return false
    },
  }
}

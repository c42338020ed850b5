import { warnOnce, type PluginContext } from '../../connect/api/index.ts'
import type { FileLayout } from '../storage/file-layout.ts'
import { hdfsFormatOptions } from '../storage/formats/format-settings.ts'
import { withJavaMapOrder } from '../storage/formats/java-map-order.ts'
import type { LoadFormat } from '../storage/formats/load-format.ts'
import { createLimitCheck } from '../storage/java-limits.ts'
import { extractorKind } from '../storage/partitioners/partitioner-settings.ts'
import { createPartitioner } from '../storage/partitioners/partitioner.ts'
import { findStorageWarnings } from '../storage/storage-settings.ts'
import type { HdfsValues } from './hdfs-settings.ts'

export async function createHdfsLayout(
  values: HdfsValues,
  context: PluginContext,
  loadFormat: LoadFormat,
): Promise<FileLayout> {
  for (const warning of findStorageWarnings(values)) warnOnce(context, warning)

  const partitioner = createPartitioner(values, ':', context)
  const options = hdfsFormatOptions(values)
  const checkLimits = createLimitCheck('HDFS', options, context)
  return {
    context,
    values,
    format: withJavaMapOrder(await loadFormat(options), context),
    sideFiles: [],
    partitioner,
    tombstonePartition: null,
    rotatesWhenIdle: partitioner.extractTimestamp === null || extractorKind(values) === 'Wallclock',
    rotatesOnPartitionChange: false,
    sharesSchema: true,
    maxOpenFiles: Infinity,
    javaSink: { name: "Confluent's HDFS sink", tolerance: 'fails' },
    isIgnored: (record) => {
      checkLimits(record)
      return false
    },
  }
}

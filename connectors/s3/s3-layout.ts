import {
  ConnectError,
  DataError,
  rejectDifference,
  warnOnce,
  type PluginContext,
  type Properties,
  type SinkRecord,
} from '../../connect/api/index.ts'
import type { BadRecords } from '../common/bad-records.ts'
import { checkPathSegment, type FileLayout } from '../storage/file-layout.ts'
import { s3FormatOptions, type FormatOptions } from '../storage/formats/format-settings.ts'
import { withJavaMapOrder } from '../storage/formats/java-map-order.ts'
import type { LoadFormat } from '../storage/formats/load-format.ts'
import { createLimitCheck } from '../storage/java-limits.ts'
import { createPartitioner, type Partitioner } from '../storage/partitioners/partitioner.ts'
import { findStorageWarnings } from '../storage/storage-settings.ts'
import type { S3Values } from './s3-settings.ts'
import { loadHeaderFile, loadKeyFile } from './side-files.ts'

export function formatClassesOf(values: S3Values): readonly string[] {
  return [
    values['format.class'],
    ...(values['store.kafka.keys'] ? [values['keys.format.class']] : []),
    ...(values['store.kafka.headers'] ? [values['headers.format.class']] : []),
  ]
}

export async function createS3Layout(
  values: S3Values,
  properties: Properties,
  context: PluginContext,
  loadFormat: LoadFormat,
): Promise<FileLayout> {
  const optionsOf = (name: `${'' | 'keys.' | 'headers.'}format.class`): FormatOptions =>
    s3FormatOptions(values, properties, values[name])
  const load: LoadFormat = async (options) => withJavaMapOrder(await loadFormat(options), context)

  const sideFiles = []
  if (values['store.kafka.keys']) {
    sideFiles.push(await loadKeyFile(optionsOf('keys.format.class'), load))
  }
  if (values['store.kafka.headers']) {
    sideFiles.push(await loadHeaderFile(optionsOf('headers.format.class'), load))
  }
  const partitioner = addSchemaName(createPartitioner(values, '', context), values)
  const hasInterval = values['rotate.interval.ms'] > 0
  const isTimeBased = partitioner.extractTimestamp !== null
  for (const warning of findStorageWarnings(values)) warnOnce(context, warning)
  if (hasInterval && !isTimeBased) {
    warnOnce(context, 'rotate.interval.ms has no effect without a time-based partitioner')
  }
  const writesTombstones = values['behavior.on.null.values'].toLowerCase() === 'write'
  const maxOpenFiles = values['partitioner.max.open.files']
  const checkLimits = createLimitCheck('S3', optionsOf('format.class'), context)
  return {
    context,
    values,
    javaSink: { name: "Confluent's S3 sink", tolerance: 'reports' },
    format: await load(optionsOf('format.class')),
    sideFiles,
    partitioner,
    tombstonePartition: writesTombstones ? values['tombstone.encoded.partition'] : null,
    rotatesWhenIdle: false,
    rotatesOnPartitionChange:
      hasInterval && isTimeBased && values['rotate.file.on.partition.change'],
    sharesSchema: false,
    maxOpenFiles: maxOpenFiles === -1 ? Infinity : maxOpenFiles,
    checkDirectory: (directory) => checkTombstoneName(directory, values, context),
    isIgnored: (record, badRecords) => {
      const isSkipped = record.value === null && !writesTombstones
      if (isSkipped) skipNullValue(record, values, badRecords, context)
      else checkLimits(record)
      return isSkipped
    },
  }
}

function skipNullValue(
  record: SinkRecord,
  values: S3Values,
  badRecords: BadRecords,
  context: PluginContext,
): void {
  if (values['behavior.on.null.values'].toLowerCase() === 'fail') {
    const { offset, originalTopic, originalPartition } = record
    throw new ConnectError(
      `Offset ${offset} of ${originalTopic}-${originalPartition} has a null value. Set behavior.on.null.values to ignore or write.`,
    )
  }

  if (!values['report.null.values.to.dlq'] || !badRecords.areReported) return
  if (!badRecords.areTolerated) {
    rejectDifference(
      context,
      "A null value is ignored here. Confluent's S3 sink reports it as an error, which fails the task unless errors.tolerance=all or report.null.values.to.dlq=false",
    )
  } else {
    badRecords.report(record, new DataError('Skipping null value record.'))
  }
}

/** Confluent's sink takes every key with this text for a file of tombstones, whatever its settings are. */
function checkTombstoneName(directory: string, values: S3Values, context: PluginContext): void {
  const name = values['tombstone.encoded.partition']
  if (!directory.includes(name) && !values['topics.dir'].includes(name)) return

  rejectDifference(
    context,
    `The object key of a value contains "${name}", which fails the task of Confluent's S3 sink. Set tombstone.encoded.partition to another name`,
  )
}

function addSchemaName(partitioner: Partitioner, values: S3Values): Partitioner {
  const { 's3.schema.partition.affix.type': affix, 'directory.delim': delimiter } = values
  if (affix === 'NONE') return partitioner
  return {
    extractTimestamp: partitioner.extractTimestamp,
    encodePartition: (record, nowMs) => {
      const name = `schema_name=${record.valueSchema?.name ?? 'null'}`
      checkPathSegment('schema name', name)
      const encoded = partitioner.encodePartition(record, nowMs)
      return affix === 'PREFIX' ? name + delimiter + encoded : encoded + delimiter + name
    },
  }
}

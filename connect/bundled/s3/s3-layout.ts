import { warnOnce } from '../../api/differences.ts'
import { ConnectError, DataError } from '../../api/errors.ts'
import type { PluginContext, Properties, SinkRecord } from '../../api/plugin-types.ts'
import type { BadRecords } from '../common/bad-records.ts'
import { checkPathSegment, type FileLayout } from '../storage/file-layout.ts'
import { s3FormatOptions, type FormatOptions } from '../storage/formats/format-settings.ts'
import type { LoadFormat } from '../storage/formats/load-format.ts'
import { createLimitCheck } from '../storage/original-limits.ts'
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
  const sideFiles = []
  if (values['store.kafka.keys']) {
    sideFiles.push(await loadKeyFile(optionsOf('keys.format.class'), loadFormat))
  }
  if (values['store.kafka.headers']) {
    sideFiles.push(await loadHeaderFile(optionsOf('headers.format.class'), loadFormat))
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
  const checkLimits = createLimitCheck('S3', optionsOf('format.class').name, context)
  return {
    values,
    originalTolerance: 'reports',
    format: await loadFormat(optionsOf('format.class')),
    sideFiles,
    partitioner,
    tombstonePartition: writesTombstones ? values['tombstone.encoded.partition'] : null,
    rotatesWhenIdle: false,
    rotatesOnPartitionChange:
      hasInterval && isTimeBased && values['rotate.file.on.partition.change'],
    sharesSchema: false,
    maxOpenFiles: maxOpenFiles === -1 ? Infinity : maxOpenFiles,
    isIgnored: (record, badRecords) => {
      const isSkipped = record.value === null && !writesTombstones
      if (isSkipped) skipNullValue(record, values, badRecords)
      else checkLimits(record)
      return isSkipped
    },
  }
}

function skipNullValue(record: SinkRecord, values: S3Values, badRecords: BadRecords): void {
  if (values['behavior.on.null.values'].toLowerCase() === 'fail') {
    const { offset, originalTopic, originalPartition } = record
    throw new ConnectError(
      `Offset ${offset} of ${originalTopic}-${originalPartition} has a null value. Set behavior.on.null.values to ignore or write.`,
    )
  }

  if (values['report.null.values.to.dlq'] && badRecords.areTolerated && badRecords.areReported) {
    badRecords.report(record, new DataError('Skipping null value record.'))
  }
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

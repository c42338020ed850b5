import type { SinkRecord } from '../../../connect/api/plugin-types.ts'
import { createFieldEncoder } from './field-partitioner.ts'
import { partitionerKind, type PartitionerValues } from './partitioner-settings.ts'
import { createTimeEncoder } from './time-partitioner.ts'
import { createTimestampExtractor, type ExtractTimestamp } from './timestamp-extractors.ts'

export interface Partitioner {
  /**
   * Returns the record's directory within its topic's directory, such as `partition=3`. Split at
   * `/`, it has no empty, `.` or `..` part, and no control character. Throws `DataError`.
   */
  encodePartition(record: SinkRecord, nowMs: number): string
  /** The configured `timestamp.extractor`, or null unless the partitioner is time-based. */
  readonly extractTimestamp: ExtractTimestamp | null
}

/**
 * The values must have passed `checkPartitioner`. `reserved` lists further characters to
 * percent-encode, such as the colon, which HDFS does not allow in names.
 */
export function createPartitioner(values: PartitionerValues, reserved = ''): Partitioner {
  const kind = partitionerKind(values)
  if (kind === 'Default') {
    return {
      encodePartition: (record) => `partition=${record.kafkaPartition ?? record.originalPartition}`,
      extractTimestamp: null,
    }
  }
  if (kind === 'Field') {
    return { encodePartition: createFieldEncoder(values, reserved), extractTimestamp: null }
  }
  const extractTimestamp = createTimestampExtractor(values)
  const encodeTime = createTimeEncoder(values, reserved)
  return {
    encodePartition: (record, nowMs) => encodeTime(extractTimestamp(record, nowMs)),
    extractTimestamp,
  }
}

import type { PluginContext, SinkRecord } from '../../../connect/api/index.ts'
import { createFieldEncoder } from './field-partitioner.ts'
import { partitionerKind, pathPatternOf, type PartitionerValues } from './partitioner-settings.ts'
import { createTimestampExtractor, type ExtractTimestamp } from './timestamp-extractors.ts'
import { present } from '../../../src/base/assert.ts'
import { setBounded } from '../../../src/base/bounded-map.ts'
import { compileJodaPattern } from './joda-pattern.ts'
import { createEscaper } from './path-escaping.ts'
import { findTimeZone, localToUtc } from '../../common/time-zone.ts'

const CACHED_DIRECTORIES = 1000
const FIXED_DURATIONS_MS: ReadonlyMap<string | undefined, number> = new Map([
  ['Daily', 86_400_000],
  ['Hourly', 3_600_000],
])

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
export function createPartitioner(
  values: PartitionerValues,
  reserved = '',
  context?: PluginContext,
): Partitioner {
  const kind = partitionerKind(values)
  if (kind === 'Default') return { encodePartition: createDefaultEncoder(), extractTimestamp: null }
  if (kind === 'Field') {
    return {
      encodePartition: createFieldEncoder(values, reserved, context),
      extractTimestamp: null,
    }
  }
  const extractTimestamp = createTimestampExtractor(values, context)
  const encodeTime = createTimeEncoder(values, reserved)
  return {
    encodePartition: (record, nowMs) => encodeTime(extractTimestamp(record, nowMs)),
    extractTimestamp,
  }
}

/** Reuses its strings, because the caller compares each one with the previous one. */
function createDefaultEncoder(): (record: SinkRecord) => string {
  const directories: string[] = []
  return ({ kafkaPartition, originalPartition }) => {
    const partition = kafkaPartition ?? originalPartition
    return (directories[partition] ??= `partition=${partition}`)
  }
}

/** Rounds a time to the partition duration in local time, and formats the start of that span. */
function createTimeEncoder(
  values: PartitionerValues,
  reserved: string,
): (epochMs: number) => string {
  const zone = present(findTimeZone(values.timezone), 'the time zone')
  const durationMs =
    FIXED_DURATIONS_MS.get(partitionerKind(values)) ?? values['partition.duration.ms']
  const format = compileJodaPattern(pathPatternOf(values), values.locale, zone)
  const escape = createEscaper(reserved)
  const directories = new Map<number, string>()
  return (epochMs) => {
    const localMs = epochMs + zone.offsetAt(epochMs)
    // Like Java's division, this rounds a time before 1970 up.
    const startMs = localMs - (localMs % durationMs)
    const known = directories.get(startMs)
    if (known !== undefined) return known
    const directory = format(localToUtc(zone, startMs)).split('/').map(escape).join('/')
    return setBounded(directories, startMs, directory, CACHED_DIRECTORIES)
  }
}

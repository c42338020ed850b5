import type { SettingProblem, SettingTable, ValuesOf } from '../../connect/api/index.ts'
import {
  checkPartitioner,
  PARTITIONER_SETTINGS,
  partitionerKind,
} from './partitioners/partitioner-settings.ts'
import { isJodaTimeZone } from './partitioners/joda-zone.ts'
import { findTimeZone } from '../common/time-zone.ts'

/** The settings that the S3 and HDFS sinks share. */
export const STORAGE_SETTINGS = {
  'topics.dir': {
    type: 'string',
    default: 'topics',
    importance: 'high',
    check: checkDirectorySetting,
    documentation: 'The directory that contains one directory per topic.',
  },
  'flush.size': {
    type: 'int',
    importance: 'high',
    documentation: 'The number of records from one Kafka partition after which its files rotate.',
  },
  'rotate.interval.ms': {
    type: 'long',
    default: -1,
    documentation: "Rotate when this time has passed since a file's first record. -1 disables it.",
  },
  'rotate.schedule.interval.ms': {
    type: 'long',
    default: -1,
    documentation:
      'Rotate at multiples of this interval after midnight in timezone. -1 disables it.',
  },
  'schema.compatibility': {
    type: 'string',
    default: 'NONE',
    documentation:
      'NONE rotates at every schema change. BACKWARD and FULL project records to the newest schema, and FORWARD to the oldest.',
  },
  'filename.offset.zero.pad.width': {
    type: 'int',
    default: 10,
    valid: '[0,...,100]',
    importance: 'low',
    documentation: 'The minimum number of digits of an offset in a file name.',
  },
  'retry.backoff.ms': {
    type: 'long',
    default: 5000,
    importance: 'low',
    documentation: 'The time to wait before a failed upload is repeated.',
  },
  'shutdown.timeout.ms': {
    type: 'long',
    default: 3000,
    importance: 'low',
    documentation: 'The time that a stopping task waits for uploads in progress.',
  },
  ...PARTITIONER_SETTINGS,
} as const satisfies SettingTable

export type StorageValues = ValuesOf<typeof STORAGE_SETTINGS>

export function checkStorage(values: StorageValues): SettingProblem[] {
  const problems = checkPartitioner(values)
  const needsZone = values['rotate.schedule.interval.ms'] > 0
  const isReported = problems.some(({ name }) => name === 'timezone')
  if (needsZone && !isReported && findTimeZone(values.timezone) === null) {
    const message = `rotate.schedule.interval.ms requires timezone to be an ID such as UTC or Europe/Paris, found "${values.timezone}".`
    problems.push({ name: 'timezone', message })
  }
  return problems
}

/** The settings that work here, and that both Java connectors reject. */
export function findStorageRejections(values: StorageValues): SettingProblem[] {
  const { timezone } = values
  const problems: SettingProblem[] = []
  const isReported = checkStorage(values).some(({ name }) => name === 'timezone')
  if (timezone !== '' && !isReported && !isJodaTimeZone(timezone)) {
    const message = `timezone must be a case-sensitive ID such as UTC or Europe/Paris, or an offset such as +02:00, found "${timezone}".`
    problems.push({ name: 'timezone', message })
  }

  const name = 'filename.offset.zero.pad.width'
  if (values[name] === 0) {
    problems.push({ name, message: `${name}=0 fails on the first record. Use 1 for no padding.` })
  }
  return problems
}

/** Names the settings that the Java connector ignores silently. */
export function findStorageWarnings(values: StorageValues): string[] {
  const kind = partitionerKind(values)
  const isUnused = {
    'partition.field.name': kind !== 'Field' && values['partition.field.name'].length > 0,
    'path.format': kind !== 'TimeBased' && values['path.format'] !== '',
    'partition.duration.ms': kind !== 'TimeBased' && values['partition.duration.ms'] > 0,
  }
  const warnings = Object.entries(isUnused)
    .filter(([, applies]) => applies)
    .map(([name]) => `${name} has no effect, because partitioner.class is ${kind}Partitioner`)
  const mode = values['schema.compatibility']
  if (mode !== 'NONE' && !projectsRecords(values)) {
    warnings.push(`schema.compatibility=${mode} is treated as NONE. Use BACKWARD, FORWARD or FULL.`)
  }
  return warnings
}

/** As in the Java connector, any other value of `schema.compatibility` means NONE. */
export function projectsRecords(values: StorageValues): boolean {
  return ['BACKWARD', 'FORWARD', 'FULL'].includes(values['schema.compatibility'])
}

export function checkDirectorySetting(value: unknown): string | null {
  return /(?:^|\/)\.\.?(?:\/|$)|\p{Cc}/u.test(String(value))
    ? 'Must not contain ".", ".." or control characters as part of the path'
    : null
}

export function padOffset(offset: number, values: StorageValues): string {
  return String(offset).padStart(values['filename.offset.zero.pad.width'], '0')
}

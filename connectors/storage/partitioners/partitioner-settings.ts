import type { SettingProblem, SettingTable, ValuesOf } from '../../../connect/api/index.ts'
import { unknownClassProblem } from '../custom-class.ts'
import { findPatternProblem } from './joda-pattern.ts'
import { findTimeZone } from '../../common/time-zone.ts'

const PARTITIONER =
  /^io\.confluent\.connect\.(?:storage|hdfs)\.partitioner\.(Default|Field|TimeBased|Daily|Hourly)Partitioner$/
const EXTRACTOR =
  /^(?:(Wallclock|Record|RecordField)|io\.confluent\.connect\.storage\.partitioner\.TimeBasedPartitioner\$(Wallclock|Record|RecordField)TimestampExtractor)$/

export const PARTITIONER_SETTINGS = {
  'partitioner.class': {
    type: 'string',
    default: 'io.confluent.connect.storage.partitioner.DefaultPartitioner',
    importance: 'high',
    check: (value) =>
      PARTITIONER.test(String(value))
        ? null
        : unknownClassProblem(
            value,
            'partitioner.class must be DefaultPartitioner, FieldPartitioner, TimeBasedPartitioner, DailyPartitioner or HourlyPartitioner in io.confluent.connect.storage.partitioner',
          ),
    documentation: 'Selects the directory of a record: by Kafka partition, by field or by time.',
  },
  'partition.field.name': {
    type: 'list',
    default: [],
    documentation: 'The fields of FieldPartitioner. Dots select nested fields.',
  },
  'partition.duration.ms': {
    type: 'long',
    default: -1,
    documentation: 'The time span of one directory of TimeBasedPartitioner.',
  },
  'path.format': {
    type: 'string',
    default: '',
    documentation: 'The Joda-Time pattern for the directories of TimeBasedPartitioner.',
  },
  locale: {
    type: 'string',
    default: '',
    documentation: 'The language of month and day names in time-based directories.',
  },
  timezone: {
    type: 'string',
    default: '',
    documentation: 'The time zone of time-based directories and scheduled rotation.',
  },
  'timestamp.extractor': {
    type: 'string',
    default: 'Wallclock',
    check: (value) =>
      EXTRACTOR.test(String(value))
        ? null
        : unknownClassProblem(
            value,
            'timestamp.extractor must be Wallclock, Record or RecordField',
          ),
    documentation: 'The source of the time of a record: Wallclock, Record or RecordField.',
  },
  'timestamp.field': {
    type: 'string',
    default: 'timestamp',
    documentation: 'The field that RecordField reads. Dots select nested fields.',
  },
  'directory.delim': {
    type: 'string',
    default: '/',
    check: (value) =>
      /^(?:\/|[^/\\.%\p{Cc}]+)$/u.test(String(value))
        ? null
        : 'directory.delim must be "/", or text without slashes, dots, percent signs and control characters',
    documentation: 'The separator between directories.',
  },
} as const satisfies SettingTable

export type PartitionerValues = ValuesOf<typeof PARTITIONER_SETTINGS>

/** `Default`, `Field`, `TimeBased`, `Daily` or `Hourly`. */
export function partitionerKind(values: PartitionerValues): string | undefined {
  return PARTITIONER.exec(values['partitioner.class'])?.[1]
}

/** `Wallclock`, `Record` or `RecordField`. */
export function extractorKind(values: PartitionerValues): string | undefined {
  const match = EXTRACTOR.exec(values['timestamp.extractor'])
  return match?.[1] ?? match?.[2]
}

/** Checks only the settings that the selected partitioner reads, as the Java connector does. */
export function checkPartitioner(values: PartitionerValues): SettingProblem[] {
  const kind = partitionerKind(values)
  const problems: SettingProblem[] = []
  const report = (
    name: keyof PartitionerValues,
    problem: string,
    problemKind?: SettingProblem['kind'],
  ): void => {
    problems.push({ name, kind: problemKind, message: `${name} ${problem}.` })
  }
  const required = `is required by ${kind}Partitioner`
  if (kind === 'Field') {
    const names = values['partition.field.name']
    if (names.length === 0 || names.includes('')) report('partition.field.name', required)
  }
  if (kind === 'Default' || kind === 'Field') return problems
  if (kind === 'TimeBased') {
    if (values['partition.duration.ms'] <= 0) {
      report('partition.duration.ms', `${required} and must be positive`)
    }
    const pattern = pathPatternOf(values)
    const problem = pattern === '' ? { message: required } : findPatternProblem(pattern)
    if (problem !== null) report('path.format', problem.message, problem.kind)
  }
  if (values.locale === '') report('locale', required)
  if (values.timezone === '') report('timezone', required)
  else if (findTimeZone(values.timezone) === null) {
    report('timezone', `must be an ID such as UTC or Europe/Paris, found "${values.timezone}"`)
  }
  if (extractorKind(values) === 'RecordField' && values['timestamp.field'] === '') {
    report('timestamp.field', 'is required by the RecordField extractor')
  }
  return problems
}

/** The Joda-Time pattern of a time-based partitioner, without a trailing delimiter. */
export function pathPatternOf(values: PartitionerValues): string {
  const { 'directory.delim': delimiter, 'path.format': pattern } = values
  const kind = partitionerKind(values)
  if (kind === 'TimeBased') {
    return pattern.endsWith(delimiter) ? pattern.slice(0, -delimiter.length) : pattern
  }
  const quoted = delimiter.replaceAll("'", "''")
  const day = `'year='YYYY'${quoted}month='MM'${quoted}day='dd`
  return kind === 'Daily' ? day : `${day}'${quoted}hour='HH`
}

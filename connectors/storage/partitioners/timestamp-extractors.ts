import {
  DataError,
  Instant,
  isMap,
  javaClassOf,
  rejectDifference,
  Struct,
  TIMESTAMP_NAME,
  type PluginContext,
  type Schema,
  type SinkRecord,
  type Value,
} from '../../../connect/api/index.ts'
import { UnreportedError } from '../unreported-error.ts'
import { parseIsoTime } from './iso-time.ts'
import { extractorKind, type PartitionerValues } from './partitioner-settings.ts'

/** About 250,000 years. Intl has time zone offsets only within the range of a Date. */
const MAX_EPOCH_MS = 8e15

/** Returns milliseconds since the epoch. Throws `DataError`. */
export type ExtractTimestamp = (record: SinkRecord, nowMs: number) => number

export function createTimestampExtractor(
  values: PartitionerValues,
  context?: PluginContext,
): ExtractTimestamp {
  const kind = extractorKind(values)
  if (kind === 'Wallclock') return (_record, nowMs) => nowMs
  if (kind === 'Record') {
    return ({ timestampMs }) => {
      if (timestampMs !== null) return checkRange(timestampMs, "The record's timestamp", context)
      throw new DataError('The record has no timestamp, which timestamp.extractor=Record needs')
    }
  }
  const path = values['timestamp.field'].split('.')
  const subject = `The timestamp field "${values['timestamp.field']}"`
  return ({ value }) => checkRange(readTimestamp(value, path, subject, context), subject, context)
}

function readTimestamp(
  root: Value,
  path: readonly string[],
  subject: string,
  context?: PluginContext,
): number {
  if (!(root instanceof Struct) && !isMap(root)) {
    throw new UnreportedError(
      `timestamp.extractor=RecordField needs a struct or a map, found ${javaClassOf(root, null)}. Use a converter that parses the value, or timestamp.extractor=Record.`,
    )
  }

  let value: Value = root
  let schema: Schema | null = null
  for (const name of path) {
    if (value instanceof Struct) {
      schema = value.schema.field(name)?.schema ?? null
      value = schema === null ? null : value.get(name)
    } else {
      schema = null
      value = isMap(value) ? (value.get(name) ?? null) : null
    }
  }
  if (value === null) throw new UnreportedError(`${subject} is missing or null`)
  if (context !== undefined && (schema?.type === 'INT8' || schema?.type === 'INT16')) {
    rejectDifference(
      context,
      `${subject} has the type ${schema.type}, which Confluent's TimeBasedPartitioner fails on`,
    )
  }

  const epochMs = toEpochMs(schema, value)
  if (epochMs !== null) return epochMs
  throw new UnreportedError(
    `${subject} must be a Timestamp, milliseconds since the epoch, or an ISO 8601 string`,
  )
}

function toEpochMs(schema: Schema | null, value: Value): number | null {
  if (typeof value === 'string') {
    return /^-?\d{1,19}$/.test(value) ? Number(value) : parseIsoTime(value)
  }
  if (value instanceof Instant) {
    return schema === null || schema.name === TIMESTAMP_NAME ? value.epochMs : null
  }
  const isNumber = typeof value === 'number' || typeof value === 'bigint'
  return isNumber && schema?.type.startsWith('FLOAT') !== true ? Math.trunc(Number(value)) : null
}

function checkRange(epochMs: number, subject: string, context?: PluginContext): number {
  if (Math.abs(epochMs) <= MAX_EPOCH_MS) return epochMs

  const problem = `${subject} is out of range: expected milliseconds since the epoch`
  if (context !== undefined) {
    rejectDifference(
      context,
      `${problem}. Confluent's TimeBasedPartitioner uses a year with six or more digits`,
    )
  }
  throw new DataError(problem)
}

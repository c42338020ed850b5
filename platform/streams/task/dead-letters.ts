// The records of a dead letter queue (KIP-1034).
import { isError } from '../../../src/base/errors.ts'
import { checkIntegerOption, checkOptionNames } from '../../../src/base/option-checks.ts'
import {
  describeCause,
  type DeadLetterRecord,
  type FailedRecord,
  type RecordError,
} from '../api/errors.ts'
import type { RecordMetadata } from '../api/record.ts'
import { describeValue } from '../serdes/value-checks.ts'
import { checkName } from '../topology/topology-graph.ts'
import type { OutputRecord } from './task-environment.ts'

/** An error may quote the whole value, and must not make the record too large to send. */
const MAX_HEADER_CHARACTERS = 16_384

/** The input record's bytes, with the headers that Java's built-in handlers add. */
export function defaultDeadLetter(
  topic: string,
  { cause, record: origin }: RecordError,
  record: FailedRecord,
): DeadLetterRecord {
  const details = {
    exception: isError(cause) ? cause.constructor.name : typeof cause,
    message: describeCause(cause),
    stacktrace: (isError(cause) ? cause.stack : undefined) ?? describeCause(cause),
    topic: origin?.topic,
    partition: String(origin?.partition ?? -1),
    offset: String(origin?.offset ?? -1),
  }
  const added = Object.entries(details).map(([name, text]) => ({
    key: `__streams.errors.${name}`,
    value: text?.slice(0, MAX_HEADER_CHARACTERS) ?? null,
  }))
  return {
    topic,
    key: record.sourceRawKey,
    value: record.sourceRawValue,
    timestampMs: record.timestampMs,
    headers: [...record.headers, ...added],
  }
}

/** Throws if a handler returned an invalid record. */
export function serializeDeadLetter(
  record: DeadLetterRecord,
  origin: RecordMetadata | null,
): OutputRecord {
  checkOptionNames('of a dead letter', record, ['topic', 'key', 'value', 'timestampMs', 'headers'])
  const { topic, key, value, timestampMs = -1, headers = [] } = record
  checkName('dead letter queue topic', topic)
  checkIntegerOption('timestampMs', timestampMs, -1, Number.MAX_SAFE_INTEGER)
  if (
    !Array.isArray(record.headers ?? []) ||
    headers.some((each) => typeof each?.key !== 'string')
  ) {
    throw new TypeError('the headers of a dead letter must be an array of { key, value }')
  }
  return {
    topic,
    partition: null,
    key: bytesOf('key', key),
    value: bytesOf('value', value),
    timestampMs: timestampMs < 0 ? undefined : timestampMs,
    headers: headers.map((each) => ({ key: each.key, value: bytesOf('header', each.value) })),
    partitioner: null,
    storeName: null,
    origin,
    isDeadLetter: true,
  }
}

function bytesOf(part: string, data: unknown): Buffer | null {
  if (typeof data === 'string') return Buffer.from(data)
  if (data === undefined || data === null || Buffer.isBuffer(data)) return data ?? null
  throw new TypeError(
    `the ${part} of a dead letter must be a Buffer, a string or null, not ${describeValue(data)}`,
  )
}

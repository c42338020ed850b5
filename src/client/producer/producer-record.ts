import type { Offset, TimestampMs } from '../../base/ids.ts'
import { headerKeyBytes } from '../../wire/batch-records.ts'
import type { RecordHeader, RecordInput } from '../../wire/record-batch.ts'
import type { PartitionerName } from './partitioner.ts'

/** Java's DefaultRecord.MAX_RECORD_OVERHEAD. */
const MAX_RECORD_OVERHEAD = 21
const MAX_HEADER_OVERHEAD = 10
const NO_HEADERS: readonly RecordHeader[] = []

/** Strings are encoded as UTF-8. */
export type RecordBytes = Buffer | string | null

export interface ProducerHeader {
  readonly key: string
  readonly value: RecordBytes
}

export interface ProducerRecord {
  readonly topic: string
  /** Default: the hash of the key, or the sticky partitioner if there is no key. */
  readonly partition?: number | null
  /** Default `murmur2_random`. */
  readonly partitionerName?: PartitionerName
  readonly key?: RecordBytes
  /** Null is a tombstone. */
  readonly value: RecordBytes
  readonly headers?: readonly ProducerHeader[]
  /** Default: the clock's wall time when `send` is called. */
  readonly timestampMs?: TimestampMs
  /** Starts a new batch rather than growing one past this size, even if `batch.size` allows it. */
  readonly maxBatchBytes?: number
}

export interface RecordMetadata {
  readonly topic: string
  readonly partition: number
  /** -1 with acks=0, or if the broker responded with DUPLICATE_SEQUENCE_NUMBER. */
  readonly offset: Offset
  readonly timestampMs: TimestampMs
}

/** `context` is the value that was passed to `produce` with the record. */
export type SendDone<Context = unknown> = (
  error: Error | null,
  metadata: RecordMetadata | null,
  context: Context,
) => void

/** A serialized record that is ready to be batched. */
export interface PreparedRecord extends RecordInput {
  readonly topic: string
  readonly partition: number | null
  readonly partitionerName?: PartitionerName
  readonly timestampMs: TimestampMs
  /** An upper bound on the record's size in a batch. */
  readonly sizeBytes: number
  readonly maxBatchBytes?: number
  readonly done: SendDone
  readonly context?: unknown
}

export function prepareRecord(
  record: ProducerRecord,
  timestampMs: TimestampMs,
  done: SendDone,
  context: unknown,
): PreparedRecord {
  const key = bytesOf(record.key ?? null)
  const value = bytesOf(record.value)
  const given = record.headers ?? NO_HEADERS
  const headers = given.length === 0 ? NO_HEADERS : given.map(prepareHeader)
  let sizeBytes = MAX_RECORD_OVERHEAD + (key?.length ?? 0) + (value?.length ?? 0)
  for (const header of headers) {
    sizeBytes +=
      MAX_HEADER_OVERHEAD + headerKeyBytes(header.key).length + (header.value?.length ?? 0)
  }
  return {
    topic: record.topic,
    partition: record.partition ?? null,
    partitionerName: record.partitionerName,
    key,
    value,
    headers,
    timestampMs,
    sizeBytes,
    maxBatchBytes: record.maxBatchBytes,
    done,
    context,
  }
}

/** Fails a record that has not reached a batch. */
export function failRecord({ done, context }: PreparedRecord, error: Error): void {
  done(error, null, context)
}

function prepareHeader({ key, value }: ProducerHeader): RecordHeader {
  return { key, value: bytesOf(value) }
}

function bytesOf(bytes: RecordBytes): Buffer | null {
  return typeof bytes === 'string' ? Buffer.from(bytes) : bytes
}

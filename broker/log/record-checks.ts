import { WireError } from '../../src/base/errors.ts'
import type { TimestampMs } from '../../src/base/ids.ts'
import {
  addInt64,
  roundInt64,
  subtractInt64,
  toBigInt64,
  type ExactInt64,
} from '../../src/base/int64.ts'
import { decompressBorrowed, OutputTooLargeError } from '../../src/wire/compression/index.ts'
import { Reader } from '../../src/wire/reader.ts'
import {
  BATCH_HEADER_BYTES,
  exactBaseTimestamp,
  type BatchHeader,
} from '../../src/wire/record-batch.ts'
import { scanRecords, type RecordScan } from '../../src/wire/record-scan.ts'
import type { LogConfig } from './log-config.ts'

const NO_TIMESTAMP = -1
const NO_ERRORS: readonly RecordError[] = []
/** Below this, adding a timestamp delta from `scanRecords` cannot round. */
const EXACT_BASE_TIMESTAMP_MAX = 2 ** 52
const VARINT_BYTES_MAX = 5

class OverlongSizeError extends WireError {}

/** A record that caused its batch to be rejected (KIP-467). */
export interface RecordError {
  readonly batchIndex: number
  readonly message: string | null
}

export interface RecordRules {
  readonly config: LogConfig
  readonly nowMs: TimestampMs
  /** See `Clock.clientWallMs`. */
  readonly clientNowMs?: TimestampMs
  readonly isTopicCompacted: boolean
  /** `topic-partition`, for messages. */
  readonly partitionName: string
  /** From another thread, which has also checked the CRC. */
  readonly scan?: RecordScan
}

export interface RecordSummary {
  readonly kind: 'read'
  /** -1 if no record has a timestamp. */
  readonly maxTimestamp: ExactInt64
  /** The offset deltas are consecutive from 0. */
  readonly hasConsecutiveOffsets: boolean
  readonly errors: readonly RecordError[]
  /** At least one timestamp is invalid, so the batch gets INVALID_TIMESTAMP. */
  readonly hasInvalidTimestamp: boolean
}

/** `isUnreadable` means that record boundaries are lost: UNKNOWN_SERVER_ERROR in Kafka. */
export interface InvalidRecords {
  readonly kind: 'broken'
  readonly isUnreadable: boolean
  readonly message: string
}

interface RecordFields {
  readonly timestampDelta: ExactInt64
  readonly offsetDelta: number
  /** Negative for a null key. */
  readonly keyBytes: number
  readonly valueBytes: number
}

/** Validates every record of `batch`, which is exactly one batch, like Kafka's LogValidator. */
export function summarizeRecords(
  batch: Buffer,
  header: BatchHeader,
  rules: RecordRules,
): RecordSummary | InvalidRecords {
  const scanned = rules.scan === undefined ? null : summarizeValid(rules.scan, header, rules)
  if (scanned !== null) return scanned

  let records = batch
  const start = header.codec === 0 ? BATCH_HEADER_BYTES : 0
  try {
    if (header.codec !== 0) {
      records = decompressBorrowed(header.codec, batch.subarray(BATCH_HEADER_BYTES))
    }
  } catch (error) {
    // Kafka has no output limit. It rejects typical decompression bombs as invalid records.
    return broken(error, !(error instanceof OutputTooLargeError))
  }
  const scan = scanRecords(records, start, header.recordCount)
  const summary = scan === null ? null : summarizeValid(scan, header, rules)
  if (summary !== null) return summary
  try {
    return readAll(new Reader(records, start), header, exactBaseTimestamp(batch, 0), rules)
  } catch (error) {
    return broken(error, error instanceof OverlongSizeError)
  }
}

/** Returns null unless the scan proves that every record is valid. */
function summarizeValid(
  scan: RecordScan,
  header: BatchHeader,
  rules: RecordRules,
): RecordSummary | null {
  const { config, nowMs, clientNowMs = nowMs } = rules
  const minMs = header.baseTimestamp + scan.minTimestampDelta
  const maxMs = header.baseTimestamp + scan.maxTimestampDelta
  const isExact = Math.abs(header.baseTimestamp) < EXACT_BASE_TIMESTAMP_MAX
  if (!isExact || header.timestampType !== 0) return null
  if (rules.isTopicCompacted && scan.hasNullKey) return null
  if (header.codec !== 0 && scan.maxRecordBytes > config.maxDecompressedMessageBytes) return null
  const isInRange =
    config.messageTimestampType !== 'CreateTime' ||
    isWithinLimits(minMs - nowMs, maxMs - nowMs, config) ||
    isWithinLimits(minMs - clientNowMs, maxMs - clientNowMs, config)
  if (!isInRange) return null
  return {
    kind: 'read',
    maxTimestamp: Math.max(NO_TIMESTAMP, maxMs),
    hasConsecutiveOffsets: true,
    errors: NO_ERRORS,
    hasInvalidTimestamp: false,
  }
}

function isWithinLimits(minAheadMs: number, maxAheadMs: number, config: LogConfig): boolean {
  return (
    -minAheadMs <= config.messageTimestampBeforeMaxMs &&
    maxAheadMs <= config.messageTimestampAfterMaxMs
  )
}

/** Examines each record, to report the same errors as Kafka. */
function readAll(
  reader: Reader,
  header: BatchHeader,
  baseTimestamp: ExactInt64,
  rules: RecordRules,
): RecordSummary {
  const isAppendTime = header.timestampType === 1
  const maxRecordBytes = header.codec === 0 ? Infinity : rules.config.maxDecompressedMessageBytes
  const errors: RecordError[] = []
  let hasInvalidTimestamp = false
  let hasConsecutiveOffsets = true
  let maxTimestamp: ExactInt64 = NO_TIMESTAMP
  for (let batchIndex = 0; batchIndex < header.recordCount; batchIndex += 1) {
    const record = readFields(reader, maxRecordBytes)
    const timestampMs = isAppendTime
      ? header.maxTimestamp
      : addInt64(baseTimestamp, record.timestampDelta)
    if (timestampMs > maxTimestamp) maxTimestamp = timestampMs
    if (record.offsetDelta !== batchIndex) hasConsecutiveOffsets = false
    if (rules.isTopicCompacted && record.keyBytes < 0) {
      const message = `Compacted topic cannot accept message without key in topic partition ${rules.partitionName}`
      errors.push({ batchIndex, message })
      continue
    }
    const message = timeProblem(record, timestampMs, header, rules)
    if (message === null) continue
    errors.push({ batchIndex, message })
    hasInvalidTimestamp = true
  }
  if (reader.remaining > 0) throw new WireError(`${reader.remaining} bytes after the last record`)
  return { kind: 'read', maxTimestamp, hasConsecutiveOffsets, errors, hasInvalidTimestamp }
}

function readFields(reader: Reader, maxBytes: number): RecordFields {
  const sizeBytes = startOfRecord(reader)
  if (sizeBytes > maxBytes) {
    throw new WireError(
      `a record of ${sizeBytes} bytes; max.decompressed.message.bytes is ${maxBytes}`,
    )
  }
  const start = reader.position
  reader.advance(1)
  const timestampDelta = reader.varlong()
  const offsetDelta = reader.varint()
  const keyBytes = skipSized(reader)
  const valueBytes = skipSized(reader)
  const headerCount = reader.varint()
  if (headerCount < 0) throw new WireError(`invalid record header count ${headerCount}`)
  for (let index = 0; index < headerCount; index += 1) {
    if (skipSized(reader) < 0) throw new WireError('a record header without a key')
    skipSized(reader)
  }
  if (reader.position !== start + sizeBytes) {
    throw new WireError(`a record declares ${sizeBytes} bytes but has ${reader.position - start}`)
  }
  return { timestampDelta, offsetDelta, keyBytes, valueBytes }
}

function startOfRecord(reader: Reader): number {
  if (isOverlongVarint(reader.buffer, reader.position)) {
    throw new OverlongSizeError('a record whose size is an overlong varint')
  }
  return reader.varint()
}

function isOverlongVarint(bytes: Buffer, position: number): boolean {
  if (bytes.length - position < VARINT_BYTES_MAX) return false
  return bytes.subarray(position, position + VARINT_BYTES_MAX).every((byte) => byte >= 0x80)
}

/** Kafka treats any negative length as null. */
function skipSized(reader: Reader): number {
  const length = reader.varint()
  if (length > 0) reader.advance(length)
  return length
}

function timeProblem(
  record: RecordFields,
  timestampMs: ExactInt64,
  header: BatchHeader,
  rules: RecordRules,
): string | null {
  const { config, nowMs } = rules
  const { messageTimestampBeforeMaxMs: beforeMs, messageTimestampAfterMaxMs: afterMs } = config
  const isTypeAllowed = header.timestampType === 0 || config.acceptsLogAppendTimeFlag
  if (
    isTypeAllowed &&
    config.messageTimestampType === 'CreateTime' &&
    timestampMs !== NO_TIMESTAMP
  ) {
    const aheadMs = roundInt64(timestampMs) - nowMs
    if (isWithinLimits(aheadMs, aheadMs, config)) return null
    const skewMs = roundInt64(timestampMs) - (rules.clientNowMs ?? nowMs)
    if (isWithinLimits(skewMs, skewMs, config)) return null
    const range = `[${subtractInt64(nowMs, beforeMs)}, ${addInt64(nowMs, afterMs)}]`
    return `Timestamp ${toBigInt64(timestampMs)} of message with offset ${record.offsetDelta} is out of range. The timestamp should be within ${range}`
  }
  if (header.timestampType === 0) return null
  const type = header.codec === 0 ? 'DefaultRecord' : 'PartialDefaultRecord'
  const sizes = `key=${Math.max(0, record.keyBytes)} bytes, value=${Math.max(0, record.valueBytes)} bytes`
  const text = `${type}(offset=${record.offsetDelta}, timestamp=${timestampMs}, ${sizes})`
  return `Invalid timestamp type in message ${text}. Producer should not set timestamp type to LogAppendTime.`
}

function broken(error: unknown, isUnreadable: boolean): InvalidRecords {
  if (!(error instanceof WireError)) throw error
  return { kind: 'broken', isUnreadable, message: error.message }
}

import { WireError } from '../../src/base/errors.ts'
import type { LeaderEpoch } from '../../src/base/ids.ts'
import { isRounded, readInt64 } from '../../src/base/int64.ts'
import { LOG_OVERHEAD_BYTES } from '../../src/wire/batch-header.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  BATCH_HEADER_BYTES,
  BATCH_MAGIC,
  batchMagic,
  batchSizeBytes,
  exactMaxTimestamp,
  isBatchCrcValid,
  readBatchHeader,
  readRecords,
  setCreateTime,
  writeBatch,
  type BatchHeader,
} from '../../src/wire/record-batch.ts'
import { headerProblem, tryReadBatchHeader } from './batch-scan.ts'
import type { LogConfig } from './log-config.ts'
import {
  summarizeRecords,
  type RecordError,
  type RecordRules,
  type RecordSummary,
} from './record-checks.ts'

/** Bytes up to and including the magic, which has the same position in every format. */
const MESSAGE_BYTES_MIN = 17
/** The smallest length field of any format: an empty message of magic 0. */
const LENGTH_MIN = 14
const CODEC_MAX = 4
/** The message lists this many record errors. The response carries all of them. */
const SHOWN_ERRORS_MAX = 3

export interface Rejection {
  readonly kind: 'rejected'
  readonly error: ErrorCode
  readonly message: string
  readonly recordErrors: readonly RecordError[]
  /** The payload is malformed. Kafka then reports no log start offset. */
  readonly isMalformed: boolean
}

export interface AcceptedBatches {
  readonly kind: 'accepted'
  /** Complete batches only. */
  readonly records: Buffer
  readonly headers: readonly BatchHeader[]
}

/**
 * Validates a client's payload for one partition, which must be exactly one well-formed v2 batch.
 * The checks run in Kafka's order (UnifiedLog.analyzeAndValidateRecords, then LogValidator). The
 * accepted batch is a new buffer if compression.type requires recompression.
 */
export function checkClientRecords(
  records: Buffer,
  rules: RecordRules,
): AcceptedBatches | Rejection {
  const shape = oneBatch(records)
  if ('kind' in shape) return shape
  const { batch } = shape
  const { config } = rules
  if (readInt64(batch, 0) !== 0) {
    return rejected(
      ErrorCode.INVALID_RECORD,
      `The base offset of a batch from a client must be 0, but it is ${readInt64(batch, 0)}`,
    )
  }
  if (batch.length > config.maxMessageBytes) return tooLarge(batch.length, config)
  if (rules.scan === undefined && !isBatchCrcValid(batch, 0)) {
    return rejected(ErrorCode.CORRUPT_MESSAGE, 'The CRC of the batch does not match its bytes')
  }
  const header = tryReadBatchHeader(batch, 0)
  if (header === null) {
    return rejected(ErrorCode.INVALID_RECORD, 'The batch header has an illegal field')
  }
  const problem = checkHeader(header)
  if (problem !== null) return problem
  const summary = summarizeRecords(batch, header, rules)
  if (summary.kind === 'broken') {
    const { isUnreadable, message } = summary
    return rejected(
      isUnreadable ? ErrorCode.UNKNOWN_SERVER_ERROR : ErrorCode.INVALID_RECORD,
      message,
    )
  }
  if (summary.errors.length > 0) return rejectedRecords(summary)
  const accepted = acceptedBatch(batch, header, summary, config)
  if (accepted.kind === 'rejected') return accepted
  const sizeBytes = accepted.records.length
  if (sizeBytes > config.maxMessageBytes) return tooLarge(sizeBytes, config)
  return checkSegmentSize(sizeBytes, config) ?? accepted
}

/**
 * The batch to store, in the topic's codec and with the correct maximum timestamp. Kafka cannot
 * reassign offsets in a compressed batch that keeps its codec, because it skips the values.
 */
function acceptedBatch(
  batch: Buffer,
  header: BatchHeader,
  summary: RecordSummary,
  config: LogConfig,
): AcceptedBatches | Rejection {
  const codec = config.compressionCodec ?? header.codec
  if (codec !== header.codec) return recompressed(batch, header, config)
  if (header.codec !== 0 && !summary.hasConsecutiveOffsets) {
    return rejected(ErrorCode.UNKNOWN_SERVER_ERROR, 'The record offsets are not consecutive')
  }
  const isCreateTime = config.messageTimestampType === 'CreateTime'
  const { maxTimestamp } = summary
  const isHeaderCorrect = exactMaxTimestamp(batch, 0) === maxTimestamp && header.timestampType === 0
  if (!isCreateTime || isHeaderCorrect)
    return { kind: 'accepted', records: batch, headers: [header] }
  setCreateTime(batch, 0, maxTimestamp)
  return { kind: 'accepted', records: batch, headers: [readBatchHeader(batch, 0)] }
}

function recompressed(
  batch: Buffer,
  header: BatchHeader,
  config: LogConfig,
): AcceptedBatches | Rejection {
  let records
  try {
    records = readRecords(batch, 0)
  } catch (error) {
    if (error instanceof WireError) return rejected(ErrorCode.INVALID_RECORD, error.message)
    throw error
  }
  const written = writeBatch({
    records,
    timestampMs: header.baseTimestamp,
    producerId: header.producerId,
    producerEpoch: header.producerEpoch,
    baseSequence: header.baseSequence,
    isTransactional: header.isTransactional,
    codec: config.compressionCodec ?? 0,
    ...(config.compressionLevel === null ? {} : { compressionLevel: config.compressionLevel }),
  })
  return { kind: 'accepted', records: written, headers: [readBatchHeader(written, 0)] }
}

function rejectedRecords({ errors, hasInvalidTimestamp }: RecordSummary): Rejection {
  if (hasInvalidTimestamp) {
    const message = 'One or more records have been rejected due to invalid timestamp'
    return rejected(ErrorCode.INVALID_TIMESTAMP, message, errors)
  }
  const shown = errors
    .slice(0, SHOWN_ERRORS_MAX)
    .map(({ batchIndex, message }) => `RecordError(batchIndex=${batchIndex}, message='${message}')`)
  const message = `One or more records have been rejected due to ${errors.length} record errors in total, and only showing the first three errors at most: [${shown.join(', ')}]`
  return rejected(ErrorCode.INVALID_RECORD, message, errors)
}

/** Batches from a coordinator or the quorum are trusted, so only framing and sizes are checked. */
export function checkInternalRecords(
  records: Buffer,
  config: LogConfig,
  isSizeLimited: boolean,
): AcceptedBatches | Rejection {
  const headers: BatchHeader[] = []
  for (let at = 0; at < records.length;) {
    const problem = headerProblem(records, at, records.length - at)
    const header = problem === null ? tryReadBatchHeader(records, at) : null
    if (header === null) {
      return rejected(
        ErrorCode.INVALID_RECORD,
        `Not a record batch at ${at}: ${problem ?? 'invalid field'}`,
      )
    }
    if (isSizeLimited && header.sizeBytes > config.maxMessageBytes) {
      return tooLarge(header.sizeBytes, config)
    }
    headers.push(header)
    at += header.sizeBytes
  }
  if (headers.length === 0) return rejected(ErrorCode.INVALID_RECORD, 'There is no record batch')
  return checkSegmentSize(records.length, config) ?? { kind: 'accepted', records, headers }
}

/**
 * Validates batches fetched from a leader. A partial last batch is dropped, as is everything from
 * the first batch with a later epoch than `leaderEpoch`.
 */
export function checkReplicatedRecords(
  records: Buffer,
  leaderEpoch: LeaderEpoch,
): AcceptedBatches | Rejection {
  const headers: BatchHeader[] = []
  let at = 0
  while (records.length - at >= BATCH_HEADER_BYTES) {
    const sizeBytes = batchSizeBytes(records, at)
    const problem = headerProblem(records, at, Math.max(sizeBytes, records.length - at))
    const header = problem === null ? tryReadBatchHeader(records, at) : null
    if (header === null) {
      return rejected(
        ErrorCode.CORRUPT_MESSAGE,
        `Not a record batch at ${at}: ${problem ?? 'invalid field'}`,
      )
    }
    if (sizeBytes > records.length - at) break
    if (!isBatchCrcValid(records, at)) {
      return rejected(ErrorCode.CORRUPT_MESSAGE, `Wrong CRC at offset ${header.baseOffset}`)
    }
    if (header.partitionLeaderEpoch > leaderEpoch) {
      if (headers.length > 0) break
      return rejected(
        ErrorCode.CORRUPT_MESSAGE,
        `The batch at offset ${header.baseOffset} has epoch ${header.partitionLeaderEpoch}, expected at most ${leaderEpoch}`,
      )
    }
    headers.push(header)
    at += sizeBytes
  }
  return { kind: 'accepted', records: records.subarray(0, at), headers }
}

/**
 * The single batch of a produce payload. As in Kafka, trailing bytes are ignored only if they could
 * be the start of a truncated batch.
 */
function oneBatch(records: Buffer): { readonly batch: Buffer } | Rejection {
  const sizeBytes = completeBatchSize(records, 0)
  if (sizeBytes === null) {
    const message = `The payload of ${records.length} bytes contains no complete record batch`
    return malformed(ErrorCode.INVALID_RECORD, message)
  }
  if (typeof sizeBytes !== 'number') return sizeBytes
  const magic = batchMagic(records, 0)
  if (magic !== BATCH_MAGIC) {
    return malformed(ErrorCode.INVALID_RECORD, `Records must have magic 2, but have magic ${magic}`)
  }
  if (sizeBytes < BATCH_HEADER_BYTES) {
    return malformed(ErrorCode.CORRUPT_MESSAGE, `A record batch cannot have ${sizeBytes} bytes`)
  }
  if (sizeBytes === records.length) return { batch: records }
  const next = completeBatchSize(records, sizeBytes)
  if (typeof next === 'number') {
    return malformed(ErrorCode.INVALID_RECORD, 'The payload must contain exactly one record batch')
  }
  return next ?? { batch: records.subarray(0, sizeBytes) }
}

/** The size of the batch, of any magic, at `position`; null if the batch is truncated. */
function completeBatchSize(records: Buffer, position: number): number | Rejection | null {
  const remaining = records.length - position
  if (remaining < LOG_OVERHEAD_BYTES) return null
  const corrupt = (problem: string): Rejection =>
    malformed(
      ErrorCode.CORRUPT_MESSAGE,
      position === 0 ? problem : `${remaining} invalid bytes follow the record batch: ${problem}`,
    )
  const sizeBytes = batchSizeBytes(records, position)
  const length = sizeBytes - LOG_OVERHEAD_BYTES
  if (length < LENGTH_MIN) {
    return corrupt(`Record size ${length} is less than the minimum record overhead (${LENGTH_MIN})`)
  }
  if (remaining < MESSAGE_BYTES_MIN) return null
  const magic = batchMagic(records, position)
  if (magic < 0 || magic > BATCH_MAGIC) return corrupt(`Invalid magic found in record: ${magic}`)
  return sizeBytes > remaining ? null : sizeBytes
}

/** An unknown codec is checked first and gets UNKNOWN_SERVER_ERROR, as in Kafka. */
function checkHeader(header: BatchHeader): Rejection | null {
  const { recordCount, lastOffsetDelta, producerId } = header
  if (header.codec > CODEC_MAX) {
    return rejected(ErrorCode.UNKNOWN_SERVER_ERROR, `Unknown compression codec ${header.codec}`)
  }
  if (recordCount === 0 || lastOffsetDelta + 1 !== recordCount) {
    return rejected(
      ErrorCode.INVALID_RECORD,
      `A last offset delta of ${lastOffsetDelta} does not match ${recordCount} records`,
    )
  }
  if (header.isControl) {
    return rejected(ErrorCode.INVALID_RECORD, 'Clients are not allowed to write control records')
  }
  // Rounding would merge neighbouring IDs and drop one producer's batches as duplicates.
  if (isRounded(producerId)) {
    return rejected(
      ErrorCode.INVALID_RECORD,
      'Producer IDs beyond 2^53 are not supported; use the ID returned by InitProducerId',
    )
  }
  if (producerId >= 0 && header.baseSequence < 0) {
    return rejected(
      ErrorCode.INVALID_RECORD,
      `Producer ${producerId} has sequence ${header.baseSequence}; it must be at least 0`,
    )
  }
  if (header.isTransactional && producerId < 0) {
    return rejected(ErrorCode.INVALID_RECORD, 'A transactional batch needs a producer id')
  }
  return null
}

function checkSegmentSize(sizeBytes: number, config: LogConfig): Rejection | null {
  if (sizeBytes <= config.segmentBytes) return null
  return rejected(
    ErrorCode.RECORD_LIST_TOO_LARGE,
    `${sizeBytes} bytes of records exceed the segment size of ${config.segmentBytes}`,
  )
}

function tooLarge(sizeBytes: number, config: LogConfig): Rejection {
  return rejected(
    ErrorCode.MESSAGE_TOO_LARGE,
    `The record batch size of ${sizeBytes} bytes exceeds the maximum of ${config.maxMessageBytes}`,
  )
}

function rejected(
  error: ErrorCode,
  message: string,
  recordErrors: readonly RecordError[] = [],
): Rejection {
  return { kind: 'rejected', error, message, recordErrors, isMalformed: false }
}

function malformed(error: ErrorCode, message: string): Rejection {
  return { ...rejected(error, message), isMalformed: true }
}

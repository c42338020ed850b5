// Converts between message sets and record batches.
import { WireError } from '../base/errors.ts'
import type { ExactInt64 } from '../base/int64.ts'
import {
  batchMaxTimestamp,
  readBatchHeader,
  setLogAppendTime,
  type CodecId,
} from './batch-header.ts'
import { BatchDecoder, BatchEncoder, exactTimestampOf } from './batch-records.ts'
import { ErrorCode } from './error-codes.ts'
import { EMPTY_BYTES } from './field.ts'
import {
  invalidRecord,
  MessageSetError,
  NO_TIMESTAMP,
  readMessage,
  splitEntries,
  unwrapMessage,
  writeMessage,
  writeWrapper,
  ZSTD,
  type LegacyMessage,
} from './message-set.ts'
import { Writer } from './writer.ts'

/** A conversion blocks the event loop, and a small compressed set can hold millions of records. */
export const CONVERTED_RECORDS_MAX = 500_000

/** The records of one request that have been converted. */
export interface ConversionCount {
  records: number
}

/**
 * Converts a producer's message set to one batch with the same codec, as Kafka does. The result is
 * empty if the set has no complete message. Throws `WireError`.
 */
export function upConvert(
  messageSet: Buffer,
  maxMessageBytes = Infinity,
  count: ConversionCount = { records: 0 },
): Buffer {
  checkCount(count.records)

  const encoder = new BatchEncoder()
  let previous: LegacyMessage | null = null
  let isLogAppendTime = false

  for (const entry of splitEntries(messageSet)) {
    if (entry.length > maxMessageBytes) {
      throw new MessageSetError(
        ErrorCode.MESSAGE_TOO_LARGE,
        `The message size of ${entry.length} bytes exceeds the maximum of ${maxMessageBytes}`,
      )
    }

    const outer = readMessage(entry)
    if (previous !== null) checkNeighbours(previous, outer)
    previous = outer
    isLogAppendTime ||= outer.isLogAppendTime

    for (const message of unwrapMessage(outer)) {
      count.records += 1
      checkCount(count.records)
      if (message.timestamp < NO_TIMESTAMP) {
        throw new WireError(`A message cannot have the timestamp ${message.timestamp}`)
      }
      encoder.append(message, message.timestamp)
    }
  }

  if (previous === null) return EMPTY_BYTES

  // The log decides whether a producer may set this timestamp type.
  const batch = encoder.finish({ codec: previous.codec as CodecId })
  if (isLogAppendTime) setLogAppendTime(batch, 0, batchMaxTimestamp(batch, 0))
  return batch
}

/**
 * Converts one batch to a message set, without headers. Control batches yield nothing. Records before
 * `fromOffset` are left out unless the batch is compressed. Throws `WireError`.
 */
export function downConvert(batch: Buffer, magic: number, fromOffset: number): Buffer {
  const header = readBatchHeader(batch, 0)
  const { codec } = header
  if (header.isControl || header.recordCount === 0) return EMPTY_BYTES
  if (codec === ZSTD) {
    throw new MessageSetError(
      ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
      'Message formats 0 and 1 do not support zstd',
    )
  }
  checkCount(header.recordCount)

  const isLogAppendTime = header.timestampType === 1
  const decoder = new BatchDecoder(batch, 0, header)
  const writer = new Writer()
  let baseOffset = magic > 0 && codec !== 0 ? null : 0
  let lastOffset = -1
  let maxTimestamp: ExactInt64 = NO_TIMESTAMP

  while (decoder.hasNext) {
    const record = decoder.next()
    if (codec === 0 && record.offset < fromOffset) continue

    const timestamp = exactTimestampOf(record)
    if (timestamp > maxTimestamp) maxTimestamp = timestamp
    baseOffset ??= record.offset
    lastOffset = record.offset

    const { key, value } = record
    const offset = record.offset - baseOffset
    writer.bytes(writeMessage({ offset, magic, codec: 0, isLogAppendTime, timestamp, key, value }))
  }

  const wrapper = { offset: lastOffset, magic, codec, isLogAppendTime, timestamp: maxTimestamp }
  return codec === 0 ? writer.toBuffer() : writeWrapper(wrapper, writer.toBuffer())
}

function checkNeighbours(previous: LegacyMessage, next: LegacyMessage): void {
  if (previous.magic !== next.magic) throw invalidRecord('The messages of a set differ in magic')
  if (previous.codec !== 0 || next.codec !== 0) {
    throw invalidRecord('A compressed message must be the only message of its set')
  }
}

function checkCount(count: number): void {
  if (count <= CONVERTED_RECORDS_MAX) return
  throw new MessageSetError(
    ErrorCode.MESSAGE_TOO_LARGE,
    `At most ${CONVERTED_RECORDS_MAX} records can be converted between message formats at a time`,
  )
}

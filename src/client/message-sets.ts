// Message formats 0 and 1. Kafka 0.10 has no others, and brokers before 4.0 also return them for a
// topic with an old `message.format.version`.
import { present } from '../base/assert.ts'
import { WireError } from '../base/errors.ts'
import type { TopicPartition } from '../base/topic-partition.ts'
import { ErrorCode } from '../wire/error-codes.ts'
import { downConvert } from '../wire/message-conversion.ts'
import {
  readMessage,
  splitEntries,
  unwrapMessage,
  ZSTD,
  type LegacyMessage,
} from '../wire/message-set.ts'
import { readBatchHeader, readRecords } from '../wire/record-batch.ts'
import type { ConsumerRecord } from './consumer/consumer-record.ts'
import { KafkaError, UnsupportedVersionError } from './kafka-error.ts'

const MAGIC_WITH_TIMESTAMPS = 1

/** Throws `UnsupportedVersionError` if format 1 cannot represent the batch. */
export function toMessageSet(batch: Buffer): Buffer {
  if (readBatchHeader(batch, 0).codec === ZSTD) {
    throw new UnsupportedVersionError('zstd compression requires Kafka 2.1 or later')
  }
  if (readRecords(batch, 0).some(({ headers }) => headers.length > 0)) {
    throw new UnsupportedVersionError('Record headers require Kafka 0.11 or later')
  }

  return downConvert(batch, MAGIC_WITH_TIMESTAMPS, 0)
}

/**
 * Returns the records of the first message, which has several if it is compressed. Throws
 * CORRUPT_MESSAGE if the message is invalid.
 */
export function decodeMessage(source: TopicPartition, bytes: Buffer): ConsumerRecord[] {
  try {
    const [entry] = splitEntries(bytes)
    return toRecords(source, readMessage(present(entry, 'a complete message')))
  } catch (error) {
    if (!(error instanceof WireError)) throw error
    const detail = `${source.topic}-${source.partition}: ${error.message}`
    throw new KafkaError(ErrorCode.CORRUPT_MESSAGE, detail, { cause: error })
  }
}

function toRecords({ topic, partition }: TopicPartition, wrapper: LegacyMessage): ConsumerRecord[] {
  return Array.from(unwrapMessage(wrapper), ({ offset, timestamp, key, value }) => ({
    topic,
    partition,
    offset,
    timestampMs: Number(timestamp),
    timestampType: wrapper.isLogAppendTime ? 'LogAppendTime' : 'CreateTime',
    leaderEpoch: -1,
    key,
    value,
    headers: [],
  }))
}

import type { LeaderEpoch, Offset, TimestampMs } from '../../base/ids.ts'
import { roundInt64 } from '../../base/int64.ts'
import type { TopicPartition } from '../../base/topic-partition.ts'
import { sliceOrNull, type BatchDecoder } from '../../wire/batch-records.ts'
import type { BatchHeader, RecordHeader } from '../../wire/record-batch.ts'

/** A consumed record. The key and value share memory with the fetched batch. */
export interface ConsumerRecord extends TopicPartition {
  readonly offset: Offset
  readonly timestampMs: TimestampMs
  readonly timestampType: 'CreateTime' | 'LogAppendTime'
  readonly leaderEpoch: LeaderEpoch
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly RecordHeader[]
}

/** Creates the record that the decoder has advanced to. */
export type RecordFactory = (source: TopicPartition, batch: BatchDecoder) => ConsumerRecord

export function plainRecord(
  { topic, partition }: TopicPartition,
  batch: BatchDecoder,
): ConsumerRecord {
  const { header, bytes } = batch
  return {
    topic,
    partition,
    offset: batch.offset,
    timestampMs: roundInt64(batch.timestamp),
    timestampType: timestampTypeOf(header),
    leaderEpoch: header.partitionLeaderEpoch,
    key: sliceOrNull(bytes, batch.keyStart, batch.keyLength),
    value: sliceOrNull(bytes, batch.valueStart, batch.valueLength),
    headers: batch.headers,
  }
}

export function timestampTypeOf(header: BatchHeader): ConsumerRecord['timestampType'] {
  return header.timestampType === 1 ? 'LogAppendTime' : 'CreateTime'
}

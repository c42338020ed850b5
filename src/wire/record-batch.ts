// Record batches with magic 2 (KIP-98). Most code handles them as bytes and reads only the header.
export type { BatchHeader, CodecId } from './batch-header.ts'
export type { BatchInput, DecodedRecord, RecordHeader, RecordInput } from './batch-records.ts'
export {
  BATCH_HEADER_BYTES,
  BATCH_MAGIC,
  CODEC_MASK,
  TRANSACTIONAL_BIT,
  batchAttributes,
  batchBaseOffset,
  batchLastOffset,
  batchLeaderEpoch,
  batchMagic,
  batchMaxTimestamp,
  batchSizeBytes,
  deleteHorizonMsOf,
  exactBaseTimestamp,
  exactMaxTimestamp,
  forEachBatch,
  isBatchCrcValid,
  patchBatch,
  readBatchHeader,
  setCreateTime,
  setLogAppendTime,
} from './batch-header.ts'
export { exactTimestampOf, readRecords, rewriteBatch, writeBatch } from './batch-records.ts'

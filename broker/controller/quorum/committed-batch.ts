import type { LeaderEpoch, Offset, TimestampMs } from '../../../src/base/ids.ts'
import { present } from '../../../src/base/assert.ts'
import { decodeMetadataRecord } from '../../../src/wire/metadata-record.ts'
import { forEachBatch, readRecords } from '../../../src/wire/record-batch.ts'
import type { MetadataRecord } from '../../../src/wire/records/metadata.ts'

/** A batch below the high watermark. Control batches have no records but keep their offsets. */
export interface CommittedBatch {
  readonly baseOffset: Offset
  readonly lastOffset: Offset
  readonly epoch: LeaderEpoch
  readonly timestampMs: TimestampMs
  readonly sizeBytes: number
  readonly records: readonly MetadataRecord[]
  /** The log's batch continues after `lastOffset`. See `divideBatch`. */
  readonly isPartial?: boolean
}

/**
 * Divides a batch into parts of about `maxBytes`, but only between two PartitionChangeRecords. They
 * are independent, and the controller itself splits more than 10,000 of them into several batches.
 */
export function divideBatch(batch: CommittedBatch, maxBytes: number): readonly CommittedBatch[] {
  const { records, baseOffset } = batch
  if (batch.sizeBytes <= maxBytes) return [batch]
  const recordBytes = Math.floor(batch.sizeBytes / records.length)
  const parts: CommittedBatch[] = []
  let start = 0
  for (const [index, { type }] of records.entries()) {
    const sizeBytes = (index - start) * recordBytes
    if (sizeBytes < maxBytes || type !== 'PartitionChangeRecord') continue
    if (records[index - 1]?.type !== type) continue
    parts.push({
      ...batch,
      baseOffset: baseOffset + start,
      lastOffset: baseOffset + index - 1,
      sizeBytes,
      records: records.slice(start, index),
      isPartial: true,
    })
    start = index
  }
  if (start === 0) return [batch]
  const sizeBytes = batch.sizeBytes - start * recordBytes
  return [
    ...parts,
    { ...batch, baseOffset: baseOffset + start, sizeBytes, records: records.slice(start) },
  ]
}

/** Decodes complete batches. Throws `WireError` for an unknown record type. */
export function committedBatches(bytes: Buffer): CommittedBatch[] {
  const batches: CommittedBatch[] = []
  forEachBatch(bytes, (header, position) => {
    const records = header.isControl ? [] : readRecords(bytes, position)
    batches.push({
      baseOffset: header.baseOffset,
      lastOffset: header.lastOffset,
      epoch: header.partitionLeaderEpoch,
      timestampMs: header.maxTimestamp,
      sizeBytes: header.sizeBytes,
      records: records.map((record) =>
        decodeMetadataRecord(present(record.value, `the value of record ${record.offset}`)),
      ),
    })
  })
  return batches
}

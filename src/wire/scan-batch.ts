import { WireError } from '../base/errors.ts'
import { BATCH_HEADER_BYTES, isBatchCrcValid, readBatchHeader } from './batch-header.ts'
import { decompressBorrowed } from './compression/index.ts'
import { RETAINED_BYTES_MAX } from './compression/output.ts'
import { scanRecords, type RecordScan } from './record-scan.ts'

/**
 * Checks the size, CRC and records of one batch. Returns null for anything invalid, unusual or very
 * large, which the broker then examines to reach its verdict.
 */
export function scanBatch(batch: Buffer): RecordScan | null {
  if (!isBatchCrcValid(batch, 0)) return null

  try {
    const { codec, recordCount, sizeBytes } = readBatchHeader(batch, 0)
    if (sizeBytes !== batch.length) return null

    const compressed = batch.subarray(BATCH_HEADER_BYTES)
    return scanRecords(decompressBorrowed(codec, compressed, RETAINED_BYTES_MAX), 0, recordCount)
  } catch (error) {
    if (error instanceof WireError) return null
    throw error
  }
}

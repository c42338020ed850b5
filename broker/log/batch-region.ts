import type { DiskFile, FileRegion } from '../../src/ports/disk.ts'
import {
  BATCH_HEADER_BYTES,
  batchBaseOffset,
  batchLastOffset,
  batchSizeBytes,
} from '../../src/wire/record-batch.ts'
import { headerProblem, isInSegmentRange, type BatchBounds } from './batch-scan.ts'
import type { PositionHints } from './position-hints.ts'

/** Below these sizes, copying the data is cheaper than reading each batch header separately. */
const REGION_BYTES_MIN = 64 * 1024
const AVERAGE_BATCH_BYTES_MIN = 8 * 1024
/** This many small batches, such as transaction markers, do not count against the average. */
const FREE_BATCHES = 4

/** Disk reads are synchronous, so one buffer serves all of them. */
const headerBuffer = Buffer.allocUnsafeSlow(BATCH_HEADER_BYTES)

export interface RegionRequest extends BatchBounds {
  /** The position of the first batch. */
  readonly start: number
  readonly segmentBytes: number
  readonly maxBytes: number
  readonly minOneBatch: boolean
}

/**
 * Finds the bytes that a Fetch would read, including a partial last batch, by reading only the batch
 * headers. Returns null if an ordinary read is needed: for small reads and small batches, and for an
 * invalid header, which that read then reports.
 */
export function findBatchRegion(
  file: DiskFile,
  request: RegionRequest,
  hints: PositionHints,
): FileRegion | null {
  const { start, maxBytes } = request
  const available = request.segmentBytes - start
  if (Math.min(available, maxBytes) < REGION_BYTES_MIN) return null
  let length = 0
  let completeBytes = 0
  let nextOffset = -1
  for (let count = 0; length < Math.min(available, maxBytes); count += 1) {
    if ((count - FREE_BATCHES) * AVERAGE_BATCH_BYTES_MIN > length) return null
    const header = file.read(start + length, BATCH_HEADER_BYTES, headerBuffer)
    if (header.length < BATCH_HEADER_BYTES) return null
    if (headerProblem(header, 0, available - length) !== null) return null
    const lastOffset = batchLastOffset(header, 0)
    if (batchBaseOffset(header, 0) < nextOffset) return null
    if (!isInSegmentRange(lastOffset, request)) return null
    if (lastOffset >= request.endOffset) break
    const end = length + batchSizeBytes(header, 0)
    if (count === 0 && end > maxBytes && !request.minOneBatch) return null
    length = count === 0 ? end : Math.min(end, maxBytes)
    if (length < end) break
    completeBytes = end
    nextOffset = lastOffset + 1
  }
  if (length < REGION_BYTES_MIN) return null
  hints.put(nextOffset, start + completeBytes)
  return { file, position: start, length }
}

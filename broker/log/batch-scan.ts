import { WireError } from '../../src/base/errors.ts'
import { readInt64 } from '../../src/base/int64.ts'
import type { DiskFile } from '../../src/ports/disk.ts'
import {
  BATCH_HEADER_BYTES,
  BATCH_MAGIC,
  batchMagic,
  batchSizeBytes,
  isBatchCrcValid,
  readBatchHeader,
  type BatchHeader,
} from '../../src/wire/record-batch.ts'
import { BATCH_COST_BYTES, type Sliced, type WorkBudget } from './work-budget.ts'

const TWO_32 = 0x1_0000_0000
const LOG_OVERHEAD_BYTES = 12
const LENGTH_POSITION = 8
const MAGIC_POSITION = 16
const ATTRIBUTES_POSITION = 21
const LAST_OFFSET_DELTA_POSITION = 23
const CONTROL_BIT = 0x20
/** Covers several small batches. Each large batch needs its own read. */
const HEADER_CHUNK_BYTES = 8 * 1024
const FULL_CHUNK_BYTES = 1024 * 1024

export interface ScanOptions {
  readonly from: number
  /** The file position where the scan ends. */
  readonly end: number
  /** The batches to load completely. For the others only the header is loaded. */
  readonly load: 'all' | 'control' | 'none'
  /** Verifies CRCs, which requires loading all batches completely. */
  readonly checksCrc?: boolean
  /**
   * `at` is the batch's position in `buffer`, and `position` its position in the file. Return false
   * to stop. The buffer is reused for later batches.
   */
  readonly onBatch: (buffer: Buffer, at: number, position: number) => boolean
}

/** `problem` is null if the scan reached the end or was stopped by `onBatch`. */
export interface ScanEnd {
  readonly position: number
  readonly problem: string | null
}

/**
 * Iterates over the batches of a file with few reads. Size and magic are checked first, so
 * arbitrary bytes produce a problem and never an endless loop.
 */
export function scanBatches(file: Pick<DiskFile, 'read'>, options: ScanOptions): ScanEnd {
  const { end, load, onBatch } = options
  const chunkBytes = load === 'all' ? FULL_CHUNK_BYTES : HEADER_CHUNK_BYTES
  let { from: position } = options
  let chunk: Buffer = Buffer.alloc(0)
  let chunkStart = position
  const fill = (bytes: number): boolean => {
    if (position + bytes <= chunkStart + chunk.length) return true
    chunk = file.read(position, Math.min(Math.max(bytes, chunkBytes), end - position), chunk)
    chunkStart = position
    return chunk.length >= bytes
  }
  while (position < end) {
    if (!fill(Math.min(BATCH_HEADER_BYTES, end - position)))
      return { position, problem: 'cut short' }
    let at = position - chunkStart
    const problem = headerProblem(chunk, at, end - position)
    if (problem !== null) return { position, problem }
    const sizeBytes = batchSizeBytes(chunk, at)
    if (load === 'all' || (load === 'control' && isControl(chunk, at))) {
      if (!fill(sizeBytes)) return { position, problem: 'cut short' }
      at = position - chunkStart
    }
    if (options.checksCrc === true && !isBatchCrcValid(chunk, at)) {
      return { position, problem: 'wrong CRC' }
    }
    if (!onBatch(chunk, at, position)) return { position, problem: null }
    position += sizeBytes
  }
  return { position, problem: null }
}

/** Like `scanBatches`, but pauses between two batches whenever the budget is spent. */
export function* scanBatchesSliced(
  file: DiskFile,
  options: ScanOptions,
  budget: WorkBudget,
): Sliced<ScanEnd> {
  const readBytesMax = options.load === 'all' ? Infinity : HEADER_CHUNK_BYTES
  let { from } = options
  for (;;) {
    let isPaused = false
    const onBatch = (buffer: Buffer, at: number, position: number): boolean => {
      isPaused = budget.isSpent
      if (isPaused) return false
      budget.spend(BATCH_COST_BYTES + Math.min(batchSizeBytes(buffer, at), readBytesMax))
      return options.onBatch(buffer, at, position)
    }
    const end = scanBatches(file, { ...options, from, onBatch })
    if (!isPaused) return end
    from = end.position
    yield
  }
}

/** Checks the size, magic and offsets in a v2 batch header. Returns the problem, or null. */
export function headerProblem(buffer: Buffer, position: number, bytesLeft: number): string | null {
  if (bytesLeft < BATCH_HEADER_BYTES) return 'cut short'
  const sizeBytes = batchSizeBytes(buffer, position)
  if (sizeBytes < BATCH_HEADER_BYTES) return `a size of ${sizeBytes}`
  const magic = batchMagic(buffer, position)
  if (magic !== BATCH_MAGIC) return `magic ${magic}`
  const lastOffsetDelta = buffer.readInt32BE(position + LAST_OFFSET_DELTA_POSITION)
  const baseOffset = readInt64(buffer, position)
  if (baseOffset < 0 || !Number.isSafeInteger(baseOffset) || lastOffsetDelta < 0)
    return 'illegal offsets'
  return sizeBytes > bytesLeft ? 'cut short' : null
}

export interface BatchBounds {
  /** The requested offset. The first batch contains it or starts after it. */
  readonly offset: number
  /** Batches that reach this offset are excluded. */
  readonly endOffset: number
  /** The segment's end offset. */
  readonly segmentEnd: number
}

/**
 * Measures the complete batches at the start of `bytes` that end before `endOffset`. `nextOffset`
 * is -1 if there are none. Base offsets are validated because the CRC does not cover them, and a
 * corrupt one would make a reader skip records. The loop allocates nothing, because one fetch can
 * span thousands of small batches.
 */
export function measureCompleteBatches(
  bytes: Buffer,
  bounds: BatchBounds,
): { readonly sizeBytes: number; readonly nextOffset: number; readonly problem: string | null } {
  let at = 0
  let nextOffset = -1
  while (bytes.length - at >= BATCH_HEADER_BYTES) {
    const sizeBytes = LOG_OVERHEAD_BYTES + bytes.readInt32BE(at + LENGTH_POSITION)
    if (sizeBytes > bytes.length - at) break
    if (sizeBytes < BATCH_HEADER_BYTES || bytes[at + MAGIC_POSITION] !== BATCH_MAGIC) {
      return { sizeBytes: at, nextOffset, problem: headerProblem(bytes, at, bytes.length - at) }
    }
    const lastOffsetDelta = bytes.readInt32BE(at + LAST_OFFSET_DELTA_POSITION)
    const baseOffset = bytes.readInt32BE(at) * TWO_32 + bytes.readUInt32BE(at + 4)
    const lastOffset = baseOffset + lastOffsetDelta
    if (baseOffset < nextOffset || !isInSegmentRange(lastOffset, bounds)) {
      return { sizeBytes: at, nextOffset, problem: `a base offset of ${baseOffset}` }
    }
    if (lastOffset >= bounds.endOffset) break
    at += sizeBytes
    nextOffset = lastOffset + 1
  }
  return { sizeBytes: at, nextOffset, problem: null }
}

/** The CRC does not cover a batch's base offset, so a read checks that the offsets are plausible. */
export function isInSegmentRange(lastOffset: number, { offset, segmentEnd }: BatchBounds): boolean {
  return lastOffset >= offset && lastOffset < segmentEnd
}

/** The header, or null if one of its fields is invalid. */
export function tryReadBatchHeader(buffer: Buffer, position: number): BatchHeader | null {
  try {
    return readBatchHeader(buffer, position)
  } catch (error) {
    if (error instanceof WireError) return null
    throw error
  }
}

function isControl(buffer: Buffer, at: number): boolean {
  return (buffer.readInt16BE(at + ATTRIBUTES_POSITION) & CONTROL_BIT) !== 0
}

import { cellContent, type CellContent } from '../../src/base/cell-text.ts'
import type { Disk } from '../../src/ports/disk.ts'
import { peekFile } from '../../src/ports/peek-file.ts'
import { BatchDecoder } from '../../src/wire/batch-records.ts'
import { decompress } from '../../src/wire/compression/index.ts'
import {
  BATCH_HEADER_BYTES,
  batchLastOffset,
  isBatchCrcValid,
  readBatchHeader,
  type BatchHeader,
} from '../../src/wire/record-batch.ts'
import { scanBatches } from '../log/batch-scan.ts'
import { readEndMarker } from '../log/end-marker.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import type { Segment } from '../log/segment.ts'

const TAIL_OFFSETS = 24
/** A batch that is larger, before or after decompression, is not decoded. */
const MAX_BATCH_BYTES = 1024 * 1024 + 1024
/** Limits the search for the tail's first batch if `index.interval.bytes` is very large. */
const MAX_SKIPPED_BATCHES = 2000
const CRC_POSITION = 17
const NOT_READ = '(not read)'

/** The last offsets of a log. An offset from `from` to the log's end without a cell is a gap. */
export interface TailStatus {
  readonly from: number
  readonly cells: readonly CellStatus[]
}

interface CellStatus extends CellContent {
  readonly offset: number
  readonly transaction?: 'open' | 'committed' | 'aborted'
  readonly marker?: 'commit' | 'abort'
  readonly isUnread?: true
}

/** The bytes that may still be decoded. Several logs can share one budget. */
interface TailBudget {
  bytes: number
}

interface Batch {
  readonly header: BatchHeader
  readonly segment: Segment
  readonly position: number
  /** Identifies its contents, also after a truncation or compaction. */
  readonly id: string
}

interface Reading {
  /** Null if the budget ran out, so that the next call continues. */
  readonly version: string | null
  readonly active: Segment | undefined
  readonly tail: TailStatus | undefined
  readonly decoded: ReadonlyMap<string, readonly CellStatus[]>
}

export function createTailBudget(): TailBudget {
  return { bytes: 2 * MAX_BATCH_BYTES }
}

const readings = new WeakMap<PartitionLog, Reading>()

/**
 * Returns the same object while the log is unchanged, and undefined if its batches cannot be found.
 * It changes nothing in the log, and neither triggers nor consumes an injected disk fault.
 */
export function readLogTail(
  log: PartitionLog,
  budget: TailBudget = createTailBudget(),
): TailStatus | undefined {
  const { disk, segments } = log.inspect()
  const last = readings.get(log)
  // A truncation replaces the active segment, even if the log then grows back to the same size.
  const active = segments.at(-1)
  const version = `${log.logStartOffset} ${log.logEndOffset} ${log.sizeBytes}`
  if (last?.version === version && last.active === active) return last.tail
  let from = Math.max(log.logStartOffset, log.logEndOffset - TAIL_OFFSETS)
  const batches = findBatches(disk, segments, from)
  if (batches === null) return undefined
  const decoded = new Map<string, readonly CellStatus[]>()
  const outcomes = new Map<number, CellStatus['transaction']>()
  const cells: CellStatus[] = []
  // A transaction's marker follows its records, so the tail has the marker if the log has it.
  for (const batch of batches.toReversed()) {
    const { header, id } = batch
    const own = last?.decoded.get(id) ?? (budget.bytes > 0 ? decode(disk, batch, budget) : null)
    if (own !== null) decoded.set(id, own)
    const shown = own ?? unreadCells(header, NOT_READ)
    const isUnread = shown[0]?.isUnread === true
    if (isUnread && (header.isControl || header.recordCount <= header.lastOffsetDelta)) {
      // The outcome of earlier records, or the gaps in this batch, are unknown.
      from = header.lastOffset + 1
      break
    }
    const marker = shown[0]?.marker
    if (marker) outcomes.set(header.producerId, marker === 'commit' ? 'committed' : 'aborted')
    const transaction = outcomes.get(header.producerId) ?? 'open'
    const isInTransaction = header.isTransactional && !header.isControl
    cells.unshift(...(isInTransaction ? shown.map((cell) => ({ ...cell, transaction })) : shown))
  }
  const tail = { from, cells: cells.filter(({ offset }) => offset >= from) }
  const isComplete = budget.bytes > 0 || decoded.size === batches.length
  readings.set(log, { version: isComplete ? version : null, active, tail, decoded })
  return tail
}

/** The batches that reach `from`; null if a file is corrupt or unreadable. */
function findBatches(disk: Disk, segments: readonly Segment[], from: number): Batch[] | null {
  const batches: Batch[] = []
  let skipped = 0
  try {
    for (const segment of segments.filter(({ endOffset }) => endOffset > from)) {
      const read = (position: number, length: number): Buffer =>
        peekFile(disk, segment.log.path, position, length)
      const onBatch = (buffer: Buffer, at: number, position: number): boolean => {
        if (batchLastOffset(buffer, at) < from) return ++skipped < MAX_SKIPPED_BATCHES
        const header = readBatchHeader(buffer, at)
        const id = `${header.baseOffset} ${buffer.readUInt32BE(at + CRC_POSITION)}`
        const isRising = header.baseOffset > (batches.at(-1)?.header.lastOffset ?? -1)
        batches.push({ header, segment, position, id })
        return isRising && header.lastOffset < segment.endOffset
      }
      const start = segment.offsetIndex.peekPosition(from, TAIL_OFFSETS + 1)
      const end = segment.sizeBytes
      const scan = scanBatches({ read }, { from: start, end, load: 'none', onBatch })
      if (scan.position !== end) return null
    }
  } catch {
    return null
  }
  return batches
}

/** The cells of the batch's last offsets. */
function decode(disk: Disk, batch: Batch, budget: TailBudget): readonly CellStatus[] {
  const { header, segment, position } = batch
  if (header.sizeBytes > MAX_BATCH_BYTES) return unreadCells(header, NOT_READ)
  try {
    const bytes = peekFile(disk, segment.log.path, position, header.sizeBytes)
    if (!isBatchCrcValid(bytes, 0)) return unreadCells(header, '(corrupt)')
    const end = readEndMarker(bytes, 0, header)
    if (end !== null) {
      const marker = end.isCommit ? 'commit' : 'abort'
      return [{ offset: header.baseOffset, key: null, value: null, marker }]
    }
    // A failed decompression costs this much.
    budget.bytes -= MAX_BATCH_BYTES
    const body = decompress(header.codec, bytes.subarray(BATCH_HEADER_BYTES), MAX_BATCH_BYTES)
    budget.bytes += MAX_BATCH_BYTES - body.length
    const head = bytes.subarray(0, BATCH_HEADER_BYTES)
    const plain = header.codec === 0 ? bytes : Buffer.concat([head, body])
    const decoder = new BatchDecoder(plain, 0, { ...header, codec: 0, sizeBytes: plain.length })
    const cells: CellStatus[] = []
    while (decoder.hasNext) {
      const record = decoder.next()
      if (record.offset <= header.lastOffset - TAIL_OFFSETS) continue
      cells.push({ offset: record.offset, ...cellContent(record) })
    }
    return cells
  } catch {
    return unreadCells(header, NOT_READ)
  }
}

function unreadCells({ lastOffset, recordCount }: BatchHeader, value: string): CellStatus[] {
  const length = Math.min(recordCount, TAIL_OFFSETS)
  const first = lastOffset - length + 1
  return Array.from({ length }, (_, i) => ({ offset: first + i, key: null, value, isUnread: true }))
}

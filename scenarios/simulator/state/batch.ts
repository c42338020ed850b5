import { ControlType, controlTypeOf } from '../../../src/wire/control-record.ts'
import {
  BATCH_HEADER_BYTES,
  batchSizeBytes,
  isBatchCrcValid,
  readBatchHeader,
  readRecords,
} from '../../../src/wire/record-batch.ts'
import { attempt } from '../../../src/base/attempt.ts'

/**
 * A batch with a checksum chained over the log so far. Replicas with the same history share one
 * object, so that histories can be compared by identity.
 */
export interface Batch {
  readonly base: number
  /** The offset after its last record. */
  readonly end: number
  readonly epoch: number
  readonly chain: number
  readonly crc: number
  readonly producerId: number
  readonly producerEpoch: number
  readonly firstSequence: number
  readonly lastSequence: number
  readonly isControl: boolean
  readonly isTransactional: boolean
  /** Null unless the batch is a transaction marker. */
  readonly isCommit: boolean | null
  readonly maxTimestampMs: number
}

export const NO_CHAIN = 0
const EPOCH_STEP = 0x10_0000_0000
const MULTIPLIER = 0x9e37_79b1

/** Encodes an offset (below 2^36) and an epoch as one number. */
export function placeOf(base: number, epoch: number): number {
  return (epoch + 1) * EPOCH_STEP + base
}

/** Returns null if no complete batch starts at `position`. */
export function readBatch(bytes: Buffer, position: number, chain: number): Batch | null {
  const left = bytes.length - position
  if (left < BATCH_HEADER_BYTES) return null
  const sizeBytes = batchSizeBytes(bytes, position)
  if (sizeBytes < BATCH_HEADER_BYTES || sizeBytes > left) return null
  const header = attempt(() => readBatchHeader(bytes, position))
  if (header === null) return null
  const { baseOffset: base, lastOffsetDelta, partitionLeaderEpoch: epoch, crc } = header
  return {
    base,
    end: base + lastOffsetDelta + 1,
    epoch,
    chain: linked(linked(linked(chain, crc), base), epoch),
    crc,
    producerId: header.producerId,
    producerEpoch: header.producerEpoch,
    firstSequence: header.baseSequence,
    lastSequence: header.lastSequence,
    isControl: header.isControl,
    isTransactional: header.isTransactional,
    isCommit: header.isControl && header.producerId >= 0 ? endsWell(bytes, position) : null,
    maxTimestampMs: header.maxTimestamp,
  }
}

export { batchSizeBytes, isBatchCrcValid }

/** The index of the first batch that ends after `offset`, or the length if there is none. */
export function indexAt(batches: readonly Batch[], offset: number): number {
  let low = 0
  let high = batches.length
  while (low < high) {
    const middle = (low + high) >>> 1
    const batch = batches[middle]
    if (batch !== undefined && batch.end <= offset) low = middle + 1
    else high = middle
  }
  return low
}

export function batchAt(batches: readonly Batch[], offset: number): Batch | null {
  const batch = batches[indexAt(batches, offset)]
  return batch !== undefined && batch.base <= offset ? batch : null
}

/** Whether the log contains this batch with the same history before it. */
export function hasBatch(batches: readonly Batch[], batch: Batch): boolean {
  return batches[indexAt(batches, batch.base)] === batch
}

function endsWell(bytes: Buffer, position: number): boolean | null {
  const type = attempt(() => controlTypeOf(readRecords(bytes, position)[0] ?? { key: null }))
  return type === ControlType.COMMIT ? true : type === ControlType.ABORT ? false : null
}

function linked(chain: number, value: number): number {
  const mixed = Math.imul(chain ^ (value | 0), MULTIPLIER)
  return ((mixed ^ (mixed >>> 15)) + 1) | 0
}

import {
  BATCH_MAGIC,
  batchAttributes,
  batchMagic,
  batchSizeBytes,
  CONTROL_BIT,
  MAGIC_AT,
} from '../../../src/wire/batch-header.ts'
import type { Fetched } from '../facts.ts'

const LAST_OFFSET_DELTA_AT = 23
const RECORD_COUNT_AT = 57

/**
 * Measures a Fetch response's records by their batch headers; null if it has none. Like a consumer,
 * it skips transaction markers, offsets before `fetchOffset` and a partial last batch.
 */
export function measureFetched(
  records: Buffer,
  fetchOffset?: number,
): Pick<Fetched, 'from' | 'to' | 'records'> | null {
  if (records.length <= MAGIC_AT) return null

  const from = fetchOffset ?? offsetAt(records, 0)
  let count = 0
  let nextOffset = from
  let position = 0

  while (position + MAGIC_AT < records.length) {
    const sizeBytes = batchSizeBytes(records, position)
    const isBatch = batchMagic(records, position) >= BATCH_MAGIC
    const minBytes = isBatch ? RECORD_COUNT_AT + 4 : MAGIC_AT
    if (sizeBytes < minBytes || position + sizeBytes > records.length) break

    const delta = isBatch ? records.readInt32BE(position + LAST_OFFSET_DELTA_AT) : 0
    const newOffsets = Math.max(0, offsetAt(records, position) + delta + 1 - nextOffset)

    if (!isBatch) count += newOffsets
    else if ((batchAttributes(records, position) & CONTROL_BIT) === 0) {
      count += Math.min(newOffsets, records.readInt32BE(position + RECORD_COUNT_AT))
    }

    nextOffset += newOffsets
    position += sizeBytes
  }
  return nextOffset > from ? { from, to: nextOffset - 1, records: count } : null
}

/** Where a batch has its base offset, a message of an older format has its last offset. */
function offsetAt(records: Buffer, position: number): number {
  return records.readInt32BE(position) * 2 ** 32 + records.readUInt32BE(position + 4)
}

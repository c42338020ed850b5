import { ControlType, controlTypeOf } from '../../src/wire/control-record.ts'
import { forEachBatch, readRecords } from '../../src/wire/record-batch.ts'
import type { AcquiredRange, FetchedBatch } from './acquisition.ts'

export function batchesIn(records: Buffer): readonly FetchedBatch[] {
  const batches: FetchedBatch[] = []
  forEachBatch(records, (header, position) => {
    const { baseOffset, lastOffset, producerId, isTransactional, isControl, sizeBytes } = header
    const [marker] = header.isControl ? readRecords(records, position) : []
    const isAbort =
      marker !== undefined &&
      marker.key !== null &&
      controlTypeOf({ key: marker.key }) === ControlType.ABORT
    batches.push({
      baseOffset,
      lastOffset,
      producerId,
      isTransactional,
      isControl,
      sizeBytes,
      isAbort,
    })
  })
  return batches
}

/** Trims the records to the batches that span the acquired ranges. */
export function slice(
  records: Buffer,
  batches: readonly FetchedBatch[],
  acquired: readonly AcquiredRange[],
): Buffer {
  const first = acquired[0]
  const last = acquired.at(-1)
  if (first === undefined || last === undefined) return records.subarray(0, 0)
  let start = 0
  let end = 0
  for (const { lastOffset, baseOffset, sizeBytes } of batches) {
    if (lastOffset < first.firstOffset) start += sizeBytes
    if (baseOffset <= last.lastOffset) end += sizeBytes
  }
  return records.subarray(start, end)
}

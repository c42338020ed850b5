import { cellText } from '../../src/base/cell-text.ts'
import type { BatchHeader } from '../../src/wire/batch-header.ts'
import { BatchDecoder, type DecodedRecord } from '../../src/wire/batch-records.ts'
import { ControlType, controlTypeOf } from '../../src/wire/control-record.ts'
import type { AbortedTransaction } from '../../src/wire/messages/01-fetch.ts'
import type { AcquiredRecords } from '../../src/wire/messages/78-share-fetch.ts'
import { decodeMetadataRecord } from '../../src/wire/metadata-record.ts'
import { forEachBatch } from '../../src/wire/record-batch.ts'
import { isConnectSecret } from '../cluster-observer.ts'
import type { CarriedRecord, MessagePartition } from '../model/traffic.ts'
import { attempt } from './decode.ts'

export const HIDDEN = '(hidden)'
const MAX_CELLS = 4
/** A broker decodes on its own thread, where a small request could otherwise stall it. */
const MAX_DECOMPRESSED_BYTES = 1024 * 1024 + 1024

type Carried = Pick<MessagePartition, 'records' | 'count'>

/** Visits records until `visit` returns false. A malformed or oversized batch ends the visit. */
export function visitRecords(
  bytes: Buffer,
  visit: (record: DecodedRecord, batch: BatchHeader) => boolean,
): void {
  let wantsMore = true
  attempt(() =>
    forEachBatch(bytes, (batch, position) => {
      if (!wantsMore) return
      const decoder = new BatchDecoder(bytes, position, batch, MAX_DECOMPRESSED_BYTES)
      while (wantsMore && decoder.hasNext) wantsMore = visit(decoder.next(), batch)
    }),
  )
}

export function countRecords(bytes: Buffer): number {
  let count = 0
  attempt(() => forEachBatch(bytes, ({ recordCount }) => (count += recordCount)))
  return count
}

/** The records of a Produce request or a Fetch response. */
export function carriedRecords(
  bytes: Buffer | null,
  aborted: readonly AbortedTransaction[] | null = null,
): Carried {
  if (bytes === null) return { records: [], count: 0 }
  const records: CarriedRecord[] = []
  // The last marker of each producer, which ends its earlier entries in `aborted`.
  const markers = new Map<number, number>()
  visitRecords(bytes, (record, batch) => {
    if (batch.isControl) markers.set(batch.producerId, record.offset)
    const isAborted = aborted?.some(
      ({ producerId, firstOffset }) =>
        producerId === batch.producerId &&
        firstOffset <= record.offset &&
        firstOffset > (markers.get(producerId) ?? -1),
    )
    const cell = cellOf(record, batch)
    return records.push(isAborted === true ? { ...cell, transaction: 'aborted' } : cell) < MAX_CELLS
  })
  return { records, count: countRecords(bytes) }
}

/** A ShareFetch response has whole batches, of which the consumer gets only the acquired ranges. */
export function acquiredRecords(bytes: Buffer | null, ranges: readonly AcquiredRecords[]): Carried {
  if (bytes === null) return { records: [], count: 0 }
  const records: CarriedRecord[] = []
  let count = 0
  visitRecords(bytes, (record, batch) => {
    const { offset } = record
    const isAcquired = ranges.some((r) => r.firstOffset <= offset && offset <= r.lastOffset)
    if (isAcquired && !batch.isControl && (count += 1) <= MAX_CELLS) {
      records.push(cellOf(record, batch))
    }
    return true
  })
  if (count > 0) return { records, count }
  return { records, count: ranges.reduce((sum, r) => sum + r.lastOffset - r.firstOffset + 1, 0) }
}

/** Whether these batches of the metadata log have more than the controller's periodic no-op. */
export function changesMetadata(bytes: Buffer | null): boolean {
  let isChange = false
  if (bytes === null) return false
  visitRecords(bytes, ({ value }, { isControl }) => {
    isChange = isControl || value === null || decodeMetadataRecord(value).type !== 'NoOpRecord'
    return !isChange
  })
  return isChange
}

function cellOf(record: DecodedRecord, { isControl }: BatchHeader): CarriedRecord {
  const { offset, key, value } = record
  if (!isControl) {
    const cell = { offset, key: cellText(key), value: cellText(value) }
    return isConnectSecret(cell) ? { ...cell, value: HIDDEN } : cell
  }
  const marker = controlTypeOf(record) === ControlType.COMMIT ? 'commit' : 'abort'
  return { offset, key: null, value: null, marker }
}

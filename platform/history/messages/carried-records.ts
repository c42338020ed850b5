import { cellText } from '../../../src/base/cell-text.ts'
import { roundInt64 } from '../../../src/base/int64.ts'
import { isMessageSet, type BatchHeader } from '../../../src/wire/batch-header.ts'
import { BatchDecoder, type DecodedRecord } from '../../../src/wire/batch-records.ts'
import { ControlType, controlTypeOf } from '../../../src/wire/control-record.ts'
import { readMessage, splitEntries, unwrapMessage } from '../../../src/wire/message-set.ts'
import { decodeMetadataRecord } from '../../../src/wire/metadata-record.ts'
import { forEachBatch } from '../../../src/wire/record-batch.ts'
import type { Fetched } from '../facts.ts'
import { isConnectSecret } from '../service-topics.ts'
import type { CarriedRecord, MessagePartition } from '../traffic.ts'
import { attempt } from '../records/attempt.ts'

export const HIDDEN = '(hidden)'
const MAX_CELLS = 4
/** A broker decodes on its own thread, where a small request could otherwise stall it. */
const MAX_DECOMPRESSED_BYTES = 1024 * 1024 + 1024
/** A message set has no record count, so it must be decoded. */
const MAX_COUNTED = { messages: 50_000, bytes: 16 * 1024 * 1024 }

type Carried = Pick<MessagePartition, 'records' | 'count'>

/** A batch header, or its equivalent for a message set, which has no producer state. */
export type Container =
  | BatchHeader
  | Pick<BatchHeader, 'magic' | 'codec' | 'isControl' | 'producerId'>

type Visit = (record: DecodedRecord, batch: Container) => boolean

/** Visits records until `visit` returns false. A malformed or oversized batch ends the visit. */
export function visitRecords(bytes: Buffer, visit: Visit): void {
  if (isMessageSet(bytes)) return void attempt(() => visitMessages(bytes, visit))

  let wantsMore = true
  attempt(() =>
    forEachBatch(bytes, (batch, position) => {
      if (!wantsMore) return
      const decoder = new BatchDecoder(bytes, position, batch, MAX_DECOMPRESSED_BYTES)
      while (wantsMore && decoder.hasNext) wantsMore = visit(decoder.next(), batch)
    }),
  )
}

function visitMessages(bytes: Buffer, visit: Visit): void {
  let set: Container | null = null
  for (const entry of splitEntries(bytes)) {
    const outer = readMessage(entry)
    const { magic, codec } = outer
    if (set === null || set.codec !== codec)
      set = { magic, codec, isControl: false, producerId: -1 }

    for (const { offset, timestamp, key, value } of unwrapMessage(outer, MAX_DECOMPRESSED_BYTES)) {
      const record = { offset, timestampMs: roundInt64(timestamp), key, value, headers: [] }
      if (!visit(record, set)) return
    }
  }
}

export function countRecords(bytes: Buffer): number {
  let count = 0
  let decodedBytes = 0
  if (isMessageSet(bytes)) {
    visitRecords(bytes, ({ key, value }) => {
      count += 1
      decodedBytes += (key?.length ?? 0) + (value?.length ?? 0)
      return count < MAX_COUNTED.messages && decodedBytes < MAX_COUNTED.bytes
    })
  } else attempt(() => forEachBatch(bytes, ({ recordCount }) => (count += recordCount)))
  return count
}

/** The records of a Produce request or a Fetch response. */
export function carriedRecords(bytes: Buffer | null, aborted: Fetched['aborted'] = []): Carried {
  if (bytes === null) return { records: [], count: 0 }
  const records: CarriedRecord[] = []
  // The last marker of each producer, which ends its earlier entries in `aborted`.
  const markers = new Map<number, number>()
  visitRecords(bytes, (record, batch) => {
    if (batch.isControl) markers.set(batch.producerId, record.offset)
    const isAborted = aborted.some(
      ({ producerId, firstOffset }) =>
        producerId === batch.producerId &&
        firstOffset <= record.offset &&
        firstOffset > (markers.get(producerId) ?? -1),
    )
    const cell = cellOf(record, batch)
    return records.push(isAborted ? { ...cell, transaction: 'aborted' } : cell) < MAX_CELLS
  })
  return { records, count: countRecords(bytes) }
}

/** A ShareFetch response has whole batches, of which the consumer gets only the acquired ranges. */
export function acquiredRecords(
  bytes: Buffer | null,
  ranges: readonly Pick<Fetched, 'from' | 'to'>[],
): Carried {
  if (bytes === null) return { records: [], count: 0 }
  const records: CarriedRecord[] = []
  let count = 0
  visitRecords(bytes, (record, batch) => {
    const { offset } = record
    const isAcquired = ranges.some((r) => r.from <= offset && offset <= r.to)
    if (isAcquired && !batch.isControl && (count += 1) <= MAX_CELLS) {
      records.push(cellOf(record, batch))
    }
    return true
  })
  if (count > 0) return { records, count }
  return { records, count: ranges.reduce((sum, r) => sum + r.to - r.from + 1, 0) }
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

function cellOf(record: DecodedRecord, { isControl }: Container): CarriedRecord {
  const { offset, key, value } = record
  if (!isControl) {
    const cell = { offset, key: cellText(key), value: cellText(value) }
    return isConnectSecret(cell) ? { ...cell, value: HIDDEN } : cell
  }
  const marker = controlTypeOf(record) === ControlType.COMMIT ? 'commit' : 'abort'
  return { offset, key: null, value: null, marker }
}

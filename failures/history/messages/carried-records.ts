import { cellContent, cellText } from '../../../src/base/cell-text.ts'
import { isMessageSet } from '../../../src/wire/batch-header.ts'
import { decodeMetadataRecord } from '../../../src/wire/metadata-record.ts'
import type { Fetched } from '../facts.ts'
import { readBatches, walkRecords, type BatchRecord } from '../records/batches.ts'
import { isConnectSecret } from '../service-topics.ts'
import type { CarriedRecord, MessagePartition } from '../traffic.ts'
import { attempt } from '../../../src/base/attempt.ts'

export const HIDDEN = '(hidden)'
const MAX_CELLS = 4
/** A message set has no record count, so it must be decoded. */
const MAX_COUNTED = { messages: 50_000, bytes: 16 * 1024 * 1024 }

type Carried = Pick<MessagePartition, 'records' | 'count'>

export function countRecords(bytes: Buffer): number {
  let count = 0
  if (!isMessageSet(bytes)) {
    attempt(() => {
      for (const { header } of readBatches(bytes)) count += header.recordCount
    })
    return count
  }

  let decodedBytes = 0
  for (const [{ key, value }] of walkRecords(bytes)) {
    count += 1
    decodedBytes += (key?.length ?? 0) + (value?.length ?? 0)
    if (count === MAX_COUNTED.messages || decodedBytes >= MAX_COUNTED.bytes) break
  }
  return count
}

/** The records of a Produce request or a Fetch response. */
export function carriedRecords(bytes: Buffer | null, aborted: Fetched['aborted'] = []): Carried {
  if (bytes === null) return { records: [], count: 0 }
  const records: CarriedRecord[] = []
  for (const [record, { transaction }] of walkRecords(bytes, aborted)) {
    records.push({ ...cellOf(record), ...(transaction === 'aborted' && { transaction }) })
    if (records.length === MAX_CELLS) break
  }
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
  for (const [record] of walkRecords(bytes)) {
    const { offset, marker } = record
    const isAcquired = ranges.some((r) => r.from <= offset && offset <= r.to)
    if (!isAcquired || marker !== undefined) continue

    count += 1
    if (count <= MAX_CELLS) records.push(cellOf(record))
  }
  if (count > 0) return { records, count }
  return { records, count: ranges.reduce((sum, r) => sum + r.to - r.from + 1, 0) }
}

/** Whether these batches of the metadata log have more than the controller's periodic no-op. */
export function changesMetadata(bytes: Buffer | null): boolean {
  for (const [{ value }] of bytes === null ? [] : walkRecords(bytes)) {
    if (value === null || attempt(() => decodeMetadataRecord(value).type !== 'NoOpRecord')) {
      return true
    }
  }
  return false
}

function cellOf(record: BatchRecord): CarriedRecord {
  const { offset, key, value, marker } = record
  // A marker's key and value start with a version number, which looks like a schema prefix.
  if (marker !== undefined) return { offset, key: cellText(key), value: cellText(value), marker }

  const cell = { offset, ...cellContent(record) }
  return isConnectSecret(cell) ? { offset, key: cell.key, value: HIDDEN } : cell
}

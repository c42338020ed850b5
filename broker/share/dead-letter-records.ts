import { WireError } from '../../src/base/errors.ts'
import type { Offset } from '../../src/base/ids.ts'
import { BatchDecoder } from '../../src/wire/batch-records.ts'
import {
  BATCH_HEADER_BYTES,
  forEachBatch,
  writeBatch,
  type BatchHeader,
  type DecodedRecord,
  type RecordInput,
} from '../../src/wire/record-batch.ts'
import type { SharePartitionId } from './persister.ts'

/** The offset delta of a record takes up to this many more bytes than it does as the first one. */
const OFFSET_DELTA_BYTES = 4

/** A record that a member rejected, or that reached the delivery limit. */
export interface DeadLetter {
  readonly offset: Offset
  readonly deliveryCount: number
  readonly isRejected: boolean
}

export interface DeadLetterSource extends SharePartitionId {
  readonly topic: string
}

/** The record for the dead letter queue. It never has the original's headers or timestamp. */
export function deadLetterRecord(
  { groupId, topic, partition }: DeadLetterSource,
  { offset, deliveryCount, isRejected }: DeadLetter,
  original: RecordInput | undefined,
): RecordInput {
  const fields = {
    topic,
    partition,
    offset,
    group: groupId,
    'delivery.count': deliveryCount,
    message: isRejected
      ? 'Offset rejected by client.'
      : 'Offset delivery count exceeded the threshold.',
  }
  const headers = Object.entries(fields).map(([name, value]) => ({
    key: `__dlq.errors.${name}`,
    value: Buffer.from(String(value)),
  }))
  return { key: original?.key ?? null, value: original?.value ?? null, headers }
}

/** An upper bound on the bytes that the record adds to a batch with a single timestamp. */
export function sizeInBatch(record: RecordInput): number {
  const { length } = writeBatch({ records: [record], timestampMs: 0 })
  return length - BATCH_HEADER_BYTES + OFFSET_DELTA_BYTES
}

/**
 * Reads the records at these offsets. As in Kafka, a record is missing if it cannot be read, or if it
 * or its decompressed batch exceeds `maxBytes`. `read` returns the batches from an offset onwards.
 */
export function readOriginals(
  offsets: readonly Offset[],
  maxBytes: number,
  read: (offset: Offset) => Buffer,
): ReadonlyMap<Offset, RecordInput> {
  const wanted = new Set(offsets)
  const originals = new Map<Offset, RecordInput>()
  let nextOffset = 0

  for (const offset of offsets.toSorted((a, b) => a - b)) {
    if (offset < nextOffset) continue

    const batches = read(offset)
    forEachBatch(batches, (header, position) => {
      nextOffset = header.lastOffset + 1
      for (const { offset: at, key, value, headers } of decode(
        batches,
        position,
        header,
        maxBytes,
      )) {
        const isCopied = wanted.has(at) && sizeInBatch({ key, value, headers }) <= maxBytes
        if (isCopied) originals.set(at, { key, value })
      }
    })
  }
  return originals
}

function decode(
  batches: Buffer,
  position: number,
  header: BatchHeader,
  maxBytes: number,
): readonly DecodedRecord[] {
  const records: DecodedRecord[] = []
  try {
    const decoder = new BatchDecoder(batches, position, header, maxBytes)
    while (decoder.hasNext) records.push(decoder.next())
  } catch (error) {
    if (!(error instanceof WireError)) throw error
  }
  return records
}

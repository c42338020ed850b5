// Walks batches and their records. Nothing is decompressed or decoded until it is iterated.
import { roundInt64 } from '../../../src/base/int64.ts'
import {
  BATCH_HEADER_BYTES,
  isBatchCrcValid,
  isMessageSet,
  readBatchHeader,
  type BatchHeader,
} from '../../../src/wire/batch-header.ts'
import { BatchDecoder, type DecodedRecord } from '../../../src/wire/batch-records.ts'
import { decompress } from '../../../src/wire/compression/index.ts'
import { ControlType, controlTypeOf } from '../../../src/wire/control-record.ts'
import { readMessage, splitEntries, unwrapMessage } from '../../../src/wire/message-set.ts'
import type { Fetched } from '../facts.ts'

export type ReadSegment = (position: number, length: number) => Buffer

/** A broker decodes on its own thread, where a small request could otherwise stall it. */
const MAX_WALKED_BYTES = 1024 * 1024 + 1024

export interface ParsedBatch {
  readonly header: BatchHeader
  readonly bytes: Buffer
  /** Set for transactional records. */
  readonly transaction?: 'committed' | 'aborted' | 'unknown'
}

/** A batch, or its equivalent for a message set, which has no producer state. */
export interface BatchContainer extends Pick<ParsedBatch, 'transaction'> {
  readonly header: BatchHeader | Pick<BatchHeader, 'magic' | 'codec'>
}

/** A control record has these fields in place of its key and value. */
export interface BatchRecord extends DecodedRecord {
  readonly controlType?: number
  readonly marker?: 'commit' | 'abort'
}

/**
 * Ignores a truncated last batch, and throws `WireError` at an invalid header. The outcomes of
 * transactions are unknown without `aborted`, which a `read_committed` fetch returns.
 */
export function* readBatches(
  records: Buffer,
  aborted: Fetched['aborted'] | null = null,
): Generator<ParsedBatch> {
  const ordered = aborted?.toSorted((a, b) => a.firstOffset - b.firstOffset) ?? []
  const abortsByProducer = Map.groupBy(ordered, ({ producerId }) => producerId)
  const otherOutcome = aborted === null ? 'unknown' : 'committed'

  for (let position = 0; records.length - position >= BATCH_HEADER_BYTES;) {
    const header = readBatchHeader(records, position)
    const bytes = records.subarray(position, position + header.sizeBytes)
    if (bytes.length < header.sizeBytes) return
    position += header.sizeBytes

    const aborts = abortsByProducer.get(header.producerId)
    const isAborted = (aborts?.[0]?.firstOffset ?? Infinity) <= header.lastOffset
    if (header.isControl && isAborted) aborts?.shift()

    if (header.isControl || !header.isTransactional) yield { header, bytes }
    else yield { header, bytes, transaction: isAborted ? 'aborted' : otherOutcome }
  }
}

/** The batches before `endOffset`, newest first. One that exceeds `maxBytes` is not intact. */
export function* readSegmentBackwards(
  read: ReadSegment,
  endOffset: number,
  maxBytes: number,
): Generator<ParsedBatch> {
  const positions: number[] = []
  for (let position = 0; ;) {
    // Preallocation or a crash leaves zeros after the last batch.
    const bytes = read(position, BATCH_HEADER_BYTES)
    if (bytes.length < BATCH_HEADER_BYTES || bytes.every((byte) => byte === 0)) break

    const { baseOffset, lastOffset, sizeBytes } = readBatchHeader(bytes, 0)
    if (baseOffset < endOffset) positions.push(position)
    if (lastOffset + 1 >= endOffset) break
    position += sizeBytes
  }

  for (const position of positions.reverse()) {
    const header = readBatchHeader(read(position, BATCH_HEADER_BYTES), 0)
    yield { header, bytes: read(position, Math.min(header.sizeBytes, maxBytes)) }
  }
}

/** Whether the batch is complete, and matches its CRC. */
export function isIntact({ bytes }: ParsedBatch): boolean {
  return isBatchCrcValid(bytes, 0)
}

/** Decompresses a batch so that its bytes can be searched. The result's CRC is not updated. */
export function decompressBatch(batch: ParsedBatch): ParsedBatch {
  const { bytes, header } = batch
  if (header.codec === 0) return batch

  const records = decompress(header.codec, bytes.subarray(BATCH_HEADER_BYTES))
  const plain = Buffer.concat([bytes.subarray(0, BATCH_HEADER_BYTES), records])
  return { ...batch, bytes: plain, header: { ...header, codec: 0, sizeBytes: plain.length } }
}

/** Throws `WireError` if the batch is malformed, or decompresses to more than `maxBytes`. */
export function* recordsOf(
  { bytes, header }: ParsedBatch,
  maxBytes?: number,
): Generator<BatchRecord> {
  const decoder = new BatchDecoder(bytes, 0, header, maxBytes)
  while (decoder.hasNext) yield header.isControl ? asControl(decoder.next()) : decoder.next()
}

function asControl(record: DecodedRecord): BatchRecord {
  const controlType = controlTypeOf(record)
  const marker = controlType === ControlType.COMMIT ? 'commit' : 'abort'
  return { ...record, key: null, value: null, controlType, marker }
}

/** The records of a request or response in any format, up to a malformed or oversized batch. */
export function* walkRecords(
  bytes: Buffer,
  aborted?: Fetched['aborted'],
): Generator<readonly [BatchRecord, BatchContainer]> {
  try {
    if (isMessageSet(bytes)) return yield* walkMessages(bytes)

    for (const batch of readBatches(bytes, aborted)) {
      for (const record of recordsOf(batch, MAX_WALKED_BYTES)) yield [record, batch]
    }
  } catch {
    // Any bytes can be on the network, and observing them must never fail a run.
  }
}

function* walkMessages(bytes: Buffer): ReturnType<typeof walkRecords> {
  let set: BatchContainer | null = null
  for (const entry of splitEntries(bytes)) {
    const outer = readMessage(entry)
    const { magic, codec } = outer
    if (set === null || set.header.codec !== codec) set = { header: { magic, codec } }

    for (const { offset, timestamp, key, value } of unwrapMessage(outer, MAX_WALKED_BYTES)) {
      yield [{ offset, timestampMs: roundInt64(timestamp), key, value, headers: [] }, set]
    }
  }
}

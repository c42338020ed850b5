import { WireError } from '../../src/base/errors.ts'
import type { LeaderEpoch, TimestampMs } from '../../src/base/ids.ts'
import { isBatchCrcValid } from '../../src/wire/batch-header.ts'
import type { DecodedRecord, RecordInput } from '../../src/wire/batch-records.ts'
import { controlRecord, ControlType, controlTypeOf } from '../../src/wire/control-record.ts'
import { snapshotFooterRecord, snapshotHeaderRecord } from '../../src/wire/messages/data.ts'
import { decodeMetadataRecord, encodeMetadataRecord } from '../../src/wire/metadata-record.ts'
import { forEachBatch, readRecords, writeBatch } from '../../src/wire/record-batch.ts'
import type { MetadataRecord } from '../../src/wire/records/metadata.ts'
import { decodeFromBuffer, encodeToBuffer } from '../../src/wire/schema.ts'

const VERSION = 0
/** So that a reader, Kafka's among them, need not hold a large snapshot at once. */
const RECORDS_PER_BATCH = 1000

export interface SnapshotContents {
  /** Of the last record that the snapshot stands for. */
  readonly epoch: LeaderEpoch
  readonly lastContainedTimestampMs: TimestampMs
  readonly nowMs: TimestampMs
  /** What the quorum says of itself, behind the header: its version and its voters (KIP-853). */
  readonly controls?: readonly RecordInput[]
  readonly records: readonly MetadataRecord[]
}

/** A snapshot as Kafka writes it (KIP-630): a header, batches of records and a footer, with offsets of their own. */
export function snapshotBatches(contents: SnapshotContents): readonly Buffer[] {
  const { epoch, lastContainedTimestampMs, nowMs, controls = [], records } = contents
  const batches: Buffer[] = []
  let baseOffset = 0
  const add = (inputs: readonly RecordInput[], isControl: boolean): void => {
    const common = { timestampMs: nowMs, partitionLeaderEpoch: epoch }
    batches.push(writeBatch({ ...common, records: inputs, baseOffset, isControl }))
    baseOffset += inputs.length
  }
  const header = { version: VERSION, lastContainedLogTimestamp: lastContainedTimestampMs }
  const headerValue = encodeToBuffer(snapshotHeaderRecord, VERSION, header)
  add([controlRecord(ControlType.SNAPSHOT_HEADER, headerValue), ...controls], true)
  for (let start = 0; start < records.length; start += RECORDS_PER_BATCH) {
    const some = records.slice(start, start + RECORDS_PER_BATCH)
    add(
      some.map((record) => ({ key: null, value: encodeMetadataRecord(record) })),
      false,
    )
  }
  const footer = encodeToBuffer(snapshotFooterRecord, VERSION, { version: VERSION })
  add([controlRecord(ControlType.SNAPSHOT_FOOTER, footer)], true)
  return batches
}

export interface SnapshotVisitor {
  readonly onRecord?: (record: MetadataRecord) => void
  readonly onControl?: (record: DecodedRecord) => void
}

/** Goes through all records of a snapshot. Throws `WireError` when the bytes are damaged. */
export function visitSnapshot(bytes: Buffer, { onRecord, onControl }: SnapshotVisitor): void {
  forEachBatch(bytes, (header, position) => {
    if (header.isControl ? onControl === undefined : onRecord === undefined) return
    for (const record of readRecords(bytes, position)) {
      if (header.isControl) onControl?.(record)
      else if (record.value !== null) onRecord?.(decodeMetadataRecord(record.value))
    }
  })
}

/** Throws `WireError` unless every batch has its CRC and the last one is the footer: half a snapshot reads as a smaller cluster. */
export function checkSnapshot(bytes: Buffer): void {
  const ends: (number | null)[] = []
  forEachBatch(bytes, (header, position) => {
    if (!isBatchCrcValid(bytes, position)) throw new WireError(`wrong CRC at byte ${position}`)
    const last = header.isControl ? readRecords(bytes, position).at(-1) : undefined
    ends.push(last === undefined ? null : controlTypeOf(last))
  })
  if (ends.at(-1) !== ControlType.SNAPSHOT_FOOTER) throw new WireError('it ends before its footer')
}

/** What the header says, which is the first record of the first batch. Throws `WireError` when there is none. */
export function lastContainedTimestampOf(bytes: Buffer): TimestampMs {
  const [header] = readRecords(bytes, 0)
  if (header?.value === undefined || header.value === null) {
    throw new WireError('a snapshot without a header')
  }
  return decodeFromBuffer(snapshotHeaderRecord, VERSION, header.value).lastContainedLogTimestamp
}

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
/** Lets a reader, including Kafka, process a large snapshot incrementally. */
const RECORDS_PER_BATCH = 1000

export interface SnapshotContents {
  /** The epoch of the last record that the snapshot covers. */
  readonly epoch: LeaderEpoch
  readonly lastContainedTimestampMs: TimestampMs
  readonly nowMs: TimestampMs
  /** Control records that follow the header: the KRaft version and the voters (KIP-853). */
  readonly controls?: readonly RecordInput[]
  readonly records: readonly MetadataRecord[]
}

/** Encodes a snapshot (KIP-630): a header, record batches and a footer, starting at offset 0. */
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

/** Visits every record of a snapshot. Throws `WireError` if it is corrupt. */
export function visitSnapshot(bytes: Buffer, { onRecord, onControl }: SnapshotVisitor): void {
  forEachBatch(bytes, (header, position) => {
    if (header.isControl ? onControl === undefined : onRecord === undefined) return
    for (const record of readRecords(bytes, position)) {
      if (header.isControl) onControl?.(record)
      else if (record.value !== null) onRecord?.(decodeMetadataRecord(record.value))
    }
  })
}

/**
 * Throws `WireError` for a bad CRC or a missing footer. Without the footer check, a truncated
 * snapshot would load as a smaller cluster.
 */
export function checkSnapshot(bytes: Buffer): void {
  const ends: (number | null)[] = []
  forEachBatch(bytes, (header, position) => {
    if (!isBatchCrcValid(bytes, position)) throw new WireError(`Invalid CRC at byte ${position}`)
    const last = header.isControl ? readRecords(bytes, position).at(-1) : undefined
    ends.push(last === undefined ? null : controlTypeOf(last))
  })
  if (ends.at(-1) !== ControlType.SNAPSHOT_FOOTER) throw new WireError('The footer is missing')
}

/** Reads the timestamp from the snapshot header. Throws `WireError` if there is no header. */
export function lastContainedTimestampOf(bytes: Buffer): TimestampMs {
  const [header] = readRecords(bytes, 0)
  if (header?.value === undefined || header.value === null) {
    throw new WireError('The snapshot has no header')
  }
  return decodeFromBuffer(snapshotHeaderRecord, VERSION, header.value).lastContainedLogTimestamp
}

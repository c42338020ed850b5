import type { DecodedRecord, RecordInput } from './batch-records.ts'
import { WireError } from '../base/errors.ts'
import { Reader } from './reader.ts'
import { Writer } from './writer.ts'

/** The known control record types. Readers must ignore unknown types. */
export const ControlType = {
  ABORT: 0,
  COMMIT: 1,
  LEADER_CHANGE: 2,
  SNAPSHOT_HEADER: 3,
  SNAPSHOT_FOOTER: 4,
  KRAFT_VERSION: 5,
  KRAFT_VOTERS: 6,
} as const

export type ControlType = (typeof ControlType)[keyof typeof ControlType]

const KEY_VERSION = 0
const END_TXN_VERSION = 0

/** Builds a record for a control batch. The key is an int16 version (0) and an int16 type. */
export function controlRecord(type: ControlType, value: Buffer): RecordInput {
  const writer = new Writer(4)
  writer.int16(KEY_VERSION)
  writer.int16(type)
  return { key: writer.toBuffer(), value }
}

/** Builds a transaction marker. Its batch must be transactional and carry the producer ID. */
export function endTxnMarkerRecord(isCommit: boolean, coordinatorEpoch: number): RecordInput {
  const writer = new Writer(6)
  writer.int16(END_TXN_VERSION)
  writer.int32(coordinatorEpoch)
  return controlRecord(isCommit ? ControlType.COMMIT : ControlType.ABORT, writer.toBuffer())
}

/** Returns the type in a control record's key, which may not be a known `ControlType`. */
export function controlTypeOf(record: Pick<DecodedRecord, 'key'>): number {
  if (record.key === null) throw new WireError('the control record has no key')
  const reader = new Reader(record.key)
  reader.int16()
  return reader.int16()
}

export function endTxnCoordinatorEpoch(record: Pick<DecodedRecord, 'value'>): number {
  if (record.value === null) throw new WireError('the transaction marker has no value')
  const reader = new Reader(record.value)
  reader.int16()
  return reader.int32()
}

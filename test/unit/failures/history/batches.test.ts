import { expect, it } from 'vitest'
import { readBatches, walkRecords } from '../../../../failures/history/records/batches.ts'
import { writeBatch, type BatchInput } from '../../../../src/wire/batch-records.ts'
import { endTxnMarkerRecord } from '../../../../src/wire/control-record.ts'

const PRODUCER = { producerId: 1, isTransactional: true }

const batchAt = (baseOffset: number, fields: Partial<BatchInput> = {}) =>
  writeBatch({ baseOffset, timestampMs: 0, records: [{ key: null, value: null }], ...fields })
const markerAt = (offset: number, isCommit: boolean) =>
  batchAt(offset, { ...PRODUCER, isControl: true, records: [endTxnMarkerRecord(isCommit, 0)] })

it("ends an aborted transaction at its producer's marker", () => {
  const bytes = Buffer.concat([
    batchAt(0, PRODUCER),
    batchAt(1, { ...PRODUCER, producerId: 2 }),
    markerAt(2, false),
    batchAt(3, PRODUCER),
    markerAt(4, true),
    batchAt(5, PRODUCER),
    batchAt(6),
  ])
  const aborted = [5, 0].map((firstOffset) => ({ producerId: 1, firstOffset }))

  expect(
    Array.from(
      walkRecords(bytes, aborted),
      ([{ marker }, { transaction }]) => marker ?? transaction,
    ),
  ).toEqual(['aborted', 'committed', 'abort', 'committed', 'commit', 'aborted', undefined])
})

it('does not know an outcome without the list of aborted transactions', () => {
  expect([...readBatches(batchAt(0, PRODUCER))]).toMatchObject([{ transaction: 'unknown' }])
})

it.each([
  ['truncated', batchAt(1).subarray(0, -1)],
  ['malformed', Buffer.alloc(100, 0xff)],
  ['too large', batchAt(1, { codec: 1, records: [{ key: null, value: Buffer.alloc(2 ** 21) }] })],
])('walks the records before a batch that is %s', (_, last) => {
  const walked = walkRecords(Buffer.concat([batchAt(0), last]))
  expect(Array.from(walked, ([{ offset }]) => offset)).toEqual([0])
})

it('reads a batch only when it is asked for', () => {
  const batches = readBatches(Buffer.concat([batchAt(0), Buffer.alloc(100, 0xff)]))

  expect(batches.next().value).toMatchObject({ header: { baseOffset: 0 } })
  expect(() => batches.next()).toThrow('magic')
})

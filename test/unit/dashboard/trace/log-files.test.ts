import { join } from 'node:path'
import { expect, it } from 'vitest'
import { readBackwards } from '../../../../dashboard/trace/log-files.ts'
import { MemoryDisk } from '../../../../src/real/memory-disk.ts'
import { writeBatch, type BatchInput } from '../../../../src/wire/batch-records.ts'
import { endTxnMarkerRecord } from '../../../../src/wire/control-record.ts'
import { directoryWith, fleetIn, tracedCluster } from './trace-inputs.ts'

const batchAt = (baseOffset: number, fields: Partial<BatchInput> = {}) =>
  writeBatch({ baseOffset, timestampMs: 0, records: [{ key: null, value: null }], ...fields })
const copied = (...batches: Buffer[]) => ({
  segments: new Map([[join('data', 't-0'), [Buffer.concat(batches)]]]),
})
const read = (parts: object, start = 0, end = 9) => [
  ...readBackwards(tracedCluster(parts), { broker: 1, id: 't-0', start, end }),
]

it('reads only the offsets in the range, newest first', () => {
  const log = copied(...[0, 1, 2, 3].map((offset) => batchAt(offset)))
  expect(read(log, 1, 3)).toMatchObject([{ offset: 2 }, { offset: 1 }])
})

it('finds a log in any log directory on disk', () => {
  const root = directoryWith({ 'b/t-0/0.log': batchAt(0), 'b/t-0/1.log': batchAt(1) })
  const roots = [join(root, 'a'), join(root, 'b')]

  expect(read({ fleet: fleetIn(...roots) })).toMatchObject([{ offset: 1 }, { offset: 0 }])
  expect(() => read({ fleet: fleetIn(root) })).toThrow('broker 1 no longer has its files')
})

it('finds a log in any log directory in memory', () => {
  const other = new MemoryDisk()
  other.makeDirectory('t-0')
  other.open('t-0/0.log').append([batchAt(0)])
  const data = { disk: new MemoryDisk(), others: new Map([['b', other]]) }

  expect(read({ memory: new Map([[1, data]]) })).toMatchObject([{ offset: 0 }])
})

it('ignores a partial header at the end of a segment', () => {
  const rest = batchAt(1).subarray(0, 30)
  expect(read(copied(batchAt(0), rest))).toMatchObject([{ offset: 0 }])
})

it('reads the batches before a zero-filled tail', () => {
  const log = copied(batchAt(0), batchAt(1), Buffer.alloc(4096))
  expect(read(log)).toMatchObject([{ offset: 1 }, { offset: 0 }])
})

it('ignores garbage after the range, but not within it', () => {
  const log = copied(batchAt(0), Buffer.alloc(100, 0xff))

  expect(read(log, 0, 1)).toMatchObject([{ offset: 0 }])
  expect(() => read(log, 0, 2)).toThrow('magic')
})

it.each([
  ['is torn', batchAt(0).subarray(0, -1)],
  ['has a wrong CRC', batchAt(0).fill(0, 17, 21)],
  ['has a length beyond the file', batchAt(0).fill(1, 10, 11)],
])('rejects a batch that %s', (_, batch) => {
  expect(() => read(copied(batch))).toThrow('the batch at offset 0 is corrupt')
})

it("gives a transactional record the outcome of its producer's next marker", () => {
  const producer = { producerId: 1, isTransactional: true }
  const markerAt = (offset: number, isCommit: boolean) =>
    batchAt(offset, { ...producer, isControl: true, records: [endTxnMarkerRecord(isCommit, 0)] })
  const log = copied(
    batchAt(0),
    batchAt(1, { ...producer, producerId: 2 }),
    batchAt(2, producer),
    markerAt(3, false),
    batchAt(4, producer),
    markerAt(5, true),
  )

  const [plain, ...others] = read(log).reverse()
  expect(plain).not.toHaveProperty('transaction')
  expect(others).toMatchObject([
    { transaction: 'open' },
    { transaction: 'aborted', markerOffset: 3 },
    { marker: 'abort', key: null, value: null },
    { transaction: 'committed', markerOffset: 5 },
    { marker: 'commit' },
  ])
})

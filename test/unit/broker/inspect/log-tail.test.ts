import { describe, expect, it } from 'vitest'
import { createTailBudget, readLogTail } from '../../../../broker/inspect/log-tail.ts'
import type { PartitionLog } from '../../../../broker/log/partition-log.ts'
import { MemoryDisk } from '../../../../src/real/memory-disk.ts'
import { SimWorld } from '../../../../src/sim/sim-world.ts'
import {
  appendMarker,
  appendOk,
  batch,
  compact,
  marker,
  NOW_MS,
  openLog,
  overwrite,
  readWhole,
} from '../../../support/broker/log-world.ts'

const record = (key: string | null, value: string | Buffer | null) => ({
  key: key === null ? null : Buffer.from(key),
  value: value === null ? null : Buffer.from(value),
})
const put = (log: PartitionLog, ...records: ReturnType<typeof record>[]) =>
  appendOk(log, batch({ records }))
const offsetsOf = (log: PartitionLog) => readLogTail(log)?.cells.map(({ offset }) => offset)
const range = (from: number, to: number) => Array.from({ length: to - from }, (_, i) => from + i)

describe('the tail of a log', () => {
  it('has shortened keys and values, tombstones and binary data', () => {
    const log = openLog(new MemoryDisk())
    put(log, record('a', '1'), record('a', null), record(null, ''))
    put(log, record('b', `a${'€'.repeat(40)}`), record('c', Buffer.from([0, 255])))
    put(log, record('d', '€'.repeat(40)))
    expect(readLogTail(log)).toEqual({
      from: 0,
      cells: [
        { offset: 0, key: 'a', value: '1' },
        { offset: 1, key: 'a', value: null },
        { offset: 2, key: null, value: '' },
        { offset: 3, key: 'b', value: `a${'€'.repeat(21)}…` },
        { offset: 4, key: 'c', value: '0x00ff' },
        { offset: 5, key: 'd', value: `${'€'.repeat(21)}…` },
      ],
    })
  })

  it('tells interleaved transactions apart, also after a marker was truncated', () => {
    const log = openLog(new MemoryDisk())
    const write = (producerId: number, baseSequence: number) =>
      appendOk(log, batch({ producerId, producerEpoch: 0, baseSequence, isTransactional: true }))
    const states = () => readLogTail(log)?.cells.map((cell) => cell.marker ?? cell.transaction)
    write(1, 0)
    write(2, 0)
    expect(states()).toEqual(['open', 'open'])
    appendMarker(log, marker({ producerId: 1, isCommit: false }))
    write(1, 1)
    appendMarker(log, marker({ producerId: 1, isCommit: true }))
    put(log, record('a', '1'))
    expect(states()).toEqual(['aborted', 'open', 'abort', 'committed', 'commit', undefined])
    log.truncateTo(4)
    expect(states()).toEqual(['aborted', 'open', 'abort', 'open'])
  })

  it('has gaps after compaction, and starts at the log start offset', async () => {
    const log = openLog(new MemoryDisk(), { config: { cleanupPolicy: ['compact'] } })
    put(log, record('a', '1'), record('b', '1'), record('a', '2'), record('c', '1'))
    put(log, record('c', '2'))
    log.rollActive(NOW_MS)
    log.updateHighWatermark(5)
    expect(offsetsOf(log)).toEqual([0, 1, 2, 3, 4])
    await compact(log)
    expect(offsetsOf(log)).toEqual([1, 2, 4])
    log.incrementLogStartOffset(2)
    expect(readLogTail(log)).toMatchObject({ from: 2, cells: [{ offset: 2 }, { offset: 4 }] })
  })

  it('is the same object until the log changes, even to the same size', () => {
    const log = openLog(new MemoryDisk())
    put(log, record('a', '1'))
    put(log, record('b', '1'))
    const before = readLogTail(log)
    expect(readLogTail(log)).toBe(before)
    log.truncateTo(1)
    put(log, record('c', '1'))
    expect(readLogTail(log)?.cells.map(({ key }) => key)).toEqual(['a', 'c'])
    expect(readLogTail(log)?.cells[0]).toBe(before?.cells[0])
  })

  it('spans a long rolled segment without consuming a disk fault', () => {
    const machine = new SimWorld({ seed: 1 }).node('b1')
    const log = openLog(machine.ports.disk)
    for (let index = 0; index < 2500; index += 1) put(log, record('a', '1'))
    log.rollActive(NOW_MS)
    put(log, record('b', '1'))
    machine.disk.failNext('read', 'EIO')
    machine.disk.failNext('open', 'EIO')
    expect(offsetsOf(log)).toEqual(range(2477, 2501))
    expect([machine.disk.takeFault('read'), machine.disk.takeFault('open')]).toEqual(['EIO', 'EIO'])
  })

  it.for([1, 2, 3, 4] as const)('decodes codec %i, but not a batch that inflates', (codec) => {
    const log = openLog(new MemoryDisk(), { config: { maxMessageBytes: 2 ** 30 } })
    appendOk(log, batch({ codec, records: [record('a', 'x'.repeat(2_000_000))] }))
    appendOk(log, batch({ codec, records: [record('b', '1')] }))
    expect(readLogTail(log)?.cells).toEqual([
      { offset: 0, key: null, value: '(not read)', isUnread: true },
      { offset: 1, key: 'b', value: '1' },
    ])
  })

  it('decodes large batches over several calls', () => {
    const log = openLog(new MemoryDisk())
    for (let index = 0; index < 5; index += 1) appendOk(log, batch({ valueBytes: 900_000 }))
    const unread = () => readLogTail(log, createTailBudget())?.cells.filter((c) => c.isUnread)
    expect(unread()).toHaveLength(2)
    expect(unread()).toEqual([])
  })

  it('marks a corrupt batch, and is missing if a header is corrupt', () => {
    const corrupted = (position: number) => {
      const disk = new MemoryDisk()
      const log = openLog(disk)
      put(log, record('a', '1'))
      const { path } = log.inspect().segments[0]!.log
      const bytes = readWhole(disk, path)
      bytes[position]! ^= 0x40
      overwrite(disk, path, bytes)
      return readLogTail(log)
    }
    expect(corrupted(65)?.cells).toEqual([
      { offset: 0, key: null, value: '(corrupt)', isUnread: true },
    ])
    for (const position of [0, 7, 8, 16]) expect(corrupted(position)).toBeUndefined()
  })
})

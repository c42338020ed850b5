import { describe, expect, it } from 'vitest'
import { PartitionLog } from '../../../../broker/log/partition-log.ts'
import { WorkBudget } from '../../../../broker/log/work-budget.ts'
import type { Disk } from '../../../../src/ports/disk.ts'
import { MemoryDisk } from '../../../../src/real/memory-disk.ts'
import {
  appendMarker,
  appendOk,
  batch,
  diskWith,
  filesOf,
  logOptions,
  marker,
  openLog,
  readAll,
} from '../../../support/broker/log-world.ts'

type Overrides = Parameters<typeof logOptions>[1]

/** Runs at most `limit` slices. `log` is null if recovery has not finished by then. */
function load(disk: Disk, overrides: Overrides, sliceBytes: number, limit = Infinity) {
  const budget = new WorkBudget(sliceBytes)
  const loading = PartitionLog.load(logOptions(disk, overrides), budget)
  for (let slices = 1; slices <= limit; slices += 1) {
    const step = loading.next()
    if (step.done === true) return { log: step.value, slices }
    budget.refill(sliceBytes)
  }
  return { log: null, slices: limit }
}

function stateOf(log: PartitionLog) {
  return {
    records: readAll(log),
    epochs: log.epochEntries,
    producers: log.producerEntries(),
    aborted: log.abortedTransactions(0, log.logEndOffset),
  }
}

/** A closed log with several segments, each with its own epochs and aborted transactions. */
function closedLog() {
  const disk = new MemoryDisk()
  const log = openLog(disk, { config: { segmentBytes: 400 } })
  for (let id = 1; id <= 6; id += 1) {
    const producer = { producerId: id, producerEpoch: 0, baseSequence: 0, isTransactional: true }
    appendOk(log, batch(producer), { leaderEpoch: id })
    appendMarker(log, marker({ producerId: id, isCommit: false }))
  }
  const state = stateOf(log)
  log.close()
  return { files: filesOf(disk), state, endOffset: log.logEndOffset }
}

describe('sliced recovery', () => {
  it.each([
    ['rebuilds', 0],
    ['verifies', 100],
  ])('pauses within a segment that it %s', (_verb, recoveryPoint) => {
    const disk = new MemoryDisk()
    const log = openLog(disk)
    for (let count = 0; count < 100; count += 1) appendOk(log, batch({ valueBytes: 10_000 }))
    log.rollActive(0)
    log.close()
    const recovered = load(disk, { recoveryPoint }, 100_000)
    expect(recovered.slices).toBeGreaterThanOrEqual(10)
    expect(recovered.log?.logEndOffset).toBe(100)
  })

  it.each([
    ['unsynced segments', false, null],
    ['missing offset and time indexes', true, /\.(index|timeindex)$/],
    ['corrupt offset indexes', true, 'corrupt'],
    ['a missing epoch checkpoint', true, /epoch/],
    ['missing producer snapshots', true, /snapshot$/],
  ] as const)('loses nothing in a crash at any pause, with %s', (_name, isSynced, corruption) => {
    const { files, state, endOffset } = closedLog()
    for (const name of files.keys()) {
      if (corruption instanceof RegExp && corruption.test(name)) files.delete(name)
      if (corruption === 'corrupt' && name.endsWith('.index'))
        files.set(name, Buffer.from([1, 2, 3]))
    }
    const recoveryPoint = isSynced ? endOffset : 0
    const first = { recoveryPoint, isCleanShutdown: isSynced }
    const whole = load(diskWith(files), first, 1)
    expect(stateOf(whole.log!)).toEqual(state)
    expect(whole.slices).toBeGreaterThan(10)
    for (let limit = 1; limit < whole.slices; limit += 1) {
      const disk = diskWith(files)
      load(disk, first, 1, limit)
      expect(stateOf(openLog(diskWith(filesOf(disk)), { recoveryPoint }))).toEqual(state)
    }
  })
})

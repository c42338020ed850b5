// An idle partition must be cheap, because a broker may host ten thousand. The tests inspect the
// log's files and file descriptors on a real disk.
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { NodeDisk } from '../../../../src/real/node-disk.ts'
import type { PartitionLog } from '../../../../broker/log/partition-log.ts'
import { appendOk, batch, DIRECTORY, openLog } from '../../../support/broker/log-world.ts'

let root = ''

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'kafkette-'))
})

afterEach(() => {
  rmSync(root, { recursive: true, force: true })
})

function flushed(log: PartitionLog): Promise<void> {
  return new Promise((resolve) => log.flush(() => resolve()))
}

/** Each file's name, inode, size and modification time, which reveal any rewrite. */
function files(): readonly string[] {
  const directory = join(root, DIRECTORY)
  return readdirSync(directory).map((name) => {
    const { ino, size, mtimeMs } = statSync(join(directory, name))
    return `${name} ${ino} ${size} ${mtimeMs}`
  })
}

/** Files under the disk's directory that this process has open. */
function openFiles(): number {
  const names = readdirSync('/proc/self/fd')
  return names.filter((name) => {
    try {
      const { ino, dev } = statSync(`/proc/self/fd/${name}`)
      return inodes().has(`${dev} ${ino}`)
    } catch {
      return false
    }
  }).length
}

function inodes(): ReadonlySet<string> {
  const directory = join(root, DIRECTORY)
  const found = readdirSync(directory).map((name) => statSync(join(directory, name)))
  return new Set(found.map(({ dev, ino }) => `${dev} ${ino}`))
}

describe('a partition without new records', () => {
  it('is started, led in a new epoch and stopped without a file being written or synced', async () => {
    const first = openLog(new NodeDisk(root))
    appendOk(first, batch(), { leaderEpoch: 1 })
    await flushed(first)
    first.close()
    const before = files()
    const again = openLog(new NodeDisk(root), { isCleanShutdown: true, recoveryPoint: 1 })
    again.startEpoch(4, again.logEndOffset)
    expect(again.latestEpoch).toBe(4)
    expect(again.isDurable).toBe(true)
    again.close()
    expect(files()).toEqual(before)
  })

  it('has its epoch in the checkpoint as soon as there is a record of it', async () => {
    const log = openLog(new NodeDisk(root))
    appendOk(log, batch(), { leaderEpoch: 1 })
    await flushed(log)
    log.startEpoch(4, 1)
    expect(log.isDurable).toBe(true)
    appendOk(log, batch(), { leaderEpoch: 4 })
    expect(log.isDurable).toBe(false)
    const { epochs } = log.inspect()
    log.abandon()
    const reopened = openLog(new NodeDisk(root), { isCleanShutdown: true, recoveryPoint: 2 })
    expect(reopened.epochEntries).toEqual(epochs.entries)
    expect(reopened.epochEntries.map(({ epoch }) => epoch)).toEqual([1, 4])
  })

  it.runIf(process.platform === 'linux')('holds one file open for each segment', async () => {
    const config = { segmentBytes: 200, indexIntervalBytes: 1 }
    const log = openLog(new NodeDisk(root), { config })
    for (let count = 0; count < 12; count += 1) appendOk(log, batch())
    const segments = log.segmentBaseOffsets.length
    expect(segments).toBeGreaterThan(3)
    await flushed(log)
    expect(openFiles()).toBe(segments)
    log.close()
    const again = openLog(new NodeDisk(root), { config, isCleanShutdown: true, recoveryPoint: 12 })
    expect(openFiles()).toBe(segments)
    again.abandon()
    expect(openFiles()).toBe(0)
  })
})
